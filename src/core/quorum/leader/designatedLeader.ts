/** Decides who leads after a reconfiguration (`Leader.getDesignatedLeader`). */

import type { QuorumVerifier } from '../../config/quorumVerifier.ts';
import type { Sid } from '../../wire/ids.ts';

/** A leader stays if it may still lead, and its learners can still reach it at the same address. */
export function remainsLeader(
  leader: Sid,
  previous: QuorumVerifier,
  next: QuorumVerifier,
): boolean {
  const address = next.votingMembers.get(leader)?.quorumAddress;
  return (
    address !== undefined &&
    address === previous.votingMembers.get(leader)?.quorumAddress &&
    next.weight(leader) > 0
  );
}

/**
 * Picks the successor of a leader that cannot stay: the new voter that has acknowledged the most, so
 * that the fewest proposals are lost. `acks` lists who acknowledged the reconfiguration and each
 * later proposal. If the leader is the only candidate, it succeeds itself.
 */
export function chooseSuccessor(
  leader: Sid,
  next: QuorumVerifier,
  acks: Iterable<readonly Sid[]>,
): Sid {
  let candidates = [...next.votingMembers.keys()].filter(
    (sid) => sid !== leader && next.weight(sid) > 0,
  );
  for (const supporters of acks) {
    const remaining = candidates.filter((sid) => supporters.includes(sid));
    if (remaining.length === 0) break;
    candidates = remaining;
  }
  return candidates[0] ?? leader;
}
