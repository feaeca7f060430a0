/** Stores the relevant entries of one log in bounded memory, regardless of the log's size. Pure. */

import type { LogEntry } from './logEntries.ts';
import type { LogEvent } from './logEvent.ts';
import { readEntry } from './patterns.ts';

/** A log entry and the event parsed from it. */
export interface LogFact {
  /** The time on the server's own clock. See `LogSource.isZoned`. */
  readonly timeMs: number;
  readonly line: number;
  readonly text: string;
  /** Empty if the layout has no thread names. */
  readonly thread: string;
  readonly event: LogEvent;
  /** Null for entries below the WARN level. */
  readonly warning: Warning | null;
  /** See `LogEntry.original`. */
  readonly original?: string;
  /** The number of entries represented: this one, plus similar earlier ones that were dropped. */
  readonly count: number;
}

export interface Warning {
  readonly level: 'warn' | 'error';
  readonly message: string;
  /** The innermost exception of its stack trace. */
  readonly exception: string | null;
}

const MAX_FACTS_PER_TYPE = 4_000;
/**
 * Unrecognized warnings are limited per group, so that a frequent warning cannot evict a rare one.
 */
const MAX_FACTS_PER_GROUP = 4;
const MAX_GROUP_COUNT = 500;
/** The placeholder message for unrecognized warnings once `MAX_GROUP_COUNT` groups exist. */
const OTHER_MESSAGES = 'Other messages, too varied to list';
const MAX_TEXT_CHARACTERS = 1_000;
const MAX_KEY_CHARACTERS = 200;
const CAUSED_BY = 'Caused by: ';
const EXCEPTION = /^(?:Caused by: )?(?:[\w$]+\.)+[\w$]+(?::|$)/;
/**
 * Matches paths and words. Those with a slash or a digit (numbers, ids, addresses and most host
 * names) are masked in group keys.
 */
const VARIABLE_PARTS = /\/\S*|[\w.:-]+/g;

export class FactStore {
  readonly #byType = new Map<string, BoundedList<LogFact>>();
  readonly #unrecognized = new Map<string, BoundedList<LogFact>>();

  /** All stored entries, in file order. */
  get all(): readonly LogFact[] {
    return [...this.#byType.values(), ...this.#unrecognized.values()]
      .flatMap(withDroppedCounted)
      .sort((one, other) => one.line - other.line);
  }

  /** The number of recognized entries that were dropped. */
  get leftOutCount(): number {
    return [...this.#byType.values()].reduce((sum, { leftOutCount }) => sum + leftOutCount, 0);
  }

  add(entry: LogEntry): void {
    const type = readEntry(entry)?.type;
    if (type === undefined || type === 'routine') return;
    // A substring keeps the whole chunk of the file in memory, so the entry is read again from a copy.
    const copy = {
      ...entry,
      message: copySubstring(entry.message),
      trace: entry.trace.map(copySubstring),
    };
    const event = readEntry(copy);
    if (event === null) return;
    const { timeMs, line, text } = entry;
    const warning = warningOf(copy);
    const fact = {
      timeMs,
      line,
      text: truncateForDisplay(text),
      thread: truncateForDisplay(entry.thread),
      event,
      warning,
      ...(entry.original !== undefined && { original: truncateForDisplay(entry.original) }),
      count: 1,
    };
    if (type === 'unrecognized' && warning !== null) this.#addUnrecognized(fact, warning);
    else
      listIn(this.#byType, event.type === 'failure' ? event.id : type, MAX_FACTS_PER_TYPE).add(
        fact,
      );
  }

  #addUnrecognized(fact: LogFact, own: Warning): void {
    const groups = this.#unrecognized;
    const hasRoom = groups.size < MAX_GROUP_COUNT || groups.has(warningGroupKey(own));
    const warning = hasRoom ? own : { level: own.level, message: OTHER_MESSAGES, exception: null };
    listIn(groups, warningGroupKey(warning), MAX_FACTS_PER_GROUP).add({ ...fact, warning });
  }
}

/**
 * The warning in its original wording. A report may quote only that wording, never a translation.
 */
export const quoteWarning = ({ warning, original }: LogFact): Warning | null =>
  warning === null || original === undefined
    ? warning
    : { ...warning, message: original, exception: null };

/** Returns a key shared by warnings that differ only in numbers, addresses and paths. */
export function warningGroupKey({ level, message, exception }: Warning): string {
  return [level, message, exception ?? '']
    .map((text) =>
      text
        .slice(0, MAX_KEY_CHARACTERS)
        .replace(VARIABLE_PARTS, (part) => (/[\d/]/.test(part) ? '#' : part)),
    )
    .join('\n');
}

function warningOf({ level, message, trace }: LogEntry): Warning | null {
  if (level !== 'warn' && level !== 'error') return null;
  const exception = trace.findLast((line) => EXCEPTION.test(line))?.replace(CAUSED_BY, '');
  return {
    level,
    message: truncateForDisplay(message),
    exception: exception === undefined ? null : truncateForDisplay(exception),
  };
}

function listIn(
  lists: Map<string, BoundedList<LogFact>>,
  key: string,
  capacityCount: number,
): BoundedList<LogFact> {
  const list = lists.get(key) ?? new BoundedList<LogFact>(capacityCount);
  lists.set(key, list);
  return list;
}

/** Adds the number of dropped entries to the `count` of the first entry after the gap. */
function withDroppedCounted({ all, leftOutCount }: BoundedList<LogFact>): readonly LogFact[] {
  return all.map((fact, at) =>
    at === all.length / 2 ? { ...fact, count: 1 + leftOutCount } : fact,
  );
}

/**
 * A list that drops items from the middle when full. It keeps the first and the last
 * `capacityCount / 2` items.
 */
export class BoundedList<Item> {
  readonly #first: Item[] = [];
  #last: Item[] = [];
  readonly #halfCount: number;
  #droppedCount = 0;

  constructor(capacityCount: number) {
    this.#halfCount = capacityCount / 2;
  }

  get all(): readonly Item[] {
    return [...this.#first, ...this.#last.slice(-this.#halfCount)];
  }

  get leftOutCount(): number {
    return this.#droppedCount + Math.max(0, this.#last.length - this.#halfCount);
  }

  add(item: Item): void {
    if (this.#first.length < this.#halfCount) this.#first.push(item);
    else this.#last.push(item);
    if (this.#last.length < 2 * this.#halfCount) return;
    this.#last = this.#last.slice(-this.#halfCount);
    this.#droppedCount += this.#halfCount;
  }
}

/** Copies a substring, which would otherwise keep its whole parent string in memory. */
export const copySubstring = (text: string): string => ` ${text}`.slice(1);
/** Returns a copy of a line, truncated for display. */
export const truncateForDisplay = (text: string): string =>
  copySubstring(text.slice(0, MAX_TEXT_CHARACTERS));
