<!-- Warns that the data below may be outdated while this server cannot answer reads. -->
<script lang="ts">
  import { timeOfDay } from '../util/timeText.ts';

  interface Props {
    serves: boolean;
  }

  const { serves }: Props = $props();

  /** Delay before the warning appears, so that a normal election does not show it. Also its update interval. */
  const AGE_MS = 1_000;

  let sinceMs: number | null = $state(null);
  let nowMs = $state(0);

  $effect(() => {
    if (serves) {
      sinceMs = null;
      return;
    }
    sinceMs = nowMs = Date.now();
    const timer = setInterval(() => (nowMs = Date.now()), AGE_MS);
    return () => clearInterval(timer);
  });
</script>

{#if sinceMs !== null && nowMs - sinceMs >= AGE_MS}
  <p class="card" data-testid="last-known">
    <strong>Last known values, {Math.round((nowMs - sinceMs) / 1_000)} s old</strong> (from {timeOfDay(
      sinceMs,
    )}). This server answers no reads without a leader: others may have changed them since.
  </p>
{/if}

<style>
  p {
    border-color: var(--text-muted);
    border-style: dashed;
  }
</style>
