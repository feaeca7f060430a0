/**
 * A quorum port connection, on either end. It frames packets, applies back-pressure while its owner
 * is busy, and enforces a read timeout and buffer limits. It does not interpret the packets.
 */

import type { Clock, Timer } from '../ports/clock.ts';
import {
  type CloseReason,
  type Connection,
  type ConnectionHandler,
  isFailedHandshake,
} from '../ports/network.ts';
import type { EndedBy, Probe } from '../ports/probe.ts';
import { sid as sidOf, type Sid, type Zxid } from '../wire/ids.ts';
import { JuteError, JuteWriter } from '../wire/jute.ts';
import { findIntroducedSid } from '../wire/learnerPayloads.ts';
import {
  encodeQuorumPacket,
  QuorumPacketReader,
  writeQuorumPacket,
  type QuorumPacket,
} from '../wire/quorumPackets.ts';
import { createQuorumPacket } from './leader/broadcast.ts';
import type { SendBatch } from './sendBatch.ts';

/**
 * Maximum number of unsent bytes. A peer that falls further behind is disconnected and must resync.
 * The same limit applies to bytes received while the stream is paused.
 */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** With a large `jute.maxbuffer`, the limit grows to fit this many maximum-size packets. */
const MAX_WAITING_PACKETS_COUNT = 8;
/** Packets handled before yielding to the event loop. One read can contain thousands. */
const MAX_PACKETS_AT_ONCE = 128;

/**
 * Receives a stream's events. A JuteError thrown by `packet` or `raw` closes the stream like a
 * malformed packet.
 */
export interface QuorumStreamOwner {
  /** A dialled connection is up. */
  opened(): void;
  packet(packet: QuorumPacket): void;
  /** The part of a packet's data that its event has. By default, all of it. */
  showData?(packet: QuorumPacket): Uint8Array | null;
  /** The next piece of a raw stream, after {@link QuorumStream.beginRaw}. */
  raw(bytes: Uint8Array): void;
  /** The send buffer is empty again. */
  drained(): void;
  /**
   * Called when the peer closes the stream, the connection fails or the protocol is violated. No
   * callbacks follow. Not called after a local `close`. `timeoutMs` is set after a read timeout.
   */
  closed(reason: string, timeoutMs?: number): void;
}

/** Shared by all streams of one role. */
export interface StreamContext {
  readonly clock: Clock;
  readonly probe: Probe;
  readonly batch: SendBatch;
  /** Maximum field size in a packet. */
  readonly maxFieldBytes: number;
}

/** For the AdminServer's `observers` command. The stream counts what it sends, and its owner the rest. */
class StreamStats {
  receivedCount = 0;
  requestCount = 0;
  sentCount = 0;
  lastSentZxid = -1n;
}

export class QuorumStream implements ConnectionHandler {
  stats = new StreamStats();
  /** The sid that the other end has reported; -1 before that. */
  peer: Sid;
  readonly #owner: QuorumStreamOwner;
  readonly #clock: Clock;
  readonly #probe: Probe;
  readonly #batch: SendBatch;
  readonly #direction: 'dialled' | 'accepted';
  readonly #reader: QuorumPacketReader;
  readonly #maxWaitingBytes: number;
  /** Packets written while a batch is open. */
  readonly #unsent = new JuteWriter();
  #connection: Connection | null = null;
  #closeReason: CloseReason | null = null;
  #open = true;
  #held = false;
  #isFull = false;
  #raw = false;
  #dispatching = false;
  /** Set while dispatching has yielded with packets left. Reading is paused until it fires. */
  #resumeTimer: Timer | null = null;
  #sentBytes = 0;
  #readTimeoutMs: number | null = null;
  #readTimer: Timer | null = null;
  #lastReceivedMs = 0;
  #returnedPacket: QuorumPacket | null = null;

  constructor(
    owner: QuorumStreamOwner,
    { clock, probe, batch, maxFieldBytes }: StreamContext,
    direction: 'dialled' | 'accepted',
    peer: Sid = sidOf(-1),
  ) {
    this.#owner = owner;
    this.#clock = clock;
    this.#probe = probe;
    this.#batch = batch;
    this.#reader = new QuorumPacketReader(maxFieldBytes);
    this.#maxWaitingBytes = Math.max(MAX_WAITING_BYTES, MAX_WAITING_PACKETS_COUNT * maxFieldBytes);
    this.#direction = direction;
    this.peer = peer;
  }

  /**
   * Attaches the connection: immediately for an accepted one, or after `connect` returns for a
   * dialled one.
   */
  attach(connection: Connection): void {
    this.#connection = connection;
    if (this.#direction === 'accepted') this.#emitOpened();
  }

  get connection(): Connection | null {
    return this.#connection;
  }

  /** Why the network closed the connection. Null while it is open, and if this side closed it. */
  get closeReason(): CloseReason | null {
    return this.#closeReason;
  }

  resetStats(): void {
    this.stats = new StreamStats();
  }

  send(type: number, zxid: Zxid, data: Uint8Array | null): void {
    this.sendPacket(createQuorumPacket(type, zxid, data));
  }

  sendPacket(packet: QuorumPacket): void {
    const connection = this.#connection;
    if (!this.#open || connection === null) return;
    this.stats.sentCount += 1;
    if (packet.zxid > 0n) this.stats.lastSentZxid = packet.zxid;
    if (this.#probe.watches('packet')) {
      this.#probe.emit({
        topic: 'packet',
        type: 'sent',
        connection: connection.id,
        peer: this.peer,
        offsetBytes: this.#sentBytes,
        packetType: packet.type,
        zxid: packet.zxid,
        data: this.#owner.showData?.(packet) ?? packet.data,
        dataBytes: packet.data?.length ?? 0,
      });
    }
    if (!this.#batch.isOpen) {
      const bytes = encodeQuorumPacket(packet);
      this.#sentBytes += bytes.length;
      this.#write(connection, bytes);
      return;
    }
    const before = this.#joinBatch();
    writeQuorumPacket(this.#unsent, packet);
    this.#sentBytes += this.#unsent.length - before;
  }

  /** Sends the bytes unchanged. */
  sendRaw(bytes: Uint8Array): void {
    const connection = this.#connection;
    if (!this.#open || connection === null) return;
    this.#sentBytes += bytes.length;
    if (this.#batch.isOpen) {
      this.#joinBatch();
      this.#unsent.raw(bytes);
    } else this.#write(connection, bytes);
  }

  /**
   * Whether a sender of bulk data must wait for `drained`. Data in an open batch does not count
   * yet.
   */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Maximum number of bytes that may wait to be sent. */
  get maxWaitingBytes(): number {
    return this.#maxWaitingBytes;
  }

  /** Adds this stream to the open batch; returns the length of its data there. */
  #joinBatch(): number {
    if (this.#unsent.length === 0) this.#batch.add(this);
    return this.#unsent.length;
  }

  flushBatch(): void {
    const connection = this.#connection;
    if (!this.#open || connection === null || this.#unsent.length === 0) return;
    this.#write(connection, this.#unsent.take());
  }

  #write(connection: Connection, bytes: Uint8Array): void {
    if (!connection.write(bytes)) this.#isFull = true;
    if (connection.bufferedBytes > this.#maxWaitingBytes) {
      // Deferred, because the owner may be iterating over its streams.
      this.#clock.soon(() => {
        this.#fail(`more than ${this.#maxWaitingBytes} bytes wait to be sent`, 'us');
      });
    }
  }

  /**
   * Pauses packet delivery and the read timeout until {@link release}, while the owner is busy with
   * an earlier packet.
   */
  hold(): void {
    if (this.#held) return;
    this.#held = true;
    this.#connection?.pause();
    this.#readTimer?.cancel();
    this.#readTimer = null;
  }

  /** Like {@link hold}, but delivers the current packet again after `release`. */
  holdWith(packet: QuorumPacket): void {
    this.#returnedPacket = packet;
    this.hold();
  }

  release(): void {
    if (!this.#held || !this.#open) return;
    this.#held = false;
    if (this.#resumeTimer === null) this.#connection?.resume();
    this.#lastReceivedMs = this.#clock.now();
    this.#checkReadTimeout();
    if (!this.#dispatching && this.#resumeTimer === null) this.#dispatch();
  }

  /** Closes the stream if nothing arrives for `limitMs` (ZooKeeper's SO_TIMEOUT). */
  setReadTimeout(limitMs: number): void {
    this.#readTimeoutMs = limitMs;
    this.#lastReceivedMs = this.#clock.now();
    this.#checkReadTimeout();
  }

  /** Switches to raw mode: bytes go to the owner's `raw` until {@link endRaw}. */
  beginRaw(): void {
    this.#raw = true;
    this.#reader.beginRaw();
  }

  /** Switches back to packets. `unused` is the data read past the end of the raw section. */
  endRaw(unused: Uint8Array): void {
    this.#raw = false;
    this.#reader.endRaw(unused);
  }

  opened(): void {
    if (!this.#open) return;
    this.#emitOpened();
    this.#owner.opened();
  }

  received(bytes: Uint8Array): void {
    if (!this.#open) return;
    this.#lastReceivedMs = this.#clock.now();
    this.#reader.push(bytes);
    if (this.#held || this.#resumeTimer !== null) {
      if (this.#reader.bufferedBytes > this.#maxWaitingBytes) {
        this.#fail(`more than ${this.#maxWaitingBytes} bytes arrived while it was busy`, 'us');
      }
      return;
    }
    this.#dispatch();
  }

  drained(): void {
    this.#isFull = false;
    if (this.#open) this.#owner.drained();
  }

  closed(reason: CloseReason): void {
    if (!this.#open) return;
    // Deliver the packets that arrived before the close.
    if (this.#resumeTimer !== null && !this.#held) this.#dispatch(Infinity);
    if (!this.#open) return;
    this.#closeReason = reason;
    const text = reason.kind === 'ended' ? 'the other side closed the connection' : reason.message;
    this.#end(text, isFailedHandshake(reason) ? 'fault' : 'them');
    this.#owner.closed(text);
  }

  /** Closes the stream from this side, after sending what was written. The owner is not called. */
  close(reason: string): void {
    this.#close(reason, 'us');
  }

  /** Like {@link close}, but reports a protocol violation by the peer. */
  refuse(reason: string): void {
    this.#close(reason, 'fault');
  }

  #close(reason: string, by: EndedBy): void {
    if (!this.#open) return;
    this.flushBatch();
    const connection = this.#connection;
    this.#end(reason, by);
    connection?.close();
  }

  #dispatch(limit = MAX_PACKETS_AT_ONCE): void {
    this.#dispatching = true;
    try {
      this.#batch.run(() => {
        let count = 0;
        while (this.#open && !this.#held && count < limit && this.#step()) count += 1;
        if (count === limit) this.#yieldAndResume();
      });
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#fail(`malformed packet: ${error.message}`, 'fault');
    } finally {
      this.#dispatching = false;
    }
  }

  #yieldAndResume(): void {
    if (!this.#open || this.#reader.bufferedBytes === 0) return;
    this.#connection?.pause();
    this.#resumeTimer = this.#clock.soon(() => {
      this.#resumeTimer = null;
      if (this.#held) return;
      this.#lastReceivedMs = this.#clock.now();
      this.#dispatch();
      if (this.#open && !this.#held && this.#resumeTimer === null) this.#connection?.resume();
    });
  }

  /** Handles the next packet or raw piece; returns false if there is none. */
  #step(): boolean {
    const returned = this.#returnedPacket;
    if (returned !== null) {
      this.#returnedPacket = null;
      this.#owner.packet(returned);
      return true;
    }
    if (this.#raw) {
      const bytes = this.#reader.takeRaw();
      if (bytes === null) return false;
      this.#owner.raw(bytes);
      return true;
    }
    const offsetBytes = this.#reader.offsetBytes;
    const packet = this.#reader.next();
    if (packet === null) return false;
    if (this.#connection !== null && this.#probe.watches('packet')) {
      this.#probe.emit({
        topic: 'packet',
        type: 'received',
        connection: this.#connection.id,
        peer:
          this.peer >= 0n ? this.peer : (findIntroducedSid(packet.type, packet.data) ?? this.peer),
        offsetBytes,
        packetType: packet.type,
        zxid: packet.zxid,
        data: this.#owner.showData?.(packet) ?? packet.data,
        dataBytes: packet.data?.length ?? 0,
      });
    }
    this.#owner.packet(packet);
    return true;
  }

  /** Re-arms the timer only when it fires, so that incoming data costs no timer operations. */
  #checkReadTimeout(): void {
    if (!this.#open || this.#held || this.#readTimeoutMs === null) return;
    this.#readTimer?.cancel();
    const limitMs = this.#readTimeoutMs;
    const leftMs = this.#lastReceivedMs + limitMs - this.#clock.now();
    if (leftMs <= 0) {
      this.#fail(`nothing arrived for ${limitMs} ms`, 'us', limitMs);
      return;
    }
    this.#readTimer = this.#clock.after(leftMs, () => {
      this.#checkReadTimeout();
    });
  }

  /** Aborts the connection and notifies the owner. */
  #fail(reason: string, by: EndedBy, timeoutMs?: number): void {
    if (!this.#open) return;
    const connection = this.#connection;
    this.#end(reason, by);
    connection?.destroy();
    this.#owner.closed(reason, timeoutMs);
  }

  #end(reason: string, by: EndedBy): void {
    this.#open = false;
    this.#resumeTimer?.cancel();
    this.#resumeTimer = null;
    this.#unsent.reset();
    this.#readTimer?.cancel();
    this.#readTimer = null;
    if (this.#connection !== null && this.#probe.watches('connection')) {
      this.#probe.emit({
        topic: 'connection',
        type: 'closed',
        connection: this.#connection.id,
        port: 'quorum',
        peer: this.peer,
        reason,
        by,
        remote: this.#connection.remoteAddress,
      });
    }
  }

  #emitOpened(): void {
    if (this.#connection === null || !this.#probe.watches('connection')) return;
    this.#probe.emit({
      topic: 'connection',
      type: 'opened',
      connection: this.#connection.id,
      port: 'quorum',
      direction: this.#direction,
      remote: this.#connection.remoteAddress,
      peer: this.peer,
    });
  }
}
