/** Whether this tab's server can serve clients and, if not, what would restore a quorum. The room simulator follows this advice. Pure. */

import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import { cutsLink, findHalt, type Halt, majorityOf } from '../../events/recording/index.ts';
import { SUSPECT_ZXID, type Sid } from '../../core/wire/ids.ts';
import type { ActiveFault } from '../../faults/faultState.ts';
import { listActiveFaults } from '../../room/control/faultText.ts';
import type { PageSnapshot } from './roomSnapshot.ts';
import { canElect, reachUnder } from '../../events/model/index.ts';
import { readMembership, type RoomInput } from './roomReports.ts';

type QuorumRemedy =
  /** A fault has halted these voters, and their cards can start or resume them. */
  | { readonly kind: 'endHalt'; readonly sids: readonly Sid[]; readonly areFrozen: boolean }
  /** No server can restore the quorum while these faults last. `isEnough`: none has to be brought back afterwards. */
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
type Absence =
  /** Their tabs are open as far as this tab knows, but it hears nothing from them. */
  | { readonly kind: 'silent' }
  /** Their tabs are closed, or some of them do not respond. */
  | {
      readonly kind: 'away';
      readonly isSharingOff: boolean;
      /** Those of them whose seat, as far as this tab knows, has never been used. */
      readonly unused: readonly Sid[];
    }
  /** They are running, but have lost the room server. */
  | { readonly kind: 'cutOff' }
  | { readonly kind: 'sharingStopped' }
  | { readonly kind: 'noRoomServer'; readonly problem: string }
  /** They are here without their data, so waiting is of no use. */
  | { readonly kind: 'wiped' };

export interface Circumstances {
  /** Whether this tab's link can take a voter's seat. */
  readonly mayVote?: boolean;
  /** Whether this tab's link may end faults. */
  readonly mayControl?: boolean;
  /** A new tab could not reach this room, so further servers must run in frames. */
  readonly isOneWindow?: boolean;
  readonly isClosed?: boolean;
  /** A clause that says why this site's room server cannot be used. */
  readonly roomServerProblem?: string | null;
  /** Only this computer can reach the room server, and this page could change that. */
  readonly isSharingOff?: boolean;
  readonly wasShared?: boolean;
  /** This device has only just woken, and its connections are still coming back. */
  readonly isWaking?: boolean;
  /** A second WebSocket does not open, so this tab can have no relayed link. */
  readonly hasOneWebSocket?: boolean;
}

interface Shortage {
  readonly upCount: number;
  /** Set if an unfinished reconfiguration also needs a majority of these. */
  readonly nextVoters?: readonly Sid[] | undefined;
}

/** `kind` is published as `data-standing` (docs/api.md). */
export type RoomHealth =
  /** `quorum` is set if the server has yet to notice that the quorum is lost. */
  | { readonly kind: 'serving'; readonly quorum?: RoomHealth }
  /** Enough voters are running. `waitsFor` is set if an election alone will not let this server in. */
  | {
      readonly kind: 'electing';
      /** They cannot reach each other until the network is healed. */
      readonly isSplit?: boolean;
      /** No leader has served for `initLimit`, and a link between voters has a fault. */
      readonly isObstructed?: boolean;
      readonly waitsFor?: {
        readonly kind: 'grant' | 'link' | 'signalling';
        readonly sids: readonly Sid[];
      };
    }
  | (Shortage & {
      readonly kind: 'lostQuorum';
      readonly missingCount: number;
      readonly remedy: QuorumRemedy;
    })
  /** Another tab of this browser would not help, since it would not have the data of these servers. */
  | (Shortage & {
      readonly kind: 'lostData';
      readonly cause: Absence;
      readonly sids: readonly Sid[];
    })
  | {
      readonly kind: 'stopped';
      readonly reason: string;
      /** The fault that halted it. A frozen server serves nobody, so it counts as stopped. */
      readonly halt?: Halt;
      /** A fault keeps its disk full, so starting it would not help. */
      readonly isDiskFull?: boolean;
      /** Such a fault has stopped it, so `reason` describes only that. */
      readonly hadFullDisk?: boolean;
      /** Set if a fault halted it and the others have no quorum either. */
      readonly quorum?: RoomHealth;
      /** If this server's data was deleted: whether the voters of other browsers can still form a quorum. */
      readonly deletedData: 'recoverable' | 'lost' | null;
      /** If the browser cannot read this server's data: whether the other voters can still form a quorum. */
      readonly unreadableData?: 'recoverable' | 'lost';
    };

interface Room extends Pick<PageSnapshot, 'membership' | 'hasQuorum'> {
  readonly members: readonly Member[];
  readonly faults: readonly ActiveFault[];
  readonly isObstructed?: boolean | undefined;
  /** The servers whose data was deleted. A closed one's report no longer shows that. */
  readonly wiped?: readonly number[];
}

export function assessHealth(
  status: TabServerStatus,
  snapshot: PageSnapshot & Pick<Room, 'members' | 'isObstructed'>,
  circumstances: Circumstances,
): RoomHealth {
  const { servers, membership, hasQuorum, picture, isObstructed } = snapshot;
  // A server that is on its way back needs no remedy.
  const members = snapshot.members.map((member): Member => {
    const { condition } = servers.find(({ sid }) => sid === Number(member.sid)) ?? {};
    return condition === 'starting' || condition === 'reconnecting'
      ? { ...member, presence: 'here', state: 'LOOKING' }
      : member;
  });
  const wiped = servers.flatMap(({ sid, facts }) => (facts.isWiped ? sid : []));
  const health = assessRoom(
    status,
    { members, membership, hasQuorum, faults: picture.faults, isObstructed, wiped },
    circumstances,
  );
  const { hadFullDisk } = picture.facts.of(Number(status.sid));
  return health.kind === 'stopped' && hadFullDisk ? { ...health, hadFullDisk } : health;
}

type Reported = Pick<RoomInput, 'status' | 'members' | 'faults'>;

/** What the reports alone show. It is cheaper than a snapshot, which first reads all new events. */
export function readReportedRoom({ status, members, faults: listed }: Reported): Room {
  const faults = listActiveFaults(listed);
  const membership = readMembership({ status, members });
  const voting = members.filter(
    (one) => isVoting(one) && findHalt(faults, Number(one.sid)) === null,
  );
  const hasQuorum = canElect(voting, { membership, reaches: reachUnder(faults) });
  return { members, membership, hasQuorum, faults };
}

/** For a page whose views have failed to load, and which therefore has reports but no snapshot. */
export const assessReports = (reported: Reported): RoomHealth =>
  assessRoom(reported.status, readReportedRoom(reported), {});

const OBSTRUCTED: RoomHealth = { kind: 'electing', isObstructed: true };

function assessRoom(status: TabServerStatus, room: Room, circumstances: Circumstances): RoomHealth {
  const { members, hasQuorum } = room;
  const voters = members.filter(({ kind }) => kind === 'participant');
  const halt = findHalt(room.faults, Number(status.sid));
  const obstruction = room.isObstructed === true ? { quorum: OBSTRUCTED } : null;
  const shortage = hasQuorum ? obstruction : { quorum: assessQuorum(room, circumstances) };
  if (status.stopped === null && halt === null)
    return status.serving
      ? { kind: 'serving', ...shortage }
      : (shortage?.quorum ?? assessElection(members));
  const isDeleted = members.some(({ isSelf, disk }) => isSelf && disk === 'elsewhere');
  const outlookWith = (hasData: (voter: Member) => boolean): 'recoverable' | 'lost' =>
    voters.filter(hasData).length >= majorityOf(voters.length) ? 'recoverable' : 'lost';
  return {
    kind: 'stopped',
    reason: status.stopped ?? '',
    deletedData: isDeleted ? outlookWith(survivesDeletion) : null,
    ...(status.hasUnreadableData === true && { unreadableData: outlookWith(isOtherWithData) }),
    ...(hasFullDisk(room, status.sid) && { isDiskFull: true }),
    ...(halt !== null && { halt, ...shortage }),
  };
}

const fillsDisk = (fault: ActiveFault): boolean => fault.kind === 'disk' && fault.state === 'full';

export const hasFullDisk = ({ faults }: Pick<Room, 'faults'>, sid: Sid | number): boolean =>
  faults.some((fault) => fillsDisk(fault) && fault.server === Number(sid));

/** Tries the remedies from the least drastic: one server's fault, a new tab, Heal, and last another room. */
function assessQuorum(room: Room, circumstances: Circumstances): RoomHealth {
  const { members, membership, faults } = room;
  const { mayVote = true } = circumstances;
  const voters = members.filter(({ kind }) => kind === 'participant');
  const haltOf = (sid: Sid): Halt | null => findHalt(faults, Number(sid));
  const rules = { membership, reaches: reachUnder(faults) };
  /** The fewest of `candidates` that would restore the quorum beside `running`. Null if all of them would not. */
  const findFewest = (
    candidates: readonly Member[],
    running: readonly Member[],
  ): readonly Member[] | null =>
    listSubsets(candidates).find((added) => canElect([...running, ...added], rules)) ?? null;
  const next = members.filter(({ isNextVoter }) => isNextVoter);
  const groups = next.length === 0 ? [voters] : [voters, next];
  /** How many more of the group a quorum would need if the `added` servers voted too. */
  const lack = (group: readonly Member[], added: readonly Member[]): number =>
    majorityOf(group.length) - group.filter((one) => isJoinable(one) || added.includes(one)).length;
  const suffice = (...added: Member[]): boolean => groups.every((group) => lack(group, added) <= 0);
  // Unless the cuts separate them, only a voter's report is outdated.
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
  // In the order in which new tabs take them.
  const free = circumstances.isClosed === true ? stored : [...stored, ...unused];
  const isObstructed = faults.some((fault) => cutsLink(fault) || fillsDisk(fault));

  const toRestart = findFewest(halted, running);
  const toOpen = mayVote ? findFewest(free, joinable) : null;
  if (toRestart !== null && (circumstances.mayControl === true || toOpen === null)) {
    const areFrozen = toRestart.every(({ sid }) => haltOf(sid) === 'frozen');
    return advise({ kind: 'endHalt', sids: sidsOf(toRestart), areFrozen });
  }
  if (toOpen !== null) {
    // Any new tab might take a wiped seat, which cannot vote.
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
  // Until a takeover is granted, the seat's old disk can still come back.
  const away = lost.filter(({ presence, awaitsGrant }) => presence !== 'here' || awaitsGrant);
  const mayResume = suffice(...inReach, ...away);
  const silent = away.filter(({ presence }) => presence === 'silent');
  // They may have a quorum, even if a further server has closed.
  if (silent.length > 0 && suffice(...inReach, ...silent) && blameNetwork(circumstances) === null)
    return { kind: 'lostData', ...shortage, sids: sidsOf(silent), cause: { kind: 'silent' } };
  const sids = lost.filter((one) => away.includes(one) === mayResume).map(({ sid }) => sid);
  const { isSharingOff = false } = circumstances;
  const unknown = away.filter(({ disk }) => disk === 'unknown').map(({ sid }) => sid);
  const absence: Absence = { kind: 'away', isSharingOff, unused: unknown };
  const cause: Absence = mayResume ? (blameNetwork(circumstances) ?? absence) : { kind: 'wiped' };
  return { kind: 'lostData', ...shortage, sids, cause };
}

function assessElection(members: readonly Member[]): RoomHealth {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const running = voters.filter(isVoting);
  if (members.some(({ awaitsGrant }) => awaitsGrant)) {
    return { kind: 'electing', waitsFor: { kind: 'grant', sids: running.map(({ sid }) => sid) } };
  }
  const unseenLeaders = voters.filter(
    ({ sid, presence }) =>
      (presence === 'absent' || presence === 'cutOff') &&
      running.some(({ serving, leader }) => serving && leader === Number(sid)),
  );
  // A tab that fell asleep before its link came up is never found silent.
  const unlinked = running.filter(
    ({ link, disk }) => disk === 'elsewhere' && link !== null && link.state !== 'up',
  );
  const isShort = running.length - unlinked.length < majorityOf(voters.length);
  const needed = unlinked.filter(({ state }) => isShort || state === 'LEADING');
  // A server joins a leader only after it has heard from a majority of the voters.
  const unseen = voters.filter(
    (one) =>
      unseenLeaders.includes(one) ||
      (isShort && running.some((other) => isReachedOnlyBy(one, other))),
  );
  const sids = sidsOf([...unseen, ...needed]);
  if (sids.length > 0) return { kind: 'electing', waitsFor: { kind: 'link', sids } };
  // A tab that does not vote can have links to voters that came at different times, and cannot meet each other.
  const cutOff = running.filter((one) => !isJoinable(one)).map(({ sid }) => sid);
  const joinableCount = running.length - cutOff.length;
  const mayBeApart =
    Math.max(joinableCount, cutOff.length) < majorityOf(voters.length) &&
    !running.some(({ isSelf, serving }) => isSelf || serving);
  return mayBeApart
    ? { kind: 'electing', waitsFor: { kind: 'signalling', sids: cutOff } }
    : { kind: 'electing' };
}

function blameNetwork({
  roomServerProblem: problem = null,
  isSharingOff = false,
  wasShared = false,
}: Circumstances): Absence | null {
  if (problem !== null) return { kind: 'noRoomServer', problem };
  return isSharingOff && wasShared ? { kind: 'sharingStopped' } : null;
}

/** The running voters of other browsers, if those of this one are no quorum without them. */
export function listNeededGuests(members: readonly Member[]): readonly Sid[] {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const running = voters.filter(isVoting);
  const guests = running.filter(({ disk }) => disk !== 'here');
  return running.length - guests.length >= majorityOf(voters.length)
    ? []
    : guests.map(({ sid }) => sid);
}

/** The servers of other browsers that are here with a link that may vote. */
export const listVotingGuests = (members: readonly Member[]): readonly Sid[] =>
  sidsOf(
    members.filter(
      ({ presence, disk, isWatcher }) =>
        presence === 'here' && disk !== 'here' && isWatcher !== true,
    ),
  );

const sidsOf = (members: readonly Member[]): readonly Sid[] => members.map(({ sid }) => sid);

/** The smallest first, and of equal ones those with the earliest items. A room has at most seven voters. */
const listSubsets = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items
    .reduce<Item[][]>(
      (subsets, item) => [...subsets, ...subsets.map((subset) => [...subset, item])],
      [[]],
    )
    .sort((one, other) => one.length - other.length);

/** A server with an empty disk runs, but may not vote. */
const isVoting = ({ presence, state, zxid }: Member): boolean =>
  presence === 'here' && state !== null && zxid !== SUSPECT_ZXID;

/** Whether this tab is cut off from `member`, but hears from `other` that it has a working link to it. */
const isReachedOnlyBy = (member: Member, other: Member): boolean =>
  member.presence === 'cutOff' &&
  other.link?.state === 'up' &&
  other.links?.some(({ peer, state }) => peer === Number(member.sid) && state === 'up') === true;

/** Whether it could form a quorum with a new tab. */
const isJoinable = (member: Member): boolean => isVoting(member) && member.lacksSignalling !== true;

/** A frozen tab of this browser still holds its seat's lock, so a new tab cannot replace it. */
const isStalled = ({ presence, state, disk }: Member): boolean =>
  presence === 'here' ? state === null : presence === 'silent' && disk === 'here';

/** Whether a new tab of this browser could take the seat. */
const isAvailable = ({ presence, disk }: Member): boolean =>
  presence !== 'here' && presence !== 'silent' && (disk === 'here' || disk === 'none');

const isOtherWithData = ({ isSelf, zxid }: Member): boolean => !isSelf && zxid !== SUSPECT_ZXID;

/** Clearing site data deletes every disk of this browser, including those whose servers have not noticed yet. */
const survivesDeletion = (member: Member): boolean =>
  isOtherWithData(member) && member.disk !== 'here';
