/** The front page's list of rooms, and Delete…, which is the only way to remove a room's data and secret. */

import type { Locator, Page } from '@playwright/test';
import { freeze, thaw } from '../../../src/testing/playwright/frozenTab.ts';
import { openSingleServer, read, ready, write } from '../harness/ensemble.ts';
import {
  closeTab,
  newLink,
  openTab,
  openWithoutViews,
  readLink,
  seated,
  serving,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const SECRET = /&control=[\w-]+/;

/** The names of the databases, and the keys of the rooms' database and of `localStorage`. */
const listStored = (page: Page): Promise<string> =>
  page.evaluate(async () => {
    const opening = indexedDB.open('tabkeeper');
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const keys = opening.result.transaction('records').objectStore('records').getAllKeys();
    await new Promise((resolve) => (keys.onsuccess = resolve));
    opening.result.close();
    return JSON.stringify([await indexedDB.databases(), keys.result, Object.keys(localStorage)]);
  });

const readRoomId = (url: string): string => /room=([^&]+)/.exec(url)?.[1] ?? 'no room';

/** Opens the dialog for the newest room. */
async function askToDelete(page: Page, appUrl: string): Promise<Locator> {
  await page.goto(appUrl);
  await page.getByRole('button', { name: 'Delete room' }).first().click();
  return page.getByRole('dialog');
}

async function restore(tab: Page, backup: string): Promise<void> {
  await tab.getByTestId('storage-menu').click();
  await tab.getByTestId('restore').click();
  await tab.getByTestId('restore-files').setInputFiles(backup);
  await Promise.all([tab.waitForEvent('load'), tab.getByTestId('restore-new-room').click()]);
  await ready(tab);
}

test('shows eight rooms, and the rest on request', async ({ page, appUrl }) => {
  await page.goto(appUrl);
  const links = Array.from({ length: 9 }, () => appUrl + newLink(1));
  await page.evaluate((urls) => {
    const rooms = urls.map((url, lastVisitedMs) => ({ url, lastVisitedMs }));
    localStorage.setItem('tabkeeper.rooms', JSON.stringify({ version: 1, rooms }));
  }, links);
  await page.reload();
  const shown = page.getByTestId('recent-rooms').getByRole('link');
  await expect(shown).toHaveCount(8);
  await page.getByRole('button', { name: 'Show all 9' }).click();
  await shown.nth(8).click();
  await seated(page);
  expect(await readLink(page)).toBe(links[0]);
});

for (const hasLocks of [true, false]) {
  test.describe(hasLocks ? 'with Web Locks' : 'without Web Locks, as on plain HTTP', () => {
    test.beforeEach(async ({ context }) => {
      if (!hasLocks)
        await context.addInitScript(() => Reflect.deleteProperty(Navigator.prototype, 'locks'));
    });

    test('deletes a room’s data and secret after a question, but not while a tab runs it', async ({
      context,
      page,
      appUrl,
    }) => {
      const link = appUrl + newLink(1);
      const tab = await openTab(context, link);
      await serving(tab);
      await write(tab, '/kept', 'yes');
      const dialog = await askToDelete(page, appUrl);
      await expect(dialog).toContainText('the seat of server 1');
      await dialog.getByRole('button', { name: 'Delete' }).click();
      await expect(dialog).toContainText('is open in a tab');
      expect(await read(tab, '/kept')).toBe('yes');

      await closeTab(tab);
      await dialog.getByRole('button', { name: 'Delete' }).click();
      await expect(page.getByTestId('recent-rooms')).toHaveCount(0);
      await expect.poll(() => listStored(page)).not.toContain(readRoomId(link));
      await page.goto(link.replace(SECRET, ''));
      await expect(page.getByText('This address only lets you watch')).toBeVisible();
    });

    test('keeps the room of a tab that does not answer, and lets another tab join it', async ({
      context,
      page,
      appUrl,
    }) => {
      const link = appUrl + newLink(1);
      const tab = await openWithoutViews(context, link);
      await serving(tab);
      await write(tab, '/kept', 'yes');
      await freeze(tab);
      const dialog = await askToDelete(page, appUrl);
      await dialog.getByRole('button', { name: 'Delete' }).click();
      await expect(dialog).toContainText(hasLocks ? 'is open in a tab' : 'does not answer');
      await dialog.getByRole('button', { name: 'Cancel' }).click();
      const second = await openWithoutViews(context, `${link}&observer`);
      await seated(second);
      await thaw(tab);

      await closeTab(second);
      await tab.reload();
      await serving(tab);
      expect(await read(tab, '/kept')).toBe('yes');
    });

    test('deletes the room of a page that was left for the back-forward cache', async ({
      context,
      page,
      appUrl,
    }) => {
      const link = appUrl + newLink(1);
      const tab = await openWithoutViews(context, link);
      await serving(tab);
      await tab.evaluate(() => dispatchEvent(new PageTransitionEvent('pagehide')));
      const dialog = await askToDelete(page, appUrl);
      await dialog.getByRole('button', { name: 'Delete' }).click();
      await expect(dialog).toBeHidden();
      expect(await listStored(page)).not.toContain(`tabkeeper/${readRoomId(link)}/1`);
    });
  });
}

test('names a room’s first znodes in the dialog only, and says that a room is a restored copy', async ({
  context,
  page,
  appUrl,
}) => {
  const tab = await openSingleServer(context, appUrl);
  for (const path of ['/orders', '/billing', '/stock', '/app']) await write(tab, path, '');
  const shown =
    'Top-level znodes when this browser last saw it: /app, /billing, /orders and 1 more';
  await expect(async () => {
    await expect(await askToDelete(page, appUrl)).toContainText(shown, { timeout: 2_000 });
  }).toPass();
  const list = page.getByTestId('recent-rooms');
  await expect(list).not.toContainText(/app|Restored/);
  await expect(page.getByRole('dialog')).not.toContainText('restored');

  await tab.getByTestId('tab-storage').click();
  const downloading = tab.waitForEvent('download');
  await tab.getByTestId('download-zip').click();
  const backup = test.info().outputPath('backup.zip');
  await (await downloading).saveAs(backup);
  await restore(tab, backup);

  await expect(await askToDelete(page, appUrl)).toContainText('It is a restored copy');
  await expect(list.getByRole('link', { includeHidden: true })).toHaveText([
    /Restored copy/,
    /^(?!.*Restored)/s,
  ]);
});

test('lists a room with its link although localStorage is full', async ({ context, appUrl }) => {
  await context.addInitScript(() => {
    const { setItem } = Storage.prototype;
    Storage.prototype.setItem = function (key, value) {
      if (this === localStorage) throw new DOMException('Full.', 'QuotaExceededError');
      setItem.call(this, key, value);
    };
  });
  const link = appUrl + newLink(1);
  const tab = await openWithoutViews(context, link);
  await serving(tab);
  await write(tab, '/kept', 'yes');
  await tab.goto(appUrl);
  await tab.getByTestId('recent-rooms').getByRole('link').click();
  await serving(tab);
  expect([await readLink(tab), await read(tab, '/kept')]).toEqual([link, 'yes']);
});

test('deletes data that has no link', async ({ context, appUrl }) => {
  const link = appUrl + newLink(1);
  const tab = await openTab(context, link);
  await serving(tab);
  await tab.goto(`${appUrl}docs.html`);
  await tab.evaluate(async (room) => {
    localStorage.clear();
    const opening = indexedDB.open('tabkeeper');
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const transaction = opening.result.transaction('records', 'readwrite');
    transaction.objectStore('records').delete(`link.1/${room}`);
    await new Promise((resolve) => (transaction.oncomplete = resolve));
  }, readRoomId(link));
  await tab.goto(appUrl);
  await expect(tab.getByTestId('recent-rooms')).toContainText('Data without a link');
  await tab.getByRole('button', { name: 'Delete room' }).click();
  await tab.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
  await expect(tab.getByTestId('recent-rooms')).toHaveCount(0);
  expect(await listStored(tab)).not.toContain(readRoomId(link));
});

test('Delete… calls a room empty only if it was empty when it was left', async ({
  page,
  appUrl,
}) => {
  const link = appUrl + newLink(1);
  const visit = async (): Promise<void> => {
    await page.goto(link);
    await ready(page);
    await expect.poll(() => listStored(page)).toContain('summary.1');
    await expect.poll(() => listStored(page)).not.toContain('outdated.1');
  };
  await visit();
  await expect(await askToDelete(page, appUrl)).toContainText('it had no znodes');

  await visit();
  await page.evaluate(async () => {
    // The page is left before it can store another summary.
    indexedDB.open = () => new EventTarget() as IDBOpenDBRequest;
    await globalThis.tabkeeper?.client.create('/new', 'x');
  });
  const dialog = await askToDelete(page, appUrl);
  await expect(dialog).toContainText('cannot be undone');
  await expect(dialog).not.toContainText('no znodes');
});
