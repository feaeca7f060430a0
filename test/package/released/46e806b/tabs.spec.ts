/** A test written against release 46e806b, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, openTab, serving, status, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('a failed `toHaveZnode` lists the writes, and an observer’s link returns to a promoted seat', async ({
  context,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false, timeoutMs: 60_000 });
  const zk = await ensemble.connect({ name: 'admin' });
  await zk.create('/release', '1.11.0');
  await expect(expect(ensemble).toHaveZnode('/release', 'other', { timeout: 500 })).rejects.toThrow(
    /admin/,
  );

  await ensemble.addServer();
  await ensemble.closeTab(await ensemble.addServer());
  await ensemble.waitForQuorum();
  expect(ensemble.id(await ensemble.addServer({ observer: true }))).toBe(4);
  const returned = await openTab(context, `${ensemble.url}&observer`);
  await serving(returned);
  expect((await status(returned)).sid).toBe(3);
});

test('a guest’s card names its device, and its voter can be removed once it has left', async ({
  browser,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const page = await ensemble.showViews(await ensemble.leader());
  const guests = await browser.newContext({
    userAgent: 'Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile',
  });
  const guest = await guests.newPage();
  await guest.goto(ensemble.url);
  const card = page.locator('[data-testid=member][data-sid="4"]');
  await soon(card).toHaveAttribute('data-state', 'OBSERVING');
  await soon(card).toContainText('Android');

  await card.getByTestId('server-menu').click();
  await page.getByTestId('voters-promote').click();
  await page.getByTestId('voter-change-confirm').click();
  await soon(card).toHaveAttribute('data-state', 'FOLLOWING');
  await guest.goto('about:blank');
  await guests.close();
  await card.getByRole('button', { name: 'Remove…' }).click();
  await page.getByTestId('voter-change-confirm').click();
  await soon(page.getByTestId('member')).toHaveCount(3);
});
