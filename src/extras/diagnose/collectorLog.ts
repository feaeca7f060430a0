/**
 * Finds stop-the-world pauses in the output of Java's garbage collector, in the format of Java 8 (`-Xloggc`,
 * `-XX:+PrintGCDetails`) and of later versions (`-Xlog:gc`). Numbers may have a decimal comma, since the JVM prints
 * them in the machine's locale. Pure.
 */

import { truncateForDisplay } from './factStore.ts';
import { parseTimestamp, type Timestamp } from './timestamps.ts';

export interface CollectorPause {
  /** The end of the pause. Null if the line has only the time since the JVM started. */
  readonly stamp: Timestamp | null;
  readonly uptimeMs: number | null;
  readonly tookMs: number;
  readonly line: number;
  readonly text: string;
}

/** Approximate JVM uptime at the moment the server logs its start. */
export const JVM_STARTUP_MS = 500;
/** Shorter pauses are ignored: they are harmless, and a server has thousands of them a day. */
const MIN_PAUSE_MS = 500;
/** Maximum number of pauses to keep. The longest ones are kept. */
const MAX_PAUSE_COUNT = 1_000;
/** A Java 8 record that is still open after this many lines is discarded as truncated. */
const MAX_RECORD_LINES = 200;

const UNIFIED_LINE = /^\[.*\] *GC\(\d+\) |^GC\(\d+\) /;
/** `GC(7) Pause Full (System.gc()) 24M->4M(64M) 12.345ms`. Generational ZGC puts `Y: ` before it. */
const UNIFIED_PAUSE = /GC\(\d+\) (?:[YyO]: )?Pause /;
const UNIFIED_DURATION = / (\d+(?:[.,]\d+)?)ms\s*$/;
/** Matches the JVM's uptime. More than 11 digits would be the `timemillis` decoration instead. */
const UNIFIED_UPTIME = /\[ *(\d{1,11}(?:[.,]\d+)?)(ms|s) *\]/;
/** `2026-03-04T01:00:00.000+0100: 1.234: [Full GC`. Concurrent phases do not stop the server. */
const JAVA_8_START = /^(?:\S+: )??(?:(\d+[.,]\d+): )?(?:#\d+: )?\[(?:Full )?GC(?! concurrent-)/;
/** Matches an opening bracket, or a closing bracket with the optional duration before it. */
const JAVA_8_TOKEN = /\[|(?:, (\d+[.,]\d+) secs)?\]/g;

/**
 * A Java 8 record that is not closed yet. Options such as `PrintTenuringDistribution` spread a
 * record over several lines.
 */
interface OpenRecord {
  readonly start: Omit<CollectorPause, 'tookMs'>;
  depth: number;
}

export class CollectorLog {
  #pauses: CollectorPause[] = [];
  #hasPause = false;
  #open: OpenRecord | null = null;
  readonly #onPause: (pause: CollectorPause) => void;

  /** `onPause` is called for each pause that is long enough to matter. */
  constructor(onPause: (pause: CollectorPause) => void = () => {}) {
    this.#onPause = onPause;
  }

  /**
   * The long pauses in file order, or null if the file has no pause of any length and so is not a
   * GC log.
   */
  get pauses(): readonly CollectorPause[] | null {
    return this.#hasPause ? this.#longest().sort((one, other) => one.line - other.line) : null;
  }

  /** Parses one line and returns whether it is GC output. */
  line(text: string, line: number): boolean {
    if (this.#open !== null && line - this.#open.start.line > MAX_RECORD_LINES) this.#open = null;
    if (text.includes('GC')) {
      if (UNIFIED_LINE.test(text)) {
        this.#readUnified(text, line);
        return true;
      }
      const start = JAVA_8_START.exec(text);
      if (start !== null) {
        const uptimeMs = start[1] === undefined ? null : parseDecimal(start[1]) * 1000;
        this.#open = { start: { stamp: parseTimestamp(text, 0), uptimeMs, line, text }, depth: 0 };
      }
    }
    if (this.#open === null) return false;
    this.#continueRecord(this.#open, text);
    return true;
  }

  #readUnified(text: string, line: number): void {
    const duration = UNIFIED_PAUSE.test(text) ? UNIFIED_DURATION.exec(text)?.[1] : undefined;
    if (duration === undefined) return;
    const [, uptime, unit] = UNIFIED_UPTIME.exec(text) ?? [];
    this.#add({
      stamp: parseTimestamp(text, 1),
      uptimeMs: uptime === undefined ? null : parseDecimal(uptime) * (unit === 's' ? 1000 : 1),
      tookMs: Math.round(parseDecimal(duration)),
      line,
      text,
    });
  }

  /**
   * Reads the pause's duration at the outermost closing bracket. Inner brackets hold the durations
   * of its phases.
   */
  #continueRecord(open: OpenRecord, text: string): void {
    for (const [token, seconds] of text.matchAll(JAVA_8_TOKEN)) {
      open.depth += token === '[' ? 1 : -1;
      if (open.depth > 0) continue;
      this.#open = null;
      if (seconds === undefined) return;
      const tookMs = Math.round(parseDecimal(seconds) * 1000);
      // Java 8 logs the start of the pause, so add the duration to get its end.
      const { stamp, uptimeMs } = open.start;
      this.#add({
        ...open.start,
        stamp: stamp === null ? null : { ...stamp, localMs: stamp.localMs + tookMs },
        uptimeMs: uptimeMs === null ? null : uptimeMs + tookMs,
        tookMs,
      });
      return;
    }
  }

  #add(found: CollectorPause): void {
    this.#hasPause = true;
    if (found.tookMs < MIN_PAUSE_MS) return;
    const pause = { ...found, text: truncateForDisplay(found.text) };
    this.#onPause(pause);
    this.#pauses.push(pause);
    if (this.#pauses.length >= 2 * MAX_PAUSE_COUNT) this.#pauses = this.#longest();
  }

  #longest(): CollectorPause[] {
    return this.#pauses
      .toSorted((one, other) => other.tookMs - one.tookMs)
      .slice(0, MAX_PAUSE_COUNT);
  }
}

const parseDecimal = (text: string): number => Number(text.replace(',', '.'));
