/** A test written against release 9c77ebf, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, openTab, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('a znode with new parents, a watch-only guest, and a fault for a reloading tab', async ({
  browser,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const page = await ensemble.showViews(await ensemble.leader());
  await page.getByRole('button', { name: 'Create a node' }).click();
  await page.getByTestId('create-path').fill('/shop/config');
  await page.getByTestId('create-data').fill('1.7.0');
  await page.getByTestId('create-confirm').click();
  await soon(page.getByTestId('node-path')).toHaveText('/shop/config');
  await soon(ensemble).toHaveZnode('/shop/config', '1.7.0');

  await page.getByTestId('share').click();
  await page.getByTestId('invite-watch').check();
  const link = await page.getByTestId('room-link').inputValue();
  await page.keyboard.press('Escape');
  const guests = await browser.newContext();
  await openTab(guests, link);
  await soon(page.getByTestId('watchers').getByTestId('member')).toHaveCount(1);
  await page.getByTestId('watchers').click();
  await soon(page.getByTestId('watcher')).toHaveCount(1);
  await guests.close();

  const [follower = page] = await ensemble.followers();
  await follower.reload({ waitUntil: 'commit' });
  await ensemble.kill(follower);
  await soon(page.getByTestId('why-now')).toHaveAttribute('data-topic', /^(news|missing)$/);
});
