/** The hints for a newcomer: each advances when the user has done it, in whichever tab, until they are hidden. */

import type { Page } from '@playwright/test';
import { expectAccessible } from '../harness/axe.ts';
import { leaderLeaves, openRoom, showViews, splitByLeader } from '../harness/ensemble.ts';
import { newLink, openTab, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const hint = (page: Page) => page.getByTestId('hint');

async function openSeat(page: Page, sid: number): Promise<Page> {
  await page.bringToFront();
  const opened = page.context().waitForEvent('page');
  await page.locator(`[data-testid=member][data-sid="${sid}"]`).getByTestId('open-tab').click();
  const tab = await opened;
  expect((await serving(tab)).sid).toBe(sid);
  return tab;
}

async function toggleHints(page: Page): Promise<void> {
  await page.getByTestId('settings').click();
  await page.getByRole('menuitemcheckbox', { name: 'Show hints' }).click();
}

async function expectClearOfServers(page: Page): Promise<void> {
  const countCovered = (card: Element): number => {
    const own = card.getBoundingClientRect();
    return [...document.querySelectorAll('[data-testid=member]')]
      .map((member) => member.getBoundingClientRect())
      .filter(({ left, right }) => left < own.right && right > own.left)
      .filter(({ top, bottom }) => top < own.bottom && bottom > own.top).length;
  };
  await expect.poll(() => hint(page).evaluate(countCovered)).toBe(0);
}

test('a newcomer is welcomed, then follows the guide through the demo, across tabs @gate', async ({
  context,
  appUrl,
}) => {
  const first = await openTab(context, `${appUrl}#new`);
  await expect(first.getByTestId('why-now')).toContainText(
    'This tab is server 1. Open one more to reach a quorum: 2 of 3.',
  );
  await expect(first.getByRole('alert')).toHaveCount(0);
  await expect(hint(first)).toHaveCount(0);
  await expect(first).toHaveTitle('Server 1: Looking · Tabkeeper');
  const icon = first.locator('link[rel=icon]');
  const lookingIcon = (await icon.getAttribute('href')) ?? '';

  const panelTop = async () => (await first.getByTestId('tab-data').boundingBox())?.y;
  const top = await panelTop();
  const second = await openSeat(first, 2);
  await expect(hint(first)).toBeVisible();
  expect(await panelTop()).toBe(top);
  await expect(first).toHaveTitle(/^Server 1: (Follower|Leader) /);
  await expect(icon).not.toHaveAttribute('href', lookingIcon);
  await expect(hint(second)).toContainText('Step 1 of 8');
  const { leader, others } = await splitByLeader([first, second, await openSeat(second, 3)]);
  const [page, other] = others as [Page, Page];

  await page.bringToFront();
  await page.getByTestId('tab-console').click();
  await hint(page).getByRole('button', { name: 'Create one' }).click();
  await page.getByTestId('create-path').fill('/hello');
  await page.getByTestId('create-confirm').click();
  await expect(page.getByTestId('why-now')).toContainText('saved the creation of /hello');
  await expect(hint(page)).toContainText(`Close the tab of server ${await seated(leader)}`);

  const former = await leaderLeaves(leader, [page, other]);
  await expect(page.getByTestId('why-now')).toContainText('took over');
  // Until the picture has caught up, the button still offers the first election.
  await expect(page.getByTestId('election').last()).toHaveText(/^\s*Server \d elected/);
  await expect(page.getByTestId('election').last()).not.toContainText(`Server ${former} `);
  await hint(page).getByRole('button', { name: 'Show me' }).click();
  await page.getByTestId('back-to-live').click();
  await expect(hint(page)).toContainText(`Bring server ${former} back`);
  const opened = context.waitForEvent('page');
  await hint(page).getByRole('link', { name: 'Bring it back' }).click();
  const returned = await opened;
  expect((await serving(returned)).sid).toBe(former);
  for (const tab of [page, returned])
    await expect(hint(tab)).toContainText(`Server ${former} is back`);
  await expect(returned.getByTestId('watch-join')).toBeVisible();
  await hint(returned).getByRole('button', { name: 'Show me' }).click();
  await expect(returned.getByTestId('why-now')).toContainText('starts and loads its data');
  await returned.getByTestId('back-to-live').click();
  await page.bringToFront();
  await hint(page).getByRole('button', { name: 'Try it' }).click();
  await expect(page.getByTestId('why-now')).toContainText('Who will win if the leader crashes?');
  await expect(page.getByTestId('why-now')).toContainText('took over');
  await expect(page.getByTestId('why-now')).toContainText('The newest log won.');
  await expect(hint(page)).toContainText('beat a higher id');
  await page.getByRole('button', { name: 'Why?' }).click();
  await expect(page.getByRole('dialog')).toContainText('the log counts before the id');
  await page.keyboard.press('Escape');
  await page.getByTestId('heal').click();
  await expect(page.locator('.primary:visible')).toHaveText(['Run the demo']);
  await hint(page).getByRole('button', { name: 'Run the demo' }).click();
  const queue = page.getByTestId('demo-queue');
  await expect(queue.getByRole('listitem')).toHaveCount(3);
  await expect(page.getByTestId('suggestion')).toBeVisible();
  await expect(page.locator('.primary:visible')).toHaveText(['Crash the leader’s server']);
  for (const tab of [page, returned]) await expect(hint(tab)).toHaveCount(0);
  await page.getByTestId('stop-demo').click();
  for (const tab of [page, returned]) await expect(hint(tab)).toContainText('Cut a server off');
  // A follower, so that no election follows.
  const { others: followers } = await splitByLeader([page, other, returned]);
  const cutOff = await seated(followers[0] as Page);
  const rest = [1, 2, 3].filter((sid) => sid !== cutOff).join(' ');
  await returned.evaluate(
    (line) => globalThis.tabkeeper?.fault(line),
    `partition ${cutOff} | ${rest}`,
  );
  await page.bringToFront();
  await expect(hint(page)).toContainText('Heal the network');
  await page.getByTestId('heal').click();
  for (const tab of [page, other, returned])
    await expect(hint(tab)).toContainText(`Server ${cutOff} is back`);
  await hint(page).getByRole('button', { name: 'Skip this step' }).click();
  await expect(hint(other)).toContainText('You have finished the guide');
  await expect(hint(page).locator('.primary')).toHaveText('Start learning');
});

test('hints cover no server, can be skipped, hidden in every tab, and shown again', async ({
  context,
  appUrl,
}) => {
  const { pages, url } = await openRoom(context, appUrl);
  const [page, other] = pages as [Page, Page, Page];
  await showViews(page);
  await showViews(other);
  await page.bringToFront();
  await expect(hint(page)).toContainText('Create a node');
  await expectClearOfServers(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await expectClearOfServers(page);
  // A small tree leaves room for the editor on a phone.
  await page.getByTestId('tab-data').click();
  await expect(page.getByTestId('save')).toBeInViewport();
  await expectAccessible(page, '[data-testid=hint]');

  // In the past, the way back replaces the hint, and whatever is still live says so.
  await page.getByTestId('play').click();
  await expect(hint(page)).toHaveCount(0);
  await expect(page.getByTestId('who-am-i')).toContainText('is now');
  await expect(page.getByTestId('still-live').first()).toBeInViewport();
  await page.getByRole('button', { name: 'Back to live' }).click();
  await expect(page.getByTestId('still-live')).toHaveCount(0);

  await hint(page).getByRole('button', { name: 'Skip this step' }).press('Enter');
  await expect(hint(other)).toHaveAttribute('data-step', 'succession');
  await hint(page).getByRole('button', { name: 'Hide hints' }).press('Enter');
  for (const tab of [page, other]) await expect(hint(tab)).toHaveCount(0);

  await page.close();
  const later = await openTab(context, url);
  await showViews(later);
  await expect(later.getByTestId('tree')).toBeVisible();
  await expect(hint(later)).toHaveCount(0);
  await toggleHints(later);
  await expect(hint(later)).toContainText('Create a node');
});

test('an observer gets hints only on request, from the step that an earlier release stored', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(1);
  const voter = await openTab(context, url);
  await serving(voter);
  await voter.evaluate(() => {
    const room = new URLSearchParams(location.hash.slice(1)).get('room') ?? '';
    localStorage.setItem('tabkeeper.tour', `${room} company replicated watched past`);
  });
  const observer = await openTab(context, `${url}&observer`);
  await expect(observer.getByTestId('tree')).toBeVisible();
  await expect(hint(observer)).toHaveCount(0);
  await expect(observer.getByTestId('why-observer')).toContainText('is an observer');
  await toggleHints(observer);
  await expect(hint(observer)).toContainText('Step 3 of 5');
});
