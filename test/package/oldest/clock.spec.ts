/** Runs on the oldest Playwright that the package supports, because the fixtures depend on a private part of its clock. */

import { expect, test } from 'tabkeeper/playwright';

const FAKE_TIME = new Date('2001-02-03T10:00:00Z');
const readYear = (): number => new Date().getUTCFullYear();

for (const when of ['before', 'after']) {
  test(`a clock that is fixed ${when} the room opens leaves its tabs alone`, async ({
    page,
    openEnsemble,
  }) => {
    if (when === 'before') await page.clock.setFixedTime(FAKE_TIME);
    const ensemble = await openEnsemble({ servers: 1, ui: false });
    if (when === 'after') await page.clock.setFixedTime(FAKE_TIME);
    expect(await ensemble.tab(1).evaluate(readYear)).toBe(readYear());
    expect(await page.evaluate(readYear)).toBe(2001);
  });
}
