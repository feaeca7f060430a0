/** Steps in the open Invite dialog. */

import type { Page } from '@playwright/test';

async function unfold(page: Page, testId: string): Promise<void> {
  const fold = page.getByTestId(testId);
  if ((await fold.locator('..').getAttribute('open')) === null) await fold.click();
}

export const showMoreOptions = (page: Page): Promise<void> => unfold(page, 'more-options');

export async function chooseRole(
  page: Page,
  role: 'control' | 'server' | 'watch' | 'audience',
): Promise<void> {
  await unfold(page, 'change-role');
  await page.getByTestId(`invite-${role}`).check();
}
