/**
 * One direction of a client's connection, whose frames can be passed, made to wait or dropped. The start of a frame passes
 * before its verdict. That is safe because nobody acts on half a frame, and it lets a server refuse an oversized one.
 */

import { FrameReader, LENGTH_BYTES } from '../../client/frameReader.ts';
import { ByteQueue } from '../../core/base/byteQueue.ts';
import { JuteError } from '../../core/wire/jute.ts';

/** Far above any usual `jute.maxbuffer`, and below the length that a four-letter word claims. */
const MAX_FRAME_BYTES = 256 * 1024 * 1024;
const MAX_WAITING_BYTES = 1024 * 1024;

/** `drop` also drops all that follows. */
export type Verdict = 'pass' | 'passAndPause' | 'drop';

export class FrameGate {
  readonly #inspect: (frame: Uint8Array) => Verdict;
  readonly #send: (bytes: Uint8Array) => void;
  /** Null once the stream has turned out to be something else, such as a four-letter word. */
  #frames: FrameReader | null = new FrameReader(MAX_FRAME_BYTES);
  readonly #unsent = new ByteQueue();
  /** How much of the next frame has passed already. */
  #aheadBytes = 0;
  #state: 'open' | 'paused' | 'closed' = 'open';

  constructor(inspect: (frame: Uint8Array) => Verdict, send: (bytes: Uint8Array) => void) {
    this.#inspect = inspect;
    this.#send = send;
  }

  /** Whether the sender should wait for {@link resume}. */
  get isFull(): boolean {
    return this.#state === 'paused' && this.#unsent.length > MAX_WAITING_BYTES;
  }

  push(bytes: Uint8Array): void {
    if (this.#state === 'closed') return;
    this.#frames?.push(bytes);
    this.#unsent.push(bytes);
    this.#flush();
  }

  resume(): void {
    if (this.#state === 'paused') this.#state = 'open';
    this.#flush();
  }

  close(): void {
    this.#state = 'closed';
  }

  #flush(): void {
    let passedBytes = -this.#aheadBytes;
    try {
      while (this.#state === 'open') {
        const frame = this.#frames?.next() ?? null;
        if (frame === null) break;
        const verdict = this.#inspect(frame);
        if (verdict !== 'drop') passedBytes += LENGTH_BYTES + frame.length;
        if (verdict !== 'pass') this.#state = verdict === 'drop' ? 'closed' : 'paused';
      }
    } catch (error) {
      // Malformed bytes are for the other end to refuse.
      if (!(error instanceof JuteError)) throw error;
      this.#frames = null;
    }
    const sendBytes = this.#state === 'open' ? this.#unsent.length : Math.max(passedBytes, 0);
    this.#aheadBytes = sendBytes - passedBytes;
    if (sendBytes > 0) this.#send(this.#unsent.take(sendBytes));
  }
}
