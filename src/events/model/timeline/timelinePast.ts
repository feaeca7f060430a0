/**
 * Exports a page's earlier events (its _past_) for a new tab, and imports another tab's past into
 * the timeline. Pure.
 *
 * Invariant: the views never see a partly imported past. The import builds a second timeline and
 * swaps it in as its last step. For example, a view that is drawn between two slices still shows
 * only this tab's own events.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { Membership } from '../../recording/membership.ts';
import type { Entry } from './causalOrder.ts';
import { Inheritance } from './inheritance.ts';
import { Timeline } from './timeline.ts';
import { type Handover, type MergedEvent, mergePast } from '../../recording/past/mergePast.ts';
import {
  LISTED_TXN_COUNT,
  type Past,
  type PastEvent,
  type PastHeader,
  type Sliced,
} from '../../recording/past/past.ts';
import { readPast, writePast } from '../../recording/past/pastCodec.ts';
import { type Selection, selectOpening, selectPast } from './selectPast.ts';
import { witnessOf } from '../../recording/past/witness.ts';
import { findJoinMs } from './joinTime.ts';

const SLICE_EVENT_COUNT = 128;

/** Removes from an event what the reader of a past may not see. */
type RecordFilter = (record: ProbeRecord) => ProbeRecord;

export class TimelinePast {
  readonly #timeline: Timeline;
  readonly #inherited: () => void;

  /** `inherited` is called once the timeline has another tab's past. */
  constructor(timeline: Timeline, inherited: () => void) {
    this.#timeline = timeline;
    this.#inherited = inherited;
  }

  /**
   * Counts the commits that this tab can pass on, up to `LISTED_TXN_COUNT`. A tab that was frozen or offline has fewer.
   */
  countCommits(): number {
    let count = 0;
    for (const { record } of this.#timeline.explained)
      if (record.event.type === 'committed' && ++count === LISTED_TXN_COUNT) break;
    return count;
  }

  write(filter: RecordFilter): Sliced<readonly Uint8Array[]> {
    return writeTimeline(this.#timeline, filter);
  }

  /**
   * Imports another tab's past. Returns false if the parts are invalid. The timeline is unchanged until the last slice.
   */
  *take(parts: readonly Uint8Array[], handover: Handover): Sliced<boolean> {
    const past = yield* readPast(parts);
    if (past !== null) yield* this.#inherit(past, handover);
    return past !== null;
  }

  /**
   * Reads the inherited events and this tab's own into a second timeline, because an event's meaning depends on earlier
   * events.
   */
  *#inherit(past: Past, handover: Handover): Sliced<void> {
    const own = this.#timeline;
    const toOwnClock = (timeMs: number | null): number => (timeMs ?? -Infinity) + handover.shiftMs;
    const inheritance = new Inheritance(
      toOwnClock(past.joinMs),
      toOwnClock(past.thinnedUntilMs),
      past.lacksOlderTxns,
    );
    const membership = new Membership(past.voters);
    const rebuilt = new Timeline({ ...own.options, membership, inheritance });
    let lastArrival = -1;
    const takeArrived = (): readonly MergedEvent[] => {
      const entries = own.entries.filter(({ arrival }) => arrival > lastArrival).sort(byArrival);
      lastArrival = entries.at(-1)?.arrival ?? lastArrival;
      inheritance.keepIdsOf(entries);
      return entries.map(({ record, missed }) => ({
        record,
        missedCount: missed?.count ?? 0,
        wallOffset: own.clocks.wallOffsetOf(record),
      }));
    };

    yield* addInSlices(rebuilt, yield* mergePast(past.events, takeArrived(), own.self, handover));
    inheritance.close(handover.atMs);
    yield* computeCheckpoints(rebuilt);
    let events: readonly MergedEvent[] = [];
    do {
      yield* addInSlices(rebuilt, events);
      // Give up if this tab's timeline has already evicted events, because it then has no space for
      // more. Rebuilding would also lose the effects of those events, which exist only in the old
      // timeline's checkpoints.
      if (own.thinnedUntilMs > -Infinity) return;
      events = takeArrived();
    } while (events.length > SLICE_EVENT_COUNT);
    addAll(rebuilt, events);
    own.replaceWith(rebuilt);
    this.#inherited();
  }
}

function buildHeader(
  timeline: Timeline,
  { entries, thinnedUntilMs }: Selection,
  droppedCount: number,
): PastHeader {
  const firstMs = entries[droppedCount]?.atMs ?? 0;
  const joinMs = findJoinMs(timeline);
  const { commits, inheritance } = timeline;
  return {
    voters: timeline.pictureAt(firstMs).membership.voters,
    thinnedUntilMs: thinnedUntilMs === -Infinity ? null : thinnedUntilMs,
    joinMs: droppedCount > 0 ? Math.max(firstMs, joinMs ?? firstMs) : joinMs,
    lacksOlderTxns:
      inheritance?.lacksOlderTxns === true ||
      commits.length > LISTED_TXN_COUNT ||
      (commits[0]?.atMs ?? Infinity) < firstMs,
  };
}

/** Encodes the timeline's past as parts. Pass `fits` to override the size limits that apply between tabs. */
export function* writeTimeline(
  timeline: Timeline,
  filter: RecordFilter,
  isForFile = false,
): Sliced<readonly Uint8Array[]> {
  const selection = yield* selectPast(timeline, isForFile);
  const toEvent = ({ record, missed, arrival }: Entry): PastEvent => ({
    witness: witnessOf(record, timeline.self),
    offsetMs: timeline.clocks.offsetMsOf(record),
    sleptMs: timeline.clocks.sleptMsSince(record),
    missedCount: missed?.count ?? 0,
    arrival,
    record: filter(record),
  });
  return yield* writePast(
    selection.entries,
    toEvent,
    (droppedCount) => ({
      header: buildHeader(timeline, selection, droppedCount),
      items: selectOpening(selection.entries.slice(0, droppedCount)),
    }),
    isForFile ? () => true : undefined,
  );
}

const byArrival = (one: Entry, other: Entry): number => one.arrival - other.arrival;

function addAll(timeline: Timeline, events: readonly MergedEvent[]): void {
  for (const { record, missedCount, wallOffset } of events)
    timeline.add({ sid: record.sid, records: [record], missedCount, wallOffset });
  // Discard the messages that are waiting to be animated, because they are old. The call also
  // orders the added events.
  timeline.takeFresh();
}

function* addInSlices(timeline: Timeline, events: readonly MergedEvent[]): Sliced<void> {
  for (let from = 0; from < events.length; from += SLICE_EVENT_COUNT) {
    addAll(timeline, events.slice(from, from + SLICE_EVENT_COUNT));
    yield;
  }
}

/** Computes the checkpoints in slices. Otherwise the first render would have to read all events at once. */
function* computeCheckpoints(timeline: Timeline): Sliced<void> {
  for (const { atMs } of timeline.entries.filter((_, at) => at % (4 * SLICE_EVENT_COUNT) === 0)) {
    timeline.pictureAt(atMs);
    timeline.logsAt(atMs);
    yield;
  }
}
