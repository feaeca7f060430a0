<!-- The timeline of a room with its controls. The right end is live, and every stored moment is to the left of it. -->
<script lang="ts">
  import { findElectionSpans } from '../../events/elections.ts';
  import { eachFrame } from '../util/eachFrame.ts';
  import { agoText } from '../util/timeText.ts';
  import { SPEEDS } from '../state/playhead.svelte.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import TimelineTrack from './TimelineTrack.svelte';
  import TimeButtons from './TimeButtons.svelte';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();

  // The page's cluster never changes.
  // svelte-ignore state_referenced_locally
  const { playhead, timeline } = cluster;

  const endMs = $derived(
    Math.max(timeline.span?.toMs ?? 0, cluster.version >= 0 ? cluster.liveMs : 0),
  );
  const whenText = $derived(
    playhead.momentMs === null ? 'live' : agoText(cluster.liveMs - playhead.momentMs),
  );
  const reachText = $derived.by(() => {
    const fromMs = cluster.version >= 0 ? timeline.span?.fromMs : undefined;
    return fromMs === undefined ? 'nothing kept yet' : `kept since ${agoText(endMs - fromMs)}`;
  });

  $effect(() =>
    playhead.isPlaying ? eachFrame((elapsedMs) => playhead.frame(elapsedMs)) : undefined,
  );

  function toggle(): void {
    if (playhead.isPlaying) playhead.pause();
    else if (playhead.momentMs !== null) playhead.play();
    // There is nothing to play while live, so this plays the last election.
    else {
      const last = findElectionSpans(timeline.explained).at(-1);
      playhead.play(last?.fromMs ?? timeline.span?.fromMs ?? null);
    }
  }
</script>

<section class="ribbon" aria-label="Time" data-testid="ribbon">
  <TimeButtons
    isPlaying={playhead.isPlaying}
    playTitle={playhead.isPlaying
      ? 'Stop here'
      : playhead.isLive
        ? 'Play the last election slowly'
        : 'Go on slowly'}
    playName="Play slowly"
    isAtEnd={playhead.isLive}
    ontoggle={toggle}
    onstep={(way, by) => playhead.step(way, by)}
  />
  <div class="track">
    <TimelineTrack
      {cluster}
      {endMs}
      stands={!playhead.isLive}
      ends={[reachText, 'now']}
      momentText={whenText}
      onmove={(atMs) => (atMs === null ? playhead.live() : playhead.show(atMs))}
      onelection={(fromMs) => playhead.play(fromMs)}
    />
  </div>
  <select
    bind:value={playhead.slower}
    aria-label="Speed"
    title="How slowly it is played"
    data-testid="speed"
  >
    {#each SPEEDS as times (times)}
      <option value={times}>{times === 1 ? 'real speed' : `1/${times} speed`}</option>
    {/each}
  </select>
  {#if !playhead.isLive}
    <button class="primary" onclick={() => playhead.live()}>Back to live</button>
  {/if}
</section>

<style>
  .ribbon {
    display: flex;
    gap: var(--space-4);
    align-items: center;
    min-width: 0;
  }

  .track {
    flex: 1;
    min-width: 6rem;
  }

  select {
    width: auto;
    font-size: var(--text-sm);
  }

  @container (max-width: 40rem) {
    .ribbon {
      flex-wrap: wrap;
      gap: var(--space-2);
    }

    .track {
      order: -1;
      flex-basis: 100%;
    }
  }
</style>
