/** Changing the members from the lab's menus. */

import type { Locator, Page } from '@playwright/test';
import { executed, leader, openServing, showScript } from '../harness/lab.ts';
import { expect, test } from '../harness/servers.ts';

const member = (page: Page, sid: number): Locator =>
  page.locator(`[data-testid=member][data-sid="${sid}"]`);

async function choose(page: Page, sid: number, ...testids: readonly string[]): Promise<void> {
  await member(page, sid).getByTestId('server-menu').click();
  for (const testid of testids) await page.getByTestId(testid).click();
}

test.beforeEach(async ({ page, appUrl }) => {
  await openServing(page, appUrl);
  await page.getByTestId('speed').selectOption({ label: '10× slower' });
});

test('a user adds and demotes a server, reloads, and goes back to before the change', async ({
  page,
}) => {
  const status = page.getByTestId('change-status');
  await choose(page, 1, 'members-menu', 'members-new');
  await expect(status).toHaveText('The change is committed.');
  await choose(page, 4, 'members-menu', 'members-demote');
  await expect(member(page, 4)).toHaveAttribute('data-state', 'OBSERVING');

  await page.reload();
  await expect(member(page, 4)).toHaveAttribute('data-state', 'OBSERVING');
  await showScript(page);
  await expect(executed(page)).toHaveText(['start 1 2 3', 'add 4', 'demote 4']);

  await page.getByTestId('run').getByText('start 1 2 3').click();
  await expect(member(page, 4)).toHaveCount(0);
  await expect(status).toHaveCount(0);
});

test('a change without a quorum is refused, and a survivor can be recovered by hand', async ({
  page,
}) => {
  await choose(page, 2, 'fault-crash');
  await choose(page, 1, 'members-menu', 'members-remove');
  await expect(page.getByTestId('change-status')).toContainText('NewConfigNoQuorum');
  await choose(page, 3, 'fault-crash');
  await choose(page, 1, 'members-menu', 'members-recover');
  await expect(leader(page)).toHaveAttribute('data-sid', '1');
});
