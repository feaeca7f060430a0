/** Whether this tab's server can serve clients and, if not, what would restore a quorum. The room simulator follows this advice. Pure. */

import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import { majorityOf } from '../../events/membership.ts';
import { SUSPECT_ZXID, type Sid } from '../../core/wire/ids.ts';

type QuorumRemedy =
  /** Another tab of this browser would become a voter. */
  | { readonly kind: 'openTab' }
  /** The tabs of these voters are open, but their servers are stopped or frozen. */
  | {
      readonly kind: 'resume';
      readonly sids: readonly Sid[];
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
  /** Their tabs are closed or do not respond. */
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
  readonly isClosed?: boolean;
  /** A clause that says why this site's room server cannot be used. */
  readonly roomServerProblem?: string | null;
  /** Only this computer can reach the room server, and this page could change that. */
  readonly isSharingOff?: boolean;
  readonly wasShared?: boolean;
}

interface Shortage {
  readonly upCount: number;
  /** Set if an unfinished reconfiguration also needs a majority of these. */
  readonly nextVoters?: readonly Sid[] | undefined;
}

/** `kind` is published as `data-standing` (docs/api.md). */
export type RoomHealth =
  | { readonly kind: 'serving' }
  /** Enough voters are running. `waitsFor` is set if an election alone will not let this server in. */
  | {
      readonly kind: 'electing';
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
      /** If this server's data was deleted: whether the voters of other browsers can still form a quorum. */
      readonly deletedData: 'recoverable' | 'lost' | null;
    };

/** `mayVote`: whether this tab's link can take a voter's seat. */
export function assessHealth(
  status: TabServerStatus,
  members: readonly Member[],
  mayVote: boolean,
  circumstances: Circumstances = {},
): RoomHealth {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const quorumCount = majorityOf(voters.length);
  if (status.stopped !== null) {
    const isDeleted = members.some(({ isSelf, disk }) => isSelf && disk === 'elsewhere');
    const outlook = voters.filter(survivesDeletion).length >= quorumCount ? 'recoverable' : 'lost';
    return { kind: 'stopped', reason: status.stopped, deletedData: isDeleted ? outlook : null };
  }
  if (status.serving) return { kind: 'serving' };
  return assessQuorum(members, mayVote, circumstances);
}

function assessQuorum(
  members: readonly Member[],
  mayVote: boolean,
  circumstances: Circumstances,
): RoomHealth {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const next = members.filter(({ isNextVoter }) => isNextVoter);
  const groups = next.length === 0 ? [voters] : [voters, next];
  /** How many more of the group a quorum would need if the `added` servers voted too. */
  const lack = (group: readonly Member[], added: readonly Member[]): number =>
    majorityOf(group.length) - group.filter((one) => isJoinable(one) || added.includes(one)).length;
  const suffice = (...added: Member[]): boolean => groups.every((group) => lack(group, added) <= 0);
  if (suffice(...members.filter(isVoting))) return assessElection(members);

  const shortage = {
    upCount: voters.filter(isVoting).length,
    nextVoters: next.length === 0 ? undefined : next.map(({ sid }) => sid),
  };
  const advise = (
    remedy: QuorumRemedy,
    missingCount = Math.max(...groups.map((group) => lack(group, []))),
  ): RoomHealth => ({ kind: 'lostQuorum', ...shortage, missingCount, remedy });
  const missing = [...new Set(groups.flat())].filter((one) => !isJoinable(one));
  const stalled = missing.filter(isStalled);
  const stored = missing.filter((one) => isAvailable(one) && one.disk === 'here');
  const unused = missing.filter((one) => isAvailable(one) && one.disk === 'none');
  // In the order in which new tabs take them.
  const free = circumstances.isClosed === true ? stored : [...stored, ...unused];
  const tabCount = 1 + free.findIndex((_one, index) => suffice(...free.slice(0, index + 1)));
  if (mayVote && tabCount > 0) return advise({ kind: 'openTab' }, tabCount);
  const isResumable = suffice(...stalled, ...members.filter(isVoting));
  const inReach = [...stalled, ...stored, ...unused];
  if (isResumable || suffice(...inReach)) {
    const hearsNobody = members.every(({ isSelf, presence }) => isSelf || presence !== 'here');
    const hasRoomServer = (circumstances.roomServerProblem ?? null) === null;
    const sids = stalled.map(({ sid }) => sid);
    if (sids.length > 0) return advise({ kind: 'resume', sids, hearsNobody, hasRoomServer });
    return advise({ kind: mayVote ? 'admitNewcomers' : 'askHost' });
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
  const sids = lost.filter((one) => away.includes(one) === mayResume).map(({ sid }) => sid);
  const { isSharingOff = false } = circumstances;
  const unknown = away.filter(({ disk }) => disk === 'unknown').map(({ sid }) => sid);
  const cause: Absence = mayResume
    ? (blameNetwork(circumstances) ?? { kind: 'away', isSharingOff, unused: unknown })
    : { kind: 'wiped' };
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
  const sids = [...unseenLeaders, ...needed].map(({ sid }) => sid);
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

const isVoting = ({ presence, state, zxid }: Member): boolean =>
  presence === 'here' && state !== null && zxid !== SUSPECT_ZXID;

/** Whether it could form a quorum with a new tab. */
const isJoinable = (member: Member): boolean => isVoting(member) && member.lacksSignalling !== true;

/** A frozen tab of this browser still holds its seat's lock, so a new tab cannot replace it. */
const isStalled = ({ presence, state, disk }: Member): boolean =>
  presence === 'here' ? state === null : presence === 'silent' && disk === 'here';

/** Whether a new tab of this browser could take the seat. */
const isAvailable = ({ presence, disk }: Member): boolean =>
  presence !== 'here' && presence !== 'silent' && (disk === 'here' || disk === 'none');

/** Clearing site data deletes every disk of this browser, including those whose servers have not noticed yet. */
const survivesDeletion = ({ isSelf, disk, zxid }: Member): boolean =>
  !isSelf && disk !== 'here' && zxid !== SUSPECT_ZXID;
