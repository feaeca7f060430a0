/** Opens and uses a room of three tabs, as a user would. */
import { expect } from '@playwright/test';

/** A headline stays for a few seconds, so that it can be read. */
const HEADLINE_TIMEOUT_MS = 30_000;

/** Hides the note on skipped messages, which describes the load of the recording machine. */
export const SCREENSHOT_OPTIONS = { style: '[data-testid=drawn] { display: none }' };

export const waitForHeadline = (page, text) =>
  expect(page.getByTestId('why-now')).toContainText(text, { timeout: HEADLINE_TIMEOUT_MS });

export const waitUntilServing = (page) =>
  page.locator('[data-standing=serving]').waitFor({ state: 'attached' });

export async function openTab(context, url) {
  const page = await context.newPage();
  await page.goto(url);
  await page.getByTestId('my-sid').waitFor();
  return page;
}

/** Returns the tabs in the order of their server ids, with the hints closed. */
export async function openRoom(context) {
  const first = await openTab(context, '/#new');
  await first.waitForFunction(() => globalThis.tabkeeper);
  const url = await first.evaluate(() => globalThis.tabkeeper.link);
  const tabs = [first, await openTab(context, url), await openTab(context, url)];
  await Promise.all(tabs.map(waitUntilServing));
  await first.getByRole('button', { name: 'Hide hints' }).click();
  for (const tab of tabs) await tab.getByTestId('hint').waitFor({ state: 'hidden' });
  const states = await Promise.all(tabs.map((tab) => tab.getByTestId('my-state').innerText()));
  const leader = tabs[states.findIndex((state) => state.includes('Leader'))];
  return { url, tabs, leader, followers: tabs.filter((tab) => tab !== leader) };
}

export async function create(page, path, data) {
  await page.waitForFunction(() => globalThis.tabkeeper.client.state === 'connected');
  await page.evaluate((args) => globalThis.tabkeeper.client.create(...args), [path, data]);
}
