/** A poll loses neither its question, its answers nor its result. */

import type { Page } from '@playwright/test';
import { openSingleServer, ready } from '../harness/ensemble.ts';
import { newLink, openTab } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const questionField = (page: Page) => page.getByRole('textbox', { name: 'Question' });

async function showPolls(page: Page): Promise<void> {
  await page.getByTestId('tab-demo').click();
  await button(page, 'Ask a question').click();
}

async function typeQuestion(page: Page, text: string): Promise<void> {
  await showPolls(page);
  await button(page, 'Ask something else').click();
  await questionField(page).fill(text);
}

test('a browser with two tabs has one answer, and a double click on End keeps the result', async ({
  browser,
  context,
  appUrl,
}) => {
  const link = appUrl + newLink(1);
  const host = await openTab(context, link);
  await ready(host);
  await typeQuestion(host, 'Tea?');
  await button(host, 'Ask').click();
  const phone = await browser.newContext({ permissions: ['microphone'] });
  const [one, two] = [await phone.newPage(), await phone.newPage()];
  for (const tab of [one, two]) {
    await tab.goto(`${link}&audience`);
    await expect(tab.getByTestId('audience-question')).toContainText('Tea?');
  }
  await button(one, 'Yes').click();
  await expect(button(two, 'Yes')).toHaveAttribute('aria-pressed', 'true');
  await button(two, 'No').click();
  const counts = host.getByTestId('answer-bars').locator('strong');
  await expect(counts).toHaveText(['0', '1']);
  await phone.close();

  await button(host, 'End without an answer').hover();
  for (const clickCount of [1, 2]) {
    await host.mouse.down({ clickCount });
    await host.mouse.up({ clickCount });
    await expect(button(host, 'Clear')).toBeVisible();
  }
  await expect(questionField(host)).toBeHidden();
  await expect(counts).toHaveText(['0', '1']);
});

test('a question that is asked without a quorum stays in its form, also after a reload', async ({
  context,
  appUrl,
}) => {
  const host = await openSingleServer(context, appUrl);
  await typeQuestion(host, 'Tea?');
  await host.getByTestId('server-menu').click();
  await host.getByRole('menuitem', { name: 'Crash' }).click();
  await expect(host.getByTestId('start').first()).toBeVisible();
  await button(host, 'Ask').click();
  await expect(questionField(host)).toHaveValue('Tea?');
  await host.reload();
  await ready(host);
  await showPolls(host);
  await expect(questionField(host)).toHaveValue('Tea?');
  await button(host, 'Ask').click();
  await expect(host.getByRole('heading', { name: 'Tea?' })).toBeVisible();
  await expect(questionField(host)).toBeHidden();
});

test('a question that is not asked yet stays in its own room', async ({ context, appUrl }) => {
  const host = await openSingleServer(context, appUrl);
  await typeQuestion(host, 'Tea?');
  await host.goto('about:blank');
  await host.goto(appUrl + newLink(1));
  await ready(host);
  await showPolls(host);
  await button(host, 'Ask something else').click();
  await expect(questionField(host)).toHaveValue('');
});
