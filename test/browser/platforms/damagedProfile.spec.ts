/**
 * Chromium deletes all databases in a damaged profile. The page must not mistake that for a new
 * room.
 */

import { chromium } from '@playwright/test';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { newLink } from '../../../src/testing/playwright/tabs.ts';
import { read, write } from '../harness/ensemble.ts';
import { openTab, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test('a page reports that the browser has deleted its databases', async ({
  appUrl,
  launchOptions,
}, testInfo) => {
  const profile = testInfo.outputPath('profile');
  const link = appUrl + newLink(1);
  const before = await chromium.launchPersistentContext(profile, launchOptions);
  const page = await openTab(before, link);
  await serving(page);
  await write(page, '/kept', 'x');
  await before.close();

  const databases = join(profile, 'Default/IndexedDB');
  const [folder = ''] = (await readdir(databases)).filter((name) => name.endsWith('.leveldb'));
  const [manifest = ''] = (await readdir(join(databases, folder))).filter((name) =>
    name.startsWith('MANIFEST'),
  );
  const file = await open(join(databases, folder, manifest), 'r+');
  await file.write(Buffer.from('garbage'), 0, 7, 8);
  await file.close();

  const after = await chromium.launchPersistentContext(profile, launchOptions);
  const again = await openTab(after, link);
  await serving(again);
  expect(await read(again, '/kept')).toBeNull();
  await again.getByTestId('tab-events').click();
  await expect(
    again.getByTestId('reason').filter({ hasText: 'and deleted them' }).first(),
  ).toContainText('the data of this browser’s servers is lost');
  await after.close();
});
