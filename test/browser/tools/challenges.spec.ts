/** A student tries a challenge, and the teacher opens the link to the solution. */

import type { Locator, Page } from '@playwright/test';
import { expectAccessible } from '../harness/axe.ts';
import { cutInHalf } from '../harness/lessons.ts';
import { expect, test } from '../harness/servers.ts';

test('a player tries a challenge, restarts it and solves it, and can share the solution as a link @gate', async ({
  page,
  context,
  appUrl,
}) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.goto(`${appUrl}learn.html`);
  await page.getByTestId('challenges').getByText('One cut').click();
  const standing = page.getByTestId('standing');
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await page.getByText('Hint', { exact: true }).click();
  await expect(page.getByText('more than half of the four servers')).toBeVisible();
  await expect(page.getByTestId('speed')).toHaveValue('10');

  await page.getByTestId('crash-leader').click();
  await expect(standing).toHaveText('Server 3 leads, and clients can write.');
  await expect(page.getByTestId('faults')).toContainText('1 of 1');
  await page.getByTestId('crash-leader').click();
  await expect(standing).toHaveText('2 faults used, but the limit is 1.');

  await page.getByTestId('restart-challenge').click();
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await cutInHalf(page);
  await expect(standing).toContainText('Solved with 1 fault.');
  await expectAccessible(page, '[data-testid=challenge]');
  await page.getByTestId('copy-answer').click();
  await expect(page.getByTestId('answer-link')).toBeVisible();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await expect(page.getByTestId('answer-link')).toHaveValue(link);

  const other = await context.newPage();
  await other.goto(link);
  await expect(other.getByTestId('standing')).toContainText('Solved with 1 fault.');
  await other.getByTestId('next-challenge').click();
  await expect(other.getByRole('heading', { name: 'Two leaders' })).toBeVisible();
});

test('a solution survives a reload and a new attempt', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}learn.html#challenge=one-cut`);
  const standing = page.getByTestId('standing');
  await cutInHalf(page);
  await expect(standing).toContainText('Solved with 1 fault.');
  await page.getByTestId('restart-challenge').click();
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await page.reload();
  await expect(standing).toContainText('Solved with 1 fault.');
  await expect(page.getByTestId('copy-answer')).toBeVisible();
});

test('somebody else’s answer is not the visitor’s progress', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}learn.html#challenge=one-cut`);
  await cutInHalf(page);
  await page.getByTestId('copy-answer').click();
  const link = await page.getByTestId('answer-link').inputValue();
  await page.evaluate(() => localStorage.clear());
  await page.goto('about:blank');
  await page.goto(link);
  const standing = page.getByTestId('standing');
  await expect(standing).toContainText('Solved with 1 fault.');
  await page.getByTestId('restart-challenge').click();
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await expect(page.getByTestId('challenge')).toContainText(/Your best\s*–/);
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain('one-cut');
  await cutInHalf(page);
  await expect(page.getByTestId('challenge')).toContainText(/Your best\s*1/);
});

test('a new attempt after somebody’s answer survives a reload', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}learn.html#challenge=one-cut`);
  await cutInHalf(page);
  await page.getByTestId('copy-answer').click();
  const link = await page.getByTestId('answer-link').inputValue();
  await page.goto('about:blank');
  await page.goto(link);
  const standing = page.getByTestId('standing');
  await expect(standing).toContainText('Solved with 1 fault.');
  await page.getByTestId('restart-challenge').click();
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await page.getByTestId('crash-leader').click();
  await expect(standing).toHaveText('Server 3 leads, and clients can write.');
  await page.reload();
  await expect(standing).toHaveText('Server 3 leads, and clients can write.');
});

test('a cut made while a challenge’s checker is still loading counts', async ({ page, appUrl }) => {
  let finishLoading = (): void => {};
  const isCut = new Promise<void>((resolve) => (finishLoading = resolve));
  await page.route(/\/challengeWorker-.*\.js/, async (route) => {
    await isCut;
    await route.continue();
  });
  await page.goto(`${appUrl}lab.html#challenge=one-cut`);
  await cutInHalf(page);
  await expect(page.getByTestId('heal')).toBeVisible();
  finishLoading();
  await expect(page.getByTestId('standing')).toContainText('Solved with 1 fault.');
});

test('a player solves the lost-write challenge with the servers’ menus during playback', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab.html#challenge=lost-write`);
  const standing = page.getByTestId('standing');
  await expect(standing).toHaveText('Server 3 is the leader and has every acknowledged write.');
  await injectFault(page, 1, 'Wipe the disk');
  await injectFault(page, 3, 'Crash');
  for (const server of [1, 2]) await member(page, server).getByTestId('start').click();
  await expect(standing).toContainText('Solved with 2 faults.');
});

const member = (page: Page, server: number): Locator =>
  page.locator(`[data-testid=member][data-sid="${server}"]`);

async function injectFault(page: Page, server: number, what: string): Promise<void> {
  await member(page, server).getByTestId('server-menu').click();
  if (what === 'Wipe the disk') await page.getByTestId('more-faults').click();
  await page.getByRole('menuitem', { name: what }).click();
}

test('an unfinished attempt survives a reload, and a visit to another challenge', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}learn.html#challenge=one-cut`);
  const standing = page.getByTestId('standing');
  await expect(standing).toHaveText('Server 4 leads, and clients can write.');
  await page.getByTestId('crash-leader').click();
  await expect(standing).toHaveText('Server 3 leads, and clients can write.');
  await page.reload();
  await expect(page.getByTestId('faults')).toContainText('1 of 1');
  await page.goto(`${appUrl}learn.html#challenge=observers`);
  await expect(page.getByRole('heading', { name: 'Three left, but no quorum' })).toBeVisible();
  await page.goBack();
  await expect(standing).toHaveText('Server 3 leads, and clients can write.');
});
