/** Searches for the least drastic way to restore a lost quorum. Pure. */

import type { Member } from '../../room/membership/admin.ts';
import { cutsLink, findHalt, type Halt, majorityOf } from '../../events/recording/index.ts';
import { SUSPECT_ZXID, type Sid } from '../../core/wire/ids.ts';
import type { ActiveFault } from '../../faults/faultState.ts';
import { canElect, reachUnder } from '../../events/model/index.ts';
import { isAvailable, isJoinable, isStalled, isVoting, sidsOf } from './memberStanding.ts';
import type { Circumstances, Room, RoomHealth } from './roomHealth.ts';

export type QuorumRemedy =
  /** A fault has halted these voters, and their cards can start or resume them. */
  | { readonly kind: 'endHalt'; readonly sids: readonly Sid[]; readonly areFrozen: boolean }
  /**
   * No server can restore the quorum until these faults are healed. `isEnough` is true if no tab
   * has to be brought back after the Heal.
   */
  | { readonly kind: 'heal'; readonly cause: 'split' | 'fullDisk'; readonly isEnough: boolean }
  /** Another tab of this browser would become a voter. `sids` is set if faults make some of the free seats useless. */
  | { readonly kind: 'openTab'; readonly sids?: readonly Sid[] }
  /** The tabs of these voters are open, but their servers are stopped or frozen. */
  | {
      readonly kind: 'resume';
      readonly sids: readonly Sid[];
      /** Set if new tabs are needed as well. */
      readonly tabCount?: number;
      /** No other member answers, so the fault may be with this tab. */
      readonly hearsNobody: boolean;
      /** Without the room server, a reload may not bring the page back. */
      readonly hasRoomServer: boolean;
    }
  /** Seats are free, but this tab's link may not vote. */
  | { readonly kind: 'askHost' }
  /** Seats are unused, but the room is closed to new servers. */
  | { readonly kind: 'admitNewcomers' };

/** Why the servers that a quorum needs are missing. */
export type Absence =
  /** Their tabs are open as far as this tab knows, but it hears nothing from them. */
  | { readonly kind: 'silent' }
  /** Their tabs are closed, or some of them do not respond. */
  | {
      readonly kind: 'away';
      readonly isSharingOff: boolean;
      /** The missing servers whose seat, as far as this tab knows, has never been used. */
      readonly unused: readonly Sid[];
    }
  /** They are running, but have lost the room server. */
  | { readonly kind: 'cutOff' }
  | { readonly kind: 'sharingStopped' }
  | { readonly kind: 'noRoomServer'; readonly problem: string }
  /** The servers are present but have lost their data, so waiting does not help. */
  | { readonly kind: 'wiped' };

const fillsDisk = (fault: ActiveFault): boolean => fault.kind === 'disk' && fault.state === 'full';

export const hasFullDisk = ({ faults }: Pick<Room, 'faults'>, sid: Sid | number): boolean =>
  faults.some((fault) => fillsDisk(fault) && fault.server === Number(sid));

/** Tries the remedies from the least drastic: one server's fault, a new tab, Heal, and last another room. */
export function assessQuorum(room: Room, circumstances: Circumstances): RoomHealth {
  const { members, membership, faults } = room;
  const { mayVote = true } = circumstances;
  const voters = members.filter(({ kind }) => kind === 'participant');
  const haltOf = (sid: Sid): Halt | null => findHalt(faults, Number(sid));
  const rules = { membership, reaches: reachUnder(faults) };
  /**
   * The smallest subset of `candidates` that would restore the quorum together with `running`. Null
   * if even all candidates are not enough.
   */
  const findFewest = (
    candidates: readonly Member[],
    running: readonly Member[],
  ): readonly Member[] | null =>
    listSubsets(candidates).find((added) => canElect([...running, ...added], rules)) ?? null;
  const next = members.filter(({ isNextVoter }) => isNextVoter);
  const groups = next.length === 0 ? [voters] : [voters, next];
  /**
   * How many more servers of `group` are needed for a majority, if the `added` servers voted too.
   */
  const lack = (group: readonly Member[], added: readonly Member[]): number =>
    majorityOf(group.length) - group.filter((one) => isJoinable(one) || added.includes(one)).length;
  const suffice = (...added: Member[]): boolean => groups.every((group) => lack(group, added) <= 0);
  // Enough voters are running. Either cut links separate them, or a voter's report is just
  // outdated.
  if (suffice(...members.filter(isVoting))) {
    const isSplit = faults.some(cutsLink) && !canElect(members.filter(isVoting), rules);
    return { kind: 'electing', ...(isSplit && { isSplit }) };
  }

  const shortage = {
    upCount: voters.filter(isVoting).length,
    nextVoters: next.length === 0 ? undefined : sidsOf(next),
  };
  const advise = (
    remedy: QuorumRemedy,
    missingCount = Math.max(...groups.map((group) => lack(group, []))),
  ): RoomHealth => ({ kind: 'lostQuorum', ...shortage, missingCount, remedy });
  const missing = [...new Set(groups.flat())].filter((one) => !isJoinable(one));
  // A server with a full disk stops as soon as it must store a new epoch, and one with an empty disk has no vote.
  const usable = members.filter(
    ({ sid, zxid }) => !hasFullDisk(room, sid) && haltOf(sid) !== 'wiped' && zxid !== SUSPECT_ZXID,
  );
  const [running, joinable] = [usable.filter(isVoting), usable.filter(isJoinable)];
  const candidates = missing.filter((one) => usable.includes(one));
  const halted = candidates.filter(({ sid }) => haltOf(sid) !== null);
  const stalled = candidates.filter((one) => halted.includes(one) || isStalled(one));
  const stored = candidates.filter((one) => isAvailable(one) && one.disk === 'here');
  const unused = candidates.filter((one) => isAvailable(one) && one.disk === 'none');
  // The free seats, in the order in which new tabs take them.
  const free = circumstances.isClosed === true ? stored : [...stored, ...unused];
  const isObstructed = faults.some((fault) => cutsLink(fault) || fillsDisk(fault));

  const toRestart = findFewest(halted, running);
  const toOpen = mayVote ? findFewest(free, joinable) : null;
  if (toRestart !== null && (circumstances.mayControl === true || toOpen === null)) {
    const areFrozen = toRestart.every(({ sid }) => haltOf(sid) === 'frozen');
    return advise({ kind: 'endHalt', sids: sidsOf(toRestart), areFrozen });
  }
  if (toOpen !== null) {
    // A new tab might take a wiped seat, whose server cannot vote. The advice then names the seats
    // to open.
    const intact = free.filter(({ sid }) => room.wiped?.includes(Number(sid)) !== true);
    const named =
      (intact.length < free.length ? findFewest(intact, joinable) : null) ??
      (isObstructed ? toOpen : null);
    if (named !== null) return advise({ kind: 'openTab', sids: sidsOf(named) }, named.length);
    const tabCount = 1 + free.findIndex((_one, index) => suffice(...free.slice(0, index + 1)));
    return advise({ kind: 'openTab' }, tabCount);
  }
  const inReach = [...stalled, ...stored, ...unused];
  const needed = findFewest(stalled, running) ?? findFewest(inReach, joinable);
  if (needed !== null) {
    const sids = sidsOf(needed.filter((one) => stalled.includes(one)));
    if (sids.length === 0) return advise({ kind: mayVote ? 'admitNewcomers' : 'askHost' });
    const tabCount = needed.length - sids.length;
    return advise({
      kind: 'resume',
      sids,
      ...(tabCount > 0 && { tabCount }),
      hearsNobody:
        halted.length === 0 &&
        members.every(({ isSelf, presence }) => isSelf || presence !== 'here'),
      hasRoomServer: (circumstances.roomServerProblem ?? null) === null,
    });
  }
  if (isObstructed) {
    const healed = { ...room, faults: faults.filter(({ kind }) => kind === 'process') };
    const after = assessQuorum(healed, { ...circumstances, mayControl: true });
    if (after.kind !== 'lostQuorum') return after;
    const cause = faults.some(cutsLink) ? 'split' : 'fullDisk';
    return advise({ kind: 'heal', cause, isEnough: after.remedy.kind === 'endHalt' });
  }

  const short = groups.filter((group) => lack(group, inReach) > 0).flat();
  const lost = missing.filter((one) => short.includes(one) && !inReach.includes(one));
  const cutOff = lost.filter(isVoting).map(({ sid }) => sid);
  if (cutOff.length > 0) {
    const cause = blameNetwork(circumstances) ?? { kind: 'cutOff' };
    return { kind: 'lostData', ...shortage, sids: cutOff, cause };
  }
  // A seat that is being taken over still counts as away, because its old disk can come back until
  // the takeover is granted.
  const away = lost.filter(({ presence, awaitsGrant }) => presence !== 'here' || awaitsGrant);
  const mayResume = suffice(...inReach, ...away);
  const silent = away.filter(({ presence }) => presence === 'silent');
  // Blame the silent servers if they would complete the quorum, even if another server has closed.
  // They may have a quorum among themselves.
  if (silent.length > 0 && suffice(...inReach, ...silent) && blameNetwork(circumstances) === null)
    return { kind: 'lostData', ...shortage, sids: sidsOf(silent), cause: { kind: 'silent' } };
  const sids = lost.filter((one) => away.includes(one) === mayResume).map(({ sid }) => sid);
  const { isSharingOff = false } = circumstances;
  const unknown = away.filter(({ disk }) => disk === 'unknown').map(({ sid }) => sid);
  const absence: Absence = { kind: 'away', isSharingOff, unused: unknown };
  const cause: Absence = mayResume ? (blameNetwork(circumstances) ?? absence) : { kind: 'wiped' };
  return { kind: 'lostData', ...shortage, sids, cause };
}

function blameNetwork({
  roomServerProblem: problem = null,
  isSharingOff = false,
  wasShared = false,
}: Circumstances): Absence | null {
  if (problem !== null) return { kind: 'noRoomServer', problem };
  return isSharingOff && wasShared ? { kind: 'sharingStopped' } : null;
}

/**
 * Lists all subsets, smallest first. Among subsets of equal size, those with the earliest items
 * come first. A room has at most seven voters, so the list stays short.
 */
const listSubsets = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items
    .reduce<Item[][]>(
      (subsets, item) => [...subsets, ...subsets.map((subset) => [...subset, item])],
      [[]],
    )
    .sort((one, other) => one.length - other.length);
