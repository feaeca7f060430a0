/**
 * Pairs the send and receive events of each message. The two events come from different servers, in any order. Pure.
 *
 * Invariants:
 * - A row has at most one send event and one receive event, and both have the same key. If a server sends the same vote
 *   twice and only one copy arrives, there are two rows, and one of them has no receive event.
 * - Only a row with exactly one known end waits for a partner. If a receive event is read first, its row waits until
 *   the send event fills it, and no later event can join that row.
 */

import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import { SUSPECT_ZXID } from '../../../core/wire/ids.ts';
import type { MessageEnd, MessageKind } from './messages.ts';
import type { MessageRow } from './rows.ts';
import { SLOW_VOTE_MS } from '../../recording/slowMotion.ts';

/**
 * Maximum time between sending and receiving a vote, even on a busy machine. Servers resend their votes, so a later
 * arrival is treated as a separate message.
 */
const MAX_VOTE_FLIGHT_MS = 4_000;

/**
 * How long a message that can recur may appear to arrive before it was sent. Votes are repeated, and a packet without a
 * zxid, such as UPTODATE, can have the same key on a later connection. If the receive event is earlier than this
 * allows, the two events belong to different messages. Larger clock differences are corrected using the other packets.
 */
const MAX_EARLY_MS = 1_000;

/**
 * The penalty for pairing a vote so that it appears to arrive before it was sent. Pairing normally picks the nearest
 * event in time, but in slow motion the nearest send event can be the vote's next copy. Suppose a vote is sent at 0 ms,
 * arrives at 1,750 ms and is resent at 1,850 ms. The resend counts as 100 * 50 = 5,000 ms away, so the first copy wins.
 */
const EARLY_VOTE_WEIGHT = 50;

/** Number of recent disconnects to remember. Pairing needs only those around the time when a tab is reopened. */
const MAX_DROP_COUNT = 64;
const MAX_START_COUNT = 32;

export interface PairingResult {
  readonly row: MessageRow;
  /** True if the other end of the message had already been recorded. */
  readonly isPaired: boolean;
  /** True if no other message has the same key, so its send and receive times can be used to compare clocks. */
  readonly isUnique: boolean;
}

export class MessagePairs {
  /** Messages of which only one end is known, by key. Identical messages share a key; the oldest comes first. */
  readonly #unpaired = new Map<string, MessageRow[]>();
  /** The latest starts of each server, oldest first. */
  readonly #starts = new Map<bigint, readonly ProbeRecord[]>();
  /** The first known event of each server. Messages that the server sent before that event were not recorded. */
  readonly #firsts = new Map<bigint, ProbeRecord>();
  /** The latest events in which a leader has dropped a learner, or a learner has lost its leader. */
  #drops: readonly { readonly record: ProbeRecord; readonly peer: bigint }[] = [];
  /**
   * Marks doubtful pairings, as `<receiver> <sender>`. In each, a packet appears to have arrived
   * before its sender started. If the receiver later reports that it lost that sender, the messages
   * must be paired again.
   */
  readonly #earlyPairs = new Set<string>();

  #hasBeenSlowed = false;

  /** Call with every event. Returns whether the messages should be paired again. */
  note(record: ProbeRecord): boolean {
    const { sid, event } = record;
    const peer = findDroppedPeer(event);
    if (peer !== null) this.#drops = [...this.#drops, { record, peer }].slice(-MAX_DROP_COUNT);
    if (event.type === 'seat' && event.seat?.isSlowed === true) this.#hasBeenSlowed = true;
    if (event.type === 'loaded')
      this.#starts.set(sid, [...(this.#starts.get(sid) ?? []), record].slice(-MAX_START_COUNT));
    if (event.topic !== 'room' && !this.#firsts.has(sid)) this.#firsts.set(sid, record);
    return peer !== null && this.#earlyPairs.delete(`${sid} ${peer}`);
  }

  /** Forgets all messages, so that they can be paired again. */
  clear(): void {
    this.#unpaired.clear();
    this.#earlyPairs.clear();
  }

  /** Adds one end of a message and pairs it if possible. `timeOf` returns a record's time on the common clock. */
  join(
    record: ProbeRecord,
    { kind, from, to, end, key }: MessageEnd,
    id: number,
    timeOf: (record: ProbeRecord) => number,
  ): PairingResult {
    const unpaired = this.#unpaired.get(key);
    // Whether the received message came from the seat's previous tab. A reopened tab sends the same
    // first messages as that tab, whose send events are gone. Pairing a new send event with the old
    // receive event would move all the receiver's later events to after the reopening.
    const isOfPredecessor = (sent: ProbeRecord, received: ProbeRecord): boolean => {
      const start = this.#starts.get(sent.sid)?.findLast(({ timeMs }) => timeMs <= sent.timeMs);
      if (start?.event.type !== 'loaded') return false;
      const hasRunBefore = start.event.snapshot !== null;
      // A server's first run has no predecessor. A start without a snapshot is a first run, unless
      // the server was wiped, in which case it reports `SUSPECT_ZXID`.
      if (!hasRunBefore && start.event.zxid !== SUSPECT_ZXID) return false;
      if (hasRunBefore && timeOf(received) < timeOf(start) - MAX_EARLY_MS) return true;
      // After a quick reload or a wipe, the time difference is small enough to be clock skew. So
      // check the connection instead. If the receiver lost it after the receipt but before this
      // send, the two events belong to different packets.
      return (
        kind !== 'vote' &&
        this.#drops.some(
          ({ record: drop, peer }) =>
            drop.sid === received.sid &&
            peer === sent.sid &&
            received.timeMs <= drop.timeMs &&
            timeOf(drop) < timeOf(sent),
        )
      );
    };
    // In slow motion, a vote can already be in flight when this page starts to record the sender's events. The vote's
    // send event is then missing, and its receive event must not be paired with a later copy.
    const mayPrecedeRecord = (sent: ProbeRecord, received: ProbeRecord): boolean =>
      kind === 'vote' &&
      this.#hasBeenSlowed &&
      !this.#starts.has(sent.sid) &&
      (timeOf(sent) - timeOf(received)) * EARLY_VOTE_WEIGHT >= MAX_VOTE_FLIGHT_MS &&
      timeOf(received) - timeOf(this.#firsts.get(sent.sid) ?? sent) < SLOW_VOTE_MS;
    const isOfUnknownCopy = (sent: ProbeRecord, received: ProbeRecord): boolean =>
      isOfPredecessor(sent, received) || mayPrecedeRecord(sent, received);
    const at =
      unpaired === undefined ? -1 : closest(unpaired, kind, end, record, timeOf, isOfUnknownCopy);
    const partner = unpaired?.[at];
    if (unpaired !== undefined && partner !== undefined) {
      const isUnique = kind !== 'vote';
      partner[end] = record;
      const start = this.#starts.get(BigInt(from))?.at(-1);
      const isSinceStart = (each: ProbeRecord | null): boolean =>
        start !== undefined && each !== null && timeOf(each) >= timeOf(start);
      if (kind === 'sync' && isSinceStart(partner.sent) && !isSinceStart(partner.received))
        this.#earlyPairs.add(`${to} ${from}`);
      unpaired.splice(at, 1);
      if (unpaired.length === 0) this.#unpaired.delete(key);
      return { row: partner, isPaired: true, isUnique };
    }
    const row: MessageRow = {
      type: 'message',
      id,
      atMs: record.timeMs,
      kind,
      from,
      to,
      key,
      sent: end === 'sent' ? record : null,
      received: end === 'received' ? record : null,
      sentMs: null,
      receivedMs: null,
    };
    this.awaitOtherEnd(row);
    return { row, isPaired: false, isUnique: false };
  }

  /** Adds a message of which only one end is known. */
  awaitOtherEnd(row: MessageRow): void {
    const unpaired = this.#unpaired.get(row.key);
    if (unpaired === undefined) this.#unpaired.set(row.key, [row]);
    else unpaired.splice(unpaired.findLastIndex(({ id }) => id < row.id) + 1, 0, row);
  }

  /** Stops waiting for the other end of `row`. If it arrives later, it becomes a separate message. */
  forget(row: MessageRow): void {
    const unpaired = this.#unpaired.get(row.key);
    const left = unpaired?.filter((partner) => partner !== row);
    if (left === undefined || left.length === unpaired?.length) return;
    if (left.length === 0) this.#unpaired.delete(row.key);
    else this.#unpaired.set(row.key, left);
  }
}

/** Returns the peer whose quorum connection ends with this event, or null if the event ends no such connection. */
function findDroppedPeer(event: ProbeEvent): bigint | null {
  if (event.type === 'learnerDropped') return event.learner;
  return event.type === 'state' && event.cause.kind === 'leaderLost' ? event.cause.leader : null;
}

/** Returns the index of the message nearest in time that still lacks this end, or -1. */
function closest(
  unpaired: readonly MessageRow[],
  kind: MessageKind,
  end: 'sent' | 'received',
  record: ProbeRecord,
  timeOf: (record: ProbeRecord) => number,
  isOfUnknownCopy: (sent: ProbeRecord, received: ProbeRecord) => boolean,
): number {
  const timeMs = timeOf(record);
  const canRecur = kind === 'vote' || (record.event.topic === 'packet' && record.event.zxid < 0n);
  const hasCopyBefore = (received: ProbeRecord): boolean =>
    unpaired.some(({ sent }) => sent !== null && timeOf(sent) < timeOf(received));
  let best = -1;
  let bestMs = Infinity;
  for (const [index, row] of unpaired.entries()) {
    const other = row.sent ?? row.received;
    if (row[end] !== null || other === null) continue;
    const flightMs = end === 'sent' ? timeOf(other) - timeMs : timeMs - timeOf(other);
    if (canRecur && flightMs < -MAX_EARLY_MS) continue;
    if (flightMs < 0 && isOfUnknownCopy(row.sent ?? record, row.received ?? record)) continue;
    if (kind === 'vote' && flightMs >= MAX_VOTE_FLIGHT_MS) continue;
    const distanceMs =
      Math.abs(flightMs) * (kind === 'vote' && flightMs < 0 ? EARLY_VOTE_WEIGHT : 1);
    // Prefer an earlier copy of the vote that is still unpaired. A partition can delay a vote for
    // any length of time, which is likelier than a clock error of this size.
    const isUnlikely = kind === 'vote' && distanceMs >= MAX_VOTE_FLIGHT_MS;
    if (isUnlikely && hasCopyBefore(row.received ?? record)) continue;
    if (distanceMs >= bestMs) continue;
    best = index;
    bestMs = distanceMs;
  }
  return best;
}
