/**
 * A {@link Connection} over a {@link Pipe}. Data travels as binary messages and control as short strings. An end-to-end
 * flow control window limits the bytes in flight, which also bounds every buffer in between.
 */

import { joinBytes } from '../../core/base/joinBytes.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
} from '../../core/ports/network.ts';
import type { Pipe, PipeHandler, PipeMessage } from './pipe.ts';
import { MAX_PIPE_MESSAGE_BYTES } from './pipe.ts';

/**
 * Maximum bytes sent but not yet consumed by the receiver. This is far below a data channel's 16 MiB queue, and far
 * more than a LAN needs.
 */
export const WINDOW_BYTES = 1024 * 1024;
/** Credit is returned once this many bytes have been consumed. */
const CREDIT_BATCH_BYTES = WINDOW_BYTES / 4;
/** `write` returns false while more than this is queued behind a full window. */
const HIGH_WATER_BYTES = 256 * 1024;
/**
 * The socket fails when more than this is queued. That means the writer ignores backpressure, or the peer has stopped
 * reading.
 */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

/** Control messages. They need no version, because the ends are a page and its Worker, or tabs of compatible builds. */
const ACCEPTED = 'a';
const REFUSED = 'r';
const ENDED = 'e';
export const RESET = 'x';
const CREDIT = 'c';

/** Returns the flow control credit that a message grants, in bytes. Proxies use this to track the bytes in flight. */
export const readCreditBytes = (message: PipeMessage): number =>
  typeof message === 'string' && message.startsWith(CREDIT) ? Number(message.slice(1)) : 0;

type State = 'dialling' | 'open' | 'ended';

export class ByteSocket implements Connection {
  readonly id: number;
  readonly remoteAddress: Address;
  #handler: ConnectionHandler | null;
  #pipe: Pipe | null = null;
  #state: State;
  readonly #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #windowBytes = WINDOW_BYTES;
  #creditOwedBytes = 0;
  #flushing = false;
  #drainWanted = false;
  #closing = false;
  #paused = false;
  /** Data received while paused, which is at most one window. */
  #held: Uint8Array[] = [];
  #heldEnd: CloseReason | null = null;

  /** An outgoing socket waits for the peer to accept. An incoming one gets its handler in {@link accept}. */
  constructor(id: number, remoteAddress: Address, handler: ConnectionHandler | null) {
    this.id = id;
    this.remoteAddress = remoteAddress;
    this.#handler = handler;
    this.#state = 'dialling';
  }

  /** Attaches the pipe and sends what has been written so far. */
  attach(pipe: Pipe): void {
    if (this.#state === 'ended' && !this.#closing) {
      pipe.close();
      return;
    }
    this.#pipe = pipe;
    this.#scheduleFlush();
  }

  /** Accepts an incoming socket. */
  accept(handler: ConnectionHandler): void {
    this.#pipe?.send(ACCEPTED);
    // The listener may already have closed the socket.
    if (this.#state !== 'dialling') return;
    this.#handler = handler;
    this.#state = 'open';
  }

  /** Refuses an incoming socket because nothing listens on its port. */
  refuse(reason: string): void {
    this.#pipe?.send(REFUSED + reason);
    this.#finish();
  }

  /** Receives the pipe's events. */
  readonly pipeHandler: PipeHandler = {
    message: (message) => this.#received(message),
    closed: (reason) => this.#lost(reason),
  };

  get bufferedBytes(): number {
    return this.#queuedBytes;
  }

  write(bytes: Uint8Array): boolean {
    if (this.#state === 'ended' || this.#closing) return true;
    if (bytes.length > 0) {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
      this.#scheduleFlush();
    }
    if (this.#queuedBytes > MAX_QUEUED_BYTES) {
      queueMicrotask(() => this.#break(`more than ${MAX_QUEUED_BYTES} bytes are queued`));
    }
    if (this.#queuedBytes <= HIGH_WATER_BYTES) return true;
    this.#drainWanted = true;
    return false;
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    if (this.#held.length > 0 || this.#heldEnd !== null) queueMicrotask(() => this.#giveHeld());
  }

  close(): void {
    if (this.#state === 'ended') return;
    this.#closing = true;
    this.#handler = null;
    this.#state = 'ended';
    this.#held = [];
    this.#scheduleFlush();
  }

  destroy(): void {
    if (this.#state === 'ended' && !this.#closing) return;
    this.#pipe?.send(RESET);
    this.#finish();
  }

  #scheduleFlush(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    queueMicrotask(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  /** Sends as much as the window allows, coalescing small writes. */
  #flush(): void {
    const pipe = this.#pipe;
    if (pipe === null) return;
    while (this.#queue.length > 0 && this.#windowBytes > 0) {
      const message = this.#takeMessage();
      this.#queuedBytes -= message.length;
      this.#windowBytes -= message.length;
      pipe.send(message);
    }
    if (this.#queuedBytes > 0) return;
    if (this.#closing) {
      pipe.send(ENDED);
      this.#finish();
    } else if (this.#drainWanted) {
      this.#drainWanted = false;
      this.#handler?.drained();
    }
  }

  #takeMessage(): Uint8Array {
    const limit = Math.min(MAX_PIPE_MESSAGE_BYTES, this.#windowBytes);
    const first = this.#queue[0] ?? new Uint8Array(0);
    if (first.length >= limit) {
      if (first.length === limit) this.#queue.shift();
      else this.#queue[0] = first.subarray(limit);
      return first.subarray(0, limit);
    }
    let length = 0;
    let count = 0;
    for (const bytes of this.#queue) {
      if (length + bytes.length > limit) break;
      length += bytes.length;
      count++;
    }
    const taken = this.#queue.splice(0, count);
    return taken.length === 1 ? first : joinBytes(taken);
  }

  #received(message: PipeMessage): void {
    if (typeof message !== 'string') {
      this.#receivedBytes(message);
      return;
    }
    const rest = message.slice(1);
    switch (message.charAt(0)) {
      case ACCEPTED:
        if (this.#state !== 'dialling') return;
        this.#state = 'open';
        this.#handler?.opened();
        return;
      case REFUSED:
        this.#end({ kind: 'refused', message: rest });
        return;
      case ENDED:
        this.#end({ kind: 'ended' });
        return;
      case RESET:
        this.#end({ kind: 'broken', message: 'the other side reset the connection' });
        return;
      case CREDIT:
        this.#receivedCredit(Number(rest));
        return;
      default:
        this.#break(`the other side said "${message.slice(0, 20)}", which means nothing`);
    }
  }

  #receivedBytes(bytes: Uint8Array): void {
    if (this.#state === 'ended') {
      this.#owe(bytes.length);
      return;
    }
    if (this.#paused || this.#held.length > 0) {
      this.#held.push(bytes);
      return;
    }
    this.#owe(bytes.length);
    this.#handler?.received(bytes);
  }

  #giveHeld(): void {
    while (!this.#paused && this.#state !== 'ended') {
      const bytes = this.#held.shift();
      if (bytes === undefined) break;
      this.#owe(bytes.length);
      this.#handler?.received(bytes);
    }
    if (this.#held.length > 0 || this.#paused || this.#heldEnd === null) return;
    const reason = this.#heldEnd;
    this.#heldEnd = null;
    this.#end(reason);
  }

  #owe(length: number): void {
    this.#creditOwedBytes += length;
    if (this.#creditOwedBytes < CREDIT_BATCH_BYTES) return;
    this.#pipe?.send(CREDIT + String(this.#creditOwedBytes));
    this.#creditOwedBytes = 0;
  }

  #receivedCredit(bytes: number): void {
    if (!Number.isSafeInteger(bytes) || bytes < 0 || this.#windowBytes + bytes > WINDOW_BYTES) {
      this.#break('the other side acknowledged more than was sent');
      return;
    }
    this.#windowBytes += bytes;
    this.#scheduleFlush();
  }

  #lost(reason: string): void {
    this.#pipe = null;
    if (this.#heldEnd !== null) return;
    this.#end(
      this.#state === 'dialling'
        ? { kind: 'refused', message: reason }
        : { kind: 'broken', message: reason },
    );
  }

  #break(message: string): void {
    this.#pipe?.send(RESET);
    this.#end({ kind: 'broken', message });
  }

  #end(reason: CloseReason): void {
    if ((this.#paused || this.#held.length > 0) && reason.kind === 'ended') {
      this.#heldEnd = reason;
      return;
    }
    const handler = this.#handler;
    this.#finish();
    handler?.closed(reason);
  }

  #finish(): void {
    this.#state = 'ended';
    this.#closing = false;
    this.#handler = null;
    this.#queue.length = 0;
    this.#queuedBytes = 0;
    this.#held = [];
    const pipe = this.#pipe;
    this.#pipe = null;
    pipe?.close();
  }
}
