/** The first test fails on purpose, for `failedTest.spec.ts`. The second must not suffer from its matcher. */

import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

test.use({ ensembleOptions: { servers: 1, ui: false, shared: true } });

test('forgets an await', async ({ openEnsemble }) => {
  void expect(await openEnsemble()).toHaveZnode('/never');
});

test('leaves the loser of a race behind', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble();
  await Promise.race([expect(ensemble).toHaveLeader(), expect(ensemble).toHaveZnode('/never')]);
});
