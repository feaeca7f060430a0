/** The rooms and films that `recordRelease.mjs` recorded open intact. Never change their data. */

import { expect, TabEnsemble, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBlankPage } from './helpers.mjs';
import { restoreProfile } from './profile.mjs';

const VERSIONS = {
  '9c77ebf': '1.7.0',
  '8be322d': '1.8.0',
  '966fe96': '1.9.0',
  '155b5f3': '1.10.0',
  '46e806b': '1.11.0',
  '7500b523': '1.12.0',
  '619d2a16': '2.0.0',
  '825ea8f9': '3.0.0',
  '0a9e814a': '3.0.0',
  '45c8cfa7': '3.1.0',
};
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

for (const [release, version] of Object.entries(VERSIONS)) {
  const data = join(import.meta.dirname, release, 'data');
  const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));

  test(`a room of ${version} (${release}) reopens from its url, and its third server catches up`, async ({
    context,
    tabkeeperUrl,
  }) => {
    const { fragment, profile } = recorded('room');
    await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
    const ensemble = await TabEnsemble.open(context, tabkeeperUrl + fragment, { ui: false });
    await soon(ensemble).toHaveZnode('/before', 'on all');
    await soon(ensemble).toHaveZnode('/release', version);
    await ensemble.close();
  });

  test(`a film of a failover in ${version} (${release})`, async ({ page, tabkeeperUrl }) => {
    await page.goto(`${tabkeeperUrl}inspect`);
    await page
      .locator('input[type=file]:not([webkitdirectory])')
      .first()
      .setInputFiles(join(data, 'test.film.gz'));
    await soon(page.getByRole('heading', { name: `a film of ${release}` })).toBeVisible();
    await soon(page.getByTestId('member')).toHaveCount(3);
    await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
      'data-sid',
      String(recorded('film').leader),
    );
  });
}
