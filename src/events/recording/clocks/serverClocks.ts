/**
 * Converts each server's times to the clock of the viewer's server. Pure.
 *
 * A tab's clock starts at the wall clock's time, and pauses while its machine sleeps. A reopened tab therefore has a
 * different clock from the tab before it, and an offset is valid only for one run of a tab, between two sleeps of its
 * machine or the viewer's.
 *
 * The wall clocks give the first estimate of an offset, and messages correct that estimate. Two tabs also compare their
 * wall clocks when they connect, because a stopped server sends no messages. Setting a wall clock back does not affect
 * the tab's clock, so such a step is removed from the wall times first.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { between, ClockOffsets } from './clockOffsets.ts';
import { originOf } from '../past/witness.ts';

/**
 * A tab's _lag_ is how far its clock is behind its wall clock. If the lag grows by this much, the
 * machine has slept. A smaller change may only be a busy machine stalling between its two clock
 * readings, and is corrected from messages.
 */
const MIN_SLEEP_MS = 2_000;
/**
 * Smaller inherited offsets are ignored, because wall times are rounded and are read a moment after the tab's clock.
 */
const MIN_WALL_OFFSET_MS = 50;
/** The id of the viewer's clock in `ClockOffsets`. */
const REFERENCE = 0;

/**
 * The difference between the viewer's wall clock and another tab's, as a range. Add it to the other
 * tab's wall time to get the viewer's.
 */
export interface WallOffset {
  readonly minMs: number;
  readonly maxMs: number;
}

/** A stretch of time in which a tab ran without its machine sleeping. */
interface Period {
  /** The period's first event, with its wall time corrected by `wall`. */
  readonly first: ProbeRecord;
  readonly wall: SteadyWallClock;
  /**
   * The measured wall clock offset. Set only for a tab's first period; later periods start from the previous period's
   * estimate.
   */
  readonly wallOffset: WallOffset | undefined;
  /** The last `sequence` of the page's events and of the server's, which arrive interleaved. */
  readonly sequences: { room: number; server: number };
  /**
   * This period's clock ids in `ClockOffsets`. It needs one id for each period of the viewer's that
   * it overlaps, because the offset changes when the viewer sleeps.
   */
  readonly clocks: Map<number, number>;
}

interface Conversion {
  readonly clock: number;
  /** The offset according to the wall clocks, which `ClockOffsets` corrects. */
  readonly estimateMs: number;
}

const UNCHANGED: Conversion = { clock: REFERENCE, estimateMs: 0 };

/** How far a tab's clock is behind its wall clock. */
const lagMsOf = ({ wallTimeMs, timeMs }: ProbeRecord): number => wallTimeMs - timeMs;

const lagsAlike = (one: ProbeRecord, other: ProbeRecord): boolean =>
  Math.abs(lagMsOf(one) - lagMsOf(other)) <= MIN_SLEEP_MS;

const hasLagChanged = (before: ProbeRecord, now: ProbeRecord): boolean =>
  now.timeMs >= before.timeMs && !lagsAlike(before, now);

/**
 * Returns which of a tab's two sequence counters numbered the event: the page's or the server's.
 * Returns null for transaction events, which a test's recording numbers separately.
 */
const streamOf = ({ event: { topic } }: ProbeRecord): keyof Period['sequences'] | null =>
  topic === 'txn' ? null : topic === 'room' ? 'room' : 'server';

/**
 * One tab's wall clock, as if it had never been set back. The lag (wall time minus the tab's clock)
 * can only grow through sleep. So if the lag shrinks, the wall clock was set back.
 */
class SteadyWallClock {
  setBackMs: number;
  #latest: ProbeRecord | null = null;

  constructor(setBackMs = 0) {
    this.setBackMs = setBackMs;
  }

  get latestWallTimeMs(): number {
    return (this.#latest?.wallTimeMs ?? 0) + this.setBackMs;
  }

  /** Returns how much smaller this event's lag is than the latest event's, or 0 if the difference is insignificant. */
  dropMsAt(record: ProbeRecord): number {
    const latest = this.#latest ?? record;
    return hasLagChanged(latest, record) ? Math.max(0, lagMsOf(latest) - lagMsOf(record)) : 0;
  }

  correct(record: ProbeRecord): ProbeRecord {
    this.setBackMs += this.dropMsAt(record);
    if (this.#latest === null || record.timeMs >= this.#latest.timeMs) this.#latest = record;
    if (this.setBackMs === 0) return record;
    // An event recorded before the clock was set back can arrive afterwards, and must not be corrected twice.
    const lagMs = Math.min(lagMsOf(record), lagMsOf(this.#latest));
    return { ...record, wallTimeMs: record.timeMs + lagMs + this.setBackMs };
  }
}

function isReopened({ sequences, wall }: Period, record: ProbeRecord): boolean {
  const stream = streamOf(record);
  if (stream !== null && record.sequence < sequences[stream]) return true;
  // The lag dropped to about zero, which indicates a new tab: a tab's clock starts at the wall clock's time.
  return wall.dropMsAt(record) > 0 && Math.abs(lagMsOf(record)) <= MIN_SLEEP_MS;
}

export class ServerClocks {
  readonly #self: number;
  #offsets = new ClockOffsets(REFERENCE);
  /** The first event of each of the viewer's periods. Empty if the viewer has no server. */
  readonly #ownFirsts: ProbeRecord[] = [];
  /** The time of the last event of each of the viewer's periods, in the order of `#ownFirsts`. */
  readonly #ownLastsMs: number[] = [];
  readonly #ownWall = new SteadyWallClock();
  readonly #latestPeriods = new Map<number, Period>();
  readonly #periods = new WeakMap<ProbeRecord, Period>();
  /** Each other server's latest clock, and the one before, whose messages may still arrive. */
  readonly #recentClocks = new Map<number, readonly (number | undefined)[]>();
  /**
   * For each server, how far its wall clock was off at the end of the events inherited from another
   * tab. This is the first estimate of the offset for that server's next events.
   */
  readonly #wallOffsets = new Map<number, number>();
  readonly #measuredOffsets = new Map<number, WallOffset | undefined>();
  #nextClock = REFERENCE + 1;

  constructor(self: number) {
    this.#self = self;
  }

  /**
   * Returns the offset in milliseconds from the reporting server's clock to the viewer's clock, at
   * the time of this event. Add it to the server's time.
   */
  offsetMsOf(record: ProbeRecord): number {
    const { clock, estimateMs } = this.#conversionOf(record);
    return originOf(record)?.offsetMs ?? estimateMs + this.#offsets.of(clock);
  }

  /**
   * How long the viewer's machine has slept since this event. The viewer's clock was paused for
   * that long.
   */
  sleptMsSince(record: ProbeRecord): number {
    const [latest, lagMs] = [this.#ownFirsts.at(-1), this.ownLagMsAt(record)];
    return latest && lagMs !== null
      ? Math.round(lagMsOf(latest) - this.#ownWall.setBackMs - lagMs)
      : 0;
  }

  /** The milliseconds to add to this event's converted time to get the viewer's wall time. Null if the viewer has no server. */
  ownLagMsAt(record: ProbeRecord): number | null {
    const [origin, start] = [originOf(record), this.#ownFirsts[0]];
    if (origin && start) return lagMsOf(start) - this.#ownWall.setBackMs - origin.sleptMs;
    const first = this.#periods.get(record)?.first;
    const own =
      first === undefined
        ? (this.#ownFirsts.findLast(({ timeMs }) => timeMs <= record.timeMs) ?? this.#ownFirsts[0])
        : this.#ownFirsts[this.#ownPeriodAt(record.timeMs + lagMsOf(first), first)];
    return own === undefined ? null : lagMsOf(own) - this.#ownWall.setBackMs;
  }

  /** Call before the events of a batch. */
  noteWallOffset(sid: number, wallOffset: WallOffset | undefined): void {
    this.#measuredOffsets.set(sid, wallOffset);
  }

  /**
   * Returns the offset passed to {@link noteWallOffset} for this event's tab. Undefined after the tab's first period.
   */
  wallOffsetOf(record: ProbeRecord): WallOffset | undefined {
    return this.#periods.get(record)?.wallOffset;
  }

  /** Call with each event, in its server's order. Returns the largest change of an earlier event's offset. */
  read(record: ProbeRecord): number {
    const [sid, origin] = [Number(record.sid), originOf(record)];
    if (origin !== undefined) {
      if (record.sequence > 0)
        this.#wallOffsets.set(sid, origin.offsetMs - origin.sleptMs - lagMsOf(record));
      return 0;
    }
    // An event with sequence 0 was not recorded at the moment that it describes, so its times say nothing about the
    // clock.
    const isMeasured = record.sequence > 0;
    if (sid === this.#self) return isMeasured ? this.#readOwn(this.#ownWall.correct(record)) : 0;
    const latest = this.#latestPeriods.get(sid);
    const period = latest !== undefined && !isMeasured ? latest : this.#findPeriod(latest, record);
    const stream = streamOf(record);
    if (isMeasured && stream !== null) period.sequences[stream] = record.sequence;
    this.#latestPeriods.set(sid, period);
    this.#periods.set(record, period);
    return 0;
  }

  /** Call with both ends of a message. Returns the largest change of any offset. */
  note(sent: ProbeRecord, received: ProbeRecord): number {
    if (originOf(sent) ?? originOf(received)) return 0;
    const [from, to] = [this.#conversionOf(sent), this.#conversionOf(received)];
    return this.#offsets.note(
      from.clock,
      sent.timeMs + from.estimateMs,
      to.clock,
      received.timeMs + to.estimateMs,
    );
  }

  #readOwn(record: ProbeRecord): number {
    const first = this.#ownFirsts.at(-1);
    if (first !== undefined && !hasLagChanged(first, record)) {
      this.#ownLastsMs.push(Math.max(this.#ownLastsMs.pop() ?? -Infinity, record.timeMs));
      return 0;
    }
    const isAnyApart = [...this.#latestPeriods.values()].some(
      (each) => !lagsAlike(each.first, record),
    );
    // Until the viewer's first event, the offsets came from messages alone, so they include the
    // differences between the tabs' lags. From now on, the wall clock estimates cover those
    // differences. Reset the offsets, or the differences would count twice.
    if (first === undefined && isAnyApart) this.#offsets = new ClockOffsets(REFERENCE);
    this.#ownFirsts.push(record);
    this.#ownLastsMs.push(record.timeMs);
    // This is the viewer's first event after a sleep. Other servers' events may have arrived before
    // it, so all their offsets may have changed.
    return this.#latestPeriods.size === 0 ? 0 : Infinity;
  }

  #findPeriod(latest: Period | undefined, record: ProbeRecord): Period {
    const isSameTab = latest !== undefined && !isReopened(latest, record);
    const wall = isSameTab ? latest.wall : this.#guessWallClock(latest, record);
    const first = wall.correct(record);
    if (isSameTab && (this.#ownFirsts.length === 0 || lagsAlike(latest.first, first)))
      return latest;
    const sequences = isSameTab ? latest.sequences : { room: 0, server: 0 };
    const wallOffset = isSameTab ? undefined : this.#measuredOffsets.get(Number(record.sid));
    return { first, wall, wallOffset, sequences, clocks: new Map() };
  }

  /**
   * Guesses whether a new tab shares the viewer's wall clock or that of the seat's previous tab. Picks the clock that
   * puts the new tab's first event nearer to the present.
   */
  #guessWallClock(predecessor: Period | undefined, { wallTimeMs }: ProbeRecord): SteadyWallClock {
    const [ownMs, otherMs] = [this.#ownWall.setBackMs, predecessor?.wall.setBackMs ?? 0];
    const behindMs = this.#ownWall.latestWallTimeMs - wallTimeMs;
    return new SteadyWallClock(
      Math.abs(behindMs - ownMs) < Math.abs(behindMs - otherMs) ? ownMs : otherMs,
    );
  }

  #conversionOf(record: ProbeRecord): Conversion {
    const period = this.#periods.get(record);
    if (period === undefined) return UNCHANGED;
    const { first, clocks } = period;
    const index = this.#ownPeriodAt(record.timeMs + lagMsOf(first), first);
    const own = this.#ownFirsts[index] ?? first;
    const clock = clocks.get(index) ?? this.#addClock(Number(record.sid), period);
    clocks.set(index, clock);
    return { clock, estimateMs: lagsAlike(first, own) ? 0 : lagMsOf(first) - lagMsOf(own) };
  }

  /**
   * Returns the index of the viewer's period that contains `wallTimeMs`. An event that happened while the viewer slept
   * belongs to the period after the sleep, and so comes before the viewer's next events.
   */
  #ownPeriodAt(wallTimeMs: number, first: ProbeRecord): number {
    const firsts = this.#ownFirsts;
    if (firsts.length <= 1) return 0;
    const byTime = firsts.findIndex((own, index) => {
      const endMs = firsts[index + 1]?.timeMs ?? Infinity;
      return wallTimeMs - lagMsOf(own) < endMs + MIN_SLEEP_MS / 2;
    });
    // Also match by lag: a tab on the viewer's machine has slept as long as the viewer, so the two
    // have the same lag. Ignore a tab that already had that lag before the viewer slept. It is on
    // another machine, which happened to sleep for about as long.
    const byLag = firsts.findLastIndex((own, index) => {
      const lastAwakeMs = this.#ownLastsMs[index - 1] ?? -Infinity;
      return lagsAlike(own, first) && first.timeMs >= lastAwakeMs - MIN_SLEEP_MS;
    });
    return Math.max(byTime, byLag);
  }

  #addClock(sid: number, { wall, wallOffset, clocks }: Period): number {
    const [previous, older] = this.#recentClocks.get(sid) ?? [];
    const clock = this.#nextClock++;
    const [own, wallMs] = [this.#ownFirsts[0], this.#wallOffsets.get(sid)];
    const inheritedMs = own && wallMs !== undefined ? wallMs + lagMsOf(own) : 0;
    // The server is probably still on the same machine, so assume that its wall clock has the same error as before.
    if (previous !== undefined) this.#offsets.assume(clock, this.#offsets.of(previous));
    else if (Math.abs(inheritedMs) > MIN_WALL_OFFSET_MS) this.#offsets.assume(clock, inheritedMs);
    if (wallOffset !== undefined && clocks.size === 0) {
      const setBackMs = this.#ownWall.setBackMs - wall.setBackMs;
      const [minMs, maxMs] = [wallOffset.minMs + setBackMs, wallOffset.maxMs + setBackMs];
      this.#offsets.assume(clock, between(minMs, maxMs, [this.#offsets.of(clock), setBackMs]));
    }
    if (older !== undefined) this.#offsets.retire(older);
    this.#recentClocks.set(sid, [clock, previous]);
    return clock;
  }
}
