/** Locators and steps that the lab's specs share. */

import { expect, type Locator, type Page } from '@playwright/test';

export const leader = (page: Page): Locator =>
  page.locator('[data-testid=member][data-state=LEADING]');

export const showScript = (page: Page): Promise<void> => page.getByTestId('tab-script').click();

/** The script's commands up to the moment shown. Call `showScript` first. */
export const executed = (page: Page): Locator =>
  page.getByTestId('run').locator('li:not(.later) code');

/** Opens the lab and waits until its leader serves. */
export async function openServing(page: Page, appUrl: string): Promise<void> {
  await page.goto(`${appUrl}lab`);
  await expect(page.getByTestId('crash-leader')).toBeVisible();
}

export async function showOpenDialog(page: Page): Promise<void> {
  await page.getByTestId('run-menu').click();
  await page.getByTestId('open-run').click();
}

export async function pasteRun(page: Page, ...lines: readonly string[]): Promise<void> {
  await showOpenDialog(page);
  await page.getByTestId('paste-run').fill(lines.join('\n'));
  await page.getByTestId('open-pasted').click();
}

/** Cuts the leader off from the other servers. */
export async function isolateLeader(page: Page): Promise<void> {
  await page.getByTestId('partition').click();
  await page.getByTestId('partition-confirm').click();
}

/** Opens the data that a dialog offers in the lab, in a new tab, and waits for a leader. */
export async function openInLab(from: Page): Promise<Page> {
  const opening = from.context().waitForEvent('page');
  await from.getByTestId('open-in-lab').click();
  const lab = await opening;
  await expect(lab.getByTestId('crash-leader')).toBeVisible();
  await lab.getByTestId('play').click();
  return lab;
}
