<!-- The timeline's slider, with elections, writes, faults and commands on a scale that gives busy periods more room. -->
<script lang="ts" module>
  export interface TimelineFault {
    readonly atMs: number;
    /** Two or three words. */
    readonly label: string;
  }
</script>

<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { epochOf } from '../../../core/wire/ids.ts';
  import { epochColor } from '../../base/design/epochColor.ts';
  import { Throttle } from '../../base/scheduling/throttle.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import Slider from './Slider.svelte';
  import type { SliderMark } from './sliderMarks.ts';
  import { buildTrack, type Track } from './track.ts';

  interface Props {
    cluster: ClusterState;
    /** Nothing before this time is drawn. */
    startMs: number;
    /** The time at the right end. */
    endMs: number;
    faults: readonly TimelineFault[];
    valueText: string;
    isDisabled: boolean;
    /** Called with the chosen time, or with null for the right end. */
    onseek: (atMs: number | null) => void;
  }

  const { cluster, startMs, endMs, faults, valueText, isDisabled, onseek }: Props = $props();

  /** The pause between two rebuilds of a room's track, which changes slowly. */
  const LIVE_PAUSE_MS = 500;
  /**
   * The pause between rebuilds while no mark is added. A rebuild then only moves the old marks by a
   * pixel or two.
   */
  const IDLE_PAUSE_MS = 10_000;
  /**
   * The pause between rebuilds in fast playback. There can be hundreds of marks, and each rebuild
   * moves all of them.
   */
  const FAST_PAUSE_MS = 250;

  let track: Track | null = $state.raw(null);

  const playhead = $derived(cluster.playhead);
  /** While the user looks at a room's past, new events do not move the marks under the pointer. */
  const isFrozen = $derived.by(
    () => playhead.hasPresent && track !== null && playhead.atMs <= track.toMs,
  );

  /** Changes whenever a mark is added. */
  function marksKey(): string {
    const { notable, commits, gaps } = cluster.timeline;
    return [notable, commits, gaps, faults].map((all) => [all.length, all.at(-1)?.atMs]).join();
  }

  let builtKey = '';
  const rebuild = new Throttle(() => {
    builtKey = marksKey();
    track = buildTrack(cluster.timeline, endMs, startMs);
  });

  $effect(() => {
    if (isFrozen || cluster.version < 0) return rebuild.cancel();
    const toMs = endMs;
    untrack(() => {
      const isRecent = playhead.isLive && toMs - (track?.toMs ?? -Infinity) < IDLE_PAUSE_MS;
      if (isRecent && marksKey() === builtKey) return;
      // Rebuild immediately if the range has shrunk, because the old track would reveal later
      // events.
      if (track === null || toMs < track.toMs) rebuild.run();
      else if (playhead.hasPresent) rebuild.request(LIVE_PAUSE_MS);
      else rebuild.request(playhead.isPlayingFast ? FAST_PAUSE_MS : 0);
    });
  });

  onDestroy(() => rebuild.cancel());

  const positionOf = (atMs: number): number => track?.scale.positionOf(atMs) ?? 1;

  /** In the order of their captions' priority, and the newest of each kind first. */
  const marks = $derived.by((): readonly SliderMark[] => {
    if (track === null) return [];
    const { elections, lastJoin, landmarks, writes, gaps, toMs, joinMs } = track;
    const reported = faults
      .filter(({ atMs }) => atMs <= toMs)
      .map((fault) => ({ ...fault, isFault: true }));
    const ticks = [...landmarks, ...reported].toReversed().map(({ atMs, label, isFault }) => ({
      at: positionOf(atMs),
      color: isFault ? 'var(--danger)' : 'var(--text-muted)',
      caption: label,
      isAlert: isFault,
    }));
    const spans = elections.toReversed().map(({ fromMs, untilMs, leader }) => ({
      at: positionOf(fromMs),
      until: positionOf(untilMs ?? toMs),
      color: 'var(--looking)',
      caption: leader === null ? 'Election' : `Server ${leader} elected`,
      captionAt: positionOf(untilMs ?? fromMs),
      title: 'Replay this election',
      testid: 'election',
      onclick: isDisabled ? undefined : () => cluster.replays.open({ kind: 'election', fromMs }),
    }));
    const joined = (lastJoin === null ? [] : [lastJoin]).map(({ sid, fromMs, untilMs }) => ({
      at: positionOf(untilMs),
      color: 'var(--follower)',
      caption: `Server ${sid} joined`,
      title: 'Replay how it caught up',
      testid: 'joined',
      onclick: isDisabled ? undefined : () => cluster.replays.open({ kind: 'join', sid, fromMs }),
    }));
    const beforeJoining =
      joinMs === null
        ? []
        : [
            {
              at: 0,
              until: positionOf(joinMs),
              color: 'var(--wire)',
              isGap: true,
              title: 'The recording had not started yet, so it has only a part of what happened.',
            },
          ];
    return [
      ...spans.slice(0, 1),
      ...ticks.filter(({ isAlert }) => isAlert),
      ...spans.slice(1),
      ...joined,
      ...ticks.filter(({ isAlert }) => !isAlert),
      ...writes.map(({ atMs, zxid }) => ({
        at: positionOf(atMs),
        color: epochColor(epochOf(zxid)),
      })),
      ...track.faultSpans.map(({ fromMs, untilMs }) => ({
        at: positionOf(fromMs),
        until: positionOf(untilMs),
        color: 'var(--danger)',
      })),
      ...gaps.map((gap) => ({
        ...gap,
        color: 'var(--wire)',
        isGap: true,
        title:
          'There were too many messages for this page to record them all. That does not affect the servers or their data.',
      })),
      ...beforeJoining,
    ];
  });
</script>

<div class="track">
  <Slider
    max={1}
    step="any"
    value={playhead.isLive ? 1 : positionOf(playhead.atMs)}
    label="Time"
    testid="moment"
    {valueText}
    {marks}
    {isDisabled}
    onchange={(position) =>
      onseek(position >= 1 || track === null ? null : track.scale.timeAt(position))
    }
  />
</div>

<style>
  .track {
    display: flex;
    flex: 1;
    min-width: 0;
    margin-inline: var(--space-3);
  }
</style>
