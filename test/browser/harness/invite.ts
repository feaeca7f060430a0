/** Steps in the open Invite dialog. */

import type { Page } from '@playwright/test';

export async function showMoreOptions(page: Page): Promise<void> {
  const button = page.getByRole('dialog').getByRole('button', { name: 'More options' });
  if ((await button.getAttribute('aria-expanded')) === 'false') await button.click();
}

export async function chooseRole(
  page: Page,
  role: 'control' | 'server' | 'watch' | 'audience',
): Promise<void> {
  await page.getByTestId(`invite-${role}`).check();
}
