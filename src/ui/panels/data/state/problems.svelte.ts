/** The error that the Data tab shows. */

import { findProblem, type Problem } from '../subtree/problem.ts';

export class Problems {
  /** Why the user's last action failed. */
  ofAction: Problem | null = $state.raw(null);
  /** Why the tree could not be read. */
  ofRead: string | null = $state(null);

  get shown(): string | null {
    return this.ofAction?.text ?? this.ofRead;
  }

  /** Runs an action of the user, and resolves with whether it succeeded. */
  async attempt(action: () => Promise<void>): Promise<boolean> {
    this.ofAction = await findProblem(action);
    return this.ofAction === null;
  }

  clear(): void {
    this.ofAction = this.ofRead = null;
  }
}
