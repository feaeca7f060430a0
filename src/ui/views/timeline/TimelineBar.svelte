<!-- The timeline of every page that shows a cluster: playback buttons, the track, and the time or the "Live" badge. -->
<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import IconButton from '../../base/design/IconButton.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { LAB_SPEEDS, SPEEDS } from '../../state/playhead.svelte.ts';
  import { eachFrame } from '../../base/util/eachFrame.ts';
  import { agoText, virtualTimeText } from '../../base/util/timeText.ts';
  import {
    LiveControls,
    RangeControls,
    type TimeControls,
    type TimeRange,
  } from './timeControls.ts';
  import { handleTimeKey } from './timeKeys.ts';
  import TimelineTrack, { type TimelineFault } from './TimelineTrack.svelte';
  import { findNextMark } from './track.ts';

  interface Props {
    cluster: ClusterState;
    /** Controls a recording. A room needs none. */
    time?: TimeControls | undefined;
    /** Faults that are not events of the cluster, such as a violated guarantee. */
    faults?: readonly TimelineFault[];
    /** The user cannot leave this range, and nothing after it is drawn. An empty range disables the controls. */
    range?: TimeRange | undefined;
    /** Nothing before this time is drawn. */
    startMs?: number;
    /** Slowdown factors. */
    speeds?: readonly number[] | undefined;
    timeText?: ((atMs: number) => string) | undefined;
  }

  const {
    cluster,
    time,
    faults = [],
    range,
    startMs = -Infinity,
    speeds,
    timeText = virtualTimeText,
  }: Props = $props();

  /**
   * Whether the page was live when a drag started. The layout does not change until the drag ends,
   * so that the track keeps its width.
   */
  let wasLive: boolean | null = $state(null);

  const playhead = $derived(cluster.playhead);
  /** A narrated replay has its own buttons and keys. */
  const isReplaying = $derived(cluster.replays.request !== null);
  const hasLiveLayout = $derived(wasLive ?? playhead.isLive);
  const controls = $derived.by((): TimeControls => {
    const base = time ?? new LiveControls(cluster);
    return range === undefined ? base : new RangeControls(playhead, range, base);
  });
  const isDisabled = $derived(range !== undefined && range.fromMs >= range.toMs);
  const isRunning = $derived(playhead.isPlaying || playhead.isLive);
  const isAtEnd = $derived(
    playhead.isLive || (controls instanceof RangeControls && playhead.atMs >= controls.seenMs),
  );
  const momentText = $derived.by(() => {
    if (playhead.isLive) return 'Live';
    return playhead.hasPresent ? agoText(controls.seenMs - playhead.atMs) : timeText(playhead.atMs);
  });
  /** Includes the current speed, which a page may have set to any value. */
  const speedOptions = $derived(
    [
      ...new Set([...(speeds ?? (playhead.hasPresent ? SPEEDS : LAB_SPEEDS)), playhead.slowdown]),
    ].sort((one, other) => other - one),
  );

  $effect(() =>
    playhead.isPlaying ? eachFrame((elapsedMs) => controls.frame(elapsedMs)) : undefined,
  );

  $effect(() => {
    const shown = cluster;
    shown.timeControls = controls;
    return () => void (shown.timeControls = null);
  });

  /** Null means the right end. */
  function seek(atMs: number | null): void {
    if (atMs === null && playhead.hasPresent) playhead.live();
    else controls.show(atMs ?? Math.max(controls.seenMs, range === undefined ? playhead.atMs : 0));
  }

  function onkeydown(event: KeyboardEvent): void {
    if (isDisabled || isReplaying) return;
    handleTimeKey(event, controls, () =>
      seek(findNextMark(cluster.timeline, playhead.atMs, faults) ?? controls.nextCommandMs ?? null),
    );
  }

  function speedText(slowdown: number): string {
    if (slowdown === 1) return 'Real time';
    return slowdown > 1
      ? `${slowdown.toLocaleString('en')}× slower`
      : `${Math.round(1 / slowdown).toLocaleString('en')}× faster`;
  }
</script>

<svelte:window
  {onkeydown}
  onpointerdown={({ target }) => {
    if (target instanceof Element && target.matches('[data-testid=moment]'))
      wasLive = playhead.isLive;
  }}
  onpointerup={() => (wasLive = null)}
  onpointercancel={() => (wasLive = null)}
/>

<section aria-label="Timeline" data-testid="ribbon">
  <div class={['bar', { live: hasLiveLayout, short: pageSize.isShort }]}>
    {#if !isReplaying}
      <div class="buttons">
        <IconButton
          icon={ChevronLeft}
          label="Previous step"
          title="Previous step (Shift+←). Press ← to go back one message."
          disabled={isDisabled}
          onclick={() => controls.step('back', 'decision')}
          data-testid="previous-decision"
        />
        <IconButton
          icon={isRunning ? Pause : Play}
          label={isRunning ? 'Pause' : 'Play'}
          title={isRunning ? 'Pause (Space)' : 'Play (Space)'}
          class="play"
          disabled={isDisabled}
          onclick={() => controls.toggle()}
          data-testid="play"
        />
        <IconButton
          icon={ChevronRight}
          label="Next step"
          title="Next step (Shift+→). Press → to go forward one message."
          disabled={isDisabled || isAtEnd}
          onclick={() => controls.step('next', 'decision')}
          data-testid="next-decision"
        />
      </div>
    {/if}
    {#key cluster}
      <TimelineTrack
        {cluster}
        {faults}
        {isDisabled}
        {startMs}
        endMs={controls.seenMs}
        valueText={momentText}
        onseek={seek}
      />
    {/key}
    {#if !isReplaying}
      <div class="status">
        {#if hasLiveLayout}
          <span class={['badge', { past: !playhead.isLive }]}>Live</span>
        {:else}
          <span class="time muted">
            <span class="mono" translate="no" data-testid="time">{momentText}</span>
            <span
              title={
                controls.isSlowed === true
                  ? 'The room was in slow motion at this moment.'
                  : 'Playback jumps over periods in which nothing happens.'
              }
            >
              {controls.isSlowed === true ? 'in slow motion' : 'skips idle time'}
            </span>
          </span>
          <select
            bind:value={playhead[controls.isSlowed === true ? 'slowMotionSlowdown' : 'slowdown']}
            aria-label="Speed"
            data-testid="speed"
          >
            {#each speedOptions as slowdown (slowdown)}
              <option value={slowdown}>{speedText(slowdown)}</option>
            {/each}
          </select>
          {#if playhead.hasPresent}
            <button class="back" onclick={() => playhead.live()} data-testid="back-to-live">
              Back to live
            </button>
          {/if}
        {/if}
      </div>
    {/if}
  </div>
</section>

<style>
  section {
    container-type: inline-size;
  }

  .bar {
    display: flex;
    gap: 0 0.375rem;
    align-items: end;
    padding: 0.375rem var(--space-4) 0.4375rem;
  }

  .short {
    padding-block: 0.125rem;
  }

  .buttons,
  .status {
    display: flex;
    flex: none;
    gap: 0.375rem;
    align-items: center;
    height: 2.5rem;
  }

  .buttons :global(.play) {
    --control-height: 2.625rem;

    min-height: 2rem;
  }

  .buttons :global(.play svg) {
    width: 0.875rem;
    fill: currentcolor;
    stroke-width: 1;
  }

  .status {
    justify-content: end;
  }

  .time {
    display: grid;
    min-width: 10ch;
    line-height: 1.25;
    font-size: var(--text-xs);
    text-align: end;
    white-space: nowrap;
  }

  select {
    width: auto;
    padding-left: var(--space-2);
    font-weight: 550;
    cursor: pointer;
  }

  .back {
    border-color: var(--accent);
    background: var(--accent-soft);
    color: var(--accent);
    white-space: nowrap;
  }

  .badge {
    display: flex;
    gap: 0.3125rem;
    align-items: center;
    padding: 0.125rem 0.625rem;
    border-radius: 1rem;
    background: var(--follower-soft);
    color: var(--follower);
    font-size: var(--text-sm);
    font-weight: 650;
  }

  .past {
    visibility: hidden;
  }

  .badge::before {
    width: 0.5rem;
    height: 0.5rem;
    border-radius: 50%;
    background: currentcolor;
    content: '';
  }

  @container (width < 35rem) {
    .bar,
    .back {
      padding-inline: var(--space-2);
    }

    /*
     * When the page is not live, the track gets its own row. That row is on top, so that the
     * buttons keep their place.
     */
    .bar:not(.live):has(.buttons) {
      display: grid;
      grid-template-columns: auto minmax(0, 1fr);
    }

    .bar:not(.live):has(.buttons) > :global(.track) {
      grid-area: 1 / 1 / 2 / -1;
      margin-inline: var(--space-2);
    }

    select {
      flex: 0 1 auto;
    }

    .buttons {
      gap: 0;
    }

    .status:has(.back) .time {
      display: none;
    }
  }

  @container (width < 22rem) {
    .bar {
      padding-inline: var(--space-1);
    }
  }
</style>
