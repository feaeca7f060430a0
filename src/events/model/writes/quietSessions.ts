/** Tells the session transactions that mattered from those that views hide until they are asked for. Pure. */

import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import type { EnsembleFacts } from '../servers/ensembleFacts.ts';
import { findRun, firstOfEpoch } from './logRuns.ts';
import type { TxnLabels } from './txnLabels.ts';
import type { ServerLog } from './txnLogs.ts';

export class QuietSessions {
  readonly #labels: TxnLabels;
  readonly #logs: readonly ServerLog[];
  readonly #decisive: ReadonlySet<Zxid>;

  constructor(labels: TxnLabels, logs: readonly ServerLog[], facts: EnsembleFacts) {
    this.#labels = labels;
    this.#logs = logs;
    this.#decisive = new Set([...facts.winningZxids, ...findSnapCauses(facts, logs)]);
  }

  /** Whether it opens or closes a session, and did not delete ephemeral znodes, decide an election, force a SNAP or get rolled back. */
  has(zxid: Zxid): boolean {
    if (!this.#labels.isSession(zxid) || this.#decisive.has(zxid)) return false;
    // The end of a session has a path if it deletes ephemeral znodes.
    return this.#labels.find(zxid)?.path === null && !this.#wasRolledBack(zxid);
  }

  /** A wiped disk also loses transactions, but those stay committed elsewhere. */
  #wasRolledBack(zxid: Zxid): boolean {
    return (
      this.#logs.some(({ removed }) => findRun(removed, zxid) !== undefined) &&
      !this.#logs.some(
        ({ runs, committed }) => zxid <= committed && findRun(runs, zxid) !== undefined,
      )
    );
  }
}

/**
 * A learner whose last zxid lies within the leader's cached log gets a SNAP only because TRUNC cannot cross an epoch. The
 * first transaction of the later epoch is then the cause.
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
