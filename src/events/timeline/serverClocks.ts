/**
 * Converts each server's times to those of the viewer's server. A tab's clock starts at the wall clock's time, and is paused
 * while its machine sleeps. So a reopened tab has another clock than its predecessor, and an offset holds only for one run of a
 * tab, between two sleeps of its machine or the viewer's. The wall clocks give the first estimate, and messages correct it. Pure.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { ClockOffsets } from './clockOffsets.ts';

/** A busy machine can stall between reading its two clocks. Smaller differences are left to the messages. */
const MIN_SLEEP_MS = 2_000;
/** The id of the viewer's clock in `ClockOffsets`. */
const REFERENCE = 0;

/** A run of a tab between two sleeps of its machine. */
interface Period {
  readonly first: ProbeRecord;
  /** The last `sequence` of the page's events and of the server's, which arrive interleaved. */
  readonly sequences: { room: number; server: number };
  /** Its ids in `ClockOffsets`, one for each of the viewer's periods that it overlaps. */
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

const hasSlept = (before: ProbeRecord, now: ProbeRecord): boolean =>
  now.timeMs >= before.timeMs && !lagsAlike(before, now);

/** A test's film numbers the events of writes apart from the others. */
const streamOf = ({ event: { topic } }: ProbeRecord): keyof Period['sequences'] | null =>
  topic === 'txn' ? null : topic === 'room' ? 'room' : 'server';

export class ServerClocks {
  readonly #self: number;
  #offsets = new ClockOffsets(REFERENCE);
  /** The first event of each of the viewer's periods. Empty if the viewer has no server. */
  readonly #ownFirsts: ProbeRecord[] = [];
  readonly #latestPeriods = new Map<number, Period>();
  readonly #periods = new WeakMap<ProbeRecord, Period>();
  /** Each other server's latest clock, and the one before, whose messages may still arrive. */
  readonly #recentClocks = new Map<number, readonly (number | undefined)[]>();
  #nextClock = REFERENCE + 1;

  constructor(self: number) {
    this.#self = self;
  }

  /** The milliseconds to add to a time that this event's server has read at that event. */
  offsetMsOf(record: ProbeRecord): number {
    const { clock, estimateMs } = this.#conversionOf(record);
    return estimateMs + this.#offsets.of(clock);
  }

  /** Call with each event, in its server's order. Returns the largest change of an earlier event's offset. */
  read(record: ProbeRecord): number {
    const sid = Number(record.sid);
    // An event without a number was not recorded at the moment that it describes.
    const isMeasured = record.sequence > 0;
    if (sid === this.#self) return isMeasured ? this.#readOwn(record) : 0;
    const latest = this.#latestPeriods.get(sid);
    const period =
      latest !== undefined && (!isMeasured || this.#continues(latest, record))
        ? latest
        : { first: record, sequences: { room: 0, server: 0 }, clocks: new Map<number, number>() };
    const stream = streamOf(record);
    if (isMeasured && stream !== null) period.sequences[stream] = record.sequence;
    this.#latestPeriods.set(sid, period);
    this.#periods.set(record, period);
    return 0;
  }

  /** Call with both ends of a message. Returns the largest change of any offset. */
  note(sent: ProbeRecord, received: ProbeRecord): number {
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
    if (first !== undefined && !hasSlept(first, record)) return 0;
    const isAnyApart = [...this.#latestPeriods.values()].some(
      (each) => !lagsAlike(each.first, record),
    );
    // Until now there were no estimates, so the offsets include what those will add.
    if (first === undefined && isAnyApart) this.#offsets = new ClockOffsets(REFERENCE);
    this.#ownFirsts.push(record);
    // Other servers' events may have arrived before this first sign of the viewer's waking.
    return this.#latestPeriods.size === 0 ? 0 : Infinity;
  }

  #continues({ first, sequences }: Period, record: ProbeRecord): boolean {
    const stream = streamOf(record);
    if (stream !== null && record.sequence < sequences[stream]) return false;
    return this.#ownFirsts.length === 0 || lagsAlike(first, record);
  }

  #conversionOf(record: ProbeRecord): Conversion {
    const period = this.#periods.get(record);
    if (period === undefined) return UNCHANGED;
    const { first, clocks } = period;
    const index = this.#ownPeriodAt(record.timeMs + lagMsOf(first), first);
    const own = this.#ownFirsts[index] ?? first;
    const clock = clocks.get(index) ?? this.#addClock(Number(record.sid));
    clocks.set(index, clock);
    return { clock, estimateMs: lagsAlike(first, own) ? 0 : lagMsOf(first) - lagMsOf(own) };
  }

  /** What happened while the viewer slept counts as after its sleep, and so comes before its next events. */
  #ownPeriodAt(wallTimeMs: number, first: ProbeRecord): number {
    const firsts = this.#ownFirsts;
    if (firsts.length <= 1) return 0;
    const byTime = firsts.findIndex((own, index) => {
      const endMs = firsts[index + 1]?.timeMs ?? Infinity;
      return wallTimeMs - lagMsOf(own) < endMs + MIN_SLEEP_MS / 2;
    });
    // A tab of the same machine has slept as long as the viewer.
    return Math.max(
      byTime,
      firsts.findLastIndex((own) => lagsAlike(own, first)),
    );
  }

  #addClock(sid: number): number {
    const [previous, older] = this.#recentClocks.get(sid) ?? [];
    const clock = this.#nextClock++;
    // It is probably on the same machine, whose wall clock is as wrong as before.
    if (previous !== undefined) this.#offsets.assume(clock, this.#offsets.of(previous));
    if (older !== undefined) this.#offsets.retire(older);
    this.#recentClocks.set(sid, [clock, previous]);
    return clock;
  }
}
