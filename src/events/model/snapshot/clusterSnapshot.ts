/**
 * Builds the snapshot of a cluster at one moment. Everything that describes the cluster reads only
 * this snapshot: the title, header, headline, server cards, drawn connections, advice, guide and
 * demo. So they cannot contradict each other. Pure.
 */

import type { RuleId } from '../../../core/base/ruleSwitches.ts';
import {
  type SessionId,
  type Sid,
  sessionIdToString,
  SUSPECT_ZXID,
} from '../../../core/wire/ids.ts';
import type { Membership } from '../../recording/membership.ts';
import type { EnsemblePicture } from '../servers/ensemblePicture.ts';
import { serverViews } from '../servers/serverViews.ts';
import type { Timeline } from '../timeline/timeline.ts';
import type { Timeout } from '../servers/timeouts.ts';
import type { TxnLogs } from '../writes/txnLogs.ts';
import { Writes } from '../writes/writes.ts';
import type { CommitAges } from './commitAges.ts';
import type { ActionProgress } from './ownAction.ts';
import { findPhase, type Phase } from './phase.ts';
import { canElect, type Reaches } from './reach.ts';
import type { LiveReports } from './liveReports.ts';
import { describeServers, isUp, type Scene, type SnapshotServer } from './servers.ts';
import { classify, findUnreachedLeader, type Situation } from './situation.ts';

type LeaderWait = Timeout & { readonly sid: number };

/** The part of a live room's state that the narration reads. A room's page extends it with more fields. */
interface LiveRoom {
  readonly members: readonly {
    readonly sid: Sid;
    readonly withLeader?: 'linked' | 'following' | undefined;
    readonly isGrantedHere?: boolean | undefined;
  }[];
  readonly progress: ActionProgress | null;
  readonly commits: CommitAges;
  readonly loadingUntilMs: number | null;
  readonly reports: LiveReports;
}

export interface ClusterSnapshot<Room extends LiveRoom = LiveRoom> {
  readonly scene: Scene;
  /** The rule or bug fix that is switched off in a simulated run. */
  readonly disabledRule: RuleId | null;
  /** Each active or proposed voter, present or not, and every other known server, in order of id. */
  readonly servers: readonly SnapshotServer[];
  /** Defines the quorum. During a change of voters, a quorum is a majority of both the old and the new set. */
  readonly membership: Membership;
  readonly reaches: Reaches;
  /** The leader that can commit writes. A leader that is cut off does not count, even before it has noticed. */
  readonly leader: SnapshotServer | null;
  /** A leader that this tab does not hear, but that can still commit as far as this tab knows. */
  readonly unreachedLeader: SnapshotServer | null;
  /** True if `leader` or `unreachedLeader` is set, or if the running voters can elect a leader. */
  readonly hasQuorum: boolean;
  readonly situation: Situation;
  readonly phase: Phase;
  /** A room's slow motion is in effect. */
  readonly isSlowed: boolean;
  /** In a room: a new leader that has waited a while for its supporters, and steps down at this timeout. */
  readonly stalledLeader: (LeaderWait & { readonly isOverdue: boolean }) | null;
  /** The underlying details: votes, connections, timeouts, faults and the latest notable change. */
  readonly picture: EnsemblePicture;
  readonly txnLogs: TxnLogs;
  readonly writes: Writes;
  /** The moment on the timeline. Infinity in a live room. */
  readonly atMs: number;
  /** Null except at the live moment of a room. */
  readonly room: Room | null;
}

export interface Moment {
  readonly scene: Scene;
  readonly atMs: number;
  /** The server of the viewing tab, or 0. */
  readonly self: number;
  /**
   * True if this moment lies before the tab joined the room. The tab has only some of the events of
   * that time.
   */
  readonly isBeforeJoining?: boolean;
}

interface Live {
  readonly reports: LiveReports;
  readonly picture: EnsemblePicture;
  readonly isSlowed: boolean;
  readonly nowMs: number;
}

/**
 * How long a new leader waits before it counts as stalled. Each step of starting an epoch normally takes one round
 * trip.
 */
const STALL_MS = 2_500;
export const SLOW_MOTION_FACTOR = 2;

/** If one of these rules is switched off, fewer than a majority of the voters can elect a leader or commit a write. */
const MAJORITY_RULES: readonly RuleId[] = [
  'quorum',
  'majority',
  'observers',
  'bothMajorities',
  'fix-2959',
];

export const ignoresMajority = ({ disabledRule }: Pick<ClusterSnapshot, 'disabledRule'>): boolean =>
  MAJORITY_RULES.some((rule) => rule === disabledRule);

/**
 * Builds the snapshot. `live` is set only for a live room. The lab, lessons, films, logs and a room's past have only
 * events.
 */
export function buildSnapshot(
  timeline: Timeline,
  { scene, atMs, self, isBeforeJoining = false }: Moment,
  live: Live | null = null,
): ClusterSnapshot<never> {
  const [picture, txnLogs] = [live?.picture ?? timeline.pictureAt(atMs), timeline.logsAt(atMs)];
  const reports = live?.reports ?? null;
  if (live !== null) {
    picture.confirm(live.reports);
    txnLogs.confirm({ ...live.reports, seats: picture.seats }, live.nowMs);
  }
  const { membership } = picture;
  const reaches: Reaches = (one, other) =>
    picture.links.cable(one, other) !== 'held' && picture.links.cable(other, one) !== 'held';
  const sources = { scene, picture, membership, reaches, reports, isBeforeJoining };
  // Leave out spectators without a seat. Such a spectator has left, or this tab has not seen it yet.
  const views = serverViews(picture, { self }).filter(
    ({ sid }) =>
      picture.seats.has(sid) ||
      membership.allVoters.includes(sid) ||
      !timeline.seats.isSpectator(sid, atMs),
  );
  const servers = describeServers(views, sources);
  const voters = servers.filter(({ sid }) => membership.allVoters.includes(sid));
  const situation = classify(voters, sources);
  const leader = situation.kind === 'leading' ? situation.leader : null;
  // Leave out servers that have lost their data. They run, but may not vote.
  const voting = voters.filter(
    (one) => isUp(one) && picture.seats.get(one.sid)?.zxid !== SUSPECT_ZXID,
  );
  const unreachedLeader = findUnreachedLeader(situation, voters, sources);
  const hasQuorum = (leader ?? unreachedLeader) !== null || canElect(voting, sources);
  const facts = { servers, membership, reaches, leader, hasQuorum, situation, picture };
  const isSlowed = live?.isSlowed ?? timeline.seats.isSlowed(atMs);
  const nowMs = live?.nowMs ?? atMs;
  const wait = scene === 'room' || isSlowed ? findLeaderWait(facts, timeline) : null;
  return {
    ...facts,
    unreachedLeader,
    isSlowed,
    stalledLeader:
      wait !== null && nowMs >= findStalledMs(wait, isSlowed)
        ? { ...wait, isOverdue: nowMs >= findOverdueMs(wait) }
        : null,
    scene,
    disabledRule: timeline.disabledRule,
    phase: findPhase(facts, reports),
    txnLogs,
    writes: new Writes(timeline.labels, txnLogs),
    atMs,
    room: null,
  };
}

export const findStalledMs = (wait: LeaderWait | null, isSlowed: boolean): number =>
  wait === null
    ? Infinity
    : wait.endsAtMs - wait.timeoutMs + (isSlowed ? SLOW_MOTION_FACTOR : 1) * STALL_MS;

/** From half of its limit on, a busy machine no longer explains a wait. */
export const findOverdueMs = (wait: LeaderWait | null): number =>
  wait === null ? Infinity : wait.endsAtMs - wait.timeoutMs / 2;

export function findLeaderWait(
  { situation, picture }: Pick<ClusterSnapshot, 'situation' | 'picture'>,
  timeline: Timeline,
): LeaderWait | null {
  if (situation.kind !== 'elected' && situation.kind !== 'isolated') return null;
  const { sid, serving } = situation.leader;
  const timeout = serving ? null : picture.timeouts.ofNewLeader(sid);
  return timeout && { sid, ...timeline.localize(timeout) };
}

/**
 * Whether the server receives every committed write. False once it is cut off from the leader, even before it has
 * noticed.
 */
export const isInSync = (
  { sid, serving, epoch }: SnapshotServer,
  { leader, reaches }: Pick<ClusterSnapshot, 'leader' | 'reaches'>,
): boolean =>
  serving &&
  leader !== null &&
  reaches(leader.sid, sid) &&
  (epoch ?? leader.epoch) === (leader.epoch ?? epoch);

export const isSessionCutOff = ({ picture }: ClusterSnapshot, id: SessionId): boolean =>
  picture.faults.some(
    (fault) =>
      (fault.kind === 'cutOff' || (fault.kind === 'clientDelay' && fault.delayMs === Infinity)) &&
      fault.client === sessionIdToString(id),
  );
