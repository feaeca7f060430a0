/** What release 507b058 stored opens intact. Never change its data. */

import { expect, openTab, read, serving, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { openBlankPage } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';
import { startSharedServer } from './sharedServer.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

test('a host’s two disks form a quorum, and remember the address of the guest’s seat', async ({
  context,
}) => {
  const { fragment, guestOrigin, profile } = recorded('room');
  const { appUrl, stop } = await startSharedServer(program);
  try {
    await (await openBlankPage(context, appUrl)).evaluate(restoreProfile, profile);
    const url = appUrl + fragment;
    const tabs = [await openTab(context, url), await openTab(context, url)];
    for (const tab of tabs) {
      await serving(tab);
      expect(await read(tab, '/release')).toBe('1.4.0');
    }
    await soon(tabs[0].locator('body')).toContainText(guestOrigin);
  } finally {
    await stop();
  }
});

test('a film with accepted epochs', async ({ page, tabkeeperUrl }) => {
  await page.goto(`${tabkeeperUrl}inspect`);
  await page
    .locator('input[type=file]:not([webkitdirectory])')
    .first()
    .setInputFiles(join(data, 'test.film.gz'));
  await soon(page.getByRole('heading', { name: 'a film of 507b058' })).toBeVisible();
  await soon(page.getByTestId('member')).toHaveCount(3);
  await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
    'data-sid',
    String(recorded('film').leader),
  );
});
