/** Browsers lose single databases and files. The page names the cause, and offers only what helps. */

import { type BrowserContext, chromium, type Page } from '@playwright/test';
import { unzipSync } from 'fflate';
import { open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { read, write } from '../harness/ensemble.ts';
import { openTab, openWithoutViews, seated, serving, status } from '../harness/room.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test as base } from '../harness/servers.ts';

interface Profile {
  /** Has the files of its IndexedDB. */
  readonly folder: string;
  /** The room's address. It has three voters, and the znode `/kept`. */
  readonly url: string;
  launch(): Promise<BrowserContext>;
}

const LARGE_BYTES = 200_000;

/** A browser that has run a room, and is closed. */
const test = base.extend<{ profile: Profile }>({
  profile: async ({ appUrl, launchOptions }, use, testInfo) => {
    const root = testInfo.outputPath('profile');
    let context = await chromium.launchPersistentContext(root, launchOptions);
    const first = await openTab(context, `${appUrl}#new`);
    await seated(first);
    const url = first.url();
    const tabs = [
      first,
      await openWithoutViews(context, url),
      await openWithoutViews(context, url),
    ];
    for (const tab of tabs) await serving(tab);
    await first.evaluate(async (length) => {
      // Random, or Chromium would compress it, and need no file for it.
      const value = Uint8Array.from({ length }, () => Math.random() * 256);
      await tabkeeper?.client.create('/large', value);
    }, LARGE_BYTES);
    await write(first, '/kept', 'yes');
    for (const tab of tabs) expect(await read(tab, '/kept')).toBe('yes');
    await context.close();
    await use({
      folder: join(root, 'Default/IndexedDB'),
      url,
      launch: async () => (context = await chromium.launchPersistentContext(root, launchOptions)),
    });
    await context.close();
  },
});

const damage = (page: Page) => page.getByTestId('storage-damaged');

async function listFiles(folder: string): Promise<readonly string[]> {
  const paths = (await readdir(folder, { recursive: true })).map((name) => join(folder, name));
  const stats = await Promise.all(paths.map((path) => stat(path)));
  return paths.filter((_, index) => stats[index]?.isFile());
}

const loseRecord = (page: Page) =>
  page.evaluate(
    () => new Promise((resolve) => (indexedDB.deleteDatabase('tabkeeper').onsuccess = resolve)),
  );

/** Removes the file of `/large` from one server's disk. */
const loseLargeValue = async ({ folder }: Profile): Promise<void> =>
  rm((await listFiles(folder)).find((path) => path.includes('.blob')) ?? '');

test('a room says that the browser has deleted its databases, also if the front page found out', async ({
  appUrl,
  profile,
}) => {
  const manifest = (await listFiles(profile.folder)).find((path) => path.includes('MANIFEST'));
  const file = await open(manifest ?? '', 'r+');
  await file.write(Buffer.from('garbage'), 0, 7, 8);
  await file.close();

  const page = await openTab(await profile.launch(), appUrl);
  await expect.poll(() => page.evaluate(async () => (await indexedDB.databases()).length)).toBe(1);
  await page.goto('about:blank');
  await page.goto(profile.url);
  await expect(damage(page)).toContainText(
    'found its storage damaged, and deleted this room’s data',
  );
  await expect(page.getByTestId('unknown-room')).toHaveCount(0);
  await page.reload();
  await expect(damage(page)).toHaveAttribute('data-kind', 'deleted');
});

test('intact disks whose record is lost open as a new room, and do not vote in the old one @gate', async ({
  appUrl,
  profile,
}) => {
  const page = await openTab(await profile.launch(), `${appUrl}icon.svg`);
  await loseRecord(page);
  await page.goto(profile.url);
  await expect(page.getByTestId('waiting')).toContainText('has lost its record of this room');
  await expect(page.getByTestId('unknown-room')).toHaveCount(0);
  await checkView(page, 'lost-record');

  await page.getByTestId('open-stranded-data').click();
  await serving(page);
  expect(page.url()).not.toBe(profile.url);
  expect(await read(page, '/kept')).toBe('yes');
  await expect(page.getByTestId('tree')).toBeVisible();
  await expect(damage(page)).toHaveCount(0);
});

test('a server that has lost the file of a large value offers only a wipe, and then rejoins', async ({
  profile,
}) => {
  await loseLargeValue(profile);
  const context = await profile.launch();
  const tabs: Page[] = [];
  while (tabs.length < 3) {
    tabs.push(await openTab(context, profile.url));
    await seated(tabs.at(-1) as Page);
  }
  const findStopped = async () =>
    (await Promise.all(tabs.map(status))).findIndex(({ stopped }) => stopped !== null);
  await expect.poll(findStopped).not.toBe(-1);
  const page = tabs[await findStopped()] as Page;
  await page.bringToFront();

  const notice = page.getByRole('alert').filter({ hasText: 'has lost a file' });
  await expect(notice).toBeVisible();
  await expect(notice.getByRole('button', { name: /Start it again|Reload/ })).toHaveCount(0);
  await notice.getByRole('button', { name: 'Wipe it and rejoin' }).click();
  await serving(page);
  await expect(async () => expect(await read(page, '/kept')).toBe('yes')).toPass();
});

test('Download and a new room skip a disk that has lost a file, and name it', async ({
  appUrl,
  profile,
}) => {
  await loseLargeValue(profile);
  const skipped = /Server \d’s disk is damaged and was skipped/;
  const page = await openTab(await profile.launch(), profile.url);
  await seated(page);
  await page.getByTestId('tab-storage').click();
  const downloading = page.waitForEvent('download');
  await page.getByTestId('download-zip').click();
  await expect(page.getByTestId('storage-outcome')).toContainText(skipped);
  const files = unzipSync(await readFile(await (await downloading).path()));
  expect(Buffer.concat(Object.values(files)).includes('/kept')).toBe(true);
  await expect(page.getByTestId('download-own')).toHaveCount(0);
  await checkView(page, 'skipped-disk');

  await page.goto(`${appUrl}icon.svg`);
  await loseRecord(page);
  await page.goto(profile.url);
  await page.getByTestId('open-stranded-data').click();
  await expect(damage(page)).toContainText(skipped);
  await page.getByRole('button', { name: 'Continue anyway' }).click();
  await serving(page);
  expect(await read(page, '/kept')).toBe('yes');
});

test('Download names the cause if every disk has lost a file', async ({ profile }) => {
  for (const path of await listFiles(profile.folder)) if (path.includes('.blob')) await rm(path);
  const page = await openTab(await profile.launch(), profile.url);
  await seated(page);
  await page.getByTestId('tab-storage').click();
  await page.getByTestId('download-zip').click();
  await expect(page.getByTestId('storage-problem')).toContainText('The browser has lost a file');
});
