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
