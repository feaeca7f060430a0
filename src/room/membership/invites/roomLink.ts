/**
 * Parses and formats a room's invite link:
 *
 * `/[?readonlymode]#room=<id>&servers=<1|3|5|7>&key=<k>[&control=<c>|&vote=<v>][&sid=<n>][&observer|&audience]`
 *
 * Browsers never send the fragment, so only holders of the link know its secrets. `key` encrypts the room's messages.
 * All further rights come from a second secret, which audience links lack. The room's name is a fingerprint of that
 * secret, so editing a link cannot turn the room into one without rights. Pure.
 */

import { fromBase64Url, toBase64Url } from './encoding.ts';
import { trimPastedLink } from './pastedLink.ts';
import { highestSid } from '../seats/seats.ts';

export const VOTER_COUNTS = [1, 3, 5, 7] as const;
export type VoterCount = (typeof VOTER_COUNTS)[number];

/** 128 bits: impossible to guess, and short enough for a QR code that a phone can read across a room. */
export const SECRET_BYTES = 16;
const ROOM_ID_PATTERN = /^[A-Za-z0-9_-]{1,64}$/;
/**
 * Matches a dash followed by a fingerprint of {@link SECRET_BYTES} bytes. Legacy rooms, which have no access rights,
 * never have such names.
 */
const GUARDED_ROOM_PATTERN = /^-[A-Za-z0-9_-]{22}$/;

export const hasReadOnlyQuery = (url: string): boolean => /^[^#]*[?&]readonlymode\b/.test(url);

export interface RoomLink {
  readonly room: string;
  /** The number of voters. */
  readonly servers: VoterCount;
  readonly key: Uint8Array;
  readonly secret: RoomSecret | null;
  /** The sid that this tab should take, or null for any free one. */
  readonly sid: number | null;
  /** Whether this tab should take an observer's seat. */
  readonly observer: boolean;
  /** Whether the page only watches and answers questions, without running a server. */
  readonly audience: boolean;
  /** Whether this tab's server answers reads while it has no leader. */
  readonly readOnlyMode?: boolean;
}

/** Gives the right to vote, or to vote and to control the room. */
export interface RoomSecret {
  readonly right: 'control' | 'vote';
  readonly seed: Uint8Array;
}

/** One problem with a link. The messages are in `linkProblems.ts`. */
export interface LinkFlaw {
  readonly kind:
    | 'unknownPart'
    | 'partTwice'
    | 'room'
    | 'servers'
    | 'key'
    | 'secret'
    | 'secretOfOldRoom'
    | 'observer'
    | 'audience'
    | 'sid'
    | 'observerVotes'
    | 'mayNotVote';
  /** The offending text, or null if the link lacks that part. */
  readonly value: string | null;
  /** Null if the link has no valid `servers`. */
  readonly servers: VoterCount | null;
}

export type ParsedLink =
  | { readonly kind: 'room'; readonly link: RoomLink }
  /** No fragment: the page offers to open a room. */
  | { readonly kind: 'none' }
  | { readonly kind: 'bad'; readonly flaws: readonly LinkFlaw[] };

/**
 * Parses a whole URL, or its fragment with or without `#`. Reports every flaw, not only the first. Accepts `%23` for
 * `#` and `&amp;` for `&`, which some programs write when they pass links on, and ignores trailing punctuation.
 * `ownSecret` stands in if the text has no secret.
 */
export function parseRoomLink(text: string, ownSecret: RoomSecret | null = null): ParsedLink {
  const fragment = trimPastedLink(fragmentOf(text));
  if (fragment === '') return { kind: 'none' };
  const flaws: LinkFlaw[] = [];
  const link = readLink(fragment, ownSecret, flaws);
  if (link === null || flaws.length > 0) return { kind: 'bad', flaws };
  return {
    kind: 'room',
    link: hasReadOnlyQuery(text) ? { ...link, readOnlyMode: true } : link,
  };
}

/** Null if the text is not a valid link. */
export function readRoomLink(text: string): RoomLink | null {
  const parsed = parseRoomLink(text);
  return parsed.kind === 'room' ? parsed.link : null;
}

/**
 * Parses a link, ignoring its `sid`. A link that names a voter's `sid` but has no secret would
 * otherwise be rejected as invalid.
 */
export const readSeatlessLink = (text: string): RoomLink | null => readRoomLink(removeSid(text));

/** `removeSid` and `removeSecret` leave the rest of the text unchanged, even if it has flaws. */
export const removeSid = (text: string): string => text.replace(/&sid=\d*/, '');
export const removeSecret = (text: string): string => text.replace(/&(?:control|vote)=[\w-]+/, '');

/** The link's format has this option in the query, and not in the fragment. */
export const formatRoomQuery = ({ readOnlyMode }: RoomLink): string =>
  readOnlyMode === true ? '?readonlymode' : '';

/** Formats the link as a URL fragment, including the `#`. The parameters are always in the same order. */
export function formatRoomLink(link: RoomLink): string {
  const { room, servers, key, secret, sid } = link;
  const right = secret === null ? '' : `&${secret.right}=${toBase64Url(secret.seed)}`;
  const seat = sid === null ? '' : `&sid=${sid}`;
  const part = link.audience ? '&audience' : link.observer ? '&observer' : '';
  return `#room=${room}&servers=${servers}&key=${toBase64Url(key)}${right}${seat}${part}`;
}

/** The rights that an invite link grants. */
export type RoomRight =
  /** May inject faults, restore and delete, and share these rights. */
  | 'control'
  | 'vote'
  | 'watch'
  /** A legacy room without access rights. Everyone may do everything except inject faults into other tabs. */
  | 'unguarded';

export function getRoomRight({ room, secret }: Pick<RoomLink, 'room' | 'secret'>): RoomRight {
  if (!GUARDED_ROOM_PATTERN.test(room)) return 'unguarded';
  return secret?.right ?? 'watch';
}

/**
 * Whether the link looks like a URL from the address bar, where the page does not show the secret.
 * Such a link is to a room with rights, but has no secret, `&observer` or `&audience`.
 */
export const isBareAddress = (link: RoomLink): boolean =>
  getRoomRight(link) === 'watch' && !link.observer && !link.audience;

/** Whether the tab may delete or restore its server's data. */
export const mayDeleteData = (right: RoomRight): boolean =>
  right === 'control' || right === 'unguarded';

/** Returns the link to share, which has the same room and rights but does not name this tab's seat. */
export function toShareableLink(link: RoomLink): RoomLink {
  return { ...link, sid: null, observer: getRoomRight(link) === 'watch', audience: false };
}

function fragmentOf(text: string): string {
  const [mark] = /#|%23(?=room\b)/.exec(text) ?? [];
  if (mark === undefined && text.includes('://')) return '';
  const fragment = mark === undefined ? text : text.slice(text.indexOf(mark) + mark.length);
  const plain = fragment.replaceAll('&amp;', '&');
  return plain.includes('=') ? plain : plain.replaceAll(/%3D/gi, '=').replaceAll('%26', '&');
}

const KNOWN_PARTS = ['room', 'servers', 'key', 'control', 'vote', 'sid', 'observer', 'audience'];

function readLink(
  fragment: string,
  ownSecret: RoomSecret | null,
  flaws: LinkFlaw[],
): RoomLink | null {
  const parts = new Map<string, string>();
  const reportFlaw = (kind: LinkFlaw['kind'], value: string | null = null): null => {
    flaws.push({ kind, value, servers });
    return null;
  };
  let servers: VoterCount | null = null;
  for (const piece of fragment.split('&')) {
    const [name = ''] = piece.split('=', 1);
    if (!KNOWN_PARTS.includes(name)) reportFlaw('unknownPart', name);
    else if (parts.has(name)) reportFlaw('partTwice', name);
    else parts.set(name, piece.slice(name.length + 1));
  }
  const get = (name: string): string | null => parts.get(name) ?? null;

  const room = ROOM_ID_PATTERN.test(get('room') ?? '')
    ? get('room')
    : reportFlaw('room', get('room'));
  servers = VOTER_COUNTS.find((count) => String(count) === get('servers')) ?? null;
  if (servers === null) reportFlaw('servers', get('servers'));
  const key = decodeSecret(get('key')) ?? reportFlaw('key', get('key'));
  const secret = readSecret(parts, reportFlaw) ?? ownSecret;
  const observer = get('observer') !== null;
  if (observer && get('observer') !== '') reportFlaw('observer', get('observer'));
  const audience = get('audience') !== null;
  if (audience && (get('audience') !== '' || observer || get('sid') !== null)) {
    reportFlaw('audience', get('audience'));
  }
  const right = room === null ? 'unguarded' : getRoomRight({ room, secret });
  if (right === 'unguarded' && secret !== null) reportFlaw('secretOfOldRoom', secret.right);
  const sid = readSid(get('sid'), servers, { observer, mayVote: right !== 'watch' }, reportFlaw);
  if (room === null || servers === null || key === null) return null;
  return { room, servers, key, secret, sid, observer, audience };
}

type ReportFlaw = (kind: LinkFlaw['kind'], value: string | null) => null;

function decodeSecret(text: string | null): Uint8Array | null {
  const bytes = text === null ? null : fromBase64Url(text);
  return bytes?.length === SECRET_BYTES ? bytes : null;
}

function readSecret(parts: ReadonlyMap<string, string>, reportFlaw: ReportFlaw): RoomSecret | null {
  const right = parts.has('control') ? 'control' : 'vote';
  const text = parts.get(right);
  if (text === undefined) return null;
  if (right === 'control' && parts.has('vote')) return reportFlaw('secret', 'vote');
  const seed = decodeSecret(text);
  return seed === null ? reportFlaw('secret', right) : { right, seed };
}

function readSid(
  value: string | null,
  servers: VoterCount | null,
  { observer, mayVote }: { observer: boolean; mayVote: boolean },
  reportFlaw: ReportFlaw,
): number | null {
  if (value === null) return null;
  const sid = /^[1-9][0-9]{0,2}$/.test(value) ? Number(value) : null;
  if (servers === null) return sid;
  if (sid === null || sid > highestSid(servers)) return reportFlaw('sid', value);
  if (sid <= servers && observer) reportFlaw('observerVotes', value);
  else if (sid <= servers && !mayVote) reportFlaw('mayNotVote', value);
  return sid;
}
