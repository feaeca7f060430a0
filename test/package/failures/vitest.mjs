/** Runs `cases.mjs` in Vitest, with `--globals`. */

import { Ensemble } from 'tabkeeper/testing';
import { createIn, listTests } from '../failures/cases.mjs';

const { beforeEach, describe, expect, test: base } = globalThis;

const test = base.extend({
  early: [
    async ({ task }, use) => {
      task.meta.checks = [];
      await use();
      for (const check of task.meta.checks.splice(0)) check();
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
      const { context, meta, result } = task;
      const atTeardown = {
        early: (check) => meta.checks.push(check),
        late: context.onTestFinished,
      };
      const attempt = result.retryCount;
      await run({ open: opener(context), expect, atTeardown, prepared, copy, attempt });
    });
  });
}
