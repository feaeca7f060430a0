/** Basic use of the page: opening a room, inviting, keeping the data, and starting a crashed server. */

import { openSingleServer } from '../harness/ensemble.ts';
import { newLink, openTab, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { chooseRole } from '../harness/invite.ts';

test('a user opens a room from the front page, copies its link, and finds it there again', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl);
  await page.getByLabel('Room size').selectOption({ label: '1 server' });
  await page.getByRole('button', { name: 'Open a room' }).click();
  expect((await serving(page)).state).toBe('LEADING');
  await expect(page.getByTestId('my-sid')).toHaveText('Server 1');

  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.getByRole('button', { name: 'Invite' }).click();
  // The tests' room server is reachable from this machine only.
  await expect(page.getByRole('dialog')).toContainText('This room is not shared yet');
  await page.getByRole('button', { name: 'Copy' }).click();
  await expect(page.getByText('Copied.')).toBeVisible();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link).toBe(await page.getByRole('textbox', { name: 'Room link' }).inputValue());
  expect(link).toMatch(/#room=[\w-]+&servers=1&key=[\w-]{22}&observer$/);

  const front = await openTab(context, appUrl);
  await expect(front.getByRole('main').locator(`a[href="${page.url()}"]`)).toBeVisible();
});

test('a tab that is invited to watch is a viewer, even while voting seats are free', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl);
  await page.getByRole('button', { name: 'Open a room' }).click();
  await page.getByRole('button', { name: 'Invite' }).click();
  await chooseRole(page, 'watch');
  const link = await page.getByRole('textbox', { name: 'Room link' }).inputValue();
  expect(await seated(await openTab(context, link))).toBe(0);
});

test('the page says that the browser may drop the server’s data, until it has agreed to keep it', async ({
  context,
  appUrl,
}) => {
  // Chromium decides without a prompt, based on how much the site is used.
  await context.addInitScript(() => {
    navigator.storage.persisted = () => Promise.resolve(false);
    navigator.storage.persist = () => Promise.resolve(true);
  });
  const page = await openSingleServer(context, appUrl);
  await page.getByTestId('tab-storage').click();
  const note = page.getByTestId('storage');
  await expect(note).toHaveAttribute('data-promise', 'mayBeDropped');
  await note.locator('summary').click();
  await note.getByRole('button', { name: 'Request persistent storage' }).click();
  await expect(note).toHaveAttribute('data-promise', 'kept');
});

test('a server that a fault has crashed is started in one way, which also ends the fault', async ({
  context,
  appUrl,
}) => {
  // The crash comes before the cluster view loads, which must not show the server's last role.
  let releaseViews = (): void => {};
  const hasCrashed = new Promise<void>((resolve) => (releaseViews = resolve));
  await context.route('**/assets/views-*.js', (route) => hasCrashed.then(() => route.continue()));
  const page = await openTab(context, appUrl + newLink(1));
  await serving(page);
  await page.evaluate(() => globalThis.tabkeeper?.fault('crash 1'));
  releaseViews();
  await expect(page.getByTestId('faults')).toBeVisible();
  await expect(page.getByTestId('standing')).toContainText('This server has stopped.');
  await expect(page.getByRole('button', { name: 'Start it again' })).toHaveCount(0);
  await page.getByTestId('start').click();
  await serving(page);
  await expect(page.getByTestId('faults')).toHaveCount(0);
});
