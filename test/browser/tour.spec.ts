/**
 * The tour for a solo user: each step completes when it happens in any tab, until the user hides
 * the tour.
 */

import AxeBuilder from '@axe-core/playwright';
import type { Page } from '@playwright/test';
import { leaderLeaves, openRoom, splitByLeader, write } from './harness/ensemble.ts';
import { openTab, serving } from './harness/room.ts';
import { expect, test } from './harness/servers.ts';
import type { StepName } from '../../src/ui/hints/tourSteps.ts';

const now = (page: Page) => page.getByTestId('tour-now');
const seen = (page: Page) => page.locator('[data-testid="tour-step"][data-seen="true"]');

test('each tour step is checked off once it has happened, and the next step appears', async ({
  context,
  appUrl,
}) => {
  const { pages, url } = await openRoom(context, appUrl);
  const { leader, others } = await splitByLeader(pages);
  const [page, other] = others as [Page, Page];
  await page.bringToFront();
  await expect(now(page)).toContainText('Write here, read there');
  await page.getByRole('button', { name: 'Take me there' }).click();
  await page.keyboard.press('Enter');
  await page.getByTestId('create-path').fill('/hello');
  await page.getByTestId('create-confirm').click();
  await other.bringToFront();
  await other.locator('[data-path="/hello"]').click();
  await expect(now(other)).toContainText('Watch a node');
  await other.getByTestId('watch-data').click();
  await page.bringToFront();
  // This step happened in another tab, and so did the first half of the next.
  await expect(now(page)).toContainText('Watch a node');
  await expect(now(page)).toContainText('/hello is watched');
  const lead = page.getByRole('button', { name: 'Take me there' });
  await page.locator('[data-path="/"]').click();
  await lead.click();
  await expect(page.getByTestId('tree')).toBeFocused();
  await page.locator('[data-path="/hello"]').click();
  await lead.click();
  await expect(page.getByTestId('data')).toBeFocused();
  await page.getByTestId('data').fill('changed');
  await page.getByTestId('save').click();
  await expect(page.getByTestId('tour-news')).toContainText('Next: Close the leader’s tab');
  await page.getByTestId('tour-news').click();
  await expect(page.getByTestId('tour-news')).toBeHidden();

  await leaderLeaves(leader, [page, other]);
  await expect(page.getByTestId('tour-last')).toContainText('Close the leader’s tab');
  const opening = context.waitForEvent('page');
  await now(page).getByRole('link', { name: 'Open a tab' }).click();
  const returned = await opening;
  await serving(returned);
  await page.bringToFront();
  await expect(now(page)).toContainText('Lose the majority');
  await returned.close({ runBeforeUnload: true });
  await other.close({ runBeforeUnload: true });
  await expect(now(page)).toContainText('Go back in time');

  await serving(await openTab(context, url));
  await page.bringToFront();
  await page.getByRole('button', { name: 'History', exact: true }).click();
  await page.getByTestId('history-back').click();
  await expect(now(page)).toContainText('You have seen it all');
  await expect(seen(page)).toHaveCount(7);
});

test('“Take me there” leads to the control that the step names, or to the one needed before it', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl);
  const { leader, others } = await splitByLeader(pages);
  const [page, other] = others as [Page, Page];
  await page.bringToFront();
  const lead = async (step: StepName): Promise<void> => {
    await page.locator(`[data-step="${step}"]`).click();
    await page.getByRole('button', { name: 'Take me there' }).click();
  };
  const tree = page.getByRole('tree', { name: 'Data tree' });
  // Only the root is selected yet.
  await lead('watched');
  await expect(tree).toBeFocused();
  await lead('replicated');
  await expect(page.getByTestId('create')).toBeFocused();
  await page.keyboard.press('Enter');
  await page.getByTestId('create-path').fill('/hello');
  await page.getByTestId('create-confirm').click();
  await expect(page.getByTestId('node-path')).toHaveText('/hello');
  await lead('watched');
  await expect(page.getByTestId('watch-data')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('watch-data')).toHaveText('Watching data');
  await lead('watched');
  await expect(page.getByTestId('data')).toBeFocused();

  await lead('past');
  await expect(page.getByRole('button', { name: 'History', exact: true })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('history-scrub')).toBeVisible();
  await lead('past');
  await expect(page.getByTestId('history-scrub')).toBeFocused();

  // Without a quorum nothing can be created or watched, but the tree can still be browsed.
  await other.close();
  await leader.close();
  await expect(page.getByTestId('create')).toBeDisabled();
  for (const step of ['replicated', 'watched'] as const) {
    await lead(step);
    await expect(tree).toBeFocused();
  }
});

test('the tour’s notifications do not cover the console input on a phone', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl);
  const [page, other] = pages as [Page, Page, Page];
  await write(other, '/hello', 'x');
  await page.bringToFront();
  await page.setViewportSize({ width: 390, height: 700 });
  const line = page.getByTestId('console-line');
  await line.fill('get /hello');
  await line.press('Enter');
  await expect(page.getByTestId('tour-news')).toContainText('Write here, read there');
  // The click fails if another element covers the line.
  await page.keyboard.press('End');
  await line.click({ timeout: 5_000 });
  await page.getByTestId('tour-news').click({ trial: true });
});

test('the tour works with the keyboard, and a user can hide it in every tab and bring it back', async ({
  context,
  appUrl,
}) => {
  const { pages, url } = await openRoom(context, appUrl);
  const [page, other] = pages as [Page, Page, Page];
  await page.bringToFront();
  await expect(now(page)).toContainText('Write here, read there');
  await page.getByTestId('tour-step').nth(1).focus();
  await page.keyboard.press('ArrowRight');
  await expect(now(page)).toContainText('Watch a node');
  await page.keyboard.press('End');
  await expect(now(page)).toContainText('Go back in time');
  await expect(page.getByTestId('tour-step').last()).toBeFocused();
  const { violations } = await new AxeBuilder({ page })
    .include('[data-testid="tour"]')
    .withTags(['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'])
    .analyze();
  expect(violations).toEqual([]);
  await page.getByTestId('tour-hide').click();
  await expect(page.getByTestId('tour')).toHaveCount(0);
  await expect(other.getByTestId('tour')).toHaveCount(0);

  const later = await context.newPage();
  await later.goto(url);
  await expect(later.getByTestId('tree')).toBeVisible();
  await expect(later.getByTestId('tour')).toHaveCount(0);
  await later.getByTestId('tour-show').click();
  await expect(now(later)).toContainText('Write here, read there');
  await expect(later.getByTestId('tour-show')).toHaveCount(0);
});

test('an observer sees the ensemble first, and the tour only on request', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl, 1);
  const [page] = pages as [Page];
  await expect(seen(page)).toHaveCount(0);
  const phone = await context.newPage();
  await phone.setViewportSize({ width: 390, height: 844 });
  await phone.goto(`${url}&observer`);
  await expect(phone.getByTestId('tree')).toBeVisible();
  await expect(phone.getByTestId('members')).toBeInViewport({ ratio: 1 });
  await expect(phone.getByTestId('tour')).toHaveCount(0);

  // It continues at the step of the other tab.
  await expect(seen(page)).toHaveCount(1);
  await phone.getByTestId('tour-show').click();
  await expect(seen(phone)).toHaveCount(1);
});
