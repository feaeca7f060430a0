<!-- The page of a tab that was opened with a room's link: joining, the room, or why it cannot join. -->
<script lang="ts">
  import type { PageState } from './pageState.svelte.ts';
  import CannotJoin from './pages/room/CannotJoin.svelte';
  import Invited from './pages/room/Invited.svelte';
  import Joining from './pages/room/Joining.svelte';
  import { keepHiddenTabRunning } from './pages/room/keepHiddenTabRunning.ts';
  import RoomPage from './pages/room/RoomPage.svelte';
  import ServerLine from './pages/room/ServerLine.svelte';
  import Waiting from './pages/room/Waiting.svelte';

  interface Props {
    state: PageState;
  }

  const { state }: Props = $props();

  const page = $derived(state.page);
  /**
   * Whether the browser must be kept from suspending this tab while it is hidden. That includes a waiting tab, which
   * would otherwise not notice that its room is back.
   */
  const mustKeepRunning = $derived(page.kind === 'room' || page.kind === 'waiting');

  $effect(() => (mustKeepRunning ? keepHiddenTabRunning() : undefined));
</script>

{#if page.kind === 'joining'}
  <Joining voterCount={page.voterCount} />
{:else if page.kind === 'invited'}
  <Invited link={state.link} onjoin={page.onjoin} />
{:else if page.kind === 'waiting'}
  <Waiting link={state.link} wait={page} />
{:else if page.kind === 'room' && !state.hasViews}
  <ServerLine server={page.server} />
{:else if page.kind === 'room'}
  <RoomPage
    server={page.server}
    signallingUrl={page.signallingUrl}
    isFirstVisit={page.isFirstVisit}
    isNewRoom={page.isNewRoom}
  />
{:else}
  <CannotJoin link={state.link} failure={page} />
{/if}
