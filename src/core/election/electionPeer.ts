/**
 * The interfaces between a server and its leader election. They keep the election independent of
 * `QuorumPeer`.
 */

import type { RuleSwitches } from '../base/ruleSwitches.ts';
import type { LearnerType } from '../config/quorumServer.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { ServerState } from '../wire/serverStates.ts';
import type { Epoch, Sid, Zxid } from '../wire/ids.ts';
import type { LeaderProposal, Vote } from './vote.ts';

export interface ElectionPeer {
  readonly sid: Sid;
  readonly switches?: RuleSwitches | undefined;
  learnerType(): LearnerType;
  serverState(): ServerState;
  /** The active configuration. */
  quorumVerifier(): QuorumVerifier;
  /** The configuration that is being committed, or null if there is none. */
  lastSeenQuorumVerifier(): QuorumVerifier | null;
  /**
   * The zxid of the last *durably* logged transaction, read whenever the server votes for itself.
   * `SUSPECT_ZXID` (-1) if its history cannot be trusted, in which case it only waits to learn who
   * the leader is.
   */
  lastLoggedZxid(): Zxid;
  /** The content of the `currentEpoch` file. */
  currentEpoch(): Epoch;
  /**
   * The vote this server sends to LOOKING peers while it has a leader. It is the result of the last
   * election, with `peerEpoch` updated once the new epoch is agreed (`updateElectionVote`). Null
   * before the first election.
   */
  currentVote(): Vote | null;
  /**
   * Called when this server receives a newer configuration while LOOKING. Returns true if the peer
   * adopts it and restarts the election, in which case the notification is ignored. Returns false
   * if reconfiguration is disabled, or only the version has changed.
   */
  configReceived(verifier: QuorumVerifier, from: Sid): boolean;
  /** Called when a LOOKING voter sends its vote while this server has a leader. */
  lookingPeer(sid: Sid, vote: Vote): void;
  /** Called when a candidate of the last election reports that it follows `leader`, while this server has a leader. */
  followingPeer(sid: Sid, leader: Sid): void;
  /** Called when an election connection closes while no election is running. */
  disconnectedPeer(sid: Sid): void;
  /**
   * Called when the election port cannot be bound. The server cannot vote without it and must stop.
   */
  electionPortFailed(reason: string): void;
}

/** The result of an election. */
export interface ElectionOutcome {
  readonly vote: Vote;
  /** The new state of this server. */
  readonly state: 'FOLLOWING' | 'LEADING' | 'OBSERVING';
  /** `elected`: this round's votes elected the leader. `joined`: there was a leader already. */
  readonly kind: 'elected' | 'joined';
  /** The servers whose votes decided the election, in ascending order. */
  readonly supporters: readonly Sid[];
  /** Whether the leader's last notification had an older configuration. A leader refuses a learner with a later one. */
  readonly leaderHasOlderConfig?: boolean;
  readonly tookMs: number;
}

/** The part of `FastLeaderElection` that `QuorumPeer` uses. */
export interface LeaderElection {
  /** Listens on the election port and answers looking peers. */
  start(): void;
  /**
   * Starts an election. The peer must be LOOKING. `done` is called once, asynchronously, unless
   * `cancel` or `shutdown` is called first. It must set the peer's state and current vote, and may
   * start the next election before it returns.
   */
  lookForLeader(done: (outcome: ElectionOutcome) => void): void;
  /** Cancels the current election, if any. The server keeps replying to its peers. */
  cancel(): void;
  /**
   * Call when the peer has taken a role without an election. Replies to the voters that were waiting
   * for one.
   */
  skip(): void;
  /** Call when the active configuration has other members or addresses. */
  membersChanged(): void;
  /** Whether the two servers have an election connection (`QuorumCnxManager.connectedToPeer`). */
  connectedToPeer(sid: Sid): boolean;
  hasUnsentVote(sid: Sid): boolean;
  /** Closes all listeners and connections. No callbacks follow. */
  shutdown(): void;
  /** The round of the running or last election (`getLogicalClock`). */
  readonly logicalClock: bigint;
  readonly tally: TallyView;
}

/** The votes of the running or last election, for display. */
export interface TallyView {
  readonly logicalClock: bigint;
  readonly proposal: LeaderProposal;
  readonly recvset: ReadonlyMap<Sid, Vote>;
  readonly outOfElection: ReadonlyMap<Sid, Vote>;
}
