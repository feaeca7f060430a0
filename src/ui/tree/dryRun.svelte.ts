/**
 * The two steps of a dialog that changes many nodes: a preview of the changes, and then exactly those. Any new input
 * discards the preview, so that nothing is done which the user has not seen.
 */

import type { LongWork } from '../scheduling/longWork.ts';
import { problemOf } from '../znodes/problemText.ts';
import { WorkState } from '../scheduling/work.svelte.ts';

export class DryRun<Plan> {
  readonly work = new WorkState();
  /** The changes to be made; null until a preview has found them. */
  plan: Plan | null = $state.raw(null);
  /** Why the last step failed, in words. */
  problem: string | null = $state(null);
  /** Numbers the inputs, so that the preview of an earlier one is dropped. */
  #inputCount = 0;
  #preparedCount = 0;

  /** Called after each change of the input. Discards the preview. */
  inputChanged(): void {
    this.#inputCount += 1;
    this.plan = null;
  }

  /** Runs a task that the preview needs, such as reading a file. Its error is shown unless a newer task has started. */
  async prepare(task: () => Promise<void>): Promise<void> {
    this.inputChanged();
    const prepared = ++this.#preparedCount;
    const problem = await problemOf(task);
    if (prepared === this.#preparedCount) this.problem = problem;
  }

  /** Finds the changes for the present input. */
  async preview(label: string, makePlan: (work: LongWork) => Promise<Plan>): Promise<void> {
    this.inputChanged();
    const input = this.#inputCount;
    let found: Plan | null = null;
    const problem = await problemOf(async () => {
      found = await this.work.run(label, null, makePlan);
    });
    if (input !== this.#inputCount) return;
    this.plan = found;
    this.problem = problem;
  }

  /** Makes the previewed changes. Resolves with whether all succeeded. After a failure a new preview is needed. */
  async carryOut(
    label: string,
    countOf: (plan: Plan) => number,
    task: (plan: Plan, work: LongWork) => Promise<void>,
  ): Promise<boolean> {
    const { plan } = this;
    if (plan === null) return false;
    this.problem = await problemOf(() =>
      this.work.run(label, countOf(plan), (work) => task(plan, work)),
    );
    if (this.problem !== null) this.inputChanged();
    return this.problem === null;
  }
}
