/**
 * Makes followers apply commits late, as in Apache ZooKeeper when the `CommitProcessor` has a
 * backlog. The followers still acknowledge proposals, answer pings, accept clients and serve reads.
 *
 * A slow link cannot produce this. It would also delay the leader's answer when a client
 * reconnects, so that client would never see stale data.
 */

import type { ConnectionHandler } from '../../core/ports/network.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import type { SimHost } from '../../platform/sim/simNetwork.ts';
import { concat, MessageBuffer } from './messageBuffer.ts';

/**
 * The packets that a lagging follower processes late. SYNC must wait behind the commits, or `sync` would return
 * before they are applied.
 */
const DELAYED: ReadonlySet<number> = new Set([PacketType.COMMIT, PacketType.SYNC]);

/**
 * The size of the fields before a packet's data: its type, zxid and data length. After the data
 * comes the number of `authinfo` entries, which is -1 or 0.
 */
const HEAD_BYTES = 16;
const TAIL_BYTES = 4;

const measurePacket = (view: DataView, offset: number): number | null =>
  offset + HEAD_BYTES > view.byteLength
    ? null
    : HEAD_BYTES + Math.max(0, view.getInt32(offset + HEAD_BYTES - 4)) + TAIL_BYTES;

const ZXID_OFFSET = 4;
/** The offset of the transaction's type in a PROPOSAL packet. It follows the session id, cxid, zxid and time. */
const TXN_TYPE_OFFSET = HEAD_BYTES + 28;

interface Packet {
  readonly bytes: Uint8Array;
  /** The packet's position in the stream that the leader sent. */
  readonly offsetBytes: number;
}

/** A follower's end of its connection to the leader. */
export class LaggingConnection implements ConnectionHandler {
  readonly #host: SimHost;
  readonly #handler: ConnectionHandler;
  readonly #isOpen: () => boolean;
  /**
   * Splits the stream into packets. Null until the first lag, because the start of the stream may hold a snapshot,
   * which is not made of packets.
   */
  #packets: MessageBuffer | null = null;
  #held: Packet[] | null = null;
  /**
   * The zxid of the first commit to hold back. Null if the lag starts at the next write and that
   * write's proposal has not arrived yet.
   */
  #firstHeldZxid: bigint | null = 0n;
  #receivedBytes = 0;
  #deliveredBytes = 0;
  readonly #sentOffsets = new Map<number, number>();

  constructor(host: SimHost, handler: ConnectionHandler, isOpen: () => boolean) {
    this.#host = host;
    this.#handler = handler;
    this.#isOpen = isOpen;
  }

  /**
   * Holds back commits for `durationMs`. Call this only while the follower is serving. Returns false if it is already
   * lagging.
   *
   * With `sparesNewSessions`, the lag starts only at the next write. Holding the commit of a new session would keep
   * its client from connecting, so that client would never read stale data.
   */
  lag(durationMs: number, sparesNewSessions: boolean): boolean {
    if (this.#held !== null) return false;
    const held: Packet[] = [];
    this.#held = held;
    this.#firstHeldZxid = sparesNewSessions ? null : 0n;
    this.#packets ??= new MessageBuffer(measurePacket);
    this.#host.clock.after(durationMs, () => {
      this.#held = null;
      if (this.#isOpen()) this.#deliver(held);
    });
    return true;
  }

  /**
   * A lag reorders the leader's packets, so a packet's offset as the follower read it can differ
   * from its offset as the leader sent it. This returns the offset as sent. A recording needs it to
   * match each received packet with the sent one.
   */
  sentOffset(offsetBytes: number): number {
    return this.#sentOffsets.get(offsetBytes) ?? offsetBytes;
  }

  opened(): void {
    this.#handler.opened();
  }

  received(bytes: Uint8Array): void {
    if (this.#packets === null) {
      this.#receivedBytes += bytes.length;
      this.#deliveredBytes += bytes.length;
      return this.#handler.received(bytes);
    }
    const passed: Packet[] = [];
    for (const packet of this.#packets.push(bytes)) {
      const queue =
        this.#held !== null && this.#isDelayed(packet, this.#held) ? this.#held : passed;
      queue.push({ bytes: packet, offsetBytes: this.#receivedBytes });
      this.#receivedBytes += packet.length;
    }
    this.#deliver(passed);
  }

  drained(): void {
    this.#handler.drained();
  }

  closed(...reason: Parameters<ConnectionHandler['closed']>): void {
    this.#handler.closed(...reason);
  }

  #isDelayed(packet: Uint8Array, held: readonly Packet[]): boolean {
    const view = new DataView(packet.buffer, packet.byteOffset);
    const [type, zxid] = [view.getInt32(0), view.getBigInt64(ZXID_OFFSET)];
    if (type === PacketType.PROPOSAL && view.getInt32(TXN_TYPE_OFFSET) !== OpCode.createSession)
      this.#firstHeldZxid ??= zxid;
    const hasStarted =
      held.length > 0 || (this.#firstHeldZxid !== null && zxid >= this.#firstHeldZxid);
    return hasStarted && DELAYED.has(type);
  }

  #deliver(packets: readonly Packet[]): void {
    for (const { bytes, offsetBytes } of packets) {
      if (offsetBytes !== this.#deliveredBytes) {
        this.#sentOffsets.set(this.#deliveredBytes, offsetBytes);
      }
      this.#deliveredBytes += bytes.length;
    }
    if (packets.length > 0) this.#handler.received(concat(packets.map(({ bytes }) => bytes)));
  }
}
