<!-- The live views of a room: the cluster, the side panel's tabs and the timeline. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import ConsolePanel from '../console/ConsolePanel.svelte';
  import { pacedDrawing } from '../scheduling/pacedDrawing.ts';
  import { RoomSessions } from '../state/roomSessions.ts';
  import TreeView from '../tree/TreeView.svelte';
  import Workspace from '../workspace/Workspace.svelte';
  import DiskViews from './DiskViews.svelte';
  import type { RoomState } from './roomState.svelte.ts';
  import type { ControlAdmin, RoomFault } from '../../room/membership/admin.ts';
  import { Membership } from '../../events/membership.ts';
  import ClientCounts from '../cluster/ClientCounts.svelte';
  import ClusterView from '../cluster/ClusterView.svelte';
  import FaultList from '../cluster/FaultList.svelte';
  import RoomHandles from '../cluster/RoomHandles.svelte';
  import { Seats } from './seats.ts';
  import Headline from '../explain/Headline.svelte';
  import { ClusterState } from '../state/clusterState.svelte.ts';
  import EventList from '../explain/EventList.svelte';
  import TimelineBar from '../timeline/TimelineBar.svelte';
  import ServerDetails from '../cluster/ServerDetails.svelte';
  import MessagesPanel from '../messages/MessagesPanel.svelte';

  interface Props {
    server: TabServer;
    room: RoomState;
    isFirstVisit: boolean;
  }

  const { server, room, isFirstVisit }: Props = $props();
  const members = $derived(room.members);
  // svelte-ignore state_referenced_locally
  const sessions = new RoomSessions(server.clients);
  // svelte-ignore state_referenced_locally
  let client = $state.raw(server.clients.pageClient);

  onMount(() => {
    room.pace(pacedDrawing);
    const stops = [sessions.listen(), server.onChange(() => (client = server.clients.pageClient))];
    return () => {
      for (const stop of stops) stop();
    };
  });

  const nowMs = (): number => performance.timeOrigin + performance.now();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const { sid } = server.status();
  // svelte-ignore state_referenced_locally
  const cluster = new ClusterState(Number(sid), Membership.ofCount(server.voterCount), nowMs);
  const seats = new Seats(sid);

  let isVisible = $state(document.visibilityState === 'visible');
  let askedSid: number | null = $state(null);
  let control: ControlAdmin | null = $state.raw(null);
  let faults: readonly RoomFault[] = $state.raw([]);
  /** Why the last fault was refused. */
  let refusal: string | null = $state(null);

  const ringProps = $derived({
    cluster,
    // A link for an audience leads to no seat that votes.
    seatUrl: server.right === 'watch' ? null : (seat: number) => `${server.shareUrl}&sid=${seat}`,
    onwhy: (of: number) => (askedSid = of),
  });

  $effect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const tell = (): void => {
      const { batch, soonMs } = seats.changes(members, nowMs());
      if (batch !== null) cluster.tell(batch);
      if (soonMs !== null) timer = setTimeout(tell, soonMs);
    };
    tell();
    return () => clearTimeout(timer);
  });

  $effect(() => cluster.see(isVisible));

  onMount(() => cluster.listen(server.roomEvents()));

  onMount(() => {
    const look = (): void => {
      const now = control?.faults ?? [];
      if (now.length > 0 || faults.length > 0) faults = now;
    };
    void server.control().then((loaded) => {
      control = loaded;
      look();
    });
    return server.onChange(look);
  });
</script>

<svelte:document onvisibilitychange={() => (isVisible = document.visibilityState === 'visible')} />

{#snippet data()}
  <TreeView {client} {members} {sessions} disabled={room.standing.kind !== 'serving'} />
{/snippet}
{#snippet messages()}<MessagesPanel {cluster} />{/snippet}
{#snippet events()}<EventList {cluster} />{/snippet}
{#snippet commandLine()}<ConsolePanel server={server.clients} />{/snippet}
{#snippet storage()}
  <DiskViews {server} status={room.status} {members} {sessions} {isFirstVisit} />
{/snippet}

<Workspace
  {cluster}
  tabs={[
    { id: 'data', label: 'Data', content: data },
    { id: 'messages', label: 'Messages', content: messages },
    { id: 'events', label: 'Events', content: events },
    { id: 'console', label: 'Console', content: commandLine },
    { id: 'storage', label: 'Storage', content: storage },
  ]}
>
  {#snippet headline()}<Headline {cluster} />{/snippet}
  {#snippet diagram()}
    <ClusterView {...ringProps}>
      {#snippet more(places, radius)}
        {#if cluster.playhead.isLive}
          <RoomHandles
            {cluster}
            {places}
            {radius}
            {faults}
            control={server.right === 'control' ? control : null}
            onrefused={(reason) => (refusal = reason)}
          />
          <ClientCounts {members} {places} {radius} />
        {/if}
      {/snippet}
    </ClusterView>
    {#if control !== null}
      <FaultList
        {faults}
        {control}
        sid={Number(sid)}
        mayHeal={server.right === 'control'}
        {refusal}
      />
    {/if}
  {/snippet}
  {#snippet timeline()}<TimelineBar {cluster} />{/snippet}
</Workspace>
{#if askedSid !== null}
  <ServerDetails {cluster} sid={askedSid} onclose={() => (askedSid = null)} />
{/if}
