/**
 * The list of rooms whose links this browser has. A room's address has no secret, so the secret is
 * stored only here. An entry is therefore removed only when its room is deleted.
 */

import { tryParseJson } from '../../../core/base/json.ts';
import { removeSecret } from '../../../room/membership/invites/roomLink.ts';
import {
  isVisit,
  mergeVisits,
  roomOf,
  type Visit,
} from '../../../room/membership/invites/visits.ts';
import { listStoredKeys, storedText } from '../util/siteData.ts';

/**
 * The `localStorage` key of a room. Each room has its own item, so that two tabs cannot overwrite
 * each other's entries. The `.1` is the version of the stored format.
 */
const ROOM_KEY = /^tabkeeper\/[\w-]+\/link\.1$/;
/** Up to 1.12.0, the last eight rooms were in this item. */
const OLD_KEY = 'tabkeeper.rooms';
const NAME_LENGTH = 6;

export interface RecentRoom {
  readonly room: string;
  /** The room's URL without its secret. */
  readonly url: string;
  readonly lastVisitedMs: number;
}

/** The first characters of the room's id. */
export const formatRoomName = (room: string): string =>
  room.replace(/^-/, '').slice(0, NAME_LENGTH);

/** Newest first. Empty if storage is forbidden. `unstored` are visits for which `localStorage` has no space. */
export function listRecentRooms(unstored: readonly Visit[] = []): readonly RecentRoom[] {
  moveOldVisits();
  const items = listStoredKeys('localStorage').filter((key) => ROOM_KEY.test(key));
  const visits = new Map<string, Visit>();
  for (const visit of [...items.map(readItem).filter(isVisit), ...readOldVisits(), ...unstored]) {
    const room = roomOf(visit);
    visits.set(room, mergeVisits(visits.get(room) ?? null, visit));
  }
  return [...visits]
    .map(([room, { url, lastVisitedMs }]) => ({
      room,
      url: removeSecret(url),
      lastVisitedMs,
    }))
    .sort((one, other) => other.lastVisitedMs - one.lastVisitedMs);
}

export function findVisit(room: string): Visit | null {
  moveOldVisits();
  return readVisit(room) ?? readOldVisits().find((visit) => roomOf(visit) === room) ?? null;
}

/** Returns false if the browser refuses to store the visit. */
export function rememberVisit(visit: Visit): boolean {
  return writeVisit(mergeVisits(findVisit(roomOf(visit)), visit));
}

/** Removes the room's link, and whatever else `localStorage` and this tab's `sessionStorage` have about it. */
export function forgetRoom(room: string): void {
  for (const area of ['localStorage', 'sessionStorage'] as const) {
    for (const key of listStoredKeys(area))
      if (key.startsWith(`tabkeeper/${room}/`)) storedText(key, area).write(null);
  }
  writeOldVisits(readOldVisits().filter((visit) => roomOf(visit) !== room));
}

function writeVisit(visit: Visit): boolean {
  const room = roomOf(visit);
  return storedText(`tabkeeper/${room}/link.1`).write(JSON.stringify(visit));
}

function readVisit(room: string): Visit | null {
  const item = readItem(`tabkeeper/${room}/link.1`);
  return isVisit(item) ? item : null;
}

/**
 * Moves visits from the old storage item to one item per room. Visits that do not fit stay in the
 * old item.
 */
function moveOldVisits(): void {
  const visits = readOldVisits();
  if (visits.length === 0) return;
  writeOldVisits(
    visits.filter((visit) => !writeVisit(mergeVisits(readVisit(roomOf(visit)), visit))),
  );
}

function readOldVisits(): readonly Visit[] {
  const { version, rooms }: { version?: unknown; rooms?: unknown } = Object(readItem(OLD_KEY));
  if (version !== 1 || !Array.isArray(rooms)) return [];
  return rooms.map((room: unknown) => ({ ...Object(room), hasJoined: true })).filter(isVisit);
}

function writeOldVisits(visits: readonly Visit[]): void {
  const rooms = visits.map(({ url, lastVisitedMs }) => ({ url, lastVisitedMs }));
  storedText(OLD_KEY).write(rooms.length === 0 ? null : JSON.stringify({ version: 1, rooms }));
}

const readItem = (key: string): unknown => tryParseJson(storedText(key).read() ?? '');
