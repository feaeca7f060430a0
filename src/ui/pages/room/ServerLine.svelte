<!-- All that a tab shows of its room when a test has opened it with `ui: false`. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { TabServer } from '../../../platform/browser/tabServer.ts';
  import { RoomState } from './roomState.svelte.ts';

  const { server }: { server: TabServer } = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const room = new RoomState(server, false);

  onMount(() => room.listen());
</script>

<svelte:head><title>{room.title} · Tabkeeper</title></svelte:head>

<p class="padded" role="status" data-testid="server-line">{room.title}</p>
