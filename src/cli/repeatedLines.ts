/**
 * Suppresses repeated lines in a server's log. A server that keeps rejoining its leader, and is refused each time,
 * would write thousands a minute, and the line with the reason would be lost among them.
 */

import { counted } from '../events/narration/index.ts';
import type { Clock } from '../core/ports/clock.ts';
import type { LogMessage } from './logMessages.ts';

const PERIOD_MS = 60_000;
/**
 * Maximum number of similar lines per period. Lines are similar if they differ only in numbers such as times or zxids.
 */
const MAX_SIMILAR_COUNT = 5;

const NOTICE =
  "Suppressing repeated messages for a minute; the other servers' logs may show the cause";

export class RepeatedLines {
  readonly #clock: Pick<Clock, 'now' | 'after'>;
  readonly #write: (line: LogMessage) => void;
  readonly #counts = new Map<string, number>();
  #periodStartMs = -Infinity;
  #suppressed: { readonly count: number; readonly last: LogMessage } | null = null;

  constructor(clock: Pick<Clock, 'now' | 'after'>, write: (line: LogMessage) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  add(line: LogMessage): void {
    const nowMs = this.#clock.now();
    if (nowMs - this.#periodStartMs >= PERIOD_MS && this.#suppressed === null) {
      this.#counts.clear();
      this.#periodStartMs = nowMs;
    }
    const kind = kindOf(line.text);
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    if (count <= MAX_SIMILAR_COUNT) this.#write(line);
    else this.#suppress(line);
  }

  #suppress(line: LogMessage): void {
    if (this.#suppressed === null) {
      // A warning, because the log is incomplete from here on.
      this.#write({ ...line, level: 'WARN', text: NOTICE });
      this.#clock.after(PERIOD_MS, () => this.#summarize());
    }
    this.#suppressed = { count: (this.#suppressed?.count ?? 0) + 1, last: line };
  }

  /** Logs how many lines were suppressed, followed by the last of them, since it shows the current state. */
  #summarize(): void {
    if (this.#suppressed === null) return;
    const { count, last } = this.#suppressed;
    this.#suppressed = null;
    this.#periodStartMs = -Infinity;
    const text = `Suppressed ${counted(count, 'repeated message')}; the last one follows`;
    this.#write({ ...last, level: 'INFO', text });
    this.#write(last);
  }
}

/** The line with all numbers removed except server ids. */
const kindOf = (text: string): string =>
  text.replace(/([Ss]ervers? \d[\d, ]*)|0x[\da-f]+|\d+/g, (_all, servers: string | undefined) =>
    servers === undefined ? '' : servers,
  );
