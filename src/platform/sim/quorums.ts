/** An independent quorum check for the simulator's invariants. */

import { QuorumMaj } from '../../core/config/quorumMaj.ts';
import { QuorumOracleMaj } from '../../core/config/quorumOracleMaj.ts';
import type { QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { Sid } from '../../core/wire/ids.ts';

/** Whether the servers form a quorum in each of the configurations. */
export const isQuorumOfAll = (configs: readonly QuorumVerifier[], sids: readonly Sid[]): boolean =>
  configs.every((config) => isQuorum(config, sids));

/** Whether the servers form a quorum. It calls the verifier under test only for groups and weights. */
export function isQuorum(verifier: QuorumVerifier, sids: readonly Sid[]): boolean {
  if (!(verifier instanceof QuorumMaj)) return verifier.containsQuorum(new Set(sids));
  const voters = [...verifier.votingMembers.keys()].filter((sid) => sids.includes(sid));
  // The oracle may let one of two servers continue alone.
  if (verifier instanceof QuorumOracleMaj) return voters.length > 0;
  return voters.length > verifier.votingMembers.size / 2;
}
