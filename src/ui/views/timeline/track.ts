/** Selects what the timeline's track shows. The number of marks is bounded, however long the history is. Pure. */

import {
  type Commit,
  findBurstBoundaries,
  findIndexAtTime,
  findJoinMs,
  findMissedWrite,
  type JoinSpan,
  listElections,
  MIN_EVENT_GAP_MS,
  type RecordedElection,
  type Timeline,
  TimelineScale,
} from '../../../events/model/index.ts';
import {
  findLandmarks,
  type Landmark,
  listTimelineMarks,
} from '../../../events/narration/index.ts';
import { type FaultSpan, findFaultSpans } from '../../../events/recording/index.ts';

/** Ticks of one kind are at least this fraction of the track apart. */
const MIN_TICK_DISTANCE = 1 / 200;
/**
 * Shrinks elections on the scale. An election has so many events that it would otherwise fill most
 * of the track.
 */
const ELECTION_WEIGHT = 0.25;

export interface Track {
  readonly scale: TimelineScale;
  readonly toMs: number;
  /** See `findJoinMs`. */
  readonly joinMs: number | null;
  readonly elections: readonly RecordedElection[];
  readonly lastJoin: JoinSpan | null;
  readonly landmarks: readonly Landmark[];
  readonly faultSpans: readonly FaultSpan[];
  readonly writes: readonly Commit[];
  /** The stretches in which events are missing, as positions on the scale. */
  readonly gaps: readonly { readonly at: number; readonly until: number }[];
}

/** Returns the track from `startMs` to `toMs`, or null if there are no events. */
export function buildTrack(timeline: Timeline, toMs: number, startMs = -Infinity): Track | null {
  const { span, self, thinnedUntilMs } = timeline;
  if (span === null) return null;
  const isShown = ({ atMs }: { readonly atMs: number }): boolean => atMs >= startMs && atMs <= toMs;
  const explained = timeline.notable.filter(isShown);
  const writes = timeline.commits.filter(isShown);
  const times = [...explained, ...findBurstBoundaries(writes)].map(({ atMs }) => atMs);
  const { elections, joins } = listElections(explained);
  const electionStarts = elections.map(({ fromMs }) => ({ atMs: fromMs }));
  const scale = new TimelineScale(
    [
      Math.min(Math.max(span.fromMs, startMs), toMs),
      ...times.sort((one, other) => one - other),
      toMs,
    ],
    (atMs) => {
      const election = elections[findIndexAtTime(electionStarts, atMs + MIN_EVENT_GAP_MS / 2) - 1];
      // The servers' startup counts as part of the first election.
      const untilMs = election === undefined ? writes[0]?.atMs : election.untilMs;
      return atMs < (untilMs ?? Infinity) ? ELECTION_WEIGHT : 1;
    },
  );

  /** Of items that would be drawn on top of each other, keeps the newest. */
  function spaceOut<Item>(items: readonly Item[], timeOf: (item: Item) => number): Item[] {
    let lastPosition = Infinity;
    return items
      .toReversed()
      .filter((item) => {
        const position = scale.positionOf(timeOf(item));
        if (lastPosition - position < MIN_TICK_DISTANCE) return false;
        lastPosition = position;
        return true;
      })
      .reverse();
  }

  const gaps: { at: number; until: number }[] = [];
  const thinned = { fromMs: span.fromMs, atMs: thinnedUntilMs };
  const missed = timeline.gaps.filter(({ sid, atMs }) => !timeline.seats.isSpectator(sid, atMs));
  for (const { fromMs, atMs } of [thinned, ...missed]) {
    const [at, until, last] = [scale.positionOf(fromMs), scale.positionOf(atMs), gaps.at(-1)];
    if (until <= at) continue;
    if (last !== undefined && at - last.until < MIN_TICK_DISTANCE) last.until = until;
    else gaps.push({ at, until });
  }

  const shownElections = spaceOut(elections, ({ fromMs }) => fromMs);
  const missedWrites = shownElections.flatMap(
    (election) => findMissedWrite(timeline, election) ?? [],
  );
  const landmarks = listTimelineMarks(findLandmarks(explained, self), missedWrites).filter(isShown);
  return {
    scale,
    toMs,
    gaps,
    joinMs: findJoinMs(timeline),
    elections: shownElections,
    lastJoin: joins.at(-1) ?? null,
    landmarks: [false, true].flatMap((isFault) =>
      spaceOut(
        landmarks.filter((landmark) => landmark.isFault === isFault),
        ({ atMs }) => atMs,
      ),
    ),
    // In a room, a fault can end because its tab closes. That event has no explanation, so search
    // all entries.
    faultSpans: spaceOut(
      findFaultSpans(self === 0 ? explained : timeline.entries, timeline.sids, toMs).filter(
        ({ fromMs }) => fromMs >= startMs,
      ),
      ({ fromMs }) => fromMs,
    ),
    writes: spaceOut(
      writes.filter(({ zxid }) => !timeline.labels.isSession(zxid)),
      ({ atMs }) => atMs,
    ),
  };
}

/** The first start of an election, command or fault after `afterMs`, or null if there is none. */
export function findNextMark(
  { notable, self }: Timeline,
  afterMs: number,
  faults: readonly { readonly atMs: number }[],
): number | null {
  const nextMs = [
    ...listElections(notable).elections.map(({ fromMs }) => fromMs),
    ...[...findLandmarks(notable, self), ...faults].map(({ atMs }) => atMs),
  ].reduce((first, atMs) => (atMs > afterMs && atMs < first ? atMs : first), Infinity);
  return nextMs === Infinity ? null : nextMs;
}
