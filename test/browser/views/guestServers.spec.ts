/** A room that grows from three tabs to five voters and two observers stays readable, for its host and its guests. */

import type { Page } from '@playwright/test';
import { openAtFollower, ready, write } from '../harness/ensemble.ts';
import { closeTab, openTab, openWithoutViews, readLink, status } from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { checkMoment, SMALL_SCREENS } from '../harness/smallScreens.ts';

const LAPTOP = { width: 1366, height: 681 };

test.use({ viewport: LAPTOP });

const card = (page: Page, sid: number) => page.locator(`li[data-testid=member][data-sid="${sid}"]`);
const findBoxes = (page: Page, sids: readonly number[]) =>
  Promise.all(sids.map((sid) => card(page, sid).boundingBox()));

/** The ends of the links. */
const listDrawnLinks = (page: Page) =>
  page
    .getByTestId('link')
    .evaluateAll((links) => links.map((link) => link.getAttribute('data-ends')));

async function expectRowsInView(page: Page, sids: readonly number[]): Promise<void> {
  for (const sid of sids) {
    const name = page.locator(`[data-testid=log-row][data-sid="${sid}"] th`);
    await expect(name).toBeInViewport({ ratio: 0.95 });
  }
}

async function promote(page: Page, sid: number): Promise<void> {
  await card(page, sid).getByTestId('server-menu').click();
  await page.getByTestId('voters-promote').click();
  await page.getByTestId('voter-change-confirm').click();
  await expect(page.getByTestId('voter-change')).toBeHidden();
  await expect(card(page, sid)).toHaveAttribute('data-state', 'FOLLOWING');
}

test('guests move no voter, and a room of five voters draws its leader’s lines @demanding', async ({
  browser,
  context,
  appUrl,
}) => {
  test.slow();
  const { leader, page: host } = await openAtFollower(context, appUrl);
  const { sid: leaderSid } = await status(leader);
  const linksTo = (sids: readonly number[]) =>
    sids.filter((sid) => sid !== leaderSid).map((sid) => [sid, leaderSid].sort().join('-'));
  await write(host, '/config', 'a');
  await expect(host.getByTestId('log-cell').first()).toBeVisible();
  const triangle = await findBoxes(host, [1, 2, 3]);

  await using laptops = await browser.newContext({ viewport: LAPTOP });
  await using phones = await browser.newContext({ viewport: SMALL_SCREENS.phone });
  const laptop = await openTab(laptops, await readLink(host));
  await ready(laptop);
  await expect(host.locator('[data-testid=link][data-state=up]')).toHaveCount(4);
  await expect.poll(() => listDrawnLinks(host)).toEqual(['1-2', '1-3', '2-3', ...linksTo([4])]);
  await card(host, 4).hover();
  await expect.poll(() => listDrawnLinks(host)).toHaveLength(6);
  await host.mouse.move(0, 0);
  const phone = await openTab(phones, await readLink(host));
  await ready(phone);
  await write(host, '/app', 'b');
  await expect(card(host, 5)).toContainText('Observer');
  expect(await findBoxes(host, [1, 2, 3])).toEqual(triangle);
  await expect(laptop.getByTestId('why-observer')).toBeVisible();
  await expectRowsInView(laptop, [1, 2, 3, 4]);
  const look = async (step: string): Promise<void> => {
    for (const [name, page] of Object.entries({ host, laptop, phone }))
      await saveScreenshot(page, `guests-${step}-${name}`, 'allow');
  };
  await look('two-observers');

  const others = [await openWithoutViews(laptops, await readLink(host))];
  await ready(...others);
  others.push(await openWithoutViews(phones, await readLink(host)));
  await ready(...others);
  await promote(host, 6);
  await look('four-voters');
  await promote(host, 7);
  await host.mouse.move(0, 0);
  await expect.poll(() => listDrawnLinks(host)).toEqual(linksTo([1, 2, 3, 6, 7, 4, 5]));
  await expect(host.getByTestId('log-cell').last()).toHaveText('add voter 7');
  await expectRowsInView(host, [1, 2, 3, 6, 7]);
  await expectRowsInView(laptop, [1, 2, 3, 6, 7, 4]);
  await look('five-voters');

  await host.getByTestId('slow-motion').click();
  await expect(laptop.getByTestId('slow-motion')).toBeChecked();
  await closeTab(leader);
  await expect.poll(async () => (await listDrawnLinks(host)).length).toBeGreaterThan(6);
  await look('election');
  await expect.poll(() => status(phone)).toMatchObject({ epoch: 2, serving: true });
  await expect(host.getByTestId('log-epoch')).toHaveText([/Epoch 1/, /Epoch 2/]);
  await host.emulateMedia({ colorScheme: 'dark' });
  await look('failover');
  await checkMoment(host, { name: 'guests', voterCount: 3 });
});
