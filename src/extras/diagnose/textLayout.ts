/**
 * Splits a line in a log4j or logback pattern layout into time, level, thread and message. Products arrange the same
 * few fields in many ways, so this reads field by field instead of listing layouts. Pure.
 */

import { matchAt, parseTimestamp, type Timestamp } from './timestamps.ts';

export type Level = 'debug' | 'info' | 'warn' | 'error';

/** The fields of one log record, in any layout. */
export interface LayoutRecord {
  /** Null if the layout has no timestamp and relies on the log collector's. */
  readonly timestamp: Timestamp | null;
  readonly level: Level;
  readonly myid: LoggedId | null;
  /** Empty if the layout has none. */
  readonly thread: string;
  /** The class that wrote the record; empty if the layout has none. */
  readonly logger: string;
  readonly message: string;
}

const LEVELS: ReadonlyMap<string, Level> = new Map([
  ['TRACE', 'debug'],
  ['DEBUG', 'debug'],
  ['INFO', 'info'],
  ['WARN', 'warn'],
  ['WARNING', 'warn'],
  ['ERROR', 'error'],
  ['SEVERE', 'error'],
  ['FATAL', 'error'],
]);

/** Text in brackets. Thread names have brackets of their own: `[QuorumPeer[myid=1](plain=[::]:2181)]`. */
const BRACKETED = String.raw`\[((?:[^[\]]|\[[^[\]]*\])*)\]`;
const SEPARATOR = String.raw`[ \t]*(?:[-|:][ \t]+)?`;
/** Matches the `myid` field. In a client's log, this field holds the server's address. */
const MYID = String.raw`\[myid[:=]? ?([\w.:-]*)\]`;
const LEVEL = String.raw`\[?(${[...LEVELS.keys()].join('|')})\b(?: *\])?`;

/**
 * Matches the text after the timestamp, through the level. The server id and the thread may precede
 * the level.
 */
const UP_TO_LEVEL = new RegExp(
  `${SEPARATOR}(?:${MYID}${SEPARATOR})?(?:${BRACKETED}${SEPARATOR})?${LEVEL}:?(?:[ \\t]+|$|(?=\\[))`,
  'y',
);
/** Homebrew's layout has the class before the level: `QuorumPeerMain [WARN] `. */
const CLASS_BEFORE_LEVEL = / +((?:[a-z]\w*\.)*[A-Z][\w$]*)(?= \[[A-Z]{4,5} ?\])/y;
/** ZooKeeper's own layout: `[thread:Class@12] - `. */
const THREAD_AND_CLASS = /\[(.{0,400}?):([\w$.?]+)@[\d?]+\] -(?: |$)/y;
/**
 * Spring Boot's layout: `12 --- [app] [thread] logger : `. It truncates names from the left, so the
 * thread name is unusable and may have unbalanced brackets.
 */
const SPRING_BOOT = /\d* *--- \[.{0,300}?\] ([\w$.]{1,100}) {1,40}:(?: |$)/y;
/** A thread or another field in brackets. Solr puts the thread in parentheses. */
const FIELD = new RegExp(
  String.raw`(?:${BRACKETED}|\(((?:[^()]|\([^()]*\))*)\))(?:[ \t]+(?:[-:] )?|: )`,
  'y',
);
const MYID_FIELD = /^myid[:=] ?(-?\d*)$/;
/**
 * Maximum number of fields between the level and the logger: time, thread, server id and diagnostic
 * context.
 */
const MAX_FIELD_COUNT = 4;
/**
 * A logger before the message. Messages also start with `Word: ` and `java.io.IOException: `, so a name without a package
 * must look like a class, and exceptions are excluded.
 */
const LOGGER =
  /(?![\w$.]*(?:Exception|Error)\b)((?:[\w$]+\.)+[\w$]+|[A-Z][a-z]+[A-Z][\w$]*|[A-Z][\w$]*(?=[@:]\d)|Leader|Learner|Follower|Observer|Environment|ZK\w+|NIO\w+|tabkeeper|room)(?:[@:]\d+|\(\d+\))?(?: *:| +-)(?: +|$)/y;
/** NiFi and Solr put only a space after the logger. */
const ZOOKEEPER_LOGGER = /(o(?:rg)?\.a(?:pache)?\.z[\w$.]+)(?<!Exception) +/y;
/** Kafka and Confluent put the logger after the message. Strimzi adds the thread. */
const TRAILING_LOGGER = / \(((?:[a-z]\w*\.){2,}[\w$]+)\)(?: \[(.{0,400})\])? *$/;
/** Matches `| thread | message | logger` in a pipe-separated layout. */
const COLUMNS = /\| ([^|]*) \| (.*) \| (\S+)$/y;

/**
 * Parses a record, or returns null if the text does not start one. Set `isTimeOptional` if a log
 * collector has supplied a timestamp.
 */
export function parseTextLayout(text: string, isTimeOptional: boolean): LayoutRecord | null {
  const leading = parseTime(text, 0);
  const head = matchAt(UP_TO_LEVEL, text, leading?.end ?? 0);
  if (head === null)
    return leading === null ? null : parseClassFirst(text, leading.timestamp, leading.end);
  const header: Header = {
    timestamp: leading?.timestamp ?? null,
    level: LEVELS.get(head[3] ?? '') ?? 'debug',
    myid: parseMyid(head[1]),
    thread: head[2] ?? '',
    logger: '',
    message: '',
  };
  parseAfterLevel(text, UP_TO_LEVEL.lastIndex, header);
  return header.timestamp === null && !isTimeOptional ? null : header;
}

function parseClassFirst(text: string, timestamp: Timestamp, from: number): LayoutRecord | null {
  const logger = matchAt(CLASS_BEFORE_LEVEL, text, from)?.[1];
  if (logger === undefined) return null;
  const level = LEVELS.get(matchAt(UP_TO_LEVEL, text, CLASS_BEFORE_LEVEL.lastIndex)?.[3] ?? '');
  if (level === undefined) return null;
  return {
    timestamp,
    level,
    myid: null,
    thread: '',
    logger,
    message: text.slice(UP_TO_LEVEL.lastIndex),
  };
}

/** Null for a name that is not a level. */
export const parseLevel = (name: string): Level | null => LEVELS.get(name.toUpperCase()) ?? null;

type Header = { -readonly [Field in keyof LayoutRecord]: LayoutRecord[Field] };

function parseAfterLevel(text: string, from: number, header: Header): void {
  const own = matchAt(THREAD_AND_CLASS, text, from);
  if (own !== null) {
    header.thread = own[1] ?? '';
    header.logger = own[2] ?? '';
    header.message = text.slice(THREAD_AND_CLASS.lastIndex);
    return;
  }
  const columns = matchAt(COLUMNS, text, from);
  if (columns !== null) {
    header.thread = columns[1] ?? '';
    header.message = columns[2] ?? '';
    header.logger = columns[3] ?? '';
    return;
  }
  const trailing = TRAILING_LOGGER.exec(text);
  if (trailing !== null && header.timestamp !== null) {
    header.logger = trailing[1] ?? '';
    header.thread = trailing[2] ?? header.thread;
    header.message = text.slice(from, trailing.index);
    return;
  }
  const spring = matchAt(SPRING_BOOT, text, from);
  if (spring !== null) {
    header.logger = spring[1] ?? '';
    header.message = text.slice(SPRING_BOOT.lastIndex);
    return;
  }
  let at = parseFields(text, from, header);
  const logger = matchAt(LOGGER, text, at) ?? matchAt(ZOOKEEPER_LOGGER, text, at);
  if (logger !== null) {
    header.logger = logger[1] ?? '';
    at += logger[0].length;
  }
  header.message = text.slice(text.startsWith('- ', at) ? at + 2 : at);
}

/** Reads the fields between the level and the logger. Returns the index after them. */
function parseFields(text: string, from: number, header: Header): number {
  let at = from;
  for (let count = 0; count < MAX_FIELD_COUNT; count++) {
    const time = header.timestamp === null ? parseTime(text, at) : null;
    if (time !== null) {
      header.timestamp = time.timestamp;
      at = time.end;
      while (text.charAt(at) === ' ') at++;
      continue;
    }
    const field = matchAt(FIELD, text, at);
    if (field === null) break;
    at = FIELD.lastIndex;
    const value = (field[1] ?? field[2] ?? '').trim();
    const myid = MYID_FIELD.exec(value);
    if (myid !== null) header.myid = parseMyid(myid[1]);
    else if (header.thread === '') header.thread = value;
  }
  return at;
}

/** A timestamp, possibly in brackets. */
function parseTime(
  text: string,
  at: number,
): { readonly timestamp: Timestamp; readonly end: number } | null {
  const isBracketed = text.charAt(at) === '[';
  const timestamp = parseTimestamp(text, isBracketed ? at + 1 : at);
  if (timestamp === null) return null;
  const isClosed = isBracketed && text.charAt(timestamp.end) === ']';
  return { timestamp, end: isClosed ? timestamp.end + 1 : timestamp.end };
}

/** A server's id. It is a bigint only if a number cannot hold it. */
export type LoggedId = number | bigint;

export const toLoggedId = (digits: string): LoggedId =>
  Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);

/** ZooKeeper logs an empty id before it has read `myid`, and -1 if there is none. */
export const parseMyid = (text: string | undefined): LoggedId | null =>
  text !== undefined && /^\d{1,19}$/.test(text) ? toLoggedId(text) : null;
