/**
 * The history view: going back in time, seeing who changed what, comparing two moments and
 * following new writes.
 */

import type { Page } from '@playwright/test';
import { newLink } from '../../../src/testing/playwright/tabs.ts';
import { expectAccessible } from '../harness/axe.ts';
import { openAtFollower, openSingleServer, write } from '../harness/ensemble.ts';
import { expectProgress, holdAnswers, stopHolding } from '../harness/heldWorkers.ts';
import { status } from '../harness/room.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { shareRoom } from '../harness/sharedRoom.ts';

const set = (page: Page, path: string, text: string): Promise<unknown> =>
  page.evaluate(([at, data]) => globalThis.tabkeeper?.client.setData(at, data), [
    path,
    text,
  ] as const);

const remove = (page: Page, path: string): Promise<unknown> =>
  page.evaluate((at) => globalThis.tabkeeper?.client.delete(at), path);

async function clickHistory(page: Page): Promise<void> {
  await page.getByTestId('tab-storage').click();
  await page.getByTestId('open-history').click();
}

async function expectRange(page: Page, text: string): Promise<void> {
  await page.getByTestId('tab-past-log').click();
  await expect(page.getByTestId('history-range')).toContainText(text);
  await page.getByTestId('tab-past-data').click();
}

/** Opens the history, which starts at the latest committed transaction. */
async function openHistory(page: Page): Promise<void> {
  await page.bringToFront();
  await clickHistory(page);
  await expect(page.getByTestId('txn-sentence')).not.toContainText('Before the first');
}

const view = (page: Page) => page.getByTestId('history-view');
const sentence = (page: Page) => page.getByTestId('txn-sentence');
const znode = (page: Page, name: string) =>
  view(page).getByTestId('znode').filter({ hasText: name });

const currentZxid = (page: Page) => page.getByTestId('history-current');

async function goTo(page: Page, zxid: string): Promise<void> {
  await page.getByTestId('history-zxid').fill(zxid);
  await page.getByTestId('history-zxid').press('Enter');
  await expect(currentZxid(page)).toHaveText(zxid);
}

/** Steps forward, past any session opens and closes, to the transaction with that description. */
async function stepUntil(page: Page, text: string): Promise<void> {
  while (!(await sentence(page).innerText()).includes(text)) {
    const before = await currentZxid(page).innerText();
    await page.getByTestId('history-forward').click();
    await expect(currentZxid(page)).not.toHaveText(before);
  }
}

const VIEW = '[data-testid=history-view]';

/** Runs in the page. Corrupts one byte of this text in the log of the room's only server. */
async function damageLog(text: string): Promise<boolean> {
  const done = <Result>(request: IDBRequest<Result>): Promise<Result> =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error ?? new Error('IndexedDB'));
    });
  let hits = 0;
  for (const { name } of await indexedDB.databases()) {
    if (name?.endsWith('/1') !== true) continue;
    const database = await done(indexedDB.open(name));
    const records = database.transaction('records', 'readwrite').objectStore('records');
    for (const key of await done(records.getAllKeys())) {
      const value: unknown = await done(records.get(key));
      if (!(value instanceof Uint8Array)) continue;
      const at = String.fromCharCode(...value).indexOf(text);
      if (at < 0) continue;
      value[at] = 0;
      await done(records.put(value, key));
      hits++;
    }
    database.close();
  }
  return hits > 0;
}

test('the history shows who changed a node, what it held before, and how two moments differ @gate', async ({
  context,
  appUrl,
}) => {
  const { leader, page } = await openAtFollower(context, appUrl);
  const leaderSid = (await status(leader)).sid;
  await write(page, '/color', 'blue');
  await set(leader, '/color', 'green');
  await write(leader, '/gone', 'soon');
  await remove(page, '/gone');
  await openHistory(page);

  // The session that set it, and the time.
  await znode(page, 'color').click();
  await expect(view(page).getByTestId('node-at-data')).toHaveText('green');
  const changes = page.getByTestId('znode-change');
  await expect(changes).toHaveCount(2);
  await expect(changes.first()).toContainText(`opened on server ${leaderSid}`);
  await expect(changes.last()).toContainText('this tab');

  // Go back to its creation, then step forward again.
  await changes.last().click();
  await expect(sentence(page)).toContainText('created /color with “blue”');
  await expect(view(page).getByTestId('node-at-data')).toHaveText('blue');
  const zxid = await currentZxid(page).innerText();
  await stepUntil(page, 'changed /color from “blue” to “green” (version 0 → 1)');
  await expect(znode(page, 'gone')).toHaveCount(0);
  await stepUntil(page, 'created /gone');
  await expect(znode(page, 'gone').getByTestId('mark')).toHaveText('added');
  await stepUntil(page, 'deleted /gone, which held “soon”');
  await expect(znode(page, 'gone').getByTestId('mark')).toHaveText('removed');
  await expect(page.getByTestId('node-gone')).toBeVisible();
  const end = await currentZxid(page).innerText();
  await page.getByTestId('history-scrub').press('ArrowLeft');
  await expect(currentZxid(page)).not.toHaveText(end);
  await expect(page.getByTestId('node-gone')).toHaveCount(0);

  // Compare that moment with the end.
  await goTo(page, zxid);
  await page.getByTestId('tab-compare').click();
  await page.getByTestId('compare-from-here').click();
  await goTo(page, end);
  await page.getByTestId('compare-to-here').click();
  await page.getByTestId('compare-run').click();
  const rows = page.getByTestId('compare-row');
  await expect(rows.and(page.locator('[data-path="/color"]'))).toHaveAttribute(
    'data-kind',
    'changed',
  );
  // Created and deleted between the two moments, so it is not a difference.
  await expect(rows.and(page.locator('[data-path="/gone"]'))).toHaveCount(0);
  await rows.and(page.locator('[data-path="/color"]')).click();
  await expect(page.getByTestId('difference')).toContainText('blue');
  await expect(page.getByTestId('difference')).toContainText('green');
  await checkView(page, 'history', { part: VIEW });
  await page.getByTestId('compare-path').fill('/nothing');
  await page.getByTestId('compare-run').click();
  await expect(page.getByTestId('compare-counts')).toContainText('No differences');
  await expectAccessible(page, VIEW);

  // Stay at this moment, then follow new writes.
  await goTo(page, zxid);
  const place = page.getByTestId('history-position');
  const before = await place.innerText();
  await write(leader, '/later', 'news');
  await expect(place).not.toHaveText(before);
  await expect(currentZxid(page)).toHaveText(zxid);
  await page.getByTestId('history-follow').click();
  await page.getByTestId('tab-past-data').click();
  await znode(page, 'later').click();
  await expect(view(page).getByTestId('node-at-data')).toHaveText('news');
  await set(leader, '/later', 'newer news');
  await expect(view(page).getByTestId('node-at-data')).toHaveText('newer news');
  await expect(page.getByTestId('history-follow')).toHaveAttribute('aria-pressed', 'true');
});

test.describe('with two znodes', () => {
  const server = shareRoom(async (context, appUrl) => {
    const page = await openSingleServer(context, appUrl);
    await write(page, '/first', 'x');
    await write(page, '/second', 'y');
    return page;
  });

  test.afterEach(() => server().getByRole('dialog').getByRole('button', { name: 'Close' }).click());

  test('a user reaches both ends of the history, a zxid and the tree using only the keyboard', async () => {
    const page = server();
    await openHistory(page);
    const scrub = page.getByTestId('history-scrub');
    await scrub.focus();
    await page.keyboard.press('Home');
    await expect(sentence(page)).toContainText('Before the first transaction');
    await expectRange(page, 'the ensemble’s first transaction');
    await scrub.press('End');
    await expect(page.getByTestId('history-position')).toHaveText(/^(\d+) of \1$/);
    await expect(scrub).toHaveAttribute('aria-valuetext', /^Transaction (\d+) of \1, zxid 0x/);
    await expect(znode(page, 'first')).not.toHaveCount(0);
    await view(page).getByRole('tree').focus();
    await page.keyboard.press('Home');
    await expect(page.getByTestId('znode-changes')).toContainText(/^Changes to \/\s/);
    await page.getByTestId('history-zxid').fill('not hex');
    await page.getByTestId('history-zxid').press('Enter');
    await expect(view(page).getByRole('alert')).toContainText('16 hexadecimal digits');
  });

  test('the History button of a znode opens its changes, and keeps it selected', async () => {
    const page = server();
    await page.getByTestId('tab-data').click();
    await page.getByTestId('tree').getByTestId('znode').filter({ hasText: 'first' }).click();
    await page.getByRole('button', { name: 'History', exact: true }).first().click();
    await expect(sentence(page)).toContainText('created /first');
    await expect(page.getByTestId('znode-change')).toContainText('Created /first');
  });

  test('the history still begins with the first transaction after a snapshot', async () => {
    const page = server();
    await page.getByTestId('tab-storage').click();
    await page.getByTestId('storage-menu').click();
    await page.getByTestId('take-snapshot').click();
    await expect(page.getByTestId('storage-outcome')).toContainText('Wrote snapshot.');
    await openHistory(page);
    await expectRange(page, 'the ensemble’s first transaction');
    await page.getByTestId('history-scrub').fill('0');
    await expect(znode(page, 'first')).toHaveCount(0);
  });
});

test('a stopped server still shows its history', async ({ context, appUrl }) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/kept', 'yes');
  await openHistory(page);
  await page.evaluate(() => globalThis.tabkeeper?.stop());
  await expect(page.getByTestId('history-stopped')).toBeVisible();
  await expectRange(page, 'has no leader');
  await expectAccessible(page, VIEW);
  await page.getByTestId('history-scrub').fill('0');
  await expect(znode(page, 'kept')).toHaveCount(0);
  await page.getByTestId('history-stopped').getByRole('button').click();
  await expect.poll(async () => (await status(page)).serving).toBe(true);
  await expect(page.getByTestId('history-stopped')).toHaveCount(0);
});

test('the history reports that a server has no transactions', async ({ context, appUrl }) => {
  const page = await context.newPage();
  await page.goto(appUrl + newLink(3));
  await clickHistory(page);
  await expect(page.getByTestId('history-empty')).toContainText('No transaction');
  await expect(page.getByTestId('tab-compare')).toHaveCount(0);
  await expectAccessible(page, VIEW);
});

test('the history reports where a log is corrupt, and shows everything before it', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/kept', 'whole');
  await write(page, '/hit', 'this text will not be the same');
  await page.evaluate(() => globalThis.tabkeeper?.stop());
  expect(await page.evaluate(damageLog, 'this text will not')).toBe(true);
  await clickHistory(page);
  await expect(page.getByTestId('history-damage')).toContainText(/log\..*byte \d+/);
  await expect(znode(page, 'kept')).toHaveCount(1);
  await expect(znode(page, 'hit')).toHaveCount(0);
  await expectAccessible(page, VIEW);
});

test('a user can cancel reading a room’s history of thousands of transactions, reload it and step through it', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await page.evaluate(async (count) => {
    const { tabkeeper } = globalThis;
    if (tabkeeper === undefined) throw new Error('This page is not in a room.');
    const { client } = tabkeeper;
    await client.create('/all', '');
    const writes = Array.from({ length: count }, (_, index) =>
      client.create(`/all/n${index}`, 'x'),
    );
    await Promise.all(writes);
  }, 3_000);

  await holdAnswers(page, 'historyWorker', 0);
  await page.getByTestId('tab-storage').click();
  await page.getByTestId('open-history').click();
  await expect(page.getByTestId('work')).toContainText('Reading the log');
  await expectProgress(page);
  await page.getByTestId('work').getByRole('button', { name: 'Cancel' }).click();
  await expect(page.getByTestId('history-cancelled')).toBeVisible();
  await stopHolding(page);
  await page.getByRole('button', { name: 'Try again' }).click();

  await expect(page.getByTestId('history-position')).toHaveText(/^3,0\d\d of 3,0\d\d$/);
  await page.getByTestId('history-scrub').fill('1500');
  await expect(page.getByTestId('history-position')).toHaveText(/^1,500 of /);
  await expect(page.getByTestId('txn-sentence')).toContainText('created /all/n');
  await page.getByTestId('history-back').click();
  await expect(page.getByTestId('history-position')).toHaveText(/^1,499 of /);
});

test('a znode’s history opens at its last change, or live if the log has none', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/color', 'blue');
  await set(page, '/color', 'green');
  await page.getByTestId('znode-history').click();
  await expect(sentence(page)).toContainText('green');
  await write(page, '/later', '');
  await expect(sentence(page)).toContainText('/later');
  await page.keyboard.press('Escape');
  await page.getByTestId('tree').getByRole('treeitem', { name: 'color' }).click();
  await expect(page.getByTestId('node-path')).toHaveText('/color');
  await page.getByTestId('znode-history').click();
  await expect(sentence(page)).toContainText('green');
  await expect(znode(page, 'later')).toHaveCount(0);
});
