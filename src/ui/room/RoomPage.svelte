<!-- The page of a room. The header and the server start first, and the live views load afterwards. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import LoadError from '../design/LoadError.svelte';
  import AppShell from '../shell/AppShell.svelte';
  import Ensemble from './Ensemble.svelte';
  import InviteDialog from './InviteDialog.svelte';
  import type * as LiveViews from './liveViews.ts';
  import { RoomState } from './roomState.svelte.ts';
  import { viewsTurn } from './viewsTurn.ts';
  import { whenCalm } from './whenCalm.ts';
  import WhoAmI from './WhoAmI.svelte';

  interface Props {
    server: TabServer;
    signallingUrl: string | null;
    isFirstVisit: boolean;
  }

  const { server, isFirstVisit }: Props = $props();

  // svelte-ignore state_referenced_locally
  const room = new RoomState(server);
  let isInviting = $state(false);
  let views = $state.raw<typeof LiveViews | null>(null);
  let hasLoadFailed = $state(false);

  async function loadViews(): Promise<void> {
    const load = () => import('./liveViews.ts');
    await whenCalm(server);
    await viewsTurn(Number(room.status.sid), load);
    views = await load();
  }

  onMount(() => {
    loadViews().catch(() => (hasLoadFailed = true));
    return room.listen();
  });
</script>

<svelte:head>
  <title>{room.status.sid} {room.status.state.toLowerCase()} · Tabkeeper</title>
</svelte:head>

<AppShell page="room" heading="Room" keepsOpen fillsWindow>
  {#snippet status()}<WhoAmI status={room.status} />{/snippet}
  {#snippet actions()}
    <button class="primary" onclick={() => (isInviting = true)} data-testid="share">Invite</button>
  {/snippet}
  <div data-testid="standing" data-standing={room.standing.kind}></div>
  {#if views !== null}
    <views.RoomWorkspace {server} {room} {isFirstVisit} />
  {:else}
    <Ensemble members={room.members} />
    {#if hasLoadFailed}<LoadError />{/if}
  {/if}
</AppShell>
{#if isInviting}
  <InviteDialog
    url={server.shareUrl}
    control={server.right === 'control' ? server.control() : null}
    onclose={() => (isInviting = false)}
  />
{/if}
