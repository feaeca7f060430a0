/** Steps in the open Invite dialog. */

import type { Page } from '@playwright/test';

export async function showMoreOptions(page: Page): Promise<void> {
  const summary = page.getByRole('dialog').getByText('More options', { exact: true });
  if ((await summary.locator('..').getAttribute('open')) === null) await summary.click();
}

/** Before the room is shared, the menu is under More options. */
export async function chooseRole(
  page: Page,
  role: 'control' | 'server' | 'watch' | 'audience',
): Promise<void> {
  const menu = page.getByTestId('invite-role');
  await menu.waitFor({ state: 'attached' });
  if (!(await menu.isVisible())) await showMoreOptions(page);
  await menu.selectOption(role);
}
