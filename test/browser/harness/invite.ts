/** Steps in the open Invite dialog. */

import type { Page } from '@playwright/test';

export async function showMoreOptions(page: Page): Promise<void> {
  const fold = page.getByTestId('more-options');
  if ((await fold.locator('..').getAttribute('open')) === null) await fold.click();
}

export async function chooseRole(
  page: Page,
  role: 'control' | 'server' | 'watch' | 'audience',
): Promise<void> {
  await page.getByTestId(`invite-${role}`).check();
}
