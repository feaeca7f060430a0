/**
 * The one place that says, from the members' reports and the faults, which servers of a room run, who can reach whom,
 * whether this tab's information is current, and which servers would restore the quorum. Every view reads it. Pure.
 */

import { type SessionId, sessionIdToString, SUSPECT_ZXID } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import { majorityOf } from '../../../events/membership.ts';
import { cutsLink, findHalt, type Halt } from '../../../events/state/recordedFaults.ts';
import type { ActiveFault } from '../../../faults/faultState.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { Present } from '../../state/present.ts';
import { toSeatView } from './seats.ts';

export type { Present };

/** A server with an empty disk runs, but may not vote. */
export const isVoting = ({ presence, state, zxid }: Member): boolean =>
  presence === 'here' && state !== null && zxid !== SUSPECT_ZXID;

/** Whether this tab is cut off from `member`, but hears from `other` that it has a working link to it. */
export const isReachedOnlyBy = (member: Member, other: Member): boolean =>
  member.presence === 'cutOff' &&
  other.link?.state === 'up' &&
  other.links?.some(({ peer, state }) => peer === Number(member.sid) && state === 'up') === true;

/** The tab of such a server sends no keep-alives, so the others close their links to it. */
const isMute = (halt: Halt | null): boolean => halt === 'frozen' || halt === 'poweredOff';

export function describePresent(
  reports: readonly Member[],
  faults: readonly ActiveFault[],
): Present {
  const haltOf = (sid: number | bigint): Halt | null => findHalt(faults, Number(sid));
  const self = Number(reports.find(({ isSelf }) => isSelf)?.sid);
  const ownHalt = haltOf(self);
  // A tab without links cannot notice that another's silence has ended.
  const reported = reports.map((member): Member =>
    isMute(ownHalt) && member.presence === 'silent' && !isMute(haltOf(member.sid))
      ? { ...member, presence: 'here' }
      : member,
  );
  const members = reported.map((member) =>
    haltOf(member.sid) === null
      ? member
      : { ...member, state: null, serving: false, readOnly: false },
  );
  const find = (sid: number): Member | undefined =>
    members.find((each) => Number(each.sid) === sid);
  const voters = members.filter(({ kind }) => kind === 'participant');
  const next = members.filter(({ isNextVoter }) => isNextVoter);
  const groups = next.length === 0 ? [voters] : [voters, next];

  const cuts = new Set(faults.filter(cutsLink).map(({ from, server }) => `${from} ${server}`));
  const reaches = (one: number | bigint, other: number | bigint): boolean =>
    !cuts.has(`${one} ${other}`) && !cuts.has(`${other} ${one}`);
  const isQuorum = (servers: readonly Member[]): boolean =>
    groups.every(
      (group) => group.filter((one) => servers.includes(one)).length >= majorityOf(group.length),
    );
  /** Whether some of `candidates`, added to `chosen`, are a quorum in which each reaches all others. */
  const canAgree = (candidates: readonly Member[], chosen: readonly Member[] = []): boolean =>
    isQuorum(chosen) ||
    (isQuorum([...chosen, ...candidates]) &&
      candidates.some((one, at) =>
        canAgree(
          candidates.slice(at + 1).filter(({ sid }) => reaches(one.sid, sid)),
          [...chosen, one],
        ),
      ));
  const canElect = (servers: readonly Member[]): boolean =>
    canAgree(servers.filter((one) => groups.some((group) => group.includes(one))));

  const serving = members.filter((member) => member.presence === 'here' && member.serving);
  const listInSync = (head: Member): readonly Member[] =>
    serving.filter(
      ({ sid, epoch }) => reaches(head.sid, sid) && (epoch ?? head.epoch) === (head.epoch ?? epoch),
    );
  // A follower's report can lag behind its leader's, so every running voter in reach counts.
  const [leader = null] = serving
    .filter(({ state }) => state === 'LEADING')
    .filter((head) =>
      isQuorum(
        members.filter(
          (one) => (isVoting(one) || isReachedOnlyBy(one, head)) && reaches(head.sid, one.sid),
        ),
      ),
    )
    .sort((one, other) => Number((other.epoch ?? 0n) - (one.epoch ?? 0n)));
  const inSync = leader === null ? [] : listInSync(leader);

  // Observers have no link to each other, and the voters forward their reports.
  const hasVoterLink = voters.some(({ link }) => link?.state === 'up');
  const isHeard = ({ isSelf, presence, link, kind }: Member): boolean =>
    isSelf ||
    (presence === 'here' &&
      !isMute(ownHalt) &&
      (link === null ? kind === 'participant' || hasVoterLink : link.state === 'up'));
  const lastKnown = new Set(
    members.filter((one) => one.state === null || !isHeard(one)).map(({ sid }) => Number(sid)),
  );
  const linkFrom = (from: number, to: number): Member['link'] => {
    if (from === self) return isMute(ownHalt) ? null : (find(to)?.link ?? null);
    return lastKnown.has(from)
      ? null
      : (find(from)?.links?.find(({ peer }) => peer === to) ?? null);
  };
  const ownRole: ServerState | null = find(self)?.state ?? null;

  return {
    seats: new Map(reported.map((member) => [Number(member.sid), toSeatView(member)])),
    faults,
    members,
    voters,
    leader,
    lastKnown,
    ownRole,
    ownHalt,
    haltOf,
    reaches,
    canElect,
    hasQuorum: leader !== null || canElect(members.filter(isVoting)),
    isServing: serving.some(({ isSelf }) => isSelf),
    isCurrent: inSync.some(({ isSelf }) => isSelf),
    reachesQuorum: (tab) => !isMute(haltOf(tab)) && inSync.some(({ sid }) => reaches(tab, sid)),
    isSessionCutOff: (id: SessionId) =>
      faults.some((fault) => fault.kind === 'cutOff' && fault.client === sessionIdToString(id)),
    findFewest: (candidates, running) =>
      listSubsets(candidates).find((added) => canElect([...running, ...added])) ?? null,
    linkBetween: (one, other) =>
      other === self ? linkFrom(other, one) : (linkFrom(one, other) ?? linkFrom(other, one)),
  };
}

/** The smallest first, and of equal ones those with the earliest items. A room has at most seven voters. */
const listSubsets = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items
    .reduce<Item[][]>(
      (subsets, item) => [...subsets, ...subsets.map((subset) => [...subset, item])],
      [[]],
    )
    .sort((one, other) => one.length - other.length);
