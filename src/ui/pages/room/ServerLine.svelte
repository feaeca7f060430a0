<!-- All that a tab shows of its room when a test has opened it with `ui: false`. -->
<script lang="ts">
  import type { RoomTab } from '../../../platform/browser/roomTab.ts';
  import { describeOwnServer } from './ownServer.ts';
  import { formatTitle } from './roleIcon.ts';
  import { watchOwnFacts } from './watchOwnFacts.svelte.ts';

  const { server }: { server: RoomTab } = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const readFacts = watchOwnFacts(server);
  const title = $derived(formatTitle(describeOwnServer(readFacts())));
</script>

<svelte:head>
  <title>{title} · Tabkeeper</title>
</svelte:head>

<p class="padded" role="status" data-testid="server-line">{title}</p>
