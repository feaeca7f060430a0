/** Runs `cases.mjs` in `node:test`. */

import { after, beforeEach, describe, test } from 'node:test';
import { Ensemble } from 'tabkeeper/testing';
import { createIn, listTests } from '../failures/cases.mjs';

// A test's own hooks are skipped after one of them throws.
const cleanUps = [];
after(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

const opener = (context) => async (path, options) => {
  const ensemble = await Ensemble.start({ test: context, ...options });
  cleanUps.push(() => ensemble.close());
  return createIn(ensemble, path, (cleanUp) => cleanUps.push(cleanUp));
};

for (const { title, run, before, group, copy } of listTests('node:test', import.meta.url)) {
  void describe(group, () => {
    let prepared;
    beforeEach(async (context) => {
      prepared = await before?.({ open: opener(context) });
    });
    void test(title, async (context) => {
      const atEnd = (check) => context.after(check);
      const atTeardown = { early: atEnd, late: atEnd };
      await run({ open: opener(context), atTeardown, prepared, copy });
    });
  });
}
