/** The error that the Data tab shows. */

import { problemOf } from '../../../views/znodes/problemText.ts';

export class Problems {
  /** Why the user's last action failed. */
  ofAction: string | null = $state(null);
  /** Why the tree could not be read. */
  ofRead: string | null = $state(null);

  get shown(): string | null {
    return this.ofAction ?? this.ofRead;
  }

  /** Runs an action of the user, and resolves with whether it succeeded. */
  async attempt(action: () => Promise<void>): Promise<boolean> {
    this.ofAction = await problemOf(action);
    return this.ofAction === null;
  }

  clear(): void {
    this.ofAction = this.ofRead = null;
  }
}
