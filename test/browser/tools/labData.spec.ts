/**
 * The lab can start with real servers' data, from a room's tabs or from a directory dropped on the
 * inspector.
 */

import type { Page } from '@playwright/test';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { openRoom, write } from '../harness/ensemble.ts';
import { showOpenDialog } from '../harness/lab.ts';
import { expect, test } from '../harness/servers.ts';

const APACHE_DATA = 'test/golden/disk/trunc-only/before/version-2';

/** Opens the lab in a new tab and waits for a leader. */
async function openLab(from: Page): Promise<Page> {
  const opening = from.context().waitForEvent('page');
  await from.getByTestId('open-in-lab').click();
  const lab = await opening;
  await expect(lab.getByTestId('crash-leader')).toBeVisible();
  await lab.getByTestId('play').click();
  return lab;
}

test('the lab opens with the data of a room', async ({ context, appUrl }) => {
  const { pages } = await openRoom(context, appUrl);
  const [page] = pages as [Page];
  await write(page, '/from-the-room', 'here');
  await page.bringToFront();
  await page.getByTestId('tab-storage').click();
  await page.getByTestId('storage-menu').click();
  await page.getByTestId('try-in-lab').click();
  await expect(page.getByTestId('taken-data')).toContainText('the data of servers 1, 2, and 3');
  const lab = await openLab(page);
  const row = lab.getByTestId('server-data').getByRole('row', { name: '/from-the-room' });
  await expect(row).toHaveText(/\/from-the-room\s*here\s*here\s*here/);
  await page.close();
  await lab.reload();
  await expect(row).toContainText('here');
});

test('the lab’s servers start from an Apache ZooKeeper data directory or from a file', async ({
  page,
  appUrl,
}, testInfo) => {
  await page.goto(`${appUrl}inspect`);
  const files = readdirSync(APACHE_DATA).map((name) => join(APACHE_DATA, name));
  await page.getByTestId('inspect-files').setInputFiles(files);
  await page.getByTestId('try-in-lab').click();
  await expect(page.getByTestId('taken-data')).toContainText('servers 2 and 3 without data');
  const lab = await openLab(page);
  await lab.getByTestId('share-run').click();
  await expect(lab.getByTestId('has-data')).toBeVisible();
  const downloading = lab.waitForEvent('download');
  await lab.getByTestId('save-run').click();
  const file = testInfo.outputPath('run.zip');
  await (await downloading).saveAs(file);
  await page.close();

  const other = await lab.context().newPage();
  await other.goto(`${appUrl}lab`);
  await showOpenDialog(other);
  await other.getByTestId('run-file').setInputFiles(file);
  await expect(other.getByTestId('run')).toContainText('start 2 3');
  await expect(other.getByTestId('crash-leader')).toBeVisible();
});
