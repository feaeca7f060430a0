/** Tracks which servers can still join a new leader, so that it can step down early (`stepDownEarly`). */

import { findWinningField, type Vote } from '../../election/vote.ts';
import type { Sid } from '../../wire/ids.ts';
import type { RolePeer } from '../role.ts';
import type { LearnerHandler } from './learnerHandler.ts';

export class PossibleFollowers {
  readonly #vote: Vote;
  /** Supporters that have not connected to the quorum port yet. */
  readonly #expected: Set<Sid>;
  readonly #connected = new Set<LearnerHandler>();

  /** A leader that a reconfiguration has designated has no `supporters`, and expects every voter. */
  constructor(peer: RolePeer, vote: Vote, supporters: readonly Sid[]) {
    this.#vote = vote;
    const sids =
      supporters.length > 0 ? supporters : [...peer.quorumVerifier().votingMembers.keys()];
    this.#expected = new Set(sids.filter((sid) => peer.connectedToPeer(sid)));
  }

  *sids(): Iterable<Sid> {
    yield* this.#expected;
    for (const { sid } of this.#connected) yield sid;
  }

  /**
   * Handles the vote of a LOOKING voter. On a slow link, its votes keep arriving after it has begun to follow, so a
   * worse vote or one from an earlier round proves nothing.
   */
  voted(sid: Sid, vote: Vote): void {
    const round = this.#vote.electionEpoch;
    if (vote.electionEpoch < round) return;
    if (vote.electionEpoch > round || findWinningField(vote, this.#vote) !== null)
      this.#expected.delete(sid);
    else if (vote.id === this.#vote.id) this.#expected.add(sid);
  }

  /** Call when the election connection closes. A learner that has connected no longer needs it. */
  disconnected(sid: Sid): void {
    this.#expected.delete(sid);
  }

  learnerConnected(handler: LearnerHandler): void {
    this.#expected.delete(handler.sid);
    this.#connected.add(handler);
  }

  /** A learner that has lost its connection usually starts another election, so the leader does not wait for it. */
  learnerClosed(handler: LearnerHandler): void {
    this.#connected.delete(handler);
  }
}
