/** Distinguishes session transactions that had a visible effect from those that views hide by default. Pure. */

import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import type { EnsembleFacts } from '../servers/ensembleFacts.ts';
import { firstOfEpoch } from './logRuns.ts';
import type { ServerLog } from './txnLogs.ts';
import type { Writes } from './writes.ts';

export class QuietSessions {
  readonly #writes: Writes;
  readonly #decisive: ReadonlySet<Zxid>;

  constructor(writes: Writes, logs: readonly ServerLog[], facts: EnsembleFacts) {
    this.#writes = writes;
    this.#decisive = new Set([...facts.winningZxids, ...findSnapCauses(facts, logs)]);
  }

  /**
   * Whether the latest transaction with this zxid is a quiet session transaction. That means that it opens or closes a
   * session, and did not delete ephemeral znodes, decide an election, force a SNAP or get rolled back.
   */
  has(zxid: Zxid): boolean {
    if (!this.#writes.labels.isSession(zxid) || this.#decisive.has(zxid)) return false;
    const { label, fate } = this.#writes.writeAt(zxid, Infinity);
    // A closed session's label has a path only if ephemeral znodes were deleted, which is a visible
    // effect.
    return label?.path === null && !(fate.kind === 'lost' && fate.isRolledBack);
  }
}

/**
 * Finds the transactions that forced a SNAP. If a learner's last zxid lies within the leader's
 * cached log, the only reason for a SNAP is that TRUNC cannot cross an epoch. The cause is then the
 * first transaction of the later epoch.
 */
const findSnapCauses = (
  { forcedSnaps }: EnsembleFacts,
  logs: readonly ServerLog[],
): readonly Zxid[] =>
  forcedSnaps.flatMap(({ learnerZxid, maxCommittedLog }) =>
    logs
      .flatMap(({ runs }) => runs.map(({ first }) => firstOfEpoch(first)))
      .filter((first) => epochOf(first) > epochOf(learnerZxid) && first <= maxCommittedLog)
      .sort((one, other) => Number(one - other))
      .slice(0, 1),
  );
