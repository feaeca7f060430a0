/** A backup has every acknowledged write that the browser stores, whichever server's tab saves it, also if a log is damaged. */

import { readFileSync } from 'node:fs';
import { unzipSync } from 'fflate';
import { damageLog } from '../harness/damageLog.ts';
import { read, servesWithout, write } from '../harness/ensemble.ts';
import {
  closeTab,
  newLink,
  openTab,
  openWithoutViews,
  seated,
  serving,
  status,
} from '../harness/room.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

test(
  'a reopened room saves the newest disk, also if its only server has missed writes',
  { tag: ['@durability', '@gate'] },
  async ({ context, appUrl }) => {
    const url = appUrl + newLink(3);
    const first = await openWithoutViews(context, url);
    await seated(first);
    expect((await status(first)).sid).toBe(1);
    const others = [
      await openWithoutViews(context, url),
      await openWithoutViews(context, url),
    ] as const;
    for (const tab of [first, ...others]) await serving(tab);
    await write(first, '/early', 'x');
    await closeTab(first);
    for (const tab of others) await servesWithout(tab, 1);
    await write(others[0], '/late', 'x');
    for (const tab of others) await closeTab(tab);

    const page = await openTab(context, url);
    await expect(page.getByTestId('my-sid')).toContainText('1');
    await page.getByTestId('tab-storage').click();
    const downloading = page.waitForEvent('download');
    await page.getByTestId('download-zip').click();
    const download = await downloading;
    const files = unzipSync(readFileSync(await download.path()));
    expect(Buffer.concat(Object.values(files)).includes('/late')).toBe(true);
    expect(download.suggestedFilename()).toMatch(/^server-[23]-0x[0-9a-f]+\.zip$/);
    const outcome = page.getByTestId('storage-outcome');
    await expect(outcome).toContainText(/server [23]’s disk, the newest in this browser/);
    await expect(outcome).not.toContainText('Other browsers');
  },
);

test('a serving server with a damaged log saves a backup that Restore accepts', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(1));
  await serving(page);
  await write(page, '/early', 'x');
  await write(page, '/late', 'x');
  await page.getByTestId('tab-storage').click();
  const outcome = page.getByTestId('storage-outcome');
  await page.getByTestId('download-zip').click();
  await expect(outcome).toContainText('Unzip it to get a dataDir');
  await expect(outcome).not.toContainText('Restore will refuse');

  await damageLog(page, '/early');
  await write(page, '/last', 'x');
  const downloading = page.waitForEvent('download');
  await page.getByTestId('download-zip').click();
  await expect(outcome).toContainText('It has a new snapshot of the whole tree, but no history');
  await expect(outcome).not.toContainText('Restore will refuse');
  await checkView(page, 'damaged-backup');

  await page.getByTestId('storage-menu').click();
  await page.getByTestId('restore').click();
  await page.getByTestId('restore-files').setInputFiles(await (await downloading).path());
  await Promise.all([page.waitForEvent('load'), page.getByTestId('restore-new-room').click()]);
  await serving(page);
  for (const path of ['/early', '/late', '/last']) expect(await read(page, path)).toBe('x');
});
