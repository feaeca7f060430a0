/**
 * Basic use of the page: opening a room, inviting, writing, setting watches and reading what
 * happened.
 */

import type { Page } from '@playwright/test';
import { openRoom, read, write } from '../harness/ensemble.ts';
import { newLink, openTab, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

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
  await expect(page.getByRole('dialog')).toContainText('works only on this machine');
  await page.getByRole('button', { name: 'Copy' }).click();
  await expect(page.getByText('Copied.')).toBeVisible();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link).toBe(await page.getByRole('textbox', { name: 'Room link' }).inputValue());
  expect(link).toMatch(/#room=[\w-]+&servers=1&key=[\w-]{22}&control=[\w-]{22}$/);

  const front = await openTab(context, appUrl);
  await expect(front.getByRole('main').locator(`a[href="${link}"]`)).toBeVisible();
});

test('a tab that is invited to watch observes, even while voting seats are free', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl);
  await page.getByRole('button', { name: 'Open a room' }).click();
  await page.getByRole('button', { name: 'Invite' }).click();
  await page.getByTestId('invite-watch').check();
  const link = await page.getByRole('textbox', { name: 'Room link' }).inputValue();
  expect(await seated(await openTab(context, link))).toBe(4);
});

test('a user creates, edits and deletes a node, and other tabs show it', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl);
  const [first, second] = pages as [Page, Page, Page];
  await createNode(first, '/color', 'red');
  const row = second.getByRole('treeitem', { name: 'color' });
  await second.bringToFront();
  await row.click();
  await expect(second.getByTestId('data')).toHaveValue('red');

  await second.getByTestId('data').fill('blue');
  await second.getByRole('button', { name: 'Save' }).click();
  await first.bringToFront();
  await expect(first.getByTestId('data')).toHaveValue('blue');
  await expect(first.getByTestId('stat-version')).toHaveText('1');

  await first.getByRole('button', { name: 'Delete' }).click();
  await first.getByTestId('delete-confirm').click();
  await second.bringToFront();
  await expect(row).toHaveCount(0);
  expect(await read(second, '/color')).toBeNull();
});

test('a watch set by a user fires once, and the page shows it', async ({ context, appUrl }) => {
  const { pages } = await openRoom(context, appUrl);
  const [first, second] = pages as [Page, Page, Page];
  await createNode(first, '/light', 'off');
  await first.getByRole('button', { name: 'Watch data' }).click();
  await expect(first.getByRole('button', { name: 'Watching data' })).toBeDisabled();
  await second.evaluate(() => globalThis.tabkeeper?.client.setData('/light', 'on'));
  await expect(first.getByTestId('fired-watches')).toContainText('NodeDataChanged /light');
  await second.evaluate(() => globalThis.tabkeeper?.client.setData('/light', 'off again'));
  await expect(first.getByTestId('data')).toHaveValue('off again');
  await expect(first.getByTestId('fired-watches').getByText('NodeDataChanged')).toHaveCount(1);
});

test('a user navigates the tree using only the keyboard', async ({ context, appUrl }) => {
  const { pages } = await openRoom(context, appUrl, 1);
  const [page] = pages as [Page];
  await createNode(page, '/one', '');
  const tree = page.getByRole('tree');
  await tree.focus();
  await page.keyboard.press('Home');
  await expect(page.getByTestId('node-path')).toHaveText('/');
  await page.keyboard.press('ArrowDown');
  await expect(page.getByTestId('node-path')).toHaveText('/one');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('treeitem', { name: 'quota' })).toBeVisible();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowLeft');
  await expect(page.getByTestId('node-path')).toHaveText('/zookeeper');
});

test('the page explains why a node could not be created', async ({ context, appUrl }) => {
  const { pages } = await openRoom(context, appUrl, 1);
  const [page] = pages as [Page];
  await createNode(page, '/twice', '');
  await page.getByRole('button', { name: 'Create a node' }).click();
  await page.getByRole('dialog').getByLabel('Path').fill('/twice');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('Cannot create /twice: it already exists.');
  // The tree in the background reloads after every write, and the error must stay.
  await write(page, '/elsewhere', '');
  await expect(page.locator('[data-path="/elsewhere"]')).toBeVisible();
  await expect(dialog).toContainText('Cannot create /twice: it already exists.');
});

test('the page says whether the browser keeps the server’s data, and can ask the browser to keep it', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl, 1);
  const [page] = pages as [Page];
  const note = page.getByTestId('storage');
  await expect(note).toHaveAttribute('data-promise', /^(kept|mayBeDropped)$/);
  if ((await note.getAttribute('data-promise')) === 'kept') return;
  await note.getByRole('button', { name: 'Request persistent storage' }).click();
  // Chromium decides without a prompt, based on how much the site is used.
  await expect(
    page.locator('[data-promise=kept]').or(note.getByText('The browser declined')),
  ).toBeVisible();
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

test('every tab says which server was elected and why', async ({ context, appUrl }) => {
  const { pages } = await openRoom(context, appUrl);
  const all = await Promise.all(pages.map(serving));
  const leader = all[0]?.leader ?? 0;
  for (const page of pages) {
    await page.bringToFront();
    await expect(page.getByTestId('why-now')).toContainText(
      new RegExp(`Server ${leader} is the (new )?leader`),
    );
    await page.getByTestId('tab-events').click();
    await expect(page.getByTestId('reasons')).toContainText(`Server ${leader} won the election`);
    await expect(page.getByTestId('members').getByTestId('member')).toHaveCount(3);
  }
});

async function createNode(page: Page, path: string, data: string): Promise<void> {
  // The tab must be in the foreground. Background tabs render only once a second.
  await page.bringToFront();
  await page.getByRole('button', { name: 'Create a node' }).click();
  await page.getByRole('dialog').getByLabel('Path').fill(path);
  await page.getByRole('dialog').getByLabel('Data').fill(data);
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await expect(page.getByRole('dialog')).toBeHidden();
  await expect(page.getByTestId('node-path')).toHaveText(path);
}
