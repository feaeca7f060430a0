/** Stores the grants that `grantRules.ts` decides on. */

import { applyGrant, decideGrant, promotionGrant } from './grantRules.ts';
import type { Ledger } from './ledger.ts';
import type { RosterView } from './rosterView.ts';

export class Grants {
  readonly #view: () => RosterView;
  readonly #ledger: Ledger;
  /** The seats whose grant is being stored. */
  readonly #pending = new Set<number>();
  #reconfigurationCount = 0;

  constructor(view: () => RosterView, ledger: Ledger) {
    this.#view = view;
    this.#ledger = ledger;
  }

  get isReconfiguring(): boolean {
    return this.#reconfigurationCount > 0;
  }

  isPending(sid: number): boolean {
    return this.#pending.has(sid);
  }

  /** Grants the seats that other tabs have applied for, if we may. */
  review(): void {
    const view = this.#view();
    for (const member of view.members) {
      const grant = decideGrant(view, member);
      if (grant === null || this.#pending.has(grant.sid)) continue;
      this.#pending.add(grant.sid);
      const isWanted = (): boolean => this.#view().members.some(({ tab }) => tab === member.tab);
      void this.#ledger
        .update((record) => applyGrant(record, grant), isWanted)
        .then(() => this.#pending.delete(grant.sid));
    }
  }

  /**
   * Runs a reconfiguration on the leader. First grants the new voters their seats. No other seat is
   * granted until the reconfiguration ends.
   */
  async whileReconfiguring<Result>(
    newVoters: readonly number[],
    reconfigure: () => Promise<Result>,
  ): Promise<Result> {
    this.#reconfigurationCount++;
    try {
      for (const sid of newVoters) this.#ledger.learn(promotionGrant(this.#view(), sid));
      return await reconfigure();
    } finally {
      this.#reconfigurationCount--;
      this.review();
    }
  }
}
