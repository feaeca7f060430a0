/**
 * Parses one log line: strips the collectors' prefixes and envelopes, then parses the record, if
 * any. Pure.
 */

import { parseJsonLine } from './jsonLine.ts';
import { parsePrefix } from './linePrefix.ts';
import { type LayoutRecord, parseTextLayout } from './textLayout.ts';
import type { Timestamp } from './timestamps.ts';

export interface LogLine {
  /** The container, pod or host in the collector's prefix; empty if there is none. */
  readonly from: string;
  /** When a collector received the line; null if unknown. */
  readonly collectedAt: Timestamp | null;
  /** The line without the collectors' prefixes and envelopes. */
  readonly text: string;
  /** Null for a line that continues the previous record, such as one of a stack trace. */
  readonly record: LayoutRecord | null;
  /** Further lines of the record that were packed into this one, as in JSON. */
  readonly moreLines: readonly string[];
  /** A collector split a long line, and the next line from the same origin continues `text`. */
  readonly isPartial: boolean;
}

const COLOURS = /\x1b\[[\d;]*[mK]/g;
/**
 * Maximum number of nested collector prefixes. Nesting occurs with Docker's journald driver, for
 * example.
 */
const MAX_PREFIX_COUNT = 4;
const NO_LINES: readonly string[] = [];

/** Parses a line. Pass `from` and `collectedAt` if its prefixes have already been removed. */
export function parseLogLine(
  line: string,
  from = '',
  collectedAt: Timestamp | null = null,
): LogLine {
  const parsed: { -readonly [Field in keyof LogLine]: LogLine[Field] } = {
    from,
    collectedAt,
    text: withoutColours(line),
    record: null,
    moreLines: NO_LINES,
    isPartial: false,
  };
  for (let count = 0; count <= MAX_PREFIX_COUNT && !parsed.isPartial; count++) {
    // Text pasted from a ticket is often indented, and joined files have byte order marks in the middle.
    const text = parsed.text.trimStart();
    if (isStackFrame(text)) break;
    const json = text.startsWith('{') ? parseJsonLine(text) : null;
    if (json?.kind === 'record') {
      const { record, moreLines, origin } = json;
      return { ...parsed, record, moreLines, from: origin || parsed.from };
    }
    if (json !== null) {
      const [first = '', ...rest] = withoutColours(json.text).split(/\r?\n/);
      parsed.text = first;
      parsed.moreLines = rest;
      parsed.from = json.origin || parsed.from;
      parsed.collectedAt = json.timestamp ?? parsed.collectedAt;
      parsed.isPartial = json.isPartial;
      continue;
    }
    parsed.record = parseTextLayout(text, parsed.collectedAt !== null);
    const inner = parsed.record?.message ?? '';
    // Some log collectors put their own time and level before each line. If the message is itself a
    // complete log line, parse that instead.
    if (/^\d{4}-/.test(inner) && parseTextLayout(inner, false) !== null) {
      parsed.text = text.slice(text.lastIndexOf(inner));
      continue;
    }
    const prefix = parsed.record === null ? parsePrefix(text) : null;
    if (prefix === null) break;
    parsed.text = text.slice(prefix.end);
    parsed.from = prefix.origin ?? parsed.from;
    parsed.collectedAt = prefix.timestamp ?? parsed.collectedAt;
    parsed.isPartial = prefix.isPartial;
  }
  return parsed;
}

/** Matches a stack frame. rsyslog escapes the leading tab as `#011`. */
const STACK_FRAME = /^(?:#011)*(?:at [^\s(]+\(|\.\.\. \d+ )/;

/** Whether the text, without its indentation, is a line such as `at Class.method(Class.java:1)`. */
export const isStackFrame = (text: string): boolean => STACK_FRAME.test(text);

export const withoutColours = (text: string): string =>
  text.includes('\x1b') ? text.replace(COLOURS, '') : text;
