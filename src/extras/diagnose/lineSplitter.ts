/** Splits a stream of byte chunks into numbered lines at LF, CRLF or CR. Pure. */

import { concatBytes } from '@noble/hashes/utils.js';
import { decoderFor } from '../../inspect/textDecoder.ts';

/**
 * Longer lines are truncated. The limit is large enough for a JSON line with a long stack trace.
 */
const MAX_LINE_CHARACTERS = 256 * 1024;

const MARK_BYTES = 2;
/** Log rotation by truncation leaves a run of zeros before the first line. */
const LEADING_ZEROS = /^\0+/;

/** Receives each line with its 1-based number. */
export type OnLine = (text: string, number: number) => void;

export class LineSplitter {
  readonly #onLine: OnLine;
  /** Null until the first bytes show the encoding. */
  #decoder: TextDecoder | null = null;
  #first: Uint8Array = new Uint8Array(0);
  /** The incomplete line at the end of the last chunk. */
  #rest = '';
  #lineCount = 0;
  /** Whether the last chunk ended in CR. If so, an LF at the start of the next chunk is skipped. */
  #isAfterReturn = false;

  constructor(onLine: OnLine) {
    this.#onLine = onLine;
  }

  /** The number of lines so far. */
  get lineCount(): number {
    return this.#lineCount;
  }

  push(bytes: Uint8Array): void {
    if (this.#decoder !== null) {
      this.#read(this.#decoder.decode(bytes, { stream: true }));
      return;
    }
    this.#first = concatBytes(this.#first, bytes);
    if (this.#first.length >= MARK_BYTES) this.#startDecoding();
  }

  end(): void {
    if (this.#decoder === null) this.#startDecoding();
    this.#read(this.#decoder?.decode() ?? '');
    if (this.#rest !== '') this.#emit(this.#rest);
    this.#rest = '';
  }

  #startDecoding(): void {
    this.#decoder = decoderFor(this.#first);
    this.#read(this.#decoder.decode(this.#first, { stream: true }));
    this.#first = new Uint8Array(0);
  }

  #read(decoded: string): void {
    const isAtStart = this.#lineCount === 0 && this.#rest === '';
    let text = isAtStart ? decoded.replace(LEADING_ZEROS, '') : decoded;
    if (text === '') return;
    let from = this.#isAfterReturn && text.startsWith('\n') ? 1 : 0;
    this.#isAfterReturn = text.endsWith('\r');
    if (text.includes('\r')) text = text.replace(/\r\n?/g, '\n');
    for (let at = text.indexOf('\n', from); at >= 0; at = text.indexOf('\n', from)) {
      this.#emit(this.#rest === '' ? text.slice(from, at) : this.#rest + text.slice(from, at));
      this.#rest = '';
      from = at + 1;
    }
    if (this.#rest.length < MAX_LINE_CHARACTERS) this.#rest += text.slice(from);
  }

  #emit(text: string): void {
    this.#lineCount += 1;
    this.#onLine(
      text.length > MAX_LINE_CHARACTERS ? text.slice(0, MAX_LINE_CHARACTERS) : text,
      this.#lineCount,
    );
  }
}
