/**
 * Counts the votes received in an election. It tracks this server's own vote, who agrees with it,
 * and whether a leader already exists. It does no I/O and has no timers.
 */

import { isRuleOff, type RuleSwitches } from '../base/ruleSwitches.ts';
import type { Ballot } from '../ports/probe.ts';
import type { Notification } from '../wire/electionMessages.ts';
import { SUSPECT_ZXID, type Sid } from '../wire/ids.ts';
import type { ElectionOutcome } from './electionPeer.ts';
import type { Electorate } from './electorate.ts';
import type { SyncedLearnerTracker } from './syncedLearnerTracker.ts';
import {
  NO_PROPOSAL,
  ownVote,
  proposalFromNotification,
  sameVote,
  voteFromNotification,
  type LeaderProposal,
  type Vote,
} from './vote.ts';

/**
 * Rounds at or above this limit are ignored. No real server can reach it, and adopting such a round
 * would soon overflow the counter.
 */
const ROUND_LIMIT = 2n ** 62n;

/** A leader to join, and the servers that confirm it. */
export type ConfirmedLeader = Pick<ElectionOutcome, 'vote' | 'supporters'>;

export class Tally {
  readonly #sid: Sid;
  readonly #electorate: Electorate;
  readonly #switches: RuleSwitches | undefined;
  /** The votes of this round, by voter. */
  readonly #recvset = new Map<Sid, Vote>();
  /** The votes of servers that have a leader, from any round, by voter. */
  readonly #outOfElection = new Map<Sid, Vote>();
  #logicalClock = 0n;
  /** The server's own vote. */
  proposal: LeaderProposal = NO_PROPOSAL;

  constructor(sid: Sid, electorate: Electorate, switches?: RuleSwitches) {
    this.#sid = sid;
    this.#electorate = electorate;
    this.#switches = switches;
  }

  get logicalClock(): bigint {
    return this.#logicalClock;
  }

  get recvset(): ReadonlyMap<Sid, Vote> {
    return this.#recvset;
  }

  /** A copy of `recvset` for events. */
  ballots(): readonly Ballot[] {
    return [...this.#recvset].map(([voter, { id }]) => ({ voter, leader: id }));
  }

  get outOfElection(): ReadonlyMap<Sid, Vote> {
    return this.#outOfElection;
  }

  /** This server's vote in this round. */
  get vote(): Vote {
    return ownVote(this.proposal, this.#logicalClock);
  }

  /** Starts a new round: clears all votes and resets this server's vote to itself. */
  startElection(): void {
    this.#logicalClock++;
    this.proposal = this.#electorate.initialProposal();
    this.#recvset.clear();
    this.#outOfElection.clear();
  }

  /** Moves to a later round. Votes of the earlier one no longer count. */
  adoptRound(round: bigint): void {
    this.#logicalClock = round;
    this.#recvset.clear();
  }

  /** The candidate of this notification, if it is not one of this server's voters. */
  unknownLeader({ leader }: Notification): Sid | undefined {
    return leader === NO_PROPOSAL.id || this.#electorate.isVoter(leader) ? undefined : leader;
  }

  /** Returns the reason to ignore a notification, or null if it should be processed. */
  ignoreReason(notification: Notification): string | null {
    const { leader, state, zxid, electionEpoch } = notification;
    // A voter of the next configuration that does not know of it proposes nobody. It can only
    // support a candidate once that has caught up with its round.
    const isLaterRound = state === 'LOOKING' && electionEpoch > this.#logicalClock;
    if (!this.#electorate.isVoter(leader) && !(leader === NO_PROPOSAL.id && isLaterRound)) {
      return `it votes for server ${leader}, which is not a voter`;
    }
    if (electionEpoch >= ROUND_LIMIT) return `round ${electionEpoch} is out of range`;
    if (state !== 'LOOKING') return null;
    if (this.#mustAbstain()) return 'this server abstains because its history cannot be trusted';
    if (zxid === SUSPECT_ZXID) return 'the history of its candidate cannot be trusted';
    if (electionEpoch < this.#logicalClock) {
      return `its round ${electionEpoch} is older than round ${this.#logicalClock}`;
    }
    return null;
  }

  /**
   * Whether this server must abstain, because it may have lost acknowledged data along with its
   * disk. It waits for the other servers to elect a leader.
   */
  #mustAbstain(): boolean {
    return this.#electorate.initialProposal().zxid === SUSPECT_ZXID;
  }

  beatsProposal(notification: Notification): boolean {
    return this.#electorate.beats(proposalFromNotification(notification), this.proposal);
  }

  /** Whether the sender seems to have missed our vote, because it repeats a worse one. */
  hasMissedOurVote(from: Sid, notification: Notification): boolean {
    const known = this.#recvset.get(from);
    // A server that reported a leader during this election received our vote before it was LOOKING,
    // and discarded it.
    const missed =
      known === undefined
        ? this.#outOfElection.has(from)
        : sameVote(known, ownVote(proposalFromNotification(notification), this.#logicalClock));
    // If both candidates have zero weight, neither vote is better, and the two servers would reply
    // to each other forever.
    return missed && this.#electorate.beats(this.proposal, proposalFromNotification(notification));
  }

  /** Counts the vote of another looking server. */
  count(from: Sid, notification: Notification): void {
    this.#recvset.set(from, voteFromNotification(notification));
  }

  /** Counts a vote during the finalize wait, if it matches ours. */
  countSameVote(from: Sid, notification: Notification): void {
    const vote = voteFromNotification(notification);
    // A FOLLOWING server with the same vote and round finished its election while we waited. Its
    // vote will not change either.
    const decided = notification.state === 'LOOKING' || notification.state === 'FOLLOWING';
    if (decided && sameVote(vote, this.vote)) this.#recvset.set(from, vote);
  }

  /**
   * Counts the vote of a server that has a leader. Returns the leader to join, if it is confirmed.
   */
  countDecidedVote(from: Sid, notification: Notification): ConfirmedLeader | null {
    const { version, state } = notification;
    const vote: Vote = { ...voteFromNotification(notification), version, state };
    if (notification.electionEpoch === this.#logicalClock) {
      this.#recvset.set(from, { ...vote, version: 0 });
      const leader = this.#confirmedLeader(this.#recvset, vote);
      if (leader !== null) return leader;
    }
    this.#outOfElection.set(from, vote);
    const leader = this.#confirmedLeader(this.#outOfElection, vote);
    if (leader !== null) return leader;
    if (state !== 'LEADING') return null;
    if (!isRuleOff(this.#switches, 'epoch') && !this.#oracleSaysToFollow()) return null;
    const tracker = this.#electorate.trackerOf(this.#outOfElection, vote);
    return { vote, supporters: tracker.supporters() };
  }

  #confirmedLeader(votes: ReadonlyMap<Sid, Vote>, vote: Vote): ConfirmedLeader | null {
    const tracker = this.#electorate.trackerOf(votes, vote);
    // Our next configuration may have been abandoned. If not, another leader has to get its quorum.
    const isSupported =
      vote.id === this.#sid ? tracker.hasAllQuorums() : this.#electorate.isActiveQuorum(tracker);
    if (!isSupported || !this.#checkLeader(votes, vote)) return null;
    this.#logicalClock = vote.electionEpoch;
    return { vote, supporters: tracker.supporters() };
  }

  /**
   * Requires the leader itself to report LEADING, since its followers may not have noticed that it
   * is down.
   */
  #checkLeader(votes: ReadonlyMap<Sid, Vote>, vote: Vote): boolean {
    if (vote.id === this.#sid) return vote.electionEpoch === this.#logicalClock;
    return votes.get(vote.id)?.state === 'LEADING';
  }

  /** The oracle picks one of two servers. If it does not pick us, we follow the existing leader. */
  #oracleSaysToFollow(): boolean {
    const oracle = this.#electorate.oracle();
    return oracle !== null && oracle.needOracle && !oracle.askOracle();
  }

  /** The servers that agree with our vote in this round. */
  agreeing(): SyncedLearnerTracker {
    return this.#electorate.trackerOf(this.#recvset, this.vote);
  }

  /**
   * Whether a better vote than ours can no longer arrive. Within a round, a server only changes its
   * vote after receiving a better one, so once every voter agrees with us none of them will send
   * anything else. Servers in `lost` are not waited for, but the rest must form a quorum and
   * include the candidate.
   */
  isUnanimous(lost: ReadonlySet<Sid>): boolean {
    if (lost.has(this.proposal.id)) return false;
    const present = new Map([...this.#recvset].filter(([sid]) => !lost.has(sid)));
    const tracker = this.#electorate.trackerOf(present, this.vote);
    return tracker.hasAllQuorums() && tracker.hasEveryVoter(lost);
  }

  /**
   * Leaders elected in this round that beat our current vote, but lost a voter before a quorum
   * followed them. They need our vote, and would have had it if we had been LOOKING at the same
   * time. ZooKeeper instead keeps looking until such a leader times out.
   */
  *leadersWithoutQuorum(): Iterable<Vote> {
    if (this.#mustAbstain()) return;
    for (const [from, vote] of this.#recvset) {
      if (vote.state !== 'LEADING' || vote.id !== from) continue;
      if (this.#electorate.beats(vote, this.proposal)) yield vote;
    }
  }
}
