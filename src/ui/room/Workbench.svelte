<!-- The tools below the ensemble: this server's disk, the data tree and a console. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { TabClients } from '../../platform/browser/tabClients.ts';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import type { RoomState } from './roomState.svelte.ts';
  import { RoomSessions } from '../state/roomSessions.ts';
  import TreeView from '../tree/TreeView.svelte';
  import { pacedDrawing } from '../scheduling/pacedDrawing.ts';
  import DiskViews from './DiskViews.svelte';
  import LastKnown from './LastKnown.svelte';
  import ConsolePanel from '../console/ConsolePanel.svelte';
  import NodeOnServers from './NodeOnServers.svelte';

  interface Props {
    server: TabServer;
    clients: TabClients;
    room: RoomState;
    /** This browser had no data of the room at this address. */
    isFirstVisit: boolean;
  }

  const { server, clients, room, isFirstVisit }: Props = $props();

  // The page's clients never change.
  // svelte-ignore state_referenced_locally
  const sessions = new RoomSessions(clients);
  /** Replaced by a new client when its session has expired. */
  // svelte-ignore state_referenced_locally
  let client = $state.raw(clients.pageClient);

  onMount(() => {
    room.pace(pacedDrawing);
    const stops = [sessions.listen(), server.onChange(() => (client = clients.pageClient))];
    return () => {
      for (const stop of stops) stop();
    };
  });
</script>

<DiskViews {server} status={room.status} members={room.members} {sessions} {isFirstVisit} />
<LastKnown serves={room.standing.kind === 'serving'} />
<TreeView {client} members={room.members} {sessions} disabled={room.standing.kind !== 'serving'}>
  <ConsolePanel server={clients} />
</TreeView>
<NodeOnServers world={clients.clientWorld} members={room.members} />
