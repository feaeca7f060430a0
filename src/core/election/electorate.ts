/** Determines who may vote and how votes compare, based on the peer's current configurations. */

import { QuorumOracleMaj } from '../config/quorumOracleMaj.ts';
import type { Sid } from '../wire/ids.ts';
import type { ElectionPeer } from './electionPeer.ts';
import { SyncedLearnerTracker } from './syncedLearnerTracker.ts';
import { NO_PROPOSAL, sameVote, findWinningField, type LeaderProposal, type Vote } from './vote.ts';

export class Electorate {
  readonly #peer: ElectionPeer;

  constructor(peer: ElectionPeer) {
    this.#peer = peer;
  }

  /** The voters of the active and the last seen configuration (`getCurrentAndNextConfigVoters`). */
  voters(): ReadonlySet<Sid> {
    return new Set([
      ...this.#peer.quorumVerifier().votingMembers.keys(),
      ...(this.#peer.lastSeenQuorumVerifier()?.votingMembers.keys() ?? []),
    ]);
  }

  /** `validVoter` */
  isVoter(sid: Sid): boolean {
    return (
      this.#peer.quorumVerifier().votingMembers.has(sid) ||
      this.#peer.lastSeenQuorumVerifier()?.votingMembers.has(sid) === true
    );
  }

  /** Only a voter of the active configuration votes for itself. */
  isCandidate(sid: Sid): boolean {
    return this.#peer.quorumVerifier().votingMembers.has(sid);
  }

  /** Whether these supporters are a quorum of the active configuration, whatever the next one needs. */
  isActiveQuorum(tracker: SyncedLearnerTracker): boolean {
    const supporters = new Set(tracker.supporters());
    return this.#peer.quorumVerifier().containsQuorum(supporters, this.#peer.switches);
  }

  /** The oracle that breaks the tie when one of two servers is down, or null if there is none. */
  oracle(): QuorumOracleMaj | null {
    const verifier = this.#peer.quorumVerifier();
    return verifier instanceof QuorumOracleMaj ? verifier : null;
  }

  /** The state this server enters if it is not elected. */
  learningState(): 'FOLLOWING' | 'OBSERVING' {
    return this.#peer.learnerType() === 'participant' ? 'FOLLOWING' : 'OBSERVING';
  }

  /**
   * Whether `candidate` is a better vote than `current` (`totalOrderPredicate`). A server with zero
   * weight can never win.
   */
  beats(candidate: LeaderProposal, current: LeaderProposal): boolean {
    return (
      this.#peer.quorumVerifier().weight(candidate.id) > 0 &&
      findWinningField(candidate, current, this.#peer.switches) !== null
    );
  }

  /** This server's initial vote. A non-voter proposes no leader and only waits for the result. */
  initialProposal(): LeaderProposal {
    const { sid } = this.#peer;
    if (!this.isCandidate(sid)) return NO_PROPOSAL;
    return { id: sid, zxid: this.#peer.lastLoggedZxid(), peerEpoch: this.#peer.currentEpoch() };
  }

  /** The servers whose votes are for the same leader as `vote`. */
  trackerOf(votes: ReadonlyMap<Sid, Vote>, vote: Vote): SyncedLearnerTracker {
    const tracker = SyncedLearnerTracker.of(this.#peer);
    for (const [sid, cast] of votes) if (sameVote(vote, cast)) tracker.addAck(sid);
    return tracker;
  }
}
