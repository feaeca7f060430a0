/** Goals about lost writes. */

import { servingLeader } from '../../servingLeader.ts';
import type { Goal } from '../goal.ts';

/** A server logs a client's write and later drops it. */
export const loggedWriteDropped: Goal = {
  missing: (_world, { droppedWrite }) =>
    droppedWrite === null ? 'No server has thrown away a write that it had saved.' : null,
};

/** The leader lacks a write that was acknowledged to a client. */
export const acknowledgedWriteLost: Goal = {
  missing({ ensemble }, fates) {
    const leader = servingLeader(ensemble);
    if (leader === null)
      return 'There is no leader. The next leader must be missing an acknowledged write.';
    const isLost = fates.lastAcknowledged.some((write) => !fates.has(Number(leader), write));
    return isLost ? null : `Server ${leader} is the leader and has every acknowledged write.`;
  },
};
