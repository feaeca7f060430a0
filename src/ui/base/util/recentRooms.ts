/** The rooms that this browser has joined, for the front page. Their links contain the rooms' keys. */

import { mayKeepData, tryToKeep } from './siteData.ts';

const KEY = 'tabkeeper.rooms';
const VERSION = 1;
const MAX_ROOM_COUNT = 8;
const NAME_LENGTH = 6;
const ROOM_URL = /^https?:\/\/[^#]+#room=([\w-]+)&servers=\d&/;
/** The parameters that give a link its rights, weakest first. */
const RIGHTS = ['&key=', '&vote=', '&control='];

interface Visit {
  readonly url: string;
  readonly lastVisitedMs: number;
}

export interface RecentRoom extends Visit {
  /** The first characters of the room's id. */
  readonly name: string;
}

/** Newest first. Empty if storage is forbidden or damaged. */
export function listRecentRooms(): readonly RecentRoom[] {
  return readVisits().map(({ url, lastVisitedMs }) => ({
    url,
    lastVisitedMs,
    name: parseRoomId(url).replace(/^-/, '').slice(0, NAME_LENGTH),
  }));
}

/** Keeps the first link with the most rights, so that trying an invite link or a mistyped one does not cost the host control. */
export function rememberRoom(url: string, nowMs: number): void {
  const visits = readVisits();
  const known = visits.find((visit) => isSameRoom(visit.url, url));
  const best = known !== undefined && rankRights(known.url) >= rankRights(url) ? known.url : url;
  writeVisits([{ url: best, lastVisitedMs: nowMs }, ...visits.filter((visit) => visit !== known)]);
}

/** `url` can be any link to the room. */
export function forgetRoom(url: string): void {
  writeVisits(readVisits().filter((visit) => !isSameRoom(visit.url, url)));
}

export const parseRoomId = (url: string): string => ROOM_URL.exec(url)?.[1] ?? '';
const isSameRoom = (one: string, other: string): boolean => parseRoomId(one) === parseRoomId(other);
const rankRights = (url: string): number => RIGHTS.findLastIndex((part) => url.includes(part));

function readVisits(): readonly Visit[] {
  if (!mayKeepData()) return [];
  try {
    const { version, rooms }: { version?: unknown; rooms?: unknown } = Object(
      JSON.parse(localStorage.getItem(KEY) ?? '{}'),
    );
    if (version !== VERSION || !Array.isArray(rooms)) return [];
    return rooms.filter(isVisit).slice(0, MAX_ROOM_COUNT);
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

function isVisit(value: unknown): value is Visit {
  const { url, lastVisitedMs }: { url?: unknown; lastVisitedMs?: unknown } = Object(value);
  return typeof url === 'string' && ROOM_URL.test(url) && Number.isFinite(lastVisitedMs);
}

function writeVisits(visits: readonly Visit[]): void {
  if (!mayKeepData()) return;
  const rooms = visits.slice(0, MAX_ROOM_COUNT);
  if (rooms.length === 0) localStorage.removeItem(KEY);
  else tryToKeep(KEY, JSON.stringify({ version: VERSION, rooms }));
}
