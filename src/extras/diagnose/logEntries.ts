/** Joins the lines of a log into entries: a message with the exceptions below it. Pure. */

import { matchKnownPrefix } from './linePrefix.ts';
import { isStackFrame, type LogLine, parseLogLine, withoutColours } from './logLine.ts';
import { completeTimestamp, RolloverCounter } from './missingDates.ts';
import { translateTabkeeperMessage } from './tabkeeperMessages.ts';
import type { LayoutRecord, Level, LoggedId } from './textLayout.ts';
import type { MissingDate } from './timestamps.ts';

export interface LogEntry {
  /** The container, pod or host that the lines' prefix names; empty if there is none. */
  readonly from: string;
  /** The number of its first line. */
  readonly line: number;
  /** The first line as it is in the file. */
  readonly text: string;
  /** Milliseconds since 1970. Without a time zone, as if the clock showed UTC. */
  readonly timeMs: number;
  /** Whether the line or its prefix names the time zone. */
  readonly isZoned: boolean;
  readonly missingDate: MissingDate;
  readonly level: Level;
  /** The server id, if the layout has a field for it. */
  readonly myid: LoggedId | null;
  /** Empty if the layout has none. */
  readonly thread: string;
  /** Empty if the layout has none. */
  readonly logger: string;
  /** The message, without the thread and logger names. */
  readonly message: string;
  /** The message as it is in the file, if `message` and `trace` are a translation. */
  readonly original?: string | undefined;
  /** The continuation lines, excluding stack frames. */
  readonly trace: readonly string[];
}

export interface EntryListener {
  /** Called once the entry is complete, which is when the next one from the same origin starts. */
  entry(entry: LogEntry): void;
  /**
   * Receives each line that does not start an entry. Return true to keep it out of the previous
   * entry's trace.
   */
  otherLine(line: LogLine, number: number): boolean;
}

/**
 * Maximum number of trace lines per entry. Further `Caused by` lines replace the last one, so the
 * root cause is kept.
 */
const MAX_TRACE_LINES = 6;
/** Maximum length of a line reassembled from a collector's partial lines. */
const MAX_JOINED_CHARACTERS = 256 * 1024;
/**
 * Maximum number of containers, pods or hosts tracked per file. Any further ones share a single
 * origin.
 */
const MAX_ORIGIN_COUNT = 200;
/** Matches uncaught errors, which the JVM and Node print without a timestamp or a level. */
const UNCAUGHT =
  /^(?:Exception in thread "(.*?)" |Terminating due to |FATAL ERROR: (?=.* out of memory)|(?=java\.lang\.OutOfMemoryError))/;

const EXCEPTION = /^(?:Caused by: )?(?:[\w$]+\.)*[\w$]*(?:Exception|Error)(?::|$)/;
/** The lines of one stack trace are logged within this time. */
const SAME_TRACE_MS = 100;

/** The state for one source of lines, such as a container. One file may interleave the lines of several sources. */
interface Origin {
  readonly name: string;
  readonly clock: RolloverCounter;
  /** The entry whose stack trace may continue. */
  open: (LogEntry & { readonly trace: string[] }) | null;
  /** The text received so far of a line that the collector split. */
  partial: string;
  /** What the collector put before the last entry. */
  prefix: string;
}

export class EntryJoiner {
  readonly #listener: EntryListener;
  readonly #origins = new Map<string, Origin>();

  constructor(listener: EntryListener) {
    this.#listener = listener;
  }

  line(text: string, number: number): void {
    let line = this.#withoutKnownPrefix(parseLogLine(text), text);
    const origin = this.#origin(line.from);
    if (line.isPartial) {
      if (origin.partial.length < MAX_JOINED_CHARACTERS) origin.partial += line.text;
      return;
    }
    if (origin.partial !== '') {
      line = parseLogLine(origin.partial + line.text, line.from, line.collectedAt);
      origin.partial = '';
    }
    if (!this.#startEntry(origin, line, text, number)) {
      if (line.from !== origin.name) line = { ...line, from: origin.name };
      if (!this.#listener.otherLine(line, number)) this.#continue(origin, line.text, text, number);
    }
    for (const more of line.moreLines) this.#addToTrace(origin, more);
  }

  end(): void {
    for (const origin of this.#origins.values()) this.#open(origin, null);
  }

  /**
   * Removes a prefix that earlier entries had from a line of a stack trace. Some prefixes, such as
   * a pod's bare name, can be recognized only before a timestamp, and these lines have none.
   */
  #withoutKnownPrefix(line: LogLine, original: string): LogLine {
    if (line.isPartial || (line.record !== null && !isTraceLine(line.record.message))) return line;
    const text = withoutColours(original);
    let best = line;
    let bestLength = line.record === null ? 0 : text.length - line.text.length;
    for (const { name, prefix } of this.#origins.values()) {
      const length = matchKnownPrefix(text, prefix, name);
      if (length <= bestLength) continue;
      bestLength = length;
      best = { ...line, from: name, text: text.slice(length), record: null };
    }
    return best;
  }

  #origin(name: string): Origin {
    const known = this.#origins.get(name);
    if (known !== undefined) return known;
    if (name !== '' && this.#origins.size >= MAX_ORIGIN_COUNT) return this.#origin('');
    const origin = { name, clock: new RolloverCounter(), open: null, partial: '', prefix: '' };
    this.#origins.set(name, origin);
    return origin;
  }

  /** Returns false if the line starts no entry. */
  #startEntry(
    origin: Origin,
    { record, collectedAt, text: content }: LogLine,
    text: string,
    line: number,
  ): boolean {
    if (record === null) return false;
    const timestamp =
      record.timestamp === null ? collectedAt : completeTimestamp(record.timestamp, collectedAt);
    if (timestamp === null) return false;
    const timeMs = origin.clock.next(timestamp);
    if (origin.open !== null && continuesTrace(origin.open, record, timeMs)) {
      this.#addToTrace(origin, record.message);
      return true;
    }
    const whole = content.length === text.length ? '' : withoutColours(text);
    origin.prefix = whole.endsWith(content) ? whole.slice(0, -content.length) : '';
    // A log that was copied from a terminal has spaces at the ends of its lines.
    const message = record.message.trimEnd();
    const translated = translateTabkeeperMessage({ ...record, message });
    this.#open(origin, {
      from: origin.name,
      line,
      text,
      timeMs,
      isZoned: timestamp.zoneMinutes !== null,
      missingDate: timestamp.missing,
      level: record.level,
      myid: record.myid,
      thread: translated?.thread ?? record.thread,
      logger: record.logger,
      message: translated?.message ?? message,
      original: translated === null ? undefined : message,
      trace: translated?.exception === undefined ? [] : [translated.exception],
    });
    return true;
  }

  /**
   * Adds a continuation line to the open entry. An uncaught exception starts a new error entry
   * instead, because it would be overlooked in the trace of an INFO entry.
   */
  #continue(origin: Origin, content: string, text: string, line: number): void {
    const { open } = origin;
    const uncaught = UNCAUGHT.exec(content);
    const belongsToOpen =
      uncaught?.[0] === '' && (open?.level === 'warn' || open?.level === 'error');
    if (open === null || uncaught === null || belongsToOpen) {
      this.#addToTrace(origin, content);
      return;
    }
    this.#open(origin, {
      ...open,
      line,
      text,
      level: 'error',
      thread: uncaught[1] ?? '',
      message: content,
      original: undefined,
      trace: [content.slice(uncaught[0].length)],
    });
  }

  #addToTrace({ open }: Origin, line: string): void {
    const text = line.trim();
    if (open === null || text === '' || isStackFrame(text)) return;
    if (open.trace.length < MAX_TRACE_LINES) open.trace.push(text);
    else if (text.startsWith('Caused by: ')) open.trace[MAX_TRACE_LINES - 1] = text;
  }

  #open(origin: Origin, entry: Origin['open']): void {
    const previous = origin.open;
    origin.open = entry;
    if (previous !== null) this.#listener.entry(previous);
  }
}

const isTraceLine = (message: string): boolean =>
  isStackFrame(message.trimStart()) || EXCEPTION.test(message);

/** Some appenders repeat the header of an entry before every line of its stack trace. */
function continuesTrace(
  open: LogEntry,
  { level, thread, logger, message }: LayoutRecord,
  timeMs: number,
): boolean {
  const hasSameHeader = level === open.level && thread === open.thread && logger === open.logger;
  if (!hasSameHeader || Math.abs(timeMs - open.timeMs) > SAME_TRACE_MS) return false;
  if (isStackFrame(message.trimStart()) || message.startsWith('Caused by: ')) return true;
  return open.trace.length === 0 && EXCEPTION.test(message) && !EXCEPTION.test(open.message);
}
