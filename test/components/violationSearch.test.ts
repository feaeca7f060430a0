/** The search for another run that causes a violation when a rule is turned off. */

import { expect, test } from 'vitest';
import type { ClientViolation } from '../../src/extras/lab/rules/clientViolation.ts';
import { RULES } from '../../src/extras/lab/rules/rules.ts';
import { ViolationSearch } from '../../src/extras/lab/pages/lab/rules/violationSearch.svelte.ts';
import { workerInPage } from './harness/playedLab.ts';

type Result = 'violation' | 'clean' | 'failed';

/** A Worker that gives these results in order, to runs without the rule and with it. */
const workerWith = (withoutRule: Result[], withRule: Result[]) =>
  workerInPage({
    findViolations({ setup }) {
      const result = (setup.withoutRule === null ? withRule : withoutRule).shift();
      if (result === 'violation') return [{} as ClientViolation];
      if (result === 'clean') return [];
      throw new Error('the servers have stopped');
    },
  });

test('a run is found only if it causes a violation without the rule and none with it', async () => {
  const [rule] = RULES;
  if (rule === undefined) throw new Error('there is no rule');
  const worker = workerWith(
    ['clean', 'failed', 'violation', 'violation', 'violation'],
    ['violation', 'failed', 'clean'],
  );
  const search = new ViolationSearch(() => worker);
  await new Promise((resolve) => search.search(rule, resolve));
  expect([search.triedCount, search.isSearching, search.error]).toEqual([5, false, null]);
});
