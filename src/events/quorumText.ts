/** Phrases that count servers against one quorum, or against both during a reconfiguration. Pure. */

import type { Sid } from '../core/wire/ids.ts';
import type { Membership } from './membership.ts';

/** `2 of the 3 servers`, or `2 of the 3 old voters and 3 of the 5 new voters`. */
export function formatQuorum({ quorumSize, voterCount, nextVoters: next }: Membership): string {
  return next === null
    ? `${quorumSize} of the ${voterCount} servers`
    : `${quorumSize} of the ${voterCount} old voters and ${next.quorumSize} of the ${next.voterCount} new voters`;
}

/** How many voters are among `sids`: `1 of 3 servers`, or `2 of 3 old voters and 2 of 5 new voters`. */
export function formatTally(membership: Membership, sids: readonly (number | Sid)[]): string {
  const { voterCount, nextVoters: next } = membership;
  const count = membership.countVoters(sids);
  return next === null
    ? `${count} of ${voterCount} servers`
    : `${count} of ${voterCount} old voters and ${next.countVoters(sids)} of ${next.voterCount} new voters`;
}
