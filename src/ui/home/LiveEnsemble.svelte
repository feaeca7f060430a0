<!-- Three simulated servers that elect a leader, with a button to crash it. They run in a Worker of the lab. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { eachFrame } from '../util/eachFrame.ts';
  import { LabState } from '../lab/labState.svelte.ts';
  import ClusterView from '../cluster/ClusterView.svelte';
  import Headline from '../explain/Headline.svelte';

  const worker = new Worker(new URL('../../lab/labWorker.ts', import.meta.url), { type: 'module' });
  const lab = new LabState(worker);

  const { cluster } = $derived(lab);
  const { playhead } = $derived(cluster);
  const leader = $derived(cluster.servers.find(({ state }) => state === 'LEADING'));
  /** The server that the user has crashed, until it is started again. */
  let crashed: number | null = $state(null);

  async function crash(sid: number): Promise<void> {
    await lab.execute(`crash ${sid}`);
    crashed = sid;
    playhead.play();
  }

  async function restart(sid: number): Promise<void> {
    await lab.execute(`start ${sid}`);
    crashed = null;
    playhead.play();
  }

  $effect(() => {
    return playhead.isPlaying ? eachFrame((elapsedMs) => lab.frame(elapsedMs)) : undefined;
  });

  onMount(() => {
    if (!prefersReducedMotion.current) playhead.play();
    return () => worker.terminate();
  });
</script>

<div class="live">
  <Headline {cluster} />
  <ClusterView {cluster} />
  <div class="row">
    {#if crashed !== null}
      {@const sid = crashed}
      <button class="primary" onclick={() => restart(sid)}>Start server {sid} again</button>
    {:else if leader !== undefined}
      <button class="primary" onclick={() => crash(leader.sid)} data-testid="crash-leader">
        Crash server {leader.sid}, the leader
      </button>
    {:else}
      <button class="primary" disabled>They are still electing</button>
    {/if}
    {#if !playhead.isPlaying}
      <button onclick={() => playhead.play()}>Play</button>
    {/if}
    <span class="muted">{playhead.slower.toLocaleString('en')} times slower than it happens</span>
  </div>
</div>

<style>
  .live {
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    min-width: 0;
    min-height: 0;
  }
</style>
