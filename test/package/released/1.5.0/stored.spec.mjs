/** What release 98e86ce stored opens intact. Never change its data. */

import { expect, openTab, read, serving, test } from 'tabkeeper/playwright';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBlankPage } from '../helpers.mjs';
import { restoreProfile } from '../profile.mjs';

const data = join(import.meta.dirname, 'data');
const recorded = (name) => JSON.parse(readFileSync(join(data, `${name}.json`), 'utf8'));
const soon = expect.configure({ timeout: 45_000 });

test.describe.configure({ timeout: 180_000 });

test('a room keeps its data and its slow motion', async ({ context, tabkeeperUrl }) => {
  const { fragment, profile } = recorded('room');
  await (await openBlankPage(context, tabkeeperUrl)).evaluate(restoreProfile, profile);
  const url = tabkeeperUrl + fragment;
  for (const tab of [await openTab(context, url), await openTab(context, url)]) {
    await serving(tab, { timeout: 90_000 });
    expect(await read(tab, '/release')).toBe('1.5.0');
    await soon(tab.getByTestId('slow-motion')).toBeChecked();
  }
});

test('a film with a slowed and a held client', async ({ page, tabkeeperUrl }) => {
  await page.goto(`${tabkeeperUrl}inspect`);
  await page
    .locator('input[type=file]:not([webkitdirectory])')
    .first()
    .setInputFiles(join(data, 'test.film.gz'));
  await soon(page.getByRole('heading', { name: 'a film of 98e86ce' })).toBeVisible();
  await soon(page.getByTestId('member')).toHaveCount(3);
  await soon(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
    'data-sid',
    String(recorded('film').leader),
  );
});
