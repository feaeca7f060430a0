/**
 * The film file format, a recording of an ensemble: one JSON header line, then one event per line. A file without a
 * header, such as an export of the message sequence, is accepted too. Pure.
 */

import { InvalidJsonError, nonNegative, readOrNull } from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { Membership } from '../membership.ts';
import { recordFromJson, recordToJson } from '../codecs/eventCodec.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { type SessionId, sessionIdToString, type Sid, sid } from '../../../core/wire/ids.ts';
import { tryParseSessionId } from '../../../faults/sessionNames.ts';
import { type ClientNames, type NamedRecord, nameRecord } from './clientNames.ts';

/** Only read. Earlier versions wrote it for a film without named clients. */
const FIRST_FORMAT = 1;
/** Adds `clients` to the header: the name of each named session, by its id in hex. */
const NAMED_FORMAT = 2;

export interface FilmHeader {
  /** A title for display, such as the name of the test. */
  readonly title: string;
  /** The number of voters to assume if no event reports the membership. */
  readonly voterCount: number;
  /** The server whose tab recorded the film and observed the others leaving; 0 if it was recorded from outside. */
  readonly self: number;
  /** The number of events that were dropped to keep the file small. */
  readonly missedCount: number;
  readonly clientNames?: ClientNames;
}

export interface Film extends Omit<FilmHeader, 'clientNames'> {
  /** The membership at the start. */
  readonly membership: Membership;
  /** In chronological order, with times starting at 0. */
  readonly records: readonly NamedRecord[];
  /** The number of lines that this version cannot read as events. */
  readonly unreadCount: number;
}

export function formatFilmHeader({ clientNames, ...head }: FilmHeader): string {
  const clients = [...(clientNames ?? [])].map(
    ([id, name]) => [sessionIdToString(id), name] as const,
  );
  return JSON.stringify({ film: NAMED_FORMAT, ...head, clients: Object.fromEntries(clients) });
}

/** Serializes a record as one line. Returns null if the event is too large for the format. */
export function formatFilmRecord(record: ProbeRecord): string | null {
  try {
    return JSON.stringify(recordToJson(record));
  } catch (error) {
    if (error instanceof InvalidJsonError) return null;
    throw error;
  }
}

/** Serializes a note as one line. A note records a test step or the reason why the test failed. */
export function formatFilmNote(
  text: string,
  wallTimeMs: number,
  failed: boolean,
  isStart = false,
): string {
  const event = { topic: 'room', type: 'note', text, failed, ...(isStart && { isStart }) } as const;
  const record = { sid: sid(0), timeMs: wallTimeMs, wallTimeMs, sequence: 0, event };
  return JSON.stringify(recordToJson(record));
}

/** @throws Error with a message for the user if the text is not a film or has a newer format. */
export function readFilm(text: string): Film {
  const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  const head = readHeader(lines[0] ?? '');
  const found: NamedRecord[] = [];
  let unreadCount = 0;
  for (const line of head === null ? lines : lines.slice(1)) {
    if (line === '') continue;
    const record = readOrNull({ read: recordFromJson }, tryParseJson(line));
    if (record === null) unreadCount += 1;
    else
      found.push(head?.clientNames === undefined ? record : nameRecord(record, head.clientNames));
  }
  if (found.length === 0) throw new Error('There is no event of an ensemble in this file.');
  const records = shiftToZero(found);
  const membership =
    firstReportedMembership(records) ??
    (head === null ? inferMembership(records) : Membership.ofCount(head.voterCount));
  const { title, self, missedCount } = head ?? { title: '', self: 0, missedCount: 0 };
  const { voterCount } = membership;
  return { title, voterCount, self, missedCount, membership, records, unreadCount };
}

/** Returns null if the line is not a header. */
function readHeader(line: string): FilmHeader | null {
  const head = tryParseJson(line);
  if (typeof head !== 'object' || head === null || !('film' in head)) return null;
  if (head.film !== FIRST_FORMAT && head.film !== NAMED_FORMAT) {
    throw new Error(
      `This recording was made by a newer Tabkeeper (format ${String(head.film)}, this one plays up to ${NAMED_FORMAT}). Update this one.`,
    );
  }
  const { title, voterCount, self, missedCount, clients } = head as Readonly<
    Record<string, unknown>
  >;
  return {
    title: typeof title === 'string' ? title : '',
    voterCount: readOrNull(nonNegative, voterCount) ?? 1,
    self: readOrNull(nonNegative, self) ?? 0,
    missedCount: readOrNull(nonNegative, missedCount) ?? 0,
    clientNames: readClientNames(clients),
  };
}

function readClientNames(clients: unknown): ClientNames {
  const names = new Map<SessionId, string>();
  if (typeof clients !== 'object' || clients === null) return names;
  for (const [text, name] of Object.entries(clients)) {
    const id = tryParseSessionId(text);
    if (id !== null && typeof name === 'string') names.set(id, name);
  }
  return names;
}

function shiftToZero(records: readonly NamedRecord[]): readonly NamedRecord[] {
  const sorted = [...records].sort((one, other) => one.timeMs - other.timeMs);
  const firstMs = sorted[0]?.timeMs ?? 0;
  return sorted.map((record) => ({ ...record, timeMs: record.timeMs - firstMs }));
}

/**
 * Returns the first membership that a server reports. Prefers a server that has found its ensemble, because a joining
 * server starts with a server list of its own.
 */
function firstReportedMembership(records: readonly ProbeRecord[]): Membership | null {
  let guess: Membership | null = null;
  for (const { event } of records) {
    const reported = Membership.reportedIn(event);
    if (reported === null) continue;
    const isSettled = event.type === 'state' ? event.state !== 'LOOKING' : reported.version > 0n;
    if (isSettled) return new Membership(reported.voters);
    guess ??= new Membership(reported.voters);
  }
  return guess;
}

/**
 * Infers the voters from the servers that ever led, followed or changed a vote. Used for headerless files from older
 * versions.
 */
function inferMembership(records: readonly ProbeRecord[]): Membership {
  const voters = new Set<Sid>();
  for (const { sid, event } of records) {
    if (event.topic === 'election' && event.type === 'voteChanged') voters.add(sid);
    if (event.topic === 'peer' && event.type === 'state' && isVoterState(event.state)) {
      voters.add(sid);
    }
  }
  return voters.size === 0 ? Membership.ofCount(1) : new Membership(voters);
}

const isVoterState = (state: string): boolean => state === 'LEADING' || state === 'FOLLOWING';
