/** Runs `cases.mjs` in Vitest, with `--globals`. */

import { Ensemble } from 'tabkeeper/testing';
import { createIn, listTests } from '../failures/cases.mjs';

const { beforeEach, describe, expect, test: base } = globalThis;

// Not in `task.meta`, which Vitest sends to its reporter: with a function in it, the results of earlier tests get lost.
const earlyChecks = [];

const test = base.extend({
  early: [
    async ({ task: _task }, use) => {
      await use();
      for (const check of earlyChecks.splice(0)) check();
    },
    { auto: true },
  ],
});

const opener = (context) => async (path, options) => {
  const ensemble = await Ensemble.start({ test: context, ...options });
  context.onTestFinished(() => ensemble.close());
  return createIn(ensemble, path, context.onTestFinished);
};

for (const each of listTests('vitest', import.meta.url)) {
  const { title, run, before, group, copy, retries = 0, timeoutMs } = each;
  describe(group, () => {
    let prepared;
    beforeEach(async ({ task }) => {
      prepared = await before?.({ open: opener(task.context) });
    });
    test(title, { retry: retries, timeout: timeoutMs?.vitest ?? 60_000 }, async ({ task }) => {
      const { context, result } = task;
      const atTeardown = {
        early: (check) => earlyChecks.push(check),
        late: context.onTestFinished,
      };
      const attempt = result.retryCount;
      await run({ open: opener(context), expect, atTeardown, prepared, copy, attempt });
    });
  });
}
