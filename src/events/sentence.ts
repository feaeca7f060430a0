/**
 * The `Sentence` type, and helpers that format numbers and servers. Each sentence says what a server does and starts
 * with the verb, so it can stand alone in that server's log or follow its name elsewhere. Pure.
 */

import type { VoteView } from '../core/ports/probe.ts';
import type { Membership } from './membership.ts';
import { type Sid } from '../core/wire/ids.ts';
import { zxidText } from './zxidText.ts';

/**
 * A sentence's importance. A `turn` changes which server leads or serves, a `step` leads up to such a change, and a
 * `detail` is anything else.
 */
export type Weight = 'turn' | 'step' | 'detail';

export interface Sentence {
  readonly text: string;
  readonly weight: Weight;
  /** The ZooKeeper class that implements this behaviour, for further reading. */
  readonly source: string;
}

export function makeSentence(weight: Weight, text: string, source: string): Sentence {
  // A trailing reason may already end with a period.
  return { weight, text: text.endsWith('..') ? text.slice(0, -1) : text, source };
}

/** Lowercases the first letter so that the sentence can follow a name, as in `Server 1 votes for server 3`. */
export const lowercaseFirstLetter = (text: string): string =>
  text.charAt(0).toLowerCase() + text.slice(1);

export const server = (sid: Sid): string => `server ${sid}`;

export const serverOrItself = (sid: Sid, self: Sid): string =>
  sid === self ? 'itself' : server(sid);

const list = (sids: readonly Sid[]): string =>
  [...sids].sort((a, b) => (a < b ? -1 : 1)).join(', ');

/** Formats a set of servers as `2 of 3 voters (1, 3)`, or as `servers 1, 3` if the number of voters is unknown. */
export function voters(
  sids: readonly Sid[],
  membership: Pick<Membership, 'voterCount'> | null,
): string {
  if (membership?.voterCount === 1) return `the only voter (${list(sids)})`;
  if (membership !== null)
    return `${sids.length} of ${membership.voterCount} voters (${list(sids)})`;
  return `${sids.length === 1 ? 'server' : 'servers'} ${list(sids)}`;
}

export const counted = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** Whether this is an observer's empty vote, which ZooKeeper encodes as the smallest 64-bit number. */
export const votesForNobody = ({ leader }: VoteView): boolean => leader < 0n;

/** The candidate's sid, or `nobody`. */
export const formatCandidate = (view: VoteView): string =>
  votesForNobody(view) ? 'nobody' : `${view.leader}`;

/** Formats a vote as its candidate, epoch and zxid. The server `self` is called "itself". */
export const voteText = (view: VoteView, self: Sid): string =>
  votesForNobody(view)
    ? 'nobody'
    : `${serverOrItself(view.leader, self)} (epoch ${view.peerEpoch}, zxid ${zxidText(view.zxid)})`;
