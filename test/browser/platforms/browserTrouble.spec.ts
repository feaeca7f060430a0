/** A browser that is too old, or whose storage stalls or is lost. All are imitated in Chromium. */

import type { Page } from '@playwright/test';
import { newLink, read, serving, write } from '../../../src/testing/playwright/tabs.ts';
import { expect, test } from '../harness/servers.ts';

test('an old browser is told so, and still gets the audience page', async ({ page, appUrl }) => {
  await page.addInitScript(() => Reflect.deleteProperty(Array.prototype, 'toSorted'));
  for (const path of ['', 'lab']) {
    await page.goto(appUrl + path);
    await expect(page.getByRole('alert')).toContainText(/too old.*iOS 16\.4/);
  }
  await page.goto(`${appUrl}${newLink(3).replace(/&control=[^&]*/, '')}&audience`);
  await expect(page.getByTestId('audience-state')).toBeVisible();
});

function loseStorage(): void {
  IDBFactory.prototype.open = IDBDatabase.prototype.transaction = () => {
    throw new DOMException(
      'Connection to Indexed Database server lost. Refresh the page to try again',
      'UnknownError',
    );
  };
}

async function writeToLostStorage(page: Page): Promise<void> {
  for (const worker of page.workers()) await worker.evaluate(loseStorage);
  await page.evaluate(
    () => void Promise.allSettled([globalThis.tabkeeper?.client.create('/b', '')]),
  );
}

/** The page asks for its host with HEAD, and loads its code with GET. */
const hideHost = (page: Page) =>
  page.route('**/assets/*', (route) =>
    route.request().method() === 'HEAD' ? route.abort() : route.continue(),
  );

test('lost storage does not reload a page whose host is unreachable', async ({ page, appUrl }) => {
  await page.goto(appUrl + newLink(1));
  await serving(page);
  await hideHost(page);
  await Promise.all([page.waitForEvent('requestfailed'), writeToLostStorage(page)]);
  await expect(page.getByText('lost the connection to its storage').first()).toBeVisible();
  expect(
    await page.evaluate(() => sessionStorage.getItem('tabkeeper/storageReloadedAt')),
  ).toBeNull();
});

test('lost storage reloads the page once, and after that is explained', async ({
  page,
  appUrl,
}) => {
  await page.goto(appUrl + newLink(1));
  await serving(page);
  await write(page, '/a', 'kept');
  await Promise.all([page.waitForEvent('load'), writeToLostStorage(page)]);
  await serving(page);
  expect(await read(page, '/a')).toBe('kept');
  await writeToLostStorage(page);
  await expect(page.getByText('lost the connection to its storage').first()).toBeVisible();
});

test('a start that waits for storage says so, until the storage answers', async ({
  page,
  context,
  appUrl,
}) => {
  await page.goto(appUrl + newLink(1));
  await serving(page);
  const blocker = await context.newPage();
  await blocker.goto(`${appUrl}health`);
  await blocker.evaluate(async () => {
    const name = (await indexedDB.databases()).find((each) => each.name?.endsWith('/1'))?.name;
    const opening = indexedDB.open(name ?? '');
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const records = opening.result.transaction('records').objectStore('records');
    const again = (): void => void (records.get('meta').onsuccess = again);
    again();
  });
  await page.reload();
  await expect(page.getByTestId('storage-stalled')).toContainText(
    'Waiting for the browser’s storage',
  );
  await expect(page.getByTestId('storage-stalled').getByRole('button')).toHaveText('Reload');
  await hideHost(page);
  await page.reload();
  await expect(page.getByTestId('storage-stalled')).toContainText('Do not reload');
  await expect(page.getByTestId('storage-stalled').getByRole('button')).toHaveCount(0);
  await blocker.close();
  await serving(page);
  await expect(page.getByTestId('storage-stalled')).toBeHidden();
});
