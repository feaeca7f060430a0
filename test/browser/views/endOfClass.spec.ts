/** A class in real browsers: guests are promoted and leave for good, and the host gets back to three voters by what the page says. */

import type { Page } from '@playwright/test';
import { openRoom, read, ready, showViews, write } from '../harness/ensemble.ts';
import { closeTab, openTab, openWithoutViews, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { checkMoment, SMALL_SCREENS, useScreen } from '../harness/smallScreens.ts';
import { listProblems, saveScreenshot } from '../harness/screens.ts';

const IPHONE = 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Mobile/15E148';
const CHROMEBOOK = 'Mozilla/5.0 (X11; CrOS x86_64 14541.0.0) Chrome/140.0.0.0';

test.use({ viewport: SMALL_SCREENS.laptop });

const card = (page: Page, sid: number) => page.locator(`li[data-testid=member][data-sid="${sid}"]`);
const tag = (page: Page, sid: number) => card(page, sid).getByTestId('server-tag');
const advice = (page: Page) => page.getByTestId('voter-change-risk');

async function look(page: Page, step: string): Promise<void> {
  for (const screen of ['phone', 'laptop'] as const) {
    await useScreen(page, screen);
    const message = `class-${step}-${screen}`;
    await expect
      .configure({ soft: true })
      .poll(() => listProblems(page, false), { message, timeout: 15_000 })
      .toEqual([]);
    await saveScreenshot(page, message, 'allow');
  }
}

const listCutTags = (page: Page) =>
  page.getByTestId('server-tag').evaluateAll((tags) =>
    tags.flatMap((each) => {
      // `scrollWidth` is rounded, and a fraction of a pixel is enough for an ellipsis.
      const text = document.createRange();
      text.selectNodeContents(each);
      const isCut = text.getBoundingClientRect().width > each.getBoundingClientRect().width + 0.01;
      return isCut ? each.textContent : [];
    }),
  );

async function askToPromote(page: Page, sid: number): Promise<void> {
  await card(page, sid).getByTestId('server-menu').click();
  await page.getByTestId('voters-promote').click();
}

async function confirm(page: Page, voters: readonly number[]): Promise<void> {
  await page.getByTestId('voter-change-confirm').click();
  await expect(page.getByTestId('voter-change')).toBeHidden();
  await expect.poll(async () => (await status(page)).servers).toEqual(voters);
}

test('the host gets the votes of guests who have left back @demanding', async ({
  browser,
  context,
  appUrl,
}) => {
  test.slow();
  const { url, pages } = await openRoom(context, appUrl);
  const host = pages[0] as Page;
  await showViews(host);
  await write(host, '/lesson', 'kept');
  await using phone = await browser.newContext({ userAgent: IPHONE });
  await using laptop = await browser.newContext({ userAgent: CHROMEBOOK });
  const guests: Page[] = [];
  for (const device of [phone, laptop, phone]) {
    guests.push(await openWithoutViews(device, url));
    await ready(...guests);
  }
  await expect(tag(host, 4)).toHaveText('iPhone');
  await expect(tag(host, 5)).toHaveText('Chromebook');
  // Tabs that open together take their seats in any order.
  for (const own of pages.slice(1)) await expect(tag(host, (await status(own)).sid)).toHaveCount(0);
  await look(host, '1-observers');
  await host.getByTestId('share').click();
  await look(host, '2-invite');
  await host.keyboard.press('Escape');

  await askToPromote(host, 4);
  await confirm(host, [1, 2, 3, 4]);
  await askToPromote(host, 5);
  await confirm(host, [1, 2, 3, 4, 5]);
  await askToPromote(host, 6);
  await expect(advice(host)).toContainText('If the guests leave, this room stops for good.');
  await expect(host.getByTestId('voter-change-confirm')).toBeEnabled();
  await look(host, '3-warning');
  await host.keyboard.press('Escape');
  await look(host, '4-five-voters');
  for (const screen of ['phone', 'laptop'] as const) {
    await useScreen(host, screen);
    await expect.poll(() => listCutTags(host), { message: screen }).toEqual([]);
  }

  for (const tab of [...guests, ...pages]) await closeTab(tab);
  const first = await openTab(context, url);
  await showViews(first);
  await expect(card(first, 2).getByTestId('open-tab')).toBeVisible();
  await expect(first.getByTestId('reclaim-seat')).toHaveCount(0);
  await ready(await openWithoutViews(context, url), await openWithoutViews(context, url), first);
  await first.bringToFront();
  await expect(tag(first, 4)).toHaveText('iPhone');
  await expect(card(first, 5)).toContainText('Closed');
  await expect(first.getByTestId('room-warning')).toContainText('One more failure would stop');
  await expect.poll(() => listCutTags(first)).toEqual([]);
  await look(first, '5-next-day');
  await checkMoment(first, { name: 'class', voterCount: 5 });

  await card(first, 4).getByRole('button', { name: 'Remove…' }).press('Enter');
  await expect(advice(first)).toContainText('Server 5 is absent too. Remove it next');
  await look(first, '6-remove');
  await confirm(first, [1, 2, 3, 5]);
  await expect(card(first, 4)).toHaveCount(0);
  await expect(first.getByTestId('stage')).toBeFocused();

  const spare = await openTab(context, url);
  await showViews(spare);
  await ready(spare);
  const { sid } = await status(spare);
  await expect(spare.getByTestId('why-observer')).toContainText('Press Replace on server 5');
  await expect(card(spare, 5).getByTestId('reclaim-seat')).toHaveText('Replace…');
  await look(spare, '7-observer');
  await askToPromote(spare, sid);
  await look(spare, '8-promotion');
  await spare.getByTestId('voter-change-alternative').click();
  await expect(spare.getByTestId('voter-change')).toContainText(
    `Replace server 5 with server ${sid}?`,
  );
  // The pressed button has gone. The focus stays in the dialog, but a second Enter must not change the voters.
  await expect(spare.getByTestId('voter-change').and(spare.locator(':focus-within'))).toBeVisible();
  await expect(spare.getByTestId('voter-change-confirm')).not.toBeFocused();
  await closeTab(spare);

  await first.bringToFront();
  await card(first, 5).getByRole('button', { name: 'Remove…' }).click();
  await expect(advice(first)).toContainText('survives 1 failure instead of 0');
  await confirm(first, [1, 2, 3]);
  expect(await read(first, '/lesson')).toBe('kept');
  await expect(first.getByTestId('room-warning')).toHaveCount(0);
  await look(first, '9-three-voters');
});
