<!-- The cluster view of a room, connected to the room's faults and audience. -->
<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import type { ServerView } from '../../../events/model/index.ts';
  import { formatFault } from '../../../faults/fault.ts';
  import type { RoomAdmin, ControlAdmin } from '../../../room/membership/admin.ts';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import type { InsideReader } from '../inside/insideReader.ts';
  import { advisesHeal } from '../../snapshot/advisedAction.ts';
  import type { RoomFacts } from '../../snapshot/roomSnapshot.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import type { SessionSource } from '../../state/roomSessions.ts';
  import ClusterView from './ClusterView.svelte';
  import FaultList from './FaultList.svelte';
  import { hasFault } from '../../../events/narration/index.ts';
  import { isPresent } from './peerLinks.ts';
  import { markClientCounts, markCutOffClients, markDisconnectedClients } from './roomClients.ts';
  import type { ClientMark, FaultControls, ProcessStatus, SeatActionOf } from './types.ts';

  interface Props {
    cluster: ClusterState;
    server: RoomAdmin;
    /** The room's present state, even while the diagram shows the past. */
    room: RoomFacts;
    sessions: SessionSource;
    /** The demo's workers, by session id. */
    workers?: readonly ClientMark[] | undefined;
    seatActionOf?: SeatActionOf | undefined;
    /** Entries at the top of a server's menu. */
    menuItemsOf?: ((server: ServerView) => readonly MenuItem[]) | undefined;
    /** A word or two for the title bar of a server that is not this tab. */
    tagOf?: ((server: ServerView) => string | null) | undefined;
    /** Buttons below the diagram. */
    actions?: Snippet | undefined;
    /** A short sentence about the present, beside those buttons. */
    warning?: string | null;
  }

  const {
    cluster,
    server,
    room,
    sessions,
    workers = [],
    seatActionOf,
    menuItemsOf,
    tagOf,
    actions,
    warning = null,
  }: Props = $props();

  let control = $state.raw<ControlAdmin | null>(null);
  /** Why the last fault was refused. */
  let refusal: string | null = $state(null);

  // Clients and buttons belong to the present. A past moment shows the faults that its events report.
  const { members, faults } = $derived(room);
  const isLive = $derived(cluster.playhead.isLive);
  const hasOwnFault = $derived(faults.some((fault) => fault.server === cluster.timeline.self));
  const controls: FaultControls | null = $derived.by(() => {
    const admin = control;
    if (admin === null || server.right !== 'control') return null;
    return {
      inject: (fault) =>
        void admin.fault(formatFault(fault), Infinity).then((reason) => (refusal = reason)),
      processOf,
      clientsOf: (sid) => admin.sessionsAt(sid),
    };
  });
  // If a session has several pills, only the first is kept, because it is the most informative.
  const clients = $derived(
    [
      ...workers,
      ...markClientCounts(members, (sid) => cluster.picture.isLastKnown(sid)),
      ...markCutOffClients(cluster),
      ...markDisconnectedClients(cluster, members, sessions),
    ].filter((mark, at, all) => all.findIndex(({ id }) => id === mark.id) === at),
  );

  const inside: InsideReader = {
    canRead: (sid) => sid === cluster.timeline.self,
    read: () => server.inside(),
  };

  function processOf(view: ServerView): ProcessStatus {
    if (hasFault(faults, view.sid, 'sleep')) return 'frozen';
    if (hasFault(faults, view.sid, 'life')) return 'down';
    if (!isPresent(view)) return 'unavailable';
    const { condition } = cluster.servers.find(({ sid }) => sid === view.sid) ?? {};
    return condition === 'down' ? 'down' : 'running';
  }

  onMount(() => void server.control().then((loaded) => (control = loaded)));
</script>

<ClusterView
  {cluster}
  {...isLive && { faults, controls, clients, seatActionOf, menuItemsOf, tagOf, inside, warning }}
>
  {#snippet footer()}
    {@render actions?.()}
    {#if refusal !== null}
      <ErrorText testid="fault-refused">
        {refusal}
        <button class="link" onclick={() => (refusal = null)}>Dismiss</button>
      </ErrorText>
    {/if}
    <FaultList
      {faults}
      nameOf={(session) => workers.find(({ id }) => id === session)?.label}
      self={cluster.timeline.self}
      isPastShown={!isLive}
    >
      {#if controls !== null}
        <button
          class={['small', { primary: isLive && advisesHeal(room.advice) }]}
          onclick={() => controls.inject({ verb: 'heal' })}
          data-testid="heal"
        >
          Heal
        </button>
      {:else if hasOwnFault}
        <button class="small" onclick={() => control?.endOwnFaults()} data-testid="heal-own">
          Heal this server
        </button>
      {/if}
    </FaultList>
  {/snippet}
</ClusterView>
