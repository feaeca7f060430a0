/**
 * Samples events under heavy load before they are sent to other pages. Whole transactions are selected by their zxid's
 * counter, so all servers select the same ones and a message has both ends or neither. Rare events are always sent.
 * Pure.
 */

import type { PacketEvent, ProbeEvent } from '../../core/ports/probe.ts';
import { counterOf } from '../../core/wire/ids.ts';
import { SaslStep } from '../../core/wire/quorumAuthPackets.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';

/** Packets of a leader's startup: authenticating, agreeing on an epoch and synchronizing a learner. */
const STARTUP_PACKETS: ReadonlySet<number> = new Set([
  PacketType.FOLLOWERINFO,
  PacketType.OBSERVERINFO,
  PacketType.LEADERINFO,
  PacketType.ACKEPOCH,
  PacketType.DIFF,
  PacketType.TRUNC,
  PacketType.SNAP,
  PacketType.NEWLEADER,
  PacketType.UPTODATE,
  ...Object.values(SaslStep),
]);

/** Returns false for events that occur with every write or read. Pages receive those only if they subscribe. */
export function isRare(event: ProbeEvent): boolean {
  switch (event.topic) {
    case 'packet':
      return STARTUP_PACKETS.has(event.packetType) || isAckOfNewLeader(event);
    case 'txn':
    case 'request':
      return false;
    case 'room':
      // Seat events are not rare. They contain each server's zxid, so they change with every write.
      return event.type !== 'seat';
    default:
      return true;
  }
}

/** Whether the event is a ping or a routine quorum check. An idle ensemble produces no other events. */
export const isHeartbeat = (event: ProbeEvent): boolean =>
  event.topic === 'packet'
    ? event.packetType === PacketType.PING
    : event.type === 'pingCheck' && event.recentTxns === undefined;

/** An ACK with counter 0 acknowledges NEWLEADER, because a transaction's counter is never 0. */
const isAckOfNewLeader = ({ packetType, zxid }: PacketEvent): boolean =>
  packetType === PacketType.ACK && counterOf(zxid) === 0n;

const TXN_PACKETS: ReadonlySet<number> = new Set([
  PacketType.REQUEST,
  PacketType.PROPOSAL,
  PacketType.ACK,
  PacketType.COMMIT,
  PacketType.INFORM,
]);

/** Interval at which the sampling step is adapted to the event rate. */
const WINDOW_MS = 250;
/** Maximum sampling step: at least one in this many transactions is sent. */
const MAX_STEP = 4096n;
/**
 * The number of transactions that are sent without sampling, however fast they come. One click can
 * cause dozens of transactions, as when the demo's clients connect. The allowance is renewed once
 * per `BURST_PERIOD_MS`, while no sampling is in effect.
 */
const BURST_TXN_COUNT = 100;
const BURST_PERIOD_MS = 10_000;

/** The number by which an event is sampled, or null if it is always sent. */
function samplingKey(event: ProbeEvent): bigint | null {
  switch (event.topic) {
    case 'packet':
      return TXN_PACKETS.has(event.packetType) ? counterOf(event.zxid) : null;
    case 'txn':
      return counterOf(event.zxid);
    case 'request':
      return event.type === 'watchFired' ? null : BigInt(event.xid >>> 0);
    default:
      return null;
  }
}

export class EventSampler {
  readonly #windowCount: number;
  /**
   * One in this many transactions is sent. It is a power of two, so a smaller step selects a superset of a larger one.
   */
  #step = 1n;
  #windowEndMs = 0;
  #count = 0;
  /** The counters of the transactions that were sent since the period started. */
  readonly #burst = new Set<bigint>();
  #burstEndMs = 0;

  constructor(perSecondCount: number) {
    this.#windowCount = (perSecondCount * WINDOW_MS) / 1000;
  }

  keeps(event: ProbeEvent, nowMs: number): boolean {
    const number = samplingKey(event);
    if (number === null) return true;
    if (nowMs >= this.#windowEndMs) this.#newWindow(nowMs);
    if (event.topic !== 'request' && this.#burst.size < BURST_TXN_COUNT) {
      this.#burst.add(number);
      return true;
    }
    if (number % this.#step !== 0n) return false;
    this.#count++;
    // Over the limit: react at once instead of at the window's end.
    if (this.#count >= this.#windowCount && this.#step < MAX_STEP) {
      this.#step *= 2n;
      this.#count /= 2;
    }
    return true;
  }

  #newWindow(nowMs: number): void {
    const isQuiet = this.#count < this.#windowCount / 4;
    // A whole window passed without events, so stop sampling at once. Only halving the step would drop the next dozen
    // individual writes.
    if (nowMs > this.#windowEndMs + WINDOW_MS) this.#step = 1n;
    if (isQuiet && this.#step > 1n) this.#step /= 2n;
    if (this.#step === 1n && nowMs >= this.#burstEndMs) {
      this.#burst.clear();
      this.#burstEndMs = nowMs + BURST_PERIOD_MS;
    }
    this.#windowEndMs = nowMs + WINDOW_MS;
    this.#count = 0;
  }
}
