/** The rooms and films that `recordRelease.mjs` recorded open intact. Never change their data. */

import { expect, TabEnsemble, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBlankPage } from './helpers.mjs';
import { restoreProfile } from './profile.mjs';
import { COMMITS } from './releases.mjs';

const releases = Object.keys(COMMITS);
/** Earlier releases were recorded in other ways, and have their own specs. */
const FIRST_RECORDED = '1.7.0';
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

for (const release of releases.slice(releases.indexOf(FIRST_RECORDED))) {
  const [version] = release.split('-');
  const data = join(import.meta.dirname, release, 'data');
  const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));

  test(`a room of ${release} reopens from its url, and its third server catches up`, async ({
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

  test(`a film of a failover in ${release}`, async ({ page, tabkeeperUrl }) => {
    await page.goto(`${tabkeeperUrl}inspect`);
    await page
      .locator('input[type=file]:not([webkitdirectory])')
      .first()
      .setInputFiles(join(data, 'test.film.gz'));
    await soon(page.getByRole('heading', { name: `a film of ${COMMITS[release]}` })).toBeVisible();
    await soon(page.getByTestId('member')).toHaveCount(3);
    await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
      'data-sid',
      String(recorded('film').leader),
    );
  });
}
