/** When a room is not serving, following the page's advice leads to one that is. */

import type { Page } from '@playwright/test';
import { openRoom, read, showViews, write } from '../harness/ensemble.ts';
import {
  closeTab,
  newLink,
  openTab,
  openWithoutViews,
  PATIENCE_MS,
  seated,
  sees,
  serving,
} from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { clearSiteData } from '../harness/siteData.ts';

const IN_TIME = { timeout: PATIENCE_MS };

const standing = (page: Page) => page.getByTestId('standing');

async function openAnotherTab(page: Page): Promise<Page> {
  const opened = page.context().waitForEvent('page');
  await page.getByTestId('open-tab').and(page.locator('[href$="sid=2"]')).click();
  return opened;
}

test('after all voters lose their site data, the suggested new room works', async ({
  newProfile,
  appUrl,
}) => {
  const context = await (await newProfile()).launch();
  const { pages } = await openRoom(context, appUrl);
  const [first] = pages as [Page];
  for (const page of pages) await showViews(page);
  await clearSiteData(first);
  for (const page of pages) {
    await expect(standing(page).getByRole('link', { name: 'Open a new room' })).toBeVisible(
      IN_TIME,
    );
    await expect(standing(page)).not.toContainText('Reload');
  }
  const oldAddress = first.url();

  await standing(first).getByRole('link', { name: 'Open a new room' }).click();
  await first.waitForURL(
    (address) => address.hash.startsWith('#room=') && address.href !== oldAddress,
  );
  await seated(first);
  for (const page of pages.slice(1)) await page.goto(first.url());
  await serving(first);
  await write(first, '/new', 'yes');
  expect(await read(first, '/new')).toBe('yes');
});

test('a server restarted after its data was deleted does not vote until it has synced', async ({
  browser,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const [steady, careless] = await Promise.all([browser.newContext(), browser.newContext()]);
  const [one, two] = [await openTab(steady, url), await openWithoutViews(steady, url)];
  await Promise.all([one, two].map(serving));
  const victim = await openTab(careless, url);
  const { sid } = await serving(victim);
  // Only server `one` and the victim get this write.
  await two.evaluate(() => globalThis.tabkeeper?.stop());
  await two.waitForFunction(() => globalThis.tabkeeper?.status().stopped !== null);
  await expect(() => write(victim, '/kept', 'yes')).toPass(IN_TIME);
  await clearSiteData(victim);
  await expect(standing(victim)).toContainText('it copies the data from the leader', IN_TIME);

  await one.evaluate(() => globalThis.tabkeeper?.stop());
  await two.evaluate(() => globalThis.tabkeeper?.start());
  await victim.getByRole('button', { name: 'Start it again' }).click();
  await victim.waitForFunction(() => globalThis.tabkeeper?.status().zxid === '0xffffffffffffffff');
  await expect(standing(victim)).toContainText(
    `Server ${await seated(one)} is stopped or frozen`,
    IN_TIME,
  );
  await one.getByRole('button', { name: 'Start it again' }).click();
  expect(await serving(victim)).toMatchObject({ sid, state: 'FOLLOWING' });
  await expect(async () => expect(await read(victim, '/kept')).toBe('yes')).toPass(IN_TIME);
  for (const context of [steady, careless]) await context.close();
});

test('a newcomer is told whose data is missing when the empty seats are reserved for other browsers', async ({
  browser,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const [home, away, fresh] = await Promise.all([
    browser.newContext(),
    browser.newContext(),
    browser.newContext(),
  ]);
  const first = await openWithoutViews(home, url);
  await seated(first);
  const second = await openWithoutViews(home, url);
  await serving(second);
  const third = await openWithoutViews(away, url);
  await serving(third);
  await write(third, '/kept', 'yes');
  await closeTab(third);
  await sees(second, 3, 'closed');
  await closeTab(first);
  await sees(second, 1, 'closed');

  const newcomer = await openTab(fresh, url);
  await expect(standing(newcomer)).toContainText(
    'does not have the data of servers 1 and 3',
    IN_TIME,
  );
  const thirdCard = newcomer.locator('[data-testid=member][data-sid="3"]');
  await expect(thirdCard).toContainText(/Closed\s+was a follower/);
  // Only server 2's tab has seen it leave. Without that tab, a page knows only where the data is.
  await closeTab(second);
  await newcomer.reload();
  await expect(thirdCard).toContainText('Closed');
  await openWithoutViews(home, url);
  await openWithoutViews(away, url);
  await serving(newcomer);
  expect(await read(newcomer, '/kept')).toBe('yes');
  for (const context of [home, away, fresh]) await context.close();
});

test('the tab offered to an observer becomes a voter, and observers do not count as votes', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const voter = await openWithoutViews(context, url);
  await seated(voter);
  const observer = await openTab(context, `${url}&observer`);
  await observer.waitForFunction(() =>
    globalThis.tabkeeper?.events.some(({ event }) => event.type === 'voteChanged'),
  );
  await expect(observer.locator('[data-testid=member][data-sid="1"]')).toHaveText(
    // The card adds a count from the second vote on.
    /votes for itself(?! · \d)/,
  );
  await expect(observer.locator('[data-testid=member][data-sid="4"]')).toContainText('Looking');
  expect(await seated(await openAnotherTab(observer))).toBe(2);
  await serving(observer);
});

test('a page without a leader says that the computer is too busy while its timers run seconds late', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(3));
  await expect(page.getByTestId('open-tab').first()).toBeVisible();
  const notice = page.getByTestId('too-busy');
  await expect(notice).toHaveCount(0);
  await page.evaluate(async () => {
    for (let count = 0; count < 4; count++) {
      const endMs = performance.now() + 3_200;
      while (performance.now() < endMs);
      // A timer without a delay could overtake those that are overdue.
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  });
  await expect(notice).toContainText('Close other programs or tabs');
  await saveScreenshot(page, 'too-busy', 'allow');
  await expect(notice).toHaveCount(0);
});
