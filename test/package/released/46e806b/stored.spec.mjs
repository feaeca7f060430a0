/** What release 46e806b stored opens intact. `../recordRelease.mjs` wrote the files in `data`. Do not adapt this test. */

import { expect, TabEnsemble, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBlankPage } from '../11b265f/helpers.mjs';
import { restoreProfile } from '../profile.mjs';

const data = join(import.meta.dirname, 'data');
const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

test('a room reopens from its url, and its third server catches up', async ({
  context,
  tabkeeperUrl,
}) => {
  const { fragment, profile } = recorded('room');
  await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
  const ensemble = await TabEnsemble.open(context, tabkeeperUrl + fragment, { ui: false });
  await soon(ensemble).toHaveZnode('/before', 'on all');
  await soon(ensemble).toHaveZnode('/release', '1.11.0');
  await ensemble.close();
});

test('a film of a failover', async ({ page, tabkeeperUrl }) => {
  await page.goto(`${tabkeeperUrl}inspect`);
  await page
    .locator('input[type=file]:not([webkitdirectory])')
    .first()
    .setInputFiles(join(data, 'test.film.gz'));
  await soon(page.getByRole('heading', { name: 'a film of 46e806b' })).toBeVisible();
  await soon(page.getByTestId('member')).toHaveCount(3);
  await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
    'data-sid',
    String(recorded('film').leader),
  );
});
