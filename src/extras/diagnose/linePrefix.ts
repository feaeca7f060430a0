/**
 * Parses the prefixes that journald, syslog, Docker, Kubernetes and grep add to log lines. Pure.
 */

import { matchAt, parseTimestamp, type Timestamp } from './timestamps.ts';

export interface Prefix {
  /** The container, pod, host or file that it names; null if it names none. */
  readonly origin: string | null;
  readonly timestamp: Timestamp | null;
  /** The collector split a long line, and the next line of this origin continues it. */
  readonly isPartial: boolean;
  /** The index after the prefix. */
  readonly end: number;
}

/**
 * Matches text before the timestamp: a syslog header such as `<14>1 `, or the weekday of
 * `journalctl -o short-full`.
 */
const BEFORE_TIME = /<\d{1,3}>(?:1 )?|(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) /y;
/** A container runtime's log file (CRI): `stdout F` for a full line, `stdout P` for a part. */
const CONTAINER_STREAM = / std(?:out|err) ([FP])(?: |$)/y;
/** ` host program[pid]: `, as journald and syslog write. `short-full` puts a zone such as CET before it. */
const HOST_AND_PROGRAM =
  /(?: [A-Z]{3,4}(?= \S+ \S+\]: ))? ([\w.-]+ [\w.@/-]+)(?:\[\d+\])?:(?: |$)/y;
/** RFC 5424: host, program, process id, message id and structured data. */
const STRUCTURED_SYSLOG = / (\S+ \S+) \S+ \S+ (?:-|(?:\[[^\]]*\])+)(?: |$)/y;
/** The start of a second timestamp. */
const ANOTHER_TIME = /\[?\d{4}-\d\d-\d\d[ T]\d\d:/y;

const NAMED_PREFIXES: readonly RegExp[] = [
  // `kubectl logs --prefix`
  /\[pod\/([^/\]]+)\/[^\]]*\](?: |$)/y,
  // `docker compose logs`, `docker service logs`
  /([\w.@-]+) +\| ?/y,
  // `grep` over several files, with or without line numbers
  /([\w./-]*\.(?:log|out)[\w.-]*):(?:\d+:(?!\d\d:\d\d[.,]))?/y,
  // stern, kail and others: one or two names before the time
  /([\w.-]+)(?:[ \t][\w.-]+)?[ \t](?=\[?\d{4}-\d\d-\d\d[ T]\d\d:|\{")/y,
];

/**
 * Parses the first prefix of a line, or returns null if there is none. More prefixes may follow it.
 */
export function parsePrefix(text: string): Prefix | null {
  const timed = parseTimedPrefix(text);
  if (timed !== null) return timed;
  for (const pattern of NAMED_PREFIXES) {
    const origin = matchAt(pattern, text, 0)?.[1];
    if (origin !== undefined) {
      return { origin, timestamp: null, isPartial: false, end: pattern.lastIndex };
    }
  }
  return null;
}

function parseTimedPrefix(text: string): Prefix | null {
  const before = matchAt(BEFORE_TIME, text, 0)?.[0] ?? '';
  const isBracketed = text.startsWith('[');
  const timestamp = parseTimestamp(text, isBracketed ? 1 : before.length);
  if (timestamp === null) return null;
  const prefix = { origin: null, timestamp, isPartial: false };
  if (isBracketed) {
    // A bracketed time is a prefix only if another time follows. Otherwise it belongs to the line,
    // as in a GC log.
    const end = timestamp.end + '] '.length;
    return matchAt(ANOTHER_TIME, text, end) === null ? null : { ...prefix, end };
  }
  const stream = matchAt(CONTAINER_STREAM, text, timestamp.end);
  if (stream !== null) {
    return { ...prefix, isPartial: stream[1] === 'P', end: CONTAINER_STREAM.lastIndex };
  }
  // A timestamp with nanoseconds comes from `docker logs -t`, which adds no host or program name.
  // Do not look for those names then, or text such as `Caused by: ` could be mistaken for one.
  const hasNanoseconds = /\.\d{9}/.test(text.slice(0, timestamp.end));
  const sender = before.endsWith('>1 ') ? STRUCTURED_SYSLOG : HOST_AND_PROGRAM;
  const origin = hasNanoseconds ? undefined : matchAt(sender, text, timestamp.end)?.[1];
  if (origin !== undefined && origin !== 'Caused by') {
    return { ...prefix, origin, end: sender.lastIndex };
  }
  return /[ \t]/.test(text.charAt(timestamp.end)) ? { ...prefix, end: timestamp.end + 1 } : null;
}

const DIGITS = /\d+/y;

/**
 * If `text` starts with a prefix like `known`, returns that prefix's length, and otherwise 0.
 * Numbers may differ, except within `origin`. A `-` may replace a `:`, because `grep -A` writes
 * that on context lines.
 */
export function matchKnownPrefix(text: string, known: string, origin: string): number {
  let at = 0;
  for (let knownAt = 0; knownAt < known.length;) {
    const isOrigin = origin !== '' && known.startsWith(origin, knownAt);
    const number = isOrigin ? undefined : matchAt(DIGITS, known, knownAt)?.[0];
    const expected = isOrigin ? origin : (number ?? known.charAt(knownAt));
    const isSame = text.startsWith(expected, at) || (expected === ':' && text[at] === '-');
    const found =
      number === undefined ? (isSame ? expected : undefined) : matchAt(DIGITS, text, at)?.[0];
    if (found === undefined) return 0;
    at += found.length;
    knownAt += expected.length;
  }
  return at;
}
