<!-- The room's Data tab. -->
<script lang="ts">
  import type { TabClients } from '../../platform/browser/tabClients.ts';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import type { Member } from '../../room/membership/admin.ts';
  import type { SessionSource } from '../state/roomSessions.ts';
  import TreeView from './TreeView.svelte';

  interface Props {
    server: Pick<TabServer, 'onChange'>;
    clients: Pick<TabClients, 'pageClient' | 'clientWorld'>;
    members: readonly Member[];
    sessions: SessionSource;
    isServing: boolean;
    highlightedPaths?: readonly string[] | undefined;
    onhistory: (path: string) => void;
  }

  const { server, clients, members, sessions, isServing }: Props = $props();

  let client = $derived(clients.pageClient);
  $effect(() => server.onChange(() => (client = clients.pageClient)));
</script>

<TreeView {client} {members} {sessions} disabled={!isServing} />
