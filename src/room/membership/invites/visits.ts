/** Which link a browser keeps for a room. Pure. */

import { toBase64Url } from './encoding.ts';
import { readRoomLink, type RoomLink } from './roomLink.ts';

export interface Visit {
  /** The invite link, with its secret. */
  readonly url: string;
  readonly lastVisitedMs: number;
  /** This browser has created the room, or has had a seat with this link. Until then, the link may be mistyped. */
  readonly hasJoined: boolean;
}

/** Weakest first. */
const RIGHTS = [undefined, 'vote', 'control'];

export const roomOf = ({ url }: Visit): string => readRoomLink(url)?.room ?? '';

export function isVisit(value: unknown): value is Visit {
  const { url, lastVisitedMs, hasJoined }: Partial<Record<keyof Visit, unknown>> = Object(value);
  return (
    typeof url === 'string' &&
    // The list of rooms links to this URL, so accept only HTTP(S).
    /^https?:\/\//.test(url) &&
    readRoomLink(url) !== null &&
    Number.isFinite(lastVisitedMs) &&
    typeof hasJoined === 'boolean'
  );
}

/**
 * Keeps the link with the most rights, so that the host does not lose control by trying a guest's
 * invite link or a mistyped link.
 */
export function mergeVisits(known: Visit | null, visit: Visit): Visit {
  if (known === null) return visit;
  const [before, after] = [readRoomLink(known.url), readRoomLink(visit.url)];
  const gain = RIGHTS.indexOf(after?.secret?.right) - RIGHTS.indexOf(before?.secret?.right);
  const isBetter = known.hasJoined
    ? gain > 0 && (visit.hasJoined || formatKey(after) === formatKey(before))
    : gain >= 0;
  const lastVisitedMs = Math.max(known.lastVisitedMs, visit.lastVisitedMs);
  return { ...(isBetter ? visit : known), lastVisitedMs };
}

const formatKey = (link: RoomLink | null): string | null =>
  link && `${link.servers} ${toBase64Url(link.key)}`;
