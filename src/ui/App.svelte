<!-- The page of a tab with a room's link: joining, the room, or why this tab cannot join. -->
<script lang="ts">
  import type { PageState } from './pageState.svelte.ts';
  import Joining from './room/Joining.svelte';
  import RoomPage from './room/RoomPage.svelte';
  import CannotJoin from './room/CannotJoin.svelte';

  interface Props {
    state: PageState;
  }

  const { state }: Props = $props();

  const page = $derived(state.page);
</script>

{#if page.kind === 'joining'}
  <main class="wait"><Joining voterCount={page.voterCount} /></main>
{:else if page.kind === 'room'}
  <RoomPage
    server={page.server}
    signallingUrl={page.signallingUrl}
    isFirstVisit={page.isFirstVisit}
  />
{:else}
  <main class="wait">
    <CannotJoin {page} />
  </main>
{/if}

<style>
  .wait {
    display: grid;
    gap: var(--space-4);
    max-width: 42rem;
    margin: 0 auto;
    padding: var(--space-8) var(--space-4);
    font-size: var(--text-lg);
  }
</style>
