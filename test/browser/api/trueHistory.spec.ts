/** The printed history of random clients under random faults can have happened, also in tabs. The unit tests run more seeds in Node. */

import { expect, test } from '../../../src/testing/playwright/fixtures.ts';
import { sampleSize, TEST_SEED } from '../../unit/seed.ts';
import { runRandomClients } from '../../unit/testing/history/randomClients.ts';
import { replayReport } from '../../unit/testing/history/replayReport.ts';
import { built } from '../harness/built.ts';
import { readHistory } from '../harness/history.ts';

test.use({ tabkeeperApp: built('app') });

for (let seed = TEST_SEED; seed < TEST_SEED + sampleSize(3, 20); seed++) {
  test(`the history of seed ${seed} can have happened`, async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({ servers: 3, ui: false });
    await runRandomClients(ensemble, seed);
    const history = await readHistory(ensemble);
    expect(replayReport(history), history).toEqual([]);
  });
}

test('a burst of a page’s writes is printed, or counted as unrecorded', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  await (await ensemble.connect()).create('/start');
  await ensemble.tab(1).evaluate(async () => {
    const paths = Array.from({ length: 3_000 }, (_, at) => `/page-${at}`);
    await Promise.all(paths.map(async (path) => globalThis.tabkeeper?.client.create(path)));
  });
  await expect(async () => {
    const history = await readHistory(ensemble);
    const printedCount = history.match(/create \/page-/g)?.length ?? 0;
    const unrecordedCount = Number(/at least (\d+) unrecorded/.exec(history)?.[1] ?? 0);
    expect(printedCount + unrecordedCount, history).toBe(3_000);
  }).toPass({ timeout: 30_000 });
});
