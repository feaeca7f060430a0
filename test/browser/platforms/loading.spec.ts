/** Each kind of file stalls or fails in turn. The page says what it waits for, and recovers when the network does. */

import type { Page } from '@playwright/test';
import { test } from '../harness/badNetwork.ts';
import { newLink, serving } from '../harness/room.ts';
import { expect } from '../harness/servers.ts';

const STALLED_AFTER_MS = 15_000;

const ROOM_FILES = [
  ['the entry script', /\/index-.*\.js/, 'its script'],
  ['a script that the entry imports', /\/common-.*\.js/, 'its script'],
  ['the page’s style sheet', /\/common-.*\.css/, 'its styles'],
  ['the room’s script', /\/room-.*\.js$/, 'the room'],
  ['the views’ script', /\/views-.*\.js/, 'the room’s views'],
  ['the views’ style sheet', /\/views-.*\.css/, 'the room’s views'],
  ['the server’s Worker', /\/worker-/, 'the ZooKeeper server'],
] as const;

const notice = (page: Page) => page.getByTestId('load-notice');
const failure = (page: Page) => page.getByRole('alert').filter({ hasText: 'failed to load' });

async function expectWorkingRoom(page: Page): Promise<void> {
  await serving(page);
  await expect(page.getByRole('tree')).toBeVisible();
  await expect(notice(page).or(failure(page))).toHaveCount(0);
  await expect(page.getByText('Loading Tabkeeper')).toBeHidden();
  const ruleCounts = await page.evaluate(() =>
    [...document.styleSheets]
      .filter(({ href }) => /\/(common|views)-/.test(href ?? ''))
      .map(({ cssRules }) => cssRules.length),
  );
  expect(ruleCounts.map((count) => count > 0)).toEqual([true, true]);
}

/** Heals the network. Chromium before version 156 may remember a failed import, and then needs a reload. */
async function recover(page: Page, heal: () => void, isImport: boolean): Promise<boolean> {
  const needsReload = isImport && Number.parseInt(page.context().browser()?.version() ?? '') < 156;
  heal();
  if (needsReload) await page.reload();
  return needsReload;
}

for (const [kind, files, name] of ROOM_FILES) {
  test(`a room says that it waits for ${kind}, and goes on when that arrives`, async ({
    page,
    badNetwork,
  }) => {
    const isStalled = badNetwork.spoil(files, 'stall');
    await page.goto(badNetwork.url + newLink(1), { waitUntil: 'commit' });
    await isStalled;
    await expect(notice(page)).toContainText(`still waiting for ${name}.`);
    await expect(notice(page).getByRole('button', { name: 'Reload' })).toBeVisible();
    expect(await page.evaluate(() => performance.now())).toBeGreaterThan(STALLED_AFTER_MS);
    expect(
      await page.evaluate(() => performance.getEntriesByName('first-contentful-paint').length),
    ).toBe(1);
    badNetwork.heal();
    await expectWorkingRoom(page);
  });

  test(`a room reports that ${kind} is cut short, and recovers`, async ({ page, badNetwork }) => {
    void badNetwork.spoil(files, 'cut');
    await page.goto(badNetwork.url + newLink(1), { waitUntil: 'commit' });
    await expect(failure(page).getByRole('button', { name: 'Reload' })).toBeVisible();
    await recover(page, badNetwork.heal, kind.includes('script'));
    await expectWorkingRoom(page);
  });
}

for (const [kind, files] of ROOM_FILES.filter(([kind]) => kind.includes('style'))) {
  test(`a room reports a sign-in portal’s page in place of ${kind}, and recovers`, async ({
    page,
    badNetwork,
  }) => {
    void badNetwork.spoil(files, 'portal');
    await page.goto(badNetwork.url + newLink(1), { waitUntil: 'commit' });
    await expect(failure(page)).toBeVisible();
    badNetwork.heal();
    await expectWorkingRoom(page);
  });
}

for (const [kind, files] of [
  ['script', /\/demo[-.].*\.js/],
  ['Worker', /\/labWorker-/],
] as const) {
  test(`the front page shows three servers while the simulation’s ${kind} loads`, async ({
    page,
    badNetwork,
  }) => {
    const isStalled = badNetwork.spoil(files, 'stall');
    await page.goto(badNetwork.url, { waitUntil: 'commit' });
    await isStalled;
    await expect(page.getByTestId('still-cluster')).toContainText('Server 3');
    badNetwork.heal();
    await expect(page.getByTestId('crash-leader')).toBeEnabled();
    await expect(page.getByTestId('still-cluster')).toHaveCount(0);
  });
}

test('a panel that failed while the host was away appears when it is back @gate', async ({
  page,
  badNetwork,
}) => {
  void badNetwork.spoil(/room-code/, 'fail');
  await page.goto(badNetwork.url + newLink(1));
  await expectWorkingRoom(page);
  const openedAt = await page.evaluate(() => performance.timeOrigin);
  void badNetwork.spoil(/./, 'fail');
  await page.getByTestId('tab-storage').click();
  await expect(failure(page)).toContainText('Do not reload');
  void badNetwork.spoil(/\/disk-|room-code/, 'fail');
  await expect(failure(page).getByRole('button', { name: 'Reload' })).toBeVisible();
  const hasReloaded = await recover(
    page,
    () => void badNetwork.spoil(/storageWorker|room-code/, 'fail'),
    true,
  );
  await page.getByTestId('tab-storage').click();
  await expect(notice(page)).toContainText(
    /a background script.*Reloading stops this tab’s server/,
  );
  badNetwork.heal();
  await expect(page.getByRole('tabpanel', { name: 'Storage' })).toContainText('snapshot.0');
  expect((await page.evaluate(() => performance.timeOrigin)) !== openedAt).toBe(hasReloaded);
});

for (const [kind, files, testid, role] of [
  ['menu', /room-code|\/OpenedMenu-/, 'settings', 'menu'],
  ['dialog', /room-code|\/InviteDialog-/, 'share', 'dialog'],
] as const) {
  test(`a button is busy and keeps the focus until its ${kind} has loaded`, async ({
    page,
    badNetwork,
  }) => {
    void badNetwork.spoil(files, 'stall');
    await page.goto(badNetwork.url + newLink(1));
    await expectWorkingRoom(page);
    const button = page.getByTestId(testid);
    await button.press('Enter');
    await expect(button).toHaveAttribute('aria-busy', 'true');
    await expect(button).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(button).not.toHaveAttribute('aria-busy');
    await page.keyboard.press('Enter');
    await expect(button).toHaveAttribute('aria-busy', 'true');
    badNetwork.heal();
    await expect(page.getByRole(role)).toBeVisible();
    await expect(button).not.toHaveAttribute('aria-busy');
    await page.keyboard.press('Escape');
    await expect(page.getByRole(role)).toBeHidden();
    await expect(button).toBeFocused();
  });
}

test('a change of the voters gives up if its code stalls, and can be repeated', async ({
  page,
  badNetwork,
}) => {
  void badNetwork.spoil(/room-code|\/reconfigurer-/, 'stall');
  await page.goto(badNetwork.url + newLink(1));
  await serving(page);
  const promote = () => page.evaluate(() => globalThis.tabkeeper?.fault('promote 2').catch(String));
  expect(await promote()).toContain('could not load a part of the app');
  badNetwork.heal();
  expect(await promote()).toContain('must be running');
  await expect(notice(page)).toHaveCount(0);
});

test('the front page needs none of a room’s code, and opens one room for two presses', async ({
  page,
  badNetwork,
}) => {
  void badNetwork.spoil(/\/(room|demo\.shared\.views)-.*\.js/, 'stall');
  await page.goto(badNetwork.url, { waitUntil: 'commit' });
  await page.getByTestId('open-room').dblclick();
  await expect(page.getByTestId('open-room')).toHaveText('Opening…');
  badNetwork.heal();
  await expect(page.getByTestId('member')).toHaveCount(3);
  await expect(page.getByTestId('share')).toHaveCount(1);
});

test('WebKit recovers from a failed preload and a failed Worker', async ({
  webkitTab: tab,
  badNetwork,
}) => {
  const readNotice = () =>
    tab.evaluate(() => document.getElementById('load-notice')?.textContent ?? '');
  void badNetwork.spoil(/\/(room|worker)-/, 'fail');
  await tab.goto(badNetwork.url + newLink(1));
  await expect.poll(readNotice).toContain('failed to load');
  badNetwork.heal();
  await expect
    .poll(() => tab.evaluate(() => globalThis.tabkeeper?.status().serving === true))
    .toBe(true);
  expect(await readNotice()).toBe('');
});

test('Firefox, which remembers a failed import, recovers with the reload on offer', async ({
  firefox,
  badNetwork,
}) => {
  void badNetwork.spoil(/\/room-/, 'fail');
  const tab = await firefox.open(badNetwork.url + newLink(1));
  await expect
    .poll(() => tab.evaluate(() => document.querySelector('#load-notice button')?.textContent))
    .toBe('Reload');
  badNetwork.heal();
  await tab.evaluate(() => {
    setTimeout(() => document.querySelector<HTMLElement>('#load-notice button')?.click());
  });
  // A call fails if the reload interrupts it.
  await expect(async () =>
    expect(await tab.evaluate(() => globalThis.tabkeeper?.status().serving)).toBe(true),
  ).toPass({ timeout: 45_000 });
});
