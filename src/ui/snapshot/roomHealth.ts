/** Whether this tab's server can serve clients and, if not, what would restore a quorum. The room simulator follows this advice. Pure. */

import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
import { findHalt, type Halt, majorityOf } from '../../events/recording/index.ts';
import type { Sid } from '../../core/wire/ids.ts';
import type { ActiveFault } from '../../faults/faultState.ts';
import { listActiveFaults } from '../../room/control/faultText.ts';
import type { PageSnapshot } from './roomSnapshot.ts';
import { canElect, reachUnder } from '../../events/model/index.ts';
import { readMembership, type RoomInput } from './roomReports.ts';
import {
  isJoinable,
  isOtherWithData,
  isReachedOnlyBy,
  isVoting,
  sidsOf,
  survivesDeletion,
} from './memberStanding.ts';
import { type Absence, assessQuorum, hasFullDisk, type QuorumRemedy } from './quorumRemedy.ts';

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
      /** The voters cannot reach each other until the network is healed. */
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
      /**
       * The fault that halted the server. A frozen server serves nobody, so it counts as stopped.
       */
      readonly halt?: Halt;
      /** A fault keeps the server's disk full, so starting the server would not help. */
      readonly isDiskFull?: boolean;
      /** A full-disk fault stopped the server, so `reason` describes only the full disk. */
      readonly hadFullDisk?: boolean;
      /** Set if a fault halted this server and the other servers have no quorum either. */
      readonly quorum?: RoomHealth | undefined;
      /** If this server's data was deleted: whether the voters of other browsers can still form a quorum. */
      readonly deletedData: 'recoverable' | 'lost' | null;
      /** If the browser cannot read this server's data: whether the other voters can still form a quorum. */
      readonly unreadableData?: 'recoverable' | 'lost';
    };

export interface Room extends Pick<PageSnapshot, 'membership' | 'hasQuorum'> {
  readonly members: readonly Member[];
  readonly faults: readonly ActiveFault[];
  readonly isObstructed?: boolean | undefined;
  /**
   * The servers whose data was deleted. Listed separately, because the report of a closed server no
   * longer shows the deletion.
   */
  readonly wiped?: readonly number[];
}

export function assessHealth(
  status: TabServerStatus,
  snapshot: PageSnapshot & Pick<Room, 'members' | 'isObstructed'>,
  circumstances: Circumstances,
): RoomHealth {
  const { servers, membership, hasQuorum, picture, isObstructed } = snapshot;
  // Treat a server that is starting or reconnecting as present, because it needs no remedy.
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

/**
 * Builds a `Room` from the reports alone. This is cheaper than a snapshot, which first reads all
 * new events.
 */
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
  // A tab that fell asleep before its peer link came up is never marked as silent, so check the
  // link's state too.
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
  // A non-voting tab can have links to voters that joined at different times and cannot connect to
  // each other.
  const cutOff = running.filter((one) => !isJoinable(one)).map(({ sid }) => sid);
  const joinableCount = running.length - cutOff.length;
  const mayBeApart =
    Math.max(joinableCount, cutOff.length) < majorityOf(voters.length) &&
    !running.some(({ isSelf, serving }) => isSelf || serving);
  return mayBeApart
    ? { kind: 'electing', waitsFor: { kind: 'signalling', sids: cutOff } }
    : { kind: 'electing' };
}

/**
 * The running voters of other browsers, if this browser's voters cannot form a quorum without them.
 */
export function listNeededGuests(members: readonly Member[]): readonly Sid[] {
  const voters = members.filter(({ kind }) => kind === 'participant');
  const running = voters.filter(isVoting);
  const guests = running.filter(({ disk }) => disk !== 'here');
  return running.length - guests.length >= majorityOf(voters.length)
    ? []
    : guests.map(({ sid }) => sid);
}

/** The servers of other browsers that are here. */
export const listVotingGuests = (members: readonly Member[]): readonly Sid[] =>
  sidsOf(members.filter(({ presence, disk }) => presence === 'here' && disk !== 'here'));
