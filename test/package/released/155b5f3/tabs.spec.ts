/** A test written against release 155b5f3, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('a named client, and a guest that joins with the link of a role in Invite', async ({
  browser,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, timeoutMs: 60_000 });
  await expect(ensemble.connect({ name: '' })).rejects.toThrow(TypeError);
  const zk = await ensemble.connect({ name: 'admin' });
  await zk.create('/release', '1.10.0');

  const page = await ensemble.leader();
  await soon(page.getByTestId('my-epoch')).toHaveText(/^\d+$/);
  await page.getByTestId('share').click();
  await page.getByRole('radio', { name: 'Watch only' }).check();
  await soon(page.getByTestId('edit-warning')).toBeVisible();
  const link = await page.getByRole('textbox', { name: 'Room link' }).inputValue();

  const guests = await browser.newContext();
  const guest = await guests.newPage();
  await guest.goto(link);
  await soon(guest.getByTestId('my-state')).toHaveAttribute('data-state', 'OBSERVING');
  await soon(guest.getByTestId('who-am-i')).toContainText('Can edit');
  await page.getByRole('button', { name: 'Forbid editing' }).click();
  await soon(page.getByTestId('link-allows')).toBeVisible();
  await soon(guest.getByTestId('who-am-i')).toContainText('Watch only');
  await guests.close();
});
