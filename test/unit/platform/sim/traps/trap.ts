/** A trap is a regression scenario for a bug that ZooKeeper has had or could have. */

import { assert, test } from 'vitest';
import { MUTANTS } from '../../../../sim/mutants/mutants.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** The names of the mutants that make this test fail. */
    mutants?: readonly string[];
  }
}

/**
 * Defines a test that must fail under each of the named mutants (`test/sim/mutants/mutants.ts`).
 * `npm run suite -- mutants` checks that it does.
 */
export function trap(
  title: string,
  mutants: readonly string[],
  play: () => Promise<void> | void,
): void {
  test(title, async ({ task }) => {
    task.meta.mutants = mutants;
    for (const name of mutants) {
      assert(
        MUTANTS.some((mutant) => mutant.name === name),
        `there is a mutant "${name}"`,
      );
    }
    await play();
  });
}
