<!-- The controls of recorded time: playing at any speed, pausing, and stepping forwards and backwards. -->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import { eachFrame } from '../util/eachFrame.ts';
  import Icon from '../util/Icon.svelte';
  import { LAB_SPEEDS } from '../state/playhead.svelte.ts';
  import { virtualTimeText } from '../util/timeText.ts';
  import TimelineTrack from '../timeline/TimelineTrack.svelte';
  import TimeButtons from '../timeline/TimeButtons.svelte';
  import { timeKeys } from './timeKeys.ts';
  import type { TimeControls } from './timeControls.ts';

  interface Props {
    time: TimeControls;
    /** Content above the ribbon, on the same scale of time. */
    above?: ComponentProps<typeof TimelineTrack>['above'];
    speeds?: readonly number[];
    timeText?: (atMs: number) => string;
    timeTitle?: string;
    /** The text at the ribbon's left end. */
    startText?: string;
  }

  const {
    time,
    above,
    speeds = LAB_SPEEDS,
    timeText = virtualTimeText,
    timeTitle = 'Time of the simulated machines',
    startText = 'start',
  }: Props = $props();

  const playhead = $derived(time.cluster.playhead);
  const nowText = $derived(timeText(playhead.momentMs ?? 0));
  const isAtEnd = $derived((playhead.momentMs ?? 0) >= time.seenMs);

  $effect(() => {
    return playhead.isPlaying ? eachFrame((elapsedMs) => time.frame(elapsedMs)) : undefined;
  });

  const speedText = (slower: number): string => {
    if (slower === 1) return 'real time';
    return slower > 1
      ? `1/${slower.toLocaleString('en')} speed`
      : `${Math.round(1 / slower).toLocaleString('en')} × faster`;
  };
</script>

<svelte:window onkeydown={(event) => timeKeys(event, time)} />

<section class="bar" aria-label="Time" data-testid="ribbon">
  <TimeButtons
    isPlaying={playhead.isPlaying}
    playTitle={playhead.isPlaying ? 'Stop time' : 'Let time go on'}
    hasKeys
    ontoggle={() => time.toggle()}
    onstep={(way, by) => time.step(way, by)}
  >
    {#snippet before()}
      <button title="To the start (Home)" aria-label="To the start" onclick={() => time.toStart()}>
        <Icon name="start" />
      </button>
    {/snippet}
    {#snippet after()}
      <button
        title="To the next mark on the ribbon (End)"
        aria-label="To the next mark"
        disabled={isAtEnd}
        onclick={() => time.toNextMark()}
        data-testid="next-mark"
      >
        <Icon name="mark" />
      </button>
    {/snippet}
  </TimeButtons>
  <div class="track">
    <TimelineTrack
      cluster={time.cluster}
      endMs={time.seenMs}
      stands={false}
      ends={[startText, '']}
      momentText={nowText}
      onmove={(atMs) => time.show(atMs ?? time.seenMs)}
      onelection={(fromMs) => playhead.play(fromMs)}
      harms={time.harms.map(({ timeMs }) => timeMs).filter((atMs) => atMs <= time.seenMs)}
      {above}
    />
  </div>
  <div class="clock">
    <span data-testid="time" title={timeTitle}>{nowText}</span>
    <select bind:value={playhead.slower} aria-label="Speed" data-testid="speed">
      {#each speeds as slower (slower)}
        <option value={slower}>{speedText(slower)}</option>
      {/each}
    </select>
  </div>
</section>

<style>
  .bar {
    display: flex;
    gap: var(--space-4);
    align-items: center;
    min-width: 0;
  }

  .track {
    flex: 1;
    min-width: 6rem;
  }

  .clock {
    display: grid;
    gap: var(--space-1);
    width: 8.5rem;
    font-size: var(--text-sm);
    text-align: end;
    font-variant-numeric: tabular-nums;
  }

  select {
    padding: var(--space-1);
  }

  @container (max-width: 46rem) {
    .bar {
      flex-wrap: wrap;
      gap: var(--space-2);
      justify-content: space-between;
    }

    .track {
      order: -1;
      flex-basis: 100%;
    }

    .clock {
      flex: 1 0 8rem;
      grid-template-columns: 1fr 8.5rem;
      align-items: center;
      width: auto;
    }
  }
</style>
