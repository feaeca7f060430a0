<!-- Three simulated servers and a client that keeps writing, with a button that crashes the leader and replays the election. -->
<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import Zap from '@lucide/svelte/icons/zap';
  import { onMount, type Snippet } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import IconButton from '../../ui/base/design/IconButton.svelte';
  import LoadError from '../../ui/base/design/LoadError.svelte';
  import Headline from '../../ui/views/headline/Headline.svelte';
  import LabCluster from '../../extras/lab/pages/lab/LabCluster.svelte';
  import { LabState } from '../../extras/lab/pages/lab/labState.svelte.ts';
  import { ReplayLoader } from '../../ui/views/replay/replayLoader.svelte.ts';
  import { eachFrame } from '../../ui/base/util/eachFrame.ts';
  import { createDemoRun, ELECTED_MS } from './demoRun.ts';
  import { listElections } from '../../events/model/index.ts';

  interface Props {
    /** Shown until the simulator's Worker has loaded, and reported its first events. */
    pending: Snippet;
  }

  const { pending }: Props = $props();

  const worker = new Worker(new URL('../../extras/lab/labWorker.ts', import.meta.url), {
    type: 'module',
  });
  const lab = new LabState(worker, createDemoRun());

  const { cluster } = $derived(lab);
  const { playhead } = $derived(cluster);
  const hasStarted = $derived(cluster.version >= 0 && cluster.timeline.explained.length > 0);
  const leader = $derived(cluster.servers.find(({ state }) => state === 'LEADING'));
  const crashed = $derived(cluster.servers.find(({ presence }) => presence === 'crashed'));

  const loader = new ReplayLoader(() => cluster, { isBrief: true });
  const replay = $derived(loader.open);
  /** The time of the last button's command, until the simulator has reported its outcome. */
  let commandMs: number | null = $state(null);

  async function executeAndReplay(command: string): Promise<void> {
    await lab.execute(command);
    commandMs = playhead.atMs;
    lab.autoplay();
  }

  $effect.pre(() => void (cluster.hasPlainLinks = true));

  $effect(() => {
    const sinceMs = commandMs;
    if (sinceMs === null || cluster.version < 0) return;
    const { elections, joins } = listElections(cluster.timeline.explained);
    const span = [...elections, ...joins].find(({ untilMs }) => (untilMs ?? -Infinity) > sinceMs);
    if (span === undefined) return;
    commandMs = null;
    const { fromMs } = span;
    cluster.replays.open(
      'sid' in span ? { kind: 'join', sid: span.sid, fromMs } : { kind: 'election', fromMs },
      true,
    );
  });

  $effect(() => (playhead.isPlaying ? eachFrame((elapsedMs) => lab.frame(elapsedMs)) : undefined));

  onMount(() => {
    if (prefersReducedMotion.current) lab.show(ELECTED_MS);
    else playhead.play();
    return () => worker.terminate();
  });
</script>

{#if replay !== null}<replay.views.ReplayBanner player={replay.player} label="Simulated" />{/if}
{#if hasStarted}<Headline {cluster} isCompact />{/if}
{#if loader.hasFailed}<LoadError />{/if}
{#if !hasStarted}
  {@render pending()}
{:else if replay !== null}
  <replay.views.ReplayDiagram player={replay.player} />
  <replay.views.ReplayControls player={replay.player} />
{:else}
  <LabCluster {lab} controls="menus" />
  <div class="toolbar">
    {#if crashed === undefined}
      <button
        disabled={leader === undefined}
        onclick={() => leader !== undefined && executeAndReplay(`crash ${leader.sid}`)}
        data-testid="crash-leader"
        data-destructive
      >
        <Zap />Crash the leader
      </button>
    {:else}
      <button onclick={() => executeAndReplay(`start ${crashed.sid}`)}>
        <RotateCw />Restart server {crashed.sid}
      </button>
    {/if}
    <span class="grow muted small">Simulated, in slow motion</span>
    <IconButton
      icon={playhead.isPlaying ? Pause : Play}
      label={playhead.isPlaying ? 'Pause' : 'Play'}
      onclick={() => lab.toggle()}
    />
  </div>
{/if}

<style>
  .toolbar {
    padding: var(--space-1) var(--space-3) 0.875rem 1.125rem;
  }
</style>
