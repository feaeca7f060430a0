/**
 * Reads a line that is one JSON object: either a log record (Logstash, ECS, log4j 2, logback, Google Cloud), or a
 * collector's envelope around a line of text (Docker's json-file, Fluent Bit, `journalctl -o json`). Pure.
 */

import { type LayoutRecord, parseLevel, parseMyid } from './textLayout.ts';
import { fromEpochMs, parseTimestamp, type Timestamp } from './timestamps.ts';

export type JsonLine =
  | {
      readonly kind: 'record';
      readonly record: LayoutRecord;
      /** The remaining lines of a multi-line message, followed by the stack trace. */
      readonly moreLines: readonly string[];
      readonly origin: string;
    }
  | {
      readonly kind: 'envelope';
      readonly text: string;
      readonly timestamp: Timestamp | null;
      readonly origin: string;
      readonly isPartial: boolean;
    };

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * The names that different encoders use for each field. A dotted name also matches nested objects.
 */
const NAMES = {
  message: ['message', 'msg', 'formattedMessage', '@message', 'short_message'],
  level: ['level', 'log.level', 'severity', 'levelname', 'level_name', 'loglevel', 'priority'],
  time: ['@timestamp', 'timestamp', 'time', 'ts', 'timeMillis', 'date', 'asctime'],
  thread: ['thread_name', 'thread', 'threadName', 'process.thread.name'],
  logger: ['logger_name', 'logger', 'loggerName', 'log.logger', 'class'],
  myid: ['myid', 'mdc.myid', 'contextMap.myid', 'labels.myid'],
  stack: ['stack_trace', 'error.stack_trace', 'stacktrace', 'stackTrace', 'exception.stacktrace'],
  thrown: ['thrown', 'throwable', 'exception', 'error'],
  thrownClass: ['name', 'className', 'exception_class', 'type', 'class'],
  thrownMessage: ['message', 'exception_message'],
  wrapped: ['log', 'MESSAGE', 'textPayload', 'line', 'message'],
  origin: ['kubernetes.pod_name', 'resource.labels.pod_name', 'container_name', 'CONTAINER_NAME'],
} as const;

/** Docker splits lines at 16 KiB, which is at least this many characters. */
const MIN_PARTIAL_CHARACTERS = 4 * 1024;
const MAX_CAUSE_COUNT = 10;
/**
 * Smaller timestamps are taken as seconds. This value is in 1973 as milliseconds, and in the year
 * 5138 as seconds.
 */
const MIN_EPOCH_MS = 1e11;

/** Returns null if the text is neither a JSON log record nor a collector's envelope. */
export function parseJsonLine(text: string): JsonLine | null {
  const object = parseObject(text);
  if (object === null) return null;
  const origin = originOf(object);
  const message = stringAt(object, NAMES.message);
  const level = parseLevel(stringAt(object, NAMES.level)?.trim() ?? '');
  if (message !== null && level !== null) {
    const [first = '', ...rest] = message.split(/\r?\n/);
    const record: LayoutRecord = {
      timestamp: timestampOf(object),
      level,
      myid: parseMyid(stringAt(object, NAMES.myid) ?? numberAt(object, NAMES.myid)?.toString()),
      thread: stringAt(object, NAMES.thread) ?? '',
      logger: stringAt(object, NAMES.logger) ?? '',
      message: first,
    };
    return { kind: 'record', record, moreLines: [...rest, ...exceptionLines(object)], origin };
  }
  const wrapped = stringAt(object, NAMES.wrapped);
  if (wrapped === null) return null;
  const isPartial =
    'stream' in object && wrapped.length >= MIN_PARTIAL_CHARACTERS && !wrapped.endsWith('\n');
  return {
    kind: 'envelope',
    text: isPartial ? wrapped : wrapped.trimEnd(),
    timestamp: timestampOf(object),
    origin,
    isPartial,
  };
}

function parseObject(text: string): JsonObject | null {
  try {
    const parsed: unknown = JSON.parse(text);
    return isObject(parsed) ? parsed : null;
  } catch {
    // The line is truncated or is not JSON. The caller treats it as text.
    return null;
  }
}

function originOf(object: JsonObject): string {
  const journal = [stringAt(object, ['_HOSTNAME']), stringAt(object, ['SYSLOG_IDENTIFIER'])];
  return stringAt(object, NAMES.origin) ?? journal.filter((name) => name !== null).join(' ');
}

function timestampOf(object: JsonObject): Timestamp | null {
  const journalMicros = numberAt(object, ['__REALTIME_TIMESTAMP']);
  if (journalMicros !== null) return fromEpochMs(journalMicros / 1000);
  const seconds = numberAt(object, ['instant.epochSecond', 'timestamp.seconds']);
  if (seconds !== null) {
    const nanos = numberAt(object, ['instant.nanoOfSecond', 'timestamp.nanos']) ?? 0;
    return fromEpochMs(seconds * 1000 + nanos / 1e6);
  }
  const epoch = numberAt(object, NAMES.time);
  if (epoch === null) return parseTimestamp(stringAt(object, NAMES.time) ?? '', 0);
  if (epoch < MIN_EPOCH_MS) return fromEpochMs(Math.round(epoch * 1000));
  // Scale microseconds and nanoseconds down to milliseconds.
  let epochMs = epoch;
  while (epochMs >= MIN_EPOCH_MS * 1000) epochMs /= 1000;
  return fromEpochMs(epochMs);
}

/**
 * Returns the exception's lines in Java's format, whether the encoder wrote text or nested objects.
 */
function exceptionLines(object: JsonObject): readonly string[] {
  const printed = stringAt(object, NAMES.stack) ?? stringAt(object, NAMES.thrown);
  if (printed !== null) return printed.split(/\r?\n/);
  const lines: string[] = [];
  let thrown = NAMES.thrown.map((name) => object[name]).find(isObject);
  while (thrown !== undefined && lines.length < MAX_CAUSE_COUNT) {
    const line = [stringAt(thrown, NAMES.thrownClass), stringAt(thrown, NAMES.thrownMessage)]
      .filter((part) => part !== null)
      .join(': ');
    lines.push(lines.length === 0 ? line : `Caused by: ${line}`);
    thrown = isObject(thrown['cause']) ? thrown['cause'] : undefined;
  }
  return lines;
}

function stringAt(object: JsonObject, names: readonly string[]): string | null {
  for (const name of names) {
    const value = valueAt(object, name);
    if (typeof value === 'string') return value;
  }
  return null;
}

/**
 * Returns the first non-negative number among the named fields. Also accepts strings of digits,
 * which some encoders write.
 */
function numberAt(object: JsonObject, names: readonly string[]): number | null {
  for (const name of names) {
    const value = valueAt(object, name);
    const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
    if (typeof number === 'number' && Number.isFinite(number) && number >= 0) return number;
  }
  return null;
}

function valueAt(object: JsonObject, name: string): unknown {
  if (Object.hasOwn(object, name)) return object[name];
  const dot = name.indexOf('.');
  const inner = dot < 0 ? undefined : object[name.slice(0, dot)];
  return isObject(inner) ? valueAt(inner, name.slice(dot + 1)) : undefined;
}

const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
