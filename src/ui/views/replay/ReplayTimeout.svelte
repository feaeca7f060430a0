<!-- The time that a server kept its role after a fault, as a ring that drains once while the step is read. -->
<script lang="ts">
  import { prefersReducedMotion } from 'svelte/motion';
  import TimeoutRing from '../../base/design/TimeoutRing.svelte';

  interface Props {
    waitMs: number;
    stepMs: number;
  }

  const { waitMs, stepMs }: Props = $props();

  const startMs = performance.now();
  const now = (): number =>
    prefersReducedMotion.current ? 0 : ((performance.now() - startMs) / stepMs) * waitMs;
</script>

<TimeoutRing
  endsAtMs={waitMs}
  timeoutMs={waitMs}
  {now}
  label="Time until it gives up its role"
  caption="gives up in"
/>
