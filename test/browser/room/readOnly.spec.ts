/** Read-only mode in a room. */

import { ready, write } from '../harness/ensemble.ts';
import { status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test('the last server of a read-only room answers reads until a quorum returns', async ({
  page,
  appUrl,
}) => {
  const card = (sid: number) => page.locator(`[data-testid=member][data-sid="${sid}"]`);
  await page.goto(appUrl);
  await page.getByLabel('Room size').selectOption({ label: '3 servers, read-only mode' });
  await page.getByTestId('open-room').click();
  await page.getByRole('button', { name: 'Run the other two in this window' }).click();
  await expect(page.locator('[data-testid=member][data-state=FOLLOWING]')).toHaveCount(2);
  await ready(page);
  await write(page, '/x', 'kept');
  expect(page.url()).toMatch(/\?readonlymode#room=[^&]+&servers=3&key=[^&]+$/);
  expect(page.frames().filter((frame) => frame.url().includes('?readonlymode'))).toHaveLength(3);

  for (const sid of [2, 3]) {
    await card(sid).getByTestId('server-menu').click();
    await page.getByTestId('close-frame').click();
  }
  await expect(page.getByTestId('standing')).toContainText('This server is read-only.');
  await expect(card(1)).toContainText('read-only');
  expect(await status(page)).toMatchObject({ serving: false, readOnly: true });
  await expect(page.getByTestId('read-only')).toBeVisible();
  await expect(page.getByTestId('create')).toBeDisabled();
  await page.getByRole('treeitem', { name: /^x\b/ }).click();
  await expect(page.getByTestId('node-path')).toContainText('/x');
  await expect(page.getByTestId('acl')).toContainText('world');

  await page.getByRole('tab', { name: 'Console' }).click();
  const panel = page.getByRole('tabpanel', { name: 'Console' });
  for (const [line, output] of [
    ['get /x', 'kept'],
    ['set /x lost', 'Not a read-only call: /x'],
  ] as const) {
    await page.getByTestId('console-line').fill(line);
    await page.keyboard.press('Enter');
    await expect(panel).toContainText(output);
  }
  await expect(panel).toContainText('(CONNECTEDREADONLY)');

  await card(2).getByRole('button', { name: 'Reopen' }).click();
  await expect(panel).toContainText('state:SyncConnected');
  await page.getByRole('tab', { name: 'Data' }).click();
  await expect(page.getByTestId('create')).toBeEnabled();
  await expect(page.getByTestId('read-only')).toBeHidden();
});

test('a new room keeps the read-only option of its address', async ({ page, appUrl }) => {
  await page.goto(new URL('?readonlymode#new', appUrl).href);
  await expect(page).toHaveURL(/\?readonlymode#room=/);
  await expect.poll(() => page.evaluate(() => globalThis.tabkeeper?.status().readOnly)).toBe(true);
});
