<!-- A bar that shrinks while a server with a quorum of votes waits for a better vote. -->
<script lang="ts">
  import { prefersReducedMotion } from 'svelte/motion';
  import type { FinalizeWait } from '../../../events/model/index.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    wait: FinalizeWait;
  }

  const { cluster, wait }: Props = $props();

  /** The live clock is not reactive, so it is read again in every frame. */
  let frameCount = $state(0);
  const remaining = $derived(
    frameCount < 0 ? 0 : Math.min(1, 1 - (cluster.nowMs - wait.sinceMs) / wait.waitMs),
  );

  $effect(() => {
    if (!cluster.playhead.isLive || remaining <= 0) return;
    const next = frameCount + 1;
    const frame = requestAnimationFrame(() => (frameCount = next));
    return () => cancelAnimationFrame(frame);
  });
</script>

{#if remaining > 0}
  <span
    style:scale="{prefersReducedMotion.current ? 0.5 : remaining} 1"
    data-testid="finalize-wait"
  ></span>
{/if}

<style>
  span {
    position: absolute;
    inset: auto 0.5rem 0;
    height: 0.1875rem;
    border-radius: 0.125rem;
    background: var(--looking);
    transform-origin: left;
  }
</style>
