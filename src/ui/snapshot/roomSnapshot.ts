/**
 * Builds the snapshot of a live room. It extends the cluster's snapshot with the health of this
 * tab's server, and with what would restore a quorum. Pure.
 */

import { sid as sidOf } from '../../core/wire/ids.ts';
import { SLOW_MESSAGE_MS, SLOW_VOTE_MS } from '../../events/recording/index.ts';
import {
  type ActionProgress,
  buildSnapshot,
  isInSync,
  canElect,
  type ClusterSnapshot,
  type CommitAges,
  type EnsemblePicture,
  findLeaderWait,
  findOverdueMs,
  findStalledMs,
  followAction,
  isStaging,
  isUp,
  listLagDeadlines,
  listUnheardVoters,
  SLOW_MOTION_FACTOR,
  type Timeline,
  trackCommits,
} from '../../events/model/index.ts';
import { listActiveFaults } from '../../room/control/faultText.ts';
import type { Member, RoomFault, TabServerStatus } from '../../room/membership/admin.ts';
import { withoutFaultAdvice } from './advisedAction.ts';
import { type EarlyWrites, trackEarlyWrites } from './earlyWrites.ts';
import { assessHealth, type Circumstances, type RoomHealth } from './roomHealth.ts';
import { readReports, type Reports, type RoomInput } from './roomReports.ts';
import { listOwnedSeats, type OwnedSeat } from './seatOwners.ts';

export interface RoomFacts {
  /** This tab's server. A halted one does not serve and has no leader, whatever it last reported. */
  readonly status: TabServerStatus;
  /**
   * The members' reports, with their roles and voting rights replaced by those in the snapshot's
   * `servers`.
   */
  readonly members: readonly Member[];
  readonly seats: readonly OwnedSeat[];
  readonly faults: readonly RoomFault[];
  readonly isSlowMotion: boolean;
  readonly circumstances: Circumstances;
  readonly health: RoomHealth;
  /**
   * Equals `health` if the user should be told about it now. Null while the room may still recover
   * by itself. During a staged scene, it never advises ending the scene's faults.
   */
  readonly advice: RoomHealth | null;
  /** The voters that may complete a quorum, although this frozen or powered-off tab does not hear them. */
  readonly unheardVoters: readonly number[];
  /** This tab's server serves, and gets every committed write. */
  readonly isCurrent: boolean;
  readonly progress: ActionProgress | null;
  readonly commits: CommitAges;
  readonly earlyWrites: EarlyWrites;
  /** See `RoomInput`. */
  readonly loadingUntilMs: number | null;
  /** When a wait ends, so that the snapshot must be built again even if nothing else changes. */
  readonly expiresMs: number;
  /** For the next snapshot. */
  readonly reports: Reports;
  readonly unsettledMs: number | null;
  /** Since when a quorum has run without a leader, while a link between voters has a fault. */
  readonly obstructedMs: number | null;
}

/** What a page shows: any moment of any source of events, or a live room. */
export type PageSnapshot = ClusterSnapshot<RoomFacts>;
export type RoomSnapshot = PageSnapshot & { readonly room: RoomFacts };

/** A server that has found no leader for this long needs more than an election. */
const ADVICE_DELAY_MS = 4_000;
/** A room's `initLimit`: ten ticks of two seconds. */
const INIT_LIMIT_MS = 20_000;
const SLOW_FAILOVER_MS = 2 * SLOW_VOTE_MS + 6 * SLOW_MESSAGE_MS;

/** The live moment of a room. `previous` is the last snapshot, which shows who has just come back. */
export function buildRoomSnapshot(
  timeline: Timeline,
  input: RoomInput,
  previous: RoomSnapshot | null,
): RoomSnapshot {
  const { faults, isSlowMotion, circumstances, nowMs } = input;
  const isSlowed = isSlowMotion;
  const slack = isSlowed ? SLOW_MOTION_FACTOR : 1;
  const picture = timeline.pictureAt(Infinity);
  const reports = readReports(
    { ...input, members: input.members.map((member) => withDeparture(member, picture)) },
    previous?.room.reports ?? null,
  );
  const moment = { scene: 'room', atMs: Infinity, self: Number(input.status.sid) } as const;
  const built = buildSnapshot(timeline, moment, { reports, picture, isSlowed, nowMs });
  const obstructedMs = mayBeObstructed(built) ? (previous?.room.obstructedMs ?? nowMs) : null;
  const healMs = (obstructedMs ?? Infinity) + INIT_LIMIT_MS + (isSlowed ? SLOW_FAILOVER_MS : 0);
  const isObstructed = nowMs >= healMs;
  // If faulty links keep making elections fail, treat the room as settled. Only a settled room gets
  // advice.
  const snapshot: ClusterSnapshot<never> = isObstructed
    ? { ...built, phase: { kind: 'settled' } }
    : built;
  const { servers, membership, leader, phase, reaches } = snapshot;
  const self = servers.find(({ isSelf }) => isSelf);
  const status: TabServerStatus = {
    ...input.status,
    servers: membership.voters.map((sid) => sidOf(sid)),
    ...(self?.condition === 'starting' && { stopped: null, isLoading: true }),
    ...(self?.halt && { serving: false, readOnly: false, leader: null }),
  };
  const source = self ?? servers.find(({ sid }) => sid === Number(status.readsFrom));
  const members = reports.members.map((member) => mergeMember(member, snapshot));
  const health = assessHealth(status, { ...snapshot, members, isObstructed }, circumstances);

  const unsettledMs = phase.kind === 'settled' ? null : (previous?.room.unsettledMs ?? nowMs);
  const adviceMs = (unsettledMs ?? -Infinity) + slack * ADVICE_DELAY_MS;
  const isComing = phase.kind === 'starting' || phase.kind === 'reconnecting';
  const isDue =
    health.kind === 'stopped' ||
    (health.kind !== 'serving' && phase.kind === 'offline') ||
    phase.kind === 'settled' ||
    (health.kind === 'electing' && !isComing && nowMs >= adviceMs);
  const progress = followAction(input.action ?? null, snapshot, previous?.room.progress ?? null);
  const advice = isStaging(progress) ? withoutFaultAdvice(health) : health;
  const commits = trackCommits(servers, nowMs, previous?.room.commits);
  const earlyWrites = trackEarlyWrites(
    snapshot,
    listActiveFaults(faults),
    nowMs,
    previous?.room.earlyWrites,
  );
  const leaderWait = findLeaderWait(snapshot, timeline);
  const waits = [
    earlyWrites.expiresMs,
    ...listLagDeadlines(servers, commits),
    adviceMs,
    healMs,
    findStalledMs(leaderWait, isSlowed),
    findOverdueMs(leaderWait),
    ...[...reports.arrivals.values()].map(({ untilMs }) => untilMs),
  ];
  return {
    ...snapshot,
    room: {
      status,
      members,
      seats: listOwnedSeats(members, servers),
      faults,
      isSlowMotion,
      circumstances,
      health,
      advice: isDue ? advice : null,
      unheardVoters: listUnheardVoters(snapshot.situation, servers, snapshot),
      isCurrent: source !== undefined && isInSync(source, { leader, reaches }),
      progress,
      commits,
      earlyWrites,
      loadingUntilMs: input.loadingUntilMs ?? null,
      expiresMs: Math.min(...waits.filter((untilMs) => untilMs > nowMs)),
      reports,
      unsettledMs,
      obstructedMs,
    },
  };
}

/**
 * If this tab was offline when another tab left, it knows only that it has lost contact. The other
 * tabs' events say how that tab left.
 */
function withDeparture(member: Member, { facts }: EnsemblePicture): Member {
  const { departure, hasReturned } = facts.of(Number(member.sid));
  return member.presence === 'cutOff' && departure !== null && !hasReturned
    ? { ...member, presence: departure }
    : member;
}

/**
 * Whether faulty links may be preventing an election. A majority that is cleanly cut off from the
 * rest is not obstructed: it elects as if the rest were down, however long that takes.
 */
function mayBeObstructed(snapshot: ClusterSnapshot): boolean {
  const { phase, hasQuorum, membership, picture, servers } = snapshot;
  if (phase.kind !== 'electing' || !hasQuorum) return false;
  const voters = membership.allVoters;
  const both = (one: number, other: number, state: 'open' | 'held'): boolean =>
    picture.links.cable(one, other) === state && picture.links.cable(other, one) === state;
  const isCleanSide = (side: readonly number[]): boolean =>
    side.every((one) =>
      voters.every(
        (other) => one === other || both(one, other, side.includes(other) ? 'open' : 'held'),
      ),
    );
  return !voters.some((sid) => {
    const side = voters.filter((other) => other === sid || both(sid, other, 'open'));
    const up = servers.filter((one) => side.includes(one.sid) && isUp(one));
    return isCleanSide(side) && (side.length === voters.length || canElect(up, snapshot));
  });
}

function mergeMember(member: Member, { servers, membership }: ClusterSnapshot): Member {
  const server = servers.find(({ sid }) => sid === Number(member.sid));
  if (server === undefined) return member;
  const { sid, kind, state, serving, halt } = server;
  return {
    ...member,
    kind,
    isNextVoter: membership.nextVoters?.isVoter(sid),
    // For a server that this tab does not hear, fall back to its last reported role, which the
    // advice needs.
    state: halt === null ? (state ?? member.state) : null,
    serving,
    ...(halt !== null && { readOnly: false }),
  };
}
