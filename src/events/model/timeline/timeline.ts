/**
 * Merges the events of several servers into one chronological order and computes the state at any moment. The events
 * can come from a live room, a simulation or a recording. Pure.
 *
 * Invariants:
 * - Pending events are ordered before any entry or row is read. If a late batch has an event at 90 ms and the stored
 *   entries reach 100 ms, the next read removes the entries from 90 ms on and orders them again with the new event. An
 *   entry's `atMs` can therefore change.
 * - `version` increases with every `add`, `truncate` and `replaceWith`. For example, `notable` is cached for one
 *   version, and is computed again after the next batch.
 */

import { countLeading } from '../../../core/base/binarySearch.ts';
import type { RuleId } from '../../../core/base/ruleSwitches.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import { type Entry, MIN_EVENT_GAP_MS } from './causalOrder.ts';
import { backdateDepartures, isDeparture, MAX_NEWS_DELAY_MS, mayBeLate } from './departures.ts';
import { EnsemblePicture } from '../servers/ensemblePicture.ts';
import { originOf } from '../../recording/past/witness.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import { EventContext } from './eventContext.ts';
import { EntryReader } from './entryReader.ts';
import type { Membership } from '../../recording/membership.ts';
import { MembershipTracker } from '../servers/membershipTracker.ts';
import type { Explanation } from './explainer.ts';
import { findIndexAtTime, type MessageRow, type TimelineRow } from './rows.ts';
import { TimelineMessages } from './timelineMessages.ts';
import { type Commit, type Gap, TimelineTracks } from './timelineTracks.ts';
import type { TxnLabels } from '../writes/txnLabels.ts';
import type { TxnLogs } from '../writes/txnLogs.ts';
import type { ReportedTimeout, Timeout } from '../servers/timeouts.ts';

import { FIRST_INHERITED_ID, type Inheritance } from './inheritance.ts';
import { SeatHistory } from './seatHistory.ts';
import type { ServerClocks, WallOffset } from '../../recording/clocks/serverClocks.ts';
import { Writes } from '../writes/writes.ts';

/** A batch of events from one server. */
export interface Batch {
  readonly sid: Sid;
  readonly records: readonly ProbeRecord[];
  readonly missedCount: number;
  readonly wallOffset?: WallOffset | undefined;
}

export interface TimelineOptions {
  /** The id of the viewing page's own server. Its clock is the reference for all times. */
  readonly self: number;
  /** The membership to assume until a server reports one. Older films and text logs contain no such report. */
  readonly membership: Membership;
  readonly capacityCount?: number;
  /** A simulation has a single clock, and its events arrive in the order in which they happened. */
  readonly isLab?: boolean;
  /** Set for a timeline that starts with another tab's past. */
  readonly inheritance?: Inheritance;
}

const DEFAULT_CAPACITY_COUNT = 100_000;
/** Maximum number of unordered events. Reading the timeline orders them, but there may be no reader. */
const MAX_PENDING_COUNT = 5_000;
/** Messages with a longer latency are not drawn in flight. */
const MAX_FLIGHT_MS = 10_000;

const isDecision = ({ why }: Entry): boolean => why !== null && why.weight !== 'detail';

/** The entries at which each kind of step stops. */
const STEP_STOPS = {
  event: ({ row }: Entry): boolean => row !== null,
  decision: isDecision,
  decisionOrWrite: (entry: Entry): boolean => {
    const { type } = entry.record.event;
    return isDecision(entry) || type === 'proposed' || type === 'committed';
  },
};

export class Timeline {
  /** The rule or bug fix that is switched off. The lab sets it for each run, since no event reports it. */
  disabledRule: RuleId | null = null;
  readonly self: number;
  readonly isLab: boolean;
  readonly options: TimelineOptions;
  labels: TxnLabels;
  seats: SeatHistory;
  inheritance: Inheritance | null;
  #reader: EntryReader;
  #messages: TimelineMessages;
  #tracks: TimelineTracks;
  #pending: Entry[] = [];
  #version = 0;
  #notable: { readonly version: number; readonly entries: readonly Entry[] } | null = null;
  /** When a tab last reported that a server had left. */
  #departureMs = -Infinity;

  constructor(options: TimelineOptions) {
    const { self, membership, capacityCount = DEFAULT_CAPACITY_COUNT, isLab = false } = options;
    const { inheritance = null } = options;
    this.options = options;
    this.inheritance = inheritance;
    this.self = self;
    this.seats = new SeatHistory(self);
    this.isLab = isLab;
    const messages = new TimelineMessages(self, isLab, inheritance ? FIRST_INHERITED_ID : 1);
    this.#messages = messages;
    const context = new EventContext(new MembershipTracker(self, membership), inheritance);
    this.#reader = new EntryReader(context, messages, isLab);
    this.labels = this.#reader.labels;
    this.#tracks = new TimelineTracks(new EnsemblePicture(self, isLab, membership), capacityCount, {
      // The lab does not evict pings early. It uses `thinnedUntilMs` to tell which events it can
      // still undo, and evicting only pings would not advance that time.
      evictsPingsFirst: !isLab,
      clockMs: messages.clockMs,
      isReused: (zxid, timeMs) => this.labels.countEarlierUses(zxid, timeMs) > 0,
      messageEvicted: (row) => messages.forget(row),
      thinnedUntil: (fromMs) => {
        messages.dropFreshUntil(fromMs);
        // The lab keeps all labels, because it can be rewound. Its runs are bounded, so the labels cannot grow forever.
        const oldest = isLab ? undefined : this.#tracks.commits.find(({ atMs }) => atMs >= fromMs);
        if (oldest !== undefined) this.labels.forgetBefore(oldest.zxid);
      },
      droppedUntil: (fromMs) => this.#reader.forgetUntil(fromMs),
    });
    this.#tracks.thinnedUntilMs = inheritance?.thinnedUntilMs ?? -Infinity;
  }

  /** Takes over the contents of `other`, which must not be used afterwards. The views keep their references to this object. */
  replaceWith(other: Timeline): void {
    this.labels = other.labels;
    this.seats = other.seats;
    this.inheritance = other.inheritance;
    this.#reader = other.#reader;
    this.#messages = other.#messages;
    this.#tracks = other.#tracks;
    this.#pending = other.#pending;
    this.#departureMs = other.#departureMs;
    this.#version++;
  }

  get clocks(): ServerClocks {
    return this.#messages.clocks;
  }

  /** The membership after the newest event. For any other moment, use {@link pictureAt}. */
  get membership(): Membership {
    return this.#reader.membership;
  }

  /** A counter that increases whenever the timeline changes. */
  get version(): number {
    return this.#version;
  }

  /** The rows of the message sequence: messages between servers, and events inside a server. */
  get rows(): readonly TimelineRow[] {
    this.#orderPending();
    return this.#tracks.rows;
  }

  /** Every server that occurs in the events. */
  get sids(): readonly number[] {
    return [...this.#reader.sids].sort((a, b) => a - b);
  }

  /** The number of rows that were evicted to make room for newer ones. */
  get forgottenCount(): number {
    this.#orderPending();
    return this.#tracks.forgottenCount;
  }

  /** History before this time has been thinned to rare events and the first and last write of each burst. */
  get thinnedUntilMs(): number {
    this.#orderPending();
    return this.#tracks.thinnedUntilMs;
  }

  /** The number of missing events of each server. */
  get missed(): ReadonlyMap<number, number> {
    return this.#reader.missed;
  }

  get gaps(): readonly Gap[] {
    this.#orderPending();
    return this.#tracks.gaps;
  }

  get commits(): readonly Commit[] {
    this.#orderPending();
    return this.#tracks.commits;
  }

  /** Every stored event, with causes before their effects. */
  get entries(): readonly Entry[] {
    this.#orderPending();
    return this.#tracks.entries;
  }

  /** The entries with an explanation. */
  get explained(): readonly Entry[] {
    this.#orderPending();
    return this.#tracks.explained;
  }

  /** The explained entries that matter to the whole room. Entries about spectators in other tabs are left out. */
  get notable(): readonly Entry[] {
    if (!this.seats.hasHadSpectators) return this.explained;
    if (this.#notable?.version !== this.#version) {
      const entries = this.explained.filter((entry) => !this.seats.concernsSpectator(entry));
      this.#notable = { version: this.#version, entries };
    }
    return this.#notable.entries;
  }

  /** The time range from the oldest stored event to the newest, or null if there are no events. */
  get span(): { readonly fromMs: number; readonly toMs: number } | null {
    this.#orderPending();
    const [first, last] = [this.#tracks.entries[0], this.#tracks.entries.at(-1)];
    return first === undefined || last === undefined
      ? null
      : { fromMs: first.atMs, toMs: last.atMs };
  }

  /** Converts a timeout from its server's clock to the timeline's. */
  localize({ record, endsAtMs, timeoutMs }: ReportedTimeout): Timeout {
    return { endsAtMs: endsAtMs + this.#messages.clocks.offsetMsOf(record), timeoutMs };
  }

  /**
   * Like {@link localize}, for a learner's wait for its leader. Returns null if pings that came
   * after the start of the wait may have been evicted. Such a ping would have restarted the
   * timeout.
   */
  localizeWait(wait: ReportedTimeout | null): Timeout | null {
    const local = wait && this.localize(wait);
    // An inherited past has no countdown unless it has the pings, however old its writes are.
    if (wait !== null && originOf(wait.record) !== undefined) return local;
    const { pingsFromMs, thinnedUntilMs } = this.#tracks;
    return local && local.endsAtMs - local.timeoutMs >= Math.max(pingsFromMs, thinnedUntilMs)
      ? local
      : null;
  }

  /**
   * Returns the event's time of day by the viewer's clock. The servers' own wall times would be out of order if their
   * clocks differ.
   */
  wallTimeOf(record: ProbeRecord): number {
    const lagMs = this.self === 0 ? null : this.#messages.clocks.ownLagMsAt(record);
    if (lagMs === null) return record.wallTimeMs;
    const backdated =
      isDeparture(record.event) || isRoomFault(record.event)
        ? this.explained.findLast((entry) => entry.record === record)
        : undefined;
    return (backdated?.clockMs ?? this.#messages.clockMs(record)) + lagMs;
  }

  add(batch: Batch): void {
    this.#version++;
    if (batch.missedCount > 0) this.#reader.noteMissed(Number(batch.sid), batch.missedCount);
    this.clocks.noteWallOffset(Number(batch.sid), batch.wallOffset);
    for (const record of batch.records) {
      if (this.inheritance?.admit(record, this.self) === false) continue;
      this.#tracks.epochStarts.read(record);
      this.seats.read(record);
      const entry = this.#reader.read(record, this.#tracks.entries.length + this.#pending.length);
      if (entry !== null) this.#pending.push(entry);
    }
    if (this.#pending.length > MAX_PENDING_COUNT) this.#orderPending();
  }

  /** Returns the messages added since the last call, in chronological order. */
  takeFresh(): readonly MessageRow[] {
    this.#orderPending();
    return this.#messages.takeFresh();
  }

  /** Returns the last event at or before `atMs` and the first event after it. */
  around(atMs: number): { readonly last: ProbeRecord | null; readonly next: ProbeRecord | null } {
    const next = this.countAt(atMs);
    return {
      last: this.#tracks.entries[next - 1]?.record ?? null,
      next: this.#tracks.entries[next]?.record ?? null,
    };
  }

  /** Counts the events at or before `atMs`. Between two times with the same count, only messages in flight change. */
  countAt(atMs: number): number {
    this.#orderPending();
    return findIndexAtTime(this.#tracks.entries, atMs + MIN_EVENT_GAP_MS / 2);
  }

  /**
   * Returns the times of the last record that satisfies `had` and of the record after it. This is a binary search, so
   * `had` must also hold for all earlier records.
   */
  lastOf(had: (record: ProbeRecord) => boolean): {
    readonly atMs: number;
    readonly nextMs: number;
  } {
    this.#orderPending();
    const low = countLeading(this.#tracks.entries, ({ record }) => had(record));
    return {
      atMs: this.#tracks.entries[low - 1]?.atMs ?? -Infinity,
      nextMs: this.#tracks.entries[low]?.atMs ?? Infinity,
    };
  }

  /** Removes a simulation's events after `atMs`. The cost depends on how many are removed, not on how many stay. */
  truncate(atMs: number): void {
    if (!this.isLab) throw new Error('Only the timeline of a simulation can be truncated');
    this.#orderPending();
    this.#version++;
    const fromMs = atMs + MIN_EVENT_GAP_MS / 2;
    for (const { record, row, end } of this.#tracks.removeFrom(fromMs).toReversed()) {
      this.#reader.undo(record);
      if (row?.type !== 'message') continue;
      if (row.atMs < fromMs && end === 'received') {
        // The message's arrival was undone. Give the message a new row, so that the views draw it again.
        const inFlight = { ...row, received: null };
        if (this.#tracks.replaceMessage(row, inFlight))
          this.#messages.putBackInFlight(row, inFlight);
      } else this.#messages.forget(row);
    }
    this.#reader.rewindTo(this.#tracks.entries);
    if (atMs >= this.#tracks.thinnedUntilMs) return;
    // Some of the removed events had been evicted already, so their effects could not be undone one by one.
    this.#tracks.endThinnedAt(atMs);
    this.labels.forgetAfter(atMs);
  }

  /** Returns the ensemble's state at `atMs`. */
  pictureAt(atMs: number): EnsemblePicture {
    this.#orderPending();
    return this.#tracks.pictures.stateAfter(this.#tracks.entries, this.countAt(atMs));
  }

  /** Returns the servers' transaction logs at `atMs`. */
  logsAt(atMs: number): TxnLogs {
    this.#orderPending();
    return this.#tracks.logs.stateAfter(this.#tracks.entries, this.countAt(atMs));
  }

  /** Returns the writes, with what is known of their fates at `atMs`. */
  writesAt(atMs: number): Writes {
    return new Writes(this.labels, this.logsAt(atMs));
  }

  /** Returns the messages in flight at `atMs`. Messages with an unknown send or receive time are left out. */
  inFlightAt(atMs: number): readonly MessageRow[] {
    this.#orderPending();
    const until = findIndexAtTime(this.#tracks.rows, atMs + MIN_EVENT_GAP_MS / 2);
    const from = findIndexAtTime(this.#tracks.rows, atMs - MAX_FLIGHT_MS);
    return this.#tracks.rows
      .slice(from, until)
      .filter((row) => row.type === 'message')
      .filter(({ sentMs, receivedMs }) => sentMs !== null && (receivedMs ?? -Infinity) > atMs);
  }

  /** Returns the messages queued on the lab's held links, oldest first. `picture` must be the state at `atMs`. */
  waitingAt(atMs: number, picture: EnsemblePicture): readonly MessageRow[] {
    const { firstHeldMs } = picture.links;
    if (firstHeldMs === null) return [];
    const from = findIndexAtTime(this.rows, firstHeldMs);
    return this.#tracks.rows
      .slice(from, findIndexAtTime(this.#tracks.rows, atMs + MIN_EVENT_GAP_MS / 2))
      .filter((row) => row.type === 'message')
      .filter((row) => {
        const sinceMs = picture.links.heldSinceMs(row.from, row.to);
        const isSent = sinceMs !== null && row.sentMs !== null && row.sentMs >= sinceMs;
        return isSent && (row.receivedMs ?? Infinity) > atMs;
      });
  }

  /**
   * Returns the latest explanations up to `atMs`, oldest first: at most `count` important ones and `detailCount`
   * details.
   */
  reasonsUntil(atMs: number, count = Infinity, detailCount = 0): readonly Explanation[] {
    const reasons: Explanation[] = [];
    const left = { important: count, details: detailCount };
    for (let at = findIndexAtTime(this.explained, atMs + MIN_EVENT_GAP_MS / 2) - 1; at >= 0; at--) {
      const why = this.#tracks.explained[at]?.why ?? null;
      if (why === null) continue;
      const kind = why.weight === 'detail' ? 'details' : 'important';
      if (left[kind]-- > 0) reasons.push(why);
      if (left.important <= 0 && left.details <= 0) break;
    }
    return reasons.reverse();
  }

  /** Returns the time of the nearest entry of kind `by` in the direction `way`, or null if there is none. */
  step(atMs: number, way: 'next' | 'back', by: keyof typeof STEP_STOPS): number | null {
    this.#orderPending();
    const shows = (entry: Entry): boolean =>
      STEP_STOPS[by](entry) && !this.seats.concernsSpectator(entry);
    const among = by === 'decision' ? this.#tracks.explained : this.#tracks.entries;
    const found =
      way === 'next'
        ? firstFrom(among, findIndexAtTime(among, atMs + MIN_EVENT_GAP_MS / 2), 1, shows)
        : firstFrom(among, findIndexAtTime(among, atMs - MIN_EVENT_GAP_MS / 2) - 1, -1, shows);
    return found?.atMs ?? null;
  }

  /**
   * Orders the pending events. Events arrive slightly late, so stored events from the same period are reordered with
   * them.
   */
  #orderPending(): void {
    if (this.#pending.length === 0) return;
    const { failedAttempts } = this.#reader;
    const fresh = this.#pending;
    this.#pending = [];
    for (const { record, source, clockMs } of fresh) {
      if (this.self === 0 || source === 'lab' || !mayBeLate(record.event)) continue;
      this.#departureMs = Math.max(this.#departureMs, clockMs);
    }
    if (this.#messages.takeClockChange(this.#tracks.entries.length)) {
      const all = [...this.#tracks.removeFrom(-Infinity), ...fresh];
      this.#messages.updateClocks(all);
      if (this.#departureMs > -Infinity)
        backdateDepartures(all, this.#messages.clockMs, failedAttempts);
      this.#tracks.append(all);
      return;
    }
    let fromMs = Infinity;
    for (const { clockMs, row, end } of fresh) {
      const receivedMs = end === 'sent' && row?.type === 'message' ? row.receivedMs : null;
      fromMs = Math.min(fromMs, clockMs, receivedMs ?? Infinity);
    }
    const mayMoveDeparture = fromMs <= this.#departureMs;
    if (mayMoveDeparture) fromMs -= MAX_NEWS_DELAY_MS;
    const entries = [...this.#tracks.removeFrom(fromMs), ...fresh];
    if (mayMoveDeparture) backdateDepartures(entries, this.#messages.clockMs, failedAttempts);
    this.#tracks.append(entries);
  }
}

function firstFrom(
  entries: readonly Entry[],
  from: number,
  direction: 1 | -1,
  shows: (entry: Entry) => boolean,
): Entry | null {
  for (let at = from; at >= 0 && at < entries.length; at += direction) {
    const entry = entries[at];
    if (entry !== undefined && shows(entry)) return entry;
  }
  return null;
}
