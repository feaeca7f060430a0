/**
 * Wraps a native data channel as a pipe, in the page or in the Worker it was transferred to. Messages that arrive
 * before the new owner listens are lost, so each end announces that it is listening and sends no data until the other
 * end has done the same.
 */

import type { Pipe, PipeHandler, PipeMessage } from '../../../room/transport/pipe.ts';
import { MAX_PIPE_MESSAGE_BYTES, withArrayBuffer } from '../../../room/transport/pipe.ts';

/**
 * Maximum number of messages queued until the channel opens. The socket's window already limits them, so this only
 * guards against a faulty caller.
 */
const MAX_EARLY_MESSAGE_COUNT = 1024;
/**
 * Sent once when we start listening. If the other end is not listening yet, the message is lost, and the handshake
 * completes when that end sends its own.
 */
const LISTENING = 'l';
/** The reply to `LISTENING`. It cannot be lost, since the other end is listening. Sockets never send either string. */
const LISTENING_TOO = 't';
/** It blames neither end, because a Worker's channel also closes when its own page gives up a silent link. */
const CLOSED = 'the data channel was closed';

export class DataChannelPipe implements Pipe {
  readonly #channel: RTCDataChannel;
  readonly #gone: () => void;
  #handler: PipeHandler | null = null;
  #early: PipeMessage[] = [];
  #heard = false;
  #closing = false;
  #moved = false;
  #over = false;

  /** `gone` is called once, when the pipe has closed. Call {@link start} during the event that created the channel. */
  constructor(channel: RTCDataChannel, gone: () => void) {
    this.#channel = channel;
    this.#gone = gone;
  }

  /** Starts to listen, unless `handler` takes over the channel. */
  start(handler: PipeHandler): void {
    if (this.#closing) return;
    this.#handler = handler;
    const channel = this.#channel;
    if (handler.take?.(channel) === true) {
      this.#moved = true;
      return;
    }
    channel.binaryType = 'arraybuffer';
    channel.onopen = () => this.#opened();
    channel.onmessage = ({ data }: MessageEvent<unknown>) => this.#received(data);
    channel.onclose = () => this.fail(CLOSED);
    if (channel.readyState === 'open') this.#opened();
    else if (channel.readyState !== 'connecting') this.fail(CLOSED);
  }

  send(message: PipeMessage): void {
    if (this.#closing) return;
    if (!this.#mayTalk) {
      if (this.#early.length >= MAX_EARLY_MESSAGE_COUNT) this.fail('it did not open in time');
      else this.#early.push(message);
    } else this.#put(message);
  }

  close(): void {
    if (this.#closing) return;
    this.#closing = true;
    this.#handler = null;
    if (this.#moved) this.#finish();
    else this.#maybeClose();
  }

  fail(reason: string): void {
    const handler = this.#handler;
    this.#handler = null;
    this.#closing = true;
    this.#early = [];
    this.#finish();
    handler?.closed(reason);
  }

  #finish(): void {
    if (this.#over) return;
    this.#over = true;
    if (!this.#moved) this.#channel.close();
    this.#gone();
  }

  /** A transferred channel may deliver messages before it reports that it is open. */
  get #mayTalk(): boolean {
    return this.#heard && this.#channel.readyState !== 'connecting';
  }

  #put(message: PipeMessage): void {
    if (this.#channel.readyState !== 'open') return;
    if (typeof message === 'string') this.#channel.send(message);
    else this.#channel.send(withArrayBuffer(message));
  }

  #opened(): void {
    this.#put(LISTENING);
    this.#sendEarly();
  }

  #sendEarly(): void {
    if (this.#mayTalk) {
      for (const message of this.#early) this.#put(message);
      this.#early = [];
    }
    if (this.#closing) this.#maybeClose();
  }

  #received(data: unknown): void {
    if (data === LISTENING || data === LISTENING_TOO) {
      if (this.#heard) return;
      this.#heard = true;
      if (data === LISTENING) this.#put(LISTENING_TOO);
      this.#sendEarly();
      this.#handler?.ready?.();
    } else if (typeof data === 'string') this.#handler?.message(data);
    else if (data instanceof ArrayBuffer && data.byteLength <= MAX_PIPE_MESSAGE_BYTES) {
      this.#handler?.message(new Uint8Array(data));
    } else this.fail('the other side sent a message over the limit');
  }

  /** Closes the channel once all queued data has been sent. */
  #maybeClose(): void {
    const channel = this.#channel;
    if (this.#early.length > 0 || channel.readyState === 'connecting') return;
    if (channel.bufferedAmount > 0) {
      // Set as late as possible, since this event costs a task for each message sent.
      channel.onbufferedamountlow = () => this.#maybeClose();
      return;
    }
    this.#finish();
  }
}
