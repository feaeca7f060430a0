/** Tests that fail on purpose after a client has written a secret, for `failedTest.spec.ts`. */

import { test, write } from '../../../src/testing/playwright/fixtures.ts';

for (const filmData of [false, true]) {
  test.describe(() => {
    test.use({ filmData });
    test(`filmData is ${filmData}`, async ({ openEnsemble }) => {
      const ensemble = await openEnsemble({ ui: false });
      const [tab] = await ensemble.followers();
      if (tab === undefined) throw new Error('nobody follows');
      await write(tab, '/lock', 'a secret');
      throw new Error('this test is meant to fail');
    });
  });
}
