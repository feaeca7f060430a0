/** Sentences about a reconfiguration: its proposal, its commit and the new roles. Pure. */

import type { PeerEvent, TxnEvent } from '../../../core/ports/probe.ts';
import { epochOf, type Sid } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import { formatTally } from '../words/quorumText.ts';
import { Membership } from '../../recording/membership.ts';
import { idList, makeSentence, type Sentence, serverList } from '../words/sentence.ts';
import { zxidText } from '../words/zxidText.ts';

/**
 * A sentence omits the observers if there are more than this. A room's configuration lists every unused seat as an
 * observer.
 */
const MAX_LISTED_OBSERVER_COUNT = 7;

/**
 * Describes a `membership` event. `before` is the membership that the server knew before the event, or null if unknown.
 */
export function membershipSentence(
  event: Extract<PeerEvent, { type: 'membership' }>,
  self: Sid,
  before: Membership | null,
): Sentence | null {
  const now = Membership.reportedIn(event);
  // Version 0 without a proposed change means that a joining server still has the server list that it started with.
  if (now === null || (now.version === 0n && now.next === null)) return null;
  const say = (text: string): Sentence => makeSentence(text, 'QuorumPeer');
  const isRepeated = before?.version === now.version;
  if (now.next !== null) {
    return isRepeated && before.next?.version === now.next.version
      ? say(`Server ${self} found the unfinished change ${zxidText(now.next.version)} on its disk.`)
      : say(proposalText(now, now.next, self));
  }
  if (isRepeated && before.next !== null) {
    const version = zxidText(before.next.version);
    return say(`Server ${self} dropped the unfinished change ${version}.`);
  }
  const members = formatMembers(now);
  if (isRepeated) return say(`Server ${self} loaded its saved configuration: ${members}.`);
  // Leave out the version if it is unknown, as in ZooKeeper's text logs.
  const name =
    epochOf(now.version) === 0n ? 'a new configuration' : `configuration ${zxidText(now.version)}`;
  const isMember = now.isVoter(self) || now.observers?.includes(Number(self)) === true;
  return makeSentence(
    isMember
      ? `Server ${self} adopted ${name}: ${members}.`
      : `Server ${self} adopted ${name}, in which it is not a member: ${members}.`,
    'QuorumPeer',
  );
}

/** `voters 1, 2 and 3; observer 4` */
function formatMembers({ voters, observers }: Membership): string {
  const list = (role: string, sids: readonly number[]): readonly string[] =>
    sids.length === 0 ? [] : [`${role}${sids.length === 1 ? '' : 's'} ${idList(sids)}`];
  const listed =
    observers === null || observers.length > MAX_LISTED_OBSERVER_COUNT ? [] : observers;
  return [...list('voter', voters), ...list('observer', listed)].join('; ');
}

function proposalText(now: Membership, next: Membership, self: Sid): string {
  if (now.nextVoters !== null) {
    return `Server ${self} began to require two quorums, because the voters may change to ${serverList(next.voters)}.`;
  }
  return now.observers?.join() === next.observers?.join()
    ? `Server ${self} noted a proposed configuration with the same voters and observers.`
    : `Server ${self} noted a proposal to change the observers. The voters stay the same.`;
}

/** The sentence for a commit that needed two quorums, or null for any other. `known` is the leader's membership. */
export function jointCommitSentence(
  { zxid, supporters }: Extract<TxnEvent, { type: 'committed' }>,
  self: Sid,
  known: Membership | null,
): Sentence | null {
  if (known?.nextVoters?.version !== zxid) return null;
  return makeSentence(
    `Server ${self} committed the membership change ${zxidText(zxid)} after ${formatTally(known, supporters)} had acknowledged it.`,
    'Leader',
  );
}

/** `leader` is set if the server took its role without an election. */
export function newRoleText(state: ServerState, leader: Sid | undefined, self: Sid): string {
  if (leader === undefined || state === 'LOOKING') {
    return state === 'LOOKING'
      ? `Server ${self} began looking for a leader under its new configuration.`
      : `Server ${self} took the role ${state} under its new configuration.`;
  }
  if (state === 'LEADING') {
    return `Server ${self} became the leader of the new configuration, without an election.`;
  }
  return state === 'OBSERVING'
    ? `Server ${self} began observing server ${leader} under the new configuration, without an election.`
    : `Server ${self} began following server ${leader} under the new configuration, without an election.`;
}
