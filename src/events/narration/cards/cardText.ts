/** What the cluster view says about a server at the shown moment: its badge, its state line and a summary. Pure. */

import type { ServerState } from '../../../core/wire/serverStates.ts';
import { counterOf, epochOf, SUSPECT_ZXID, type Zxid } from '../../../core/wire/ids.ts';
import { type BallotBox, votesForNobody } from '../../model/elections/ballotBox.ts';
import { isReadOnly, type ServerView } from '../../model/servers/serverViews.ts';
import { tally } from '../../model/servers/serverPicture.ts';
import { formatQuorum, formatTally } from '../words/quorumText.ts';
import type { Membership } from '../../recording/membership.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import type { Scene, SnapshotServer } from '../../model/snapshot/servers.ts';
import { type DirectionOf, diskFaultOf, hasFault, type PartFault, wasEnded } from './cardFaults.ts';
import { memberTexts } from './memberTexts.ts';

/** Why a server has no role. `elsewhere`: the seat is empty, and its data is in another browser. */
type SeatAbsence = ServerView['presence'];

export type AbsenceLabels = Partial<Record<SeatAbsence, string>>;

export interface StatusContext extends ClusterSnapshot {
  readonly faults: readonly PartFault[];
  readonly directionOf: DirectionOf;
  readonly absenceLabels?: AbsenceLabels | undefined;
}

export interface CardText {
  /** Null unless the server is running and reachable. */
  readonly role: ServerState | null;
  /** The badge's text if there is no role. */
  readonly label: string;
  readonly isRunning: boolean;
  readonly isFrozen?: boolean;
  /** True if the server has a role but is known not to serve clients. */
  readonly isJoining?: boolean;
  readonly line: string;
  /** Replaces a `line` that is too long for a small card. */
  readonly tileLine?: string;
  /**
   * The text that replaces the role when the server is drawn as a small chip: the server's vote or
   * its membership.
   */
  readonly chipLine?: string;
  /** Shown after `line`. */
  readonly zxid?: Zxid;
  /** In slow motion, the server's candidates so far and its ballot box. Shown until its leader has decided. */
  readonly ballot?: BallotBox;
  /** A fault of the disk or the clock, which takes the place of `line`. */
  readonly fault: string | null;
  /** One or two plain sentences. */
  readonly summary: string;
}

type Texts = Pick<CardText, 'line' | 'chipLine' | 'zxid' | 'ballot' | 'summary'>;

const LABELS: Readonly<Record<SeatAbsence, string>> = {
  absent: 'Empty seat',
  here: 'Stopped',
  closed: 'Closed',
  crashed: 'Crashed',
  silent: 'No answer',
  cutOff: 'Unreachable',
};

/** Labels for the lab, which knows why a server is not responding. */
const LAB_LABELS: AbsenceLabels = { absent: 'Stopped', closed: 'Stopped', silent: 'Frozen' };

const FORMER_ROLES: Readonly<Record<ServerState, string>> = {
  LEADING: 'was the leader',
  FOLLOWING: 'was a follower',
  OBSERVING: 'was an observer',
  LOOKING: 'was looking for a leader',
};

export function describeCard(server: SnapshotServer, context: StatusContext): CardText {
  const { sid, state, presence, condition } = server;
  const { scene, faults, absenceLabels } = context;
  const disk = diskFaultOf(faults, sid);
  const clockFault = hasFault(faults, sid, 'clock') ? 'wrong clock' : null;
  const fault = disk === null ? clockFault : `${disk} disk`;
  const isFrozen = hasFault(faults, sid, 'sleep') || (scene === 'lab' && presence === 'silent');
  if (scene === 'room' && (condition === 'unknown' || condition === 'reconnecting')) {
    const [label, summary] =
      condition === 'unknown'
        ? ['Unknown', `It is not known what server ${sid} is doing at this moment.`]
        : ['Reconnecting', `This tab is setting up a new peer link to server ${sid}.`];
    return { role: null, label, isRunning: false, fault, summary, ...formerRole(server, context) };
  }
  if (scene === 'room' && condition === 'starting' && !server.serving) {
    // Show the role as LOOKING while the server starts, because that is ZooKeeper's state from the
    // beginning.
    const summary = `Server ${sid} is starting. It loads its data before it looks for a leader.`;
    return {
      role: 'LOOKING',
      label: '',
      isRunning: true,
      fault,
      line: 'starting up',
      summary,
    };
  }
  // Read the power loss from the faults. Like a frozen server, a server without power cannot report its own state.
  if (wasEnded(faults, sid, 'poweredOff')) {
    const summary = `Server ${sid} has no power. Other servers notice only when their timeouts expire.`;
    const lines = formerRole(server, context);
    return { role: null, label: 'No power', isRunning: false, fault, summary, ...lines };
  }
  if (state !== null && !isFrozen) {
    const texts = roleTexts(server, state, context);
    const member = memberTexts(server, texts.summary, context.picture.membership);
    const isJoining = scene !== 'logs' && !server.serving && !server.isLastKnown;
    const status = {
      role: state,
      label: '',
      isRunning: true,
      isJoining,
      fault,
      summary: member.summary,
    };
    return member.line === null || server.isLastKnown
      ? { ...texts, ...status }
      : { ...status, line: member.line, chipLine: member.line };
  }
  if (!isFrozen && presence === 'here' && (scene === 'lab' || server.serving)) {
    const texts = server.serving
      ? { line: 'standalone', summary: `Server ${sid} runs alone and serves clients.` }
      : { line: 'starting', summary: `Server ${sid} is starting.` };
    return { role: null, label: 'Running', isRunning: true, fault, ...texts };
  }
  const { withLeader, isGrantedHere } =
    context.room?.members.find((one) => Number(one.sid) === sid) ?? {};
  if (isGrantedHere === true && server.presence === 'absent') {
    return {
      role: null,
      label: 'Reserved',
      isRunning: false,
      fault,
      line: 'for this browser',
      summary: `Server ${sid} can start in this browser once the voters have confirmed its seat.`,
    };
  }
  if (condition === 'unreachable' && withLeader !== undefined) {
    return {
      role: null,
      label: LABELS.cutOff,
      isRunning: false,
      fault,
      line: 'but the leader hears it',
      tileLine: 'leader hears it',
      summary: `This tab has no working peer link to server ${sid}, but the leader has.`,
    };
  }
  // Text logs do not report whether a server is present. A server is shown as closed only if its
  // log shows that it stopped.
  const absence = scene === 'logs' && condition === 'down' ? 'closed' : absenceOf(server, faults);
  const isOutside =
    server.change === null && (server.standing === 'removed' || server.standing === 'none');
  const labels = { ...LABELS, ...(scene === 'lab' && LAB_LABELS), ...absenceLabels };
  return {
    role: null,
    label: isFrozen ? 'Frozen' : labels[absence],
    isFrozen,
    isRunning: false,
    fault,
    ...(isOutside ? { line: 'not a member' } : formerRole(server, context)),
    summary: isFrozen
      ? `Server ${sid} is frozen. It answers nobody, but its connections stay open.`
      : isOutside
        ? `Server ${sid} is not a member, so its absence does not affect the quorum.`
        : absenceSummary(server, absence, scene),
  };
}

function absenceOf(
  { sid, presence, disk, facts }: SnapshotServer,
  faults: readonly PartFault[],
): SeatAbsence {
  if (presence === 'here' && wasEnded(faults, sid, 'crashed')) return 'crashed';
  if (presence !== 'absent') return presence;
  // A tab that opened later did not see the server leave. Use another tab's report of the departure, or else the
  // server's disk, which shows that it has run.
  if (disk !== 'none' && facts.departure !== null) return facts.departure;
  return disk === 'here' || disk === 'elsewhere' ? 'closed' : 'absent';
}

function absenceSummary({ sid, disk }: SnapshotServer, absence: SeatAbsence, scene: Scene): string {
  if (absence === 'crashed') return `Server ${sid} has crashed. It does not vote or serve clients.`;
  if (absence === 'silent' || absence === 'cutOff') {
    return `Server ${sid} does not answer. It may be paused, offline or cut off from the network.`;
  }
  if (scene === 'logs' && absence !== 'closed') {
    return `The logs do not say what server ${sid} is doing at this moment.`;
  }
  if (scene !== 'room' || absence === 'here') {
    return `Server ${sid} is stopped. It does not vote or serve clients.`;
  }
  if (absence === 'closed') {
    const until =
      disk === 'elsewhere' ? 'the browser with its data opens the room again' : 'it is reopened';
    return `The tab of server ${sid} is closed. It does not vote or serve clients until ${until}.`;
  }
  return `No tab is running server ${sid}. It still counts towards the size of the quorum.`;
}

function formerRole(
  { sid, state, lastState, epoch }: SnapshotServer,
  context: StatusContext,
): Pick<CardText, 'line' | 'tileLine'> {
  const current = state ?? lastState;
  const { lastRoles, seats } = context.picture;
  const last =
    current === null ? (lastRoles.get(sid) ?? seats.get(sid)?.lastRole) : { state: current, epoch };
  if (last === undefined) return { line: '' };
  const line = FORMER_ROLES[last.state];
  if (last.state !== 'LEADING') return { line };
  return last.epoch === null || context.picture.isOnlyElected(sid)
    ? { line: 'was about to lead' }
    : { line: `${line} of epoch ${last.epoch}`, tileLine: `led in epoch ${last.epoch}` };
}

function roleTexts(server: SnapshotServer, state: ServerState, context: StatusContext): Texts {
  if (server.isLastKnown) {
    return {
      line: state === 'LOOKING' ? 'last known' : withEpoch(server, 'last known'),
      chipLine: 'last known',
      summary: `No events arrive from server ${server.sid}, so this is what it last reported.`,
    };
  }
  if (context.room?.reports.late.has(server.sid) === true) {
    return {
      line: 'its answer is late',
      chipLine: 'answer is late',
      summary: `The keep-alive of server ${server.sid} is late. Its tab may only be busy.`,
    };
  }
  if (isReadOnly(server, context.picture)) {
    return {
      line: 'read-only',
      summary: `Server ${server.sid} is read-only while it looks for a leader. It refuses writes, and answers reads from its own data, which may be stale.`,
    };
  }
  if (state === 'LOOKING')
    return { ...lookingTexts(server, context), ...showBallot(server.picture?.box, context) };
  return state === 'LEADING' ? leaderTexts(server, context) : learnerTexts(server, context);
}

/** Includes the ballot box only in slow motion. At full speed it would disappear too quickly to read. */
const showBallot = (
  box: BallotBox | undefined,
  { isSlowed }: StatusContext,
): Pick<Texts, 'ballot'> =>
  isSlowed && box !== undefined && box.votes.length > 0 ? { ballot: box } : {};

function withEpoch({ epoch }: SnapshotServer, detail = ''): string {
  return [epoch === null ? '' : `epoch ${epoch}`, detail].filter(Boolean).join(' · ');
}

function lookingTexts(server: SnapshotServer, context: StatusContext): Texts {
  const { sid, picture, saved, knownMembership: known } = server;
  const { voters } = known;
  const vote = picture?.vote ?? null;
  // Observers and servers with an empty disk send notifications too, but nobody counts them.
  const isCounted = vote !== null && !votesForNobody(vote) && vote.zxid !== SUSPECT_ZXID;
  if (picture === null || !known.allVoters.includes(sid) || !isCounted) {
    const summary = `Server ${sid} is looking for a leader. It does not serve clients until it has one.`;
    if (
      context.scene === 'room' &&
      known.isVoter(sid) &&
      context.picture.seats.get(sid)?.zxid === SUSPECT_ZXID
    ) {
      return {
        line: 'no data yet',
        summary: `Server ${sid} has no data yet. It cannot vote until a leader has sent it a snapshot.`,
      };
    }
    if (saved !== null) return { line: 'last zxid', zxid: saved, summary };
    // Say "empty log" only up to epoch 1. A server that got a snapshot at the start of a later
    // epoch has data, but also reports no transaction.
    const isEmpty = context.scene !== 'logs' && (server.epoch ?? 0n) <= 1n;
    return { line: isEmpty ? 'empty log' : '', summary };
  }
  const candidate = Number(vote.leader) === sid ? 'itself' : `server ${vote.leader}`;
  const chipLine = Number(vote.leader) === sid ? 'votes for itself' : `votes for S${vote.leader}`;
  // Each server counts the votes that it has received itself, so the numbers can differ.
  const count = tally(picture, voters);
  if (known.nextVoters !== null) {
    const agreeing = known.allVoters.filter((voter) => tally(picture, [voter]) === 1);
    return {
      line: `votes for ${candidate}`,
      chipLine,
      summary: `Server ${sid} is looking for a leader and votes for ${candidate}. It has seen ${formatTally(known, agreeing)} vote that way, and a leader needs ${formatQuorum(known)}.`,
    };
  }
  return {
    line: `votes for ${candidate}${count > 1 ? ` · ${count}/${voters.length}` : ''}`,
    chipLine,
    summary: `Server ${sid} is looking for a leader and votes for ${candidate}. It has seen ${count} of ${voters.length} servers vote that way, and a leader needs ${known.quorumSize}.`,
  };
}

/** Whether network faults leave the server without a quorum of voters to talk to. */
function isCutOff(
  { sid, knownMembership: membership }: SnapshotServer,
  { directionOf }: StatusContext,
): boolean {
  const reachable = membership.allVoters.filter(
    (voter) => directionOf(sid, voter) !== 'held' && directionOf(voter, sid) !== 'held',
  );
  return !membership.isQuorum(reachable);
}

function countNeededAcks(
  { quorumSize, voterCount }: Membership,
  { disabledRule }: StatusContext,
): number {
  if (disabledRule === 'everybody') return voterCount;
  if (disabledRule === 'majority') return Math.ceil(voterCount / 2);
  return disabledRule === 'quorum' ? 1 : quorumSize;
}

function leaderTexts(server: SnapshotServer, context: StatusContext): Texts {
  const { sid, saved, applied, epoch, knownMembership: known } = server;
  const { scene, picture } = context;
  if (scene !== 'logs' && !server.serving) {
    return {
      line: 'waiting for followers',
      summary: `Server ${sid} is the new leader. It will serve clients once a quorum has synchronized with it.`,
    };
  }
  const { write } = picture;
  const isPending =
    write?.leader === sid &&
    !write.isCommitted &&
    epochOf(write.zxid) === epoch &&
    write.zxid > (applied ?? 0n);
  const ackCount = known.countVoters(write?.ackedBy ?? []);
  const needed = countNeededAcks(known, context);
  const isJoint = known.nextVoters !== null;
  // Events about individual writes may be missing. A write is then known to be waiting only because
  // the saved zxid is ahead of the applied zxid.
  const isAhead =
    scene !== 'logs' &&
    countInEpoch(saved, epoch) > countInEpoch(applied, epoch) &&
    write?.zxid !== saved;
  const acks = isJoint ? 'awaiting ACKs' : `${Math.min(ackCount, needed)} of ${needed} ACKs`;
  const detail = isPending ? acks : isAhead ? 'awaiting ACKs' : '';
  const isReplaced = context.leader !== null && context.leader.sid !== sid;
  const shortage =
    scene === 'room' && (isReplaced || context.situation.kind === 'isolated') ? 'no quorum' : '';
  // A card's line has room for only two parts, so pending ACKs replace the epoch.
  const cutLine = isPending ? `cut off · ${acks}` : withEpoch(server, 'cut off');
  return {
    line: isCutOff(server, context) ? cutLine : withEpoch(server, detail || shortage),
    summary: `Server ${sid} is the leader. It orders all writes, and commits each one once ${isJoint ? formatQuorum(known) : `${needed} of ${known.voterCount} servers`} have acknowledged it.`,
  };
}

function learnerTexts(server: SnapshotServer, context: StatusContext): Texts {
  const { sid, state, epoch, facts } = server;
  const { scene, servers, directionOf } = context;
  const candidate = servers.find((each) => each.sid === facts.leader);
  const hasVoted = state === 'FOLLOWING' && !server.serving && !facts.isSynced;
  if (scene === 'room' && hasVoted && candidate?.state === 'LOOKING') {
    return {
      line: `voted for server ${candidate.sid}`,
      chipLine: `voted for S${candidate.sid}`,
      summary: `Server ${sid} has counted a majority for server ${candidate.sid}, which has not decided yet.`,
      ...showBallot(server.picture?.finalBox, context),
    };
  }
  if (!server.serving && facts.hasStoppedServing)
    return { line: 'stopped serving', summary: `Server ${sid} has stopped serving clients.` };
  // In slow motion, the card says "joining" until the leader starts to synchronize this server, and
  // only then "syncing".
  const isWaiting =
    context.isSlowed && server.picture?.role?.sync === null && facts.leader !== null;
  if (scene !== 'logs' && !server.serving) {
    return {
      line: isWaiting ? `joining server ${facts.leader}` : 'syncing with the leader',
      ...(state === 'OBSERVING' && { chipLine: 'syncing' }),
      summary: `Server ${sid} is synchronizing with the leader. It does not serve clients yet.`,
    };
  }
  if (
    server.picture?.hasDiverged === true ||
    context.picture.seats.get(sid)?.hasDiverged === true
  ) {
    return {
      line: withEpoch(server, 'data differs'),
      chipLine: 'data differs',
      summary: `Server ${sid} serves data that differs from its leader’s.`,
    };
  }
  const leader = servers.find((each) => each.state === 'LEADING' && each.epoch === epoch);
  const isComparable = leader !== undefined && scene !== 'logs';
  const isCut = isComparable && directionOf(leader.sid, sid) === 'held';
  const lagCount = isComparable ? countLag(server, leader, context) : 0n;
  const behind = lagCount > 0n ? `${lagCount.toLocaleString('en')} behind` : '';
  const lag = isComparable ? behind || 'in sync' : '';
  const cutLine = isCutOff(server, context) ? withEpoch(server, 'cut off') : 'leader unreachable';
  const trouble = isCut ? 'cut off' : behind;
  return {
    line: isCut ? cutLine : withEpoch(server, lag),
    // In a room, an observer is drawn only as a chip, so the chip must show the problem.
    ...(state === 'OBSERVING' && trouble !== '' && { chipLine: trouble }),
    summary:
      state === 'OBSERVING'
        ? `Server ${sid} is an observer. It receives committed writes and serves clients, but does not vote.`
        : `Server ${sid} is a follower. It answers reads from its own copy of the data and forwards writes to the leader.`,
  };
}

/** A serving server has all transactions of earlier epochs, so only those of its own epoch can be missing. */
const countInEpoch = (zxid: Zxid | null, epoch: SnapshotServer['epoch']): bigint =>
  zxid !== null && epochOf(zxid) === epoch ? counterOf(zxid) : 0n;

function countLag(
  { applied, epoch }: SnapshotServer,
  leader: SnapshotServer,
  { room, faults }: StatusContext,
): bigint {
  const count = countInEpoch(leader.applied, epoch) - countInEpoch(applied, epoch);
  const mayBeLateReport =
    room !== null &&
    faults.length === 0 &&
    countInEpoch(applied, epoch) >= countInEpoch(room.commits.due, epoch);
  return mayBeLateReport ? 0n : count;
}
