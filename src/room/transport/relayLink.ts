/**
 * A {@link PeerLink} through the room server, for tabs that WebRTC cannot connect. The server sees only the sizes and
 * timing of the frames. They are encrypted end to end and numbered, so the link closes if one is lost, repeated,
 * reordered or modified.
 *
 * Each end first sends random bytes in the clear, from which both derive this connection's keys, then an encrypted
 * proof that it has the key.
 */

import { bytesToHex } from '@noble/hashes/utils.js';
import { Queue } from '../../core/base/queue.ts';
import type { Random } from '../../core/ports/random.ts';
import { FrameCipher } from '../membership/signalling/frameCipher.ts';
import { FramedLink } from './framedLink.ts';
import type { PeerLink, PeerLinkHandler } from './peerLink.ts';
import type { PipeFrame } from './pipeMux.ts';
import { decodeFrame, encodeFrame, encodePipes, type RelayFrame } from './relayFrames.ts';
import type { OpenRelaySocket, RelaySocket } from './relaySocket.ts';

const VERSION = 1;
const SALT_BYTES = 32;
/**
 * The flow control window: frames are sent only while fewer bytes than this are in flight. A full window delays
 * keep-alives by a second at 1 Mbit/s, and allows 2.5 MB/s at a round-trip time of 50 ms.
 */
const WINDOW_BYTES = 128 * 1024;
/** Credit is returned once this many bytes have been consumed. */
const CREDIT_BATCH_BYTES = WINDOW_BYTES / 4;

/** The secrets that the two ends of a link share. */
export interface RelaySecrets {
  /** The link's random id, never used before. */
  readonly id: string;
  /** The room's key, or between two servers a key that is derived from `vote`. */
  readonly key: Uint8Array;
  readonly random: Random;
}

interface Ciphers {
  readonly sending: FrameCipher;
  readonly receiving: FrameCipher;
}

export class RelayLink extends FramedLink implements PeerLink {
  readonly kind = 'relay';
  readonly #secrets: RelaySecrets;
  readonly #opens: boolean;
  readonly #salt: Uint8Array;
  readonly #socket: RelaySocket;
  /** Frames waiting for credit. They are encrypted only when sent, because control messages may overtake them. */
  readonly #waiting = new Queue<Uint8Array>();
  #ciphers: Ciphers | null = null;
  #up = false;
  #ended = false;
  #windowBytes = WINDOW_BYTES;
  #creditOwedBytes = 0;

  /** `opens` is true at exactly one of the two ends. */
  constructor(
    secrets: RelaySecrets,
    opens: boolean,
    openSocket: OpenRelaySocket,
    handler: PeerLinkHandler,
  ) {
    super(opens, handler, (frames) => this.#post(frames));
    this.#secrets = secrets;
    this.#opens = opens;
    this.#salt = secrets.random.bytes(SALT_BYTES);
    this.#socket = openSocket(secrets.id, {
      joined: () => this.#socket.send(Uint8Array.of(VERSION, ...this.#salt)),
      message: (bytes) => this.#received(bytes),
      closed: (reason) => this.#end(reason),
    });
  }

  get begun(): boolean {
    return this.#ciphers !== null;
  }

  /** Bypasses the send queue. */
  sendControl(text: string): void {
    if (this.#up) this.#seal(encodeFrame({ kind: 'control', text }));
  }

  sendEvents(text: string): boolean {
    if (!this.#up || !this.isEventStreamOpen || !this.#isIdle) return false;
    this.#enqueue(encodeFrame({ kind: 'events', text }));
    return true;
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.sockets.end('the link was closed');
    this.#socket.close();
  }

  /** Events are sent only when they cannot delay sockets. */
  get #isIdle(): boolean {
    return this.#windowBytes >= WINDOW_BYTES / 2 && this.#socket.bufferedBytes === 0;
  }

  #end(reason: string): void {
    if (this.#ended) return;
    this.close();
    this.handler.closed(reason);
  }

  #post(frames: readonly PipeFrame[]): void {
    for (const frame of encodePipes(frames)) this.#enqueue(frame);
  }

  #enqueue(frame: Uint8Array): void {
    this.#waiting.push(frame);
    this.#flush();
  }

  #flush(): void {
    while (this.#windowBytes > 0) {
      const frame = this.#waiting.shift();
      if (frame === undefined) return;
      this.#windowBytes -= frame.length;
      this.#seal(frame);
    }
  }

  #seal(frame: Uint8Array): void {
    if (this.#ciphers !== null && !this.#ended)
      this.#socket.send(this.#ciphers.sending.seal(frame));
  }

  #received(bytes: Uint8Array): void {
    if (this.#ciphers === null) {
      this.#greeted(bytes);
      return;
    }
    const opened = this.#ciphers.receiving.open(bytes);
    const frame = opened === null ? null : decodeFrame(opened);
    if (opened === null || frame === null) {
      this.#end('what came through the room server is not what the other tab sent');
    } else if (this.#up) this.#take(frame, opened.length);
    else if (frame.kind === 'proof') {
      this.#up = true;
      this.handler.up();
    } else this.#end('the other tab did not prove first that it belongs to the room');
  }

  #greeted(bytes: Uint8Array): void {
    if (bytes.length !== 1 + SALT_BYTES || bytes[0] !== VERSION) {
      this.#end('the other tab speaks another version of relayed links');
      return;
    }
    const { id, key } = this.#secrets;
    const salts = [bytesToHex(this.#salt), bytesToHex(bytes.subarray(1))];
    if (!this.#opens) salts.reverse();
    const cipherOf = (opener: boolean): FrameCipher =>
      new FrameCipher(key, `relay ${id} ${salts.join(' ')} ${opener ? 'first' : 'second'}`);
    this.#ciphers = { sending: cipherOf(this.#opens), receiving: cipherOf(!this.#opens) };
    this.#seal(encodeFrame({ kind: 'proof' }));
  }

  #take(frame: RelayFrame, length: number): void {
    switch (frame.kind) {
      case 'proof':
        this.#end('the other tab proved twice that it belongs to the room');
        return;
      case 'credit':
        this.#receivedCredit(frame.bytes);
        return;
      case 'control':
        this.handler.control(frame.text);
        return;
      case 'events':
        this.receivedEvents(frame.text);
        break;
      case 'pipes':
        this.sockets.received(frame.frames);
    }
    this.#owe(length);
  }

  #receivedCredit(bytes: number): void {
    this.#windowBytes += bytes;
    if (this.#windowBytes > WINDOW_BYTES) {
      this.#end('the other tab acknowledged more than was sent');
    } else this.#flush();
  }

  #owe(length: number): void {
    this.#creditOwedBytes += length;
    if (this.#creditOwedBytes < CREDIT_BATCH_BYTES) return;
    this.#seal(encodeFrame({ kind: 'credit', bytes: this.#creditOwedBytes }));
    this.#creditOwedBytes = 0;
  }
}
