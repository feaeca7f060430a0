/**
 * Counts votes or ACKs against the active configuration and, during a reconfiguration, the next one
 * as well (`SyncedLearnerTracker`).
 */

import { isRuleOff, type RuleSwitches } from '../base/ruleSwitches.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Sid } from '../wire/ids.ts';
import type { ElectionPeer } from './electionPeer.ts';

type ConfiguredPeer = Pick<ElectionPeer, 'quorumVerifier' | 'lastSeenQuorumVerifier' | 'switches'>;

export class SyncedLearnerTracker {
  readonly #verifiers: readonly QuorumVerifier[];
  readonly #switches: RuleSwitches | undefined;
  readonly #acks = new Set<Sid>();

  constructor(verifiers: readonly QuorumVerifier[], switches?: RuleSwitches) {
    this.#verifiers = verifiers;
    this.#switches = switches;
  }

  /** Creates a tracker for the active configuration, plus the last seen one if it is newer. */
  static of(peer: ConfiguredPeer): SyncedLearnerTracker {
    const current = peer.quorumVerifier();
    const lastSeen = peer.lastSeenQuorumVerifier();
    const both = lastSeen !== null && lastSeen.version > current.version;
    if (both && isRuleOff(peer.switches, 'bothMajorities')) {
      return new SyncedLearnerTracker([lastSeen], peer.switches);
    }
    return new SyncedLearnerTracker(both ? [current, lastSeen] : [current], peer.switches);
  }

  /**
   * Returns false, and ignores the ACK, if the server is not a voter in any of the configurations.
   */
  addAck(sid: Sid): boolean {
    const counts =
      isRuleOff(this.#switches, 'observers') ||
      this.#verifiers.some((verifier) => verifier.votingMembers.has(sid));
    if (counts) this.#acks.add(sid);
    return counts;
  }

  removeAck(sid: Sid): void {
    this.#acks.delete(sid);
  }

  hasAllQuorums(): boolean {
    return this.#verifiers.every((verifier) => verifier.containsQuorum(this.#acks, this.#switches));
  }

  /** Whether the proposal was made during a reconfiguration, and needs two quorums. */
  get isJoint(): boolean {
    return this.#verifiers.length > 1;
  }

  /** Whether there would be enough ACKs if these servers sent theirs. */
  hasAllQuorumsWith(sids: Iterable<Sid>): boolean {
    const acks = new Set([...this.#acks, ...sids]);
    return this.#verifiers.every((verifier) => verifier.containsQuorum(acks, this.#switches));
  }

  /** Whether every voter of every configuration agrees, except those in `absent`. */
  hasEveryVoter(absent: ReadonlySet<Sid>): boolean {
    return this.#verifiers.every((verifier) =>
      [...verifier.votingMembers.keys()].every((sid) => this.#acks.has(sid) || absent.has(sid)),
    );
  }

  /** The voters that agree, in ascending order. */
  supporters(): readonly Sid[] {
    return [...this.#acks].sort((a, b) => (a < b ? -1 : 1));
  }
}
