<!-- Says how old the data is. Mounted while this tab does not get the committed writes. -->
<script lang="ts">
  import { agoText } from '../../../base/util/timeText.ts';
  import StatusItem from './StatusItem.svelte';

  const { isServing, sinceMs }: { isServing: boolean; sinceMs: number } = $props();

  /** Also the delay before the notice appears, so that a normal election does not show it. */
  const TICK_MS = 1_000;

  let ageMs = $state(0);

  $effect(() => {
    ageMs = Date.now() - sinceMs;
    const timer = setInterval(() => (ageMs = Math.max(TICK_MS, Date.now() - sinceMs)), TICK_MS);
    return () => clearInterval(timer);
  });
</script>

{#if ageMs >= TICK_MS}
  <!-- Not a live region, which would be read out every second. -->
  <StatusItem role="note" data-testid="last-known">
    <strong>Last known data, from {agoText(ageMs)}.</strong>
    {isServing ? 'No leader with a quorum is in reach.' : 'No server is answering this tab.'}
  </StatusItem>
{/if}
