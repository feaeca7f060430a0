/** The data panel in real tabs. `test/components/dataPanel.test.ts` and `dataActions.test.ts` have the details. */

import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { Perms } from '../../../src/core/wire/dataRecords.ts';
import { openAtFollower, openRoom, read, ready, showViews, write } from '../harness/ensemble.ts';
import { newLink, openTab, serving, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { REQUESTED_SESSIONS } from '../harness/sessions.ts';
import { shareRoom } from '../harness/sharedRoom.ts';

test.describe('in a room of three', () => {
  const room = shareRoom(openAtFollower);

  // The tree draws only the rows that fit.
  test.afterEach(() =>
    room().page.evaluate(async () => {
      const client = globalThis.tabkeeper?.client;
      const remove = async (path: string): Promise<void> => {
        for (const child of (await client?.getChildren(path))?.children ?? [])
          await remove(`${path}/${child}`);
        await client?.delete(path);
      };
      for (const child of (await client?.getChildren('/'))?.children ?? []) {
        if (child !== 'zookeeper') await remove(`/${child}`);
      }
    }),
  );

  test('a user creates, edits and deletes a node, and other tabs show it @gate', async () => {
    const { page: first, other: second } = room();
    await createNode(first, '/color', 'red');
    await showViews(second);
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

  test('one button makes room for fifteen lines of JSON on a small laptop, and moves the divider back', async () => {
    const { page } = room();
    const size = page.viewportSize();
    await page.setViewportSize({ width: 1366, height: 650 });
    await createNode(page, '/list', JSON.stringify([...Array(13).keys()]));
    await page.getByRole('button', { name: 'Hide hints' }).click();
    const divider = page.getByRole('separator', { name: 'Resize the panels' });
    await divider.press('ArrowLeft');
    await page.getByRole('button', { name: 'Widen the panel' }).click();
    await expect
      .poll(() =>
        page.getByTestId('data').evaluate((field) => field.scrollHeight - field.clientHeight),
      )
      .toBe(0);
    await expect(page.getByTestId('save')).toBeInViewport({ ratio: 1 });
    await expect(page.getByTestId('log-row').last()).toBeInViewport({ ratio: 1 });
    await page.getByRole('button', { name: 'Narrow the panel' }).click();
    await expect(divider).toHaveAttribute('aria-valuenow', '55');
    await divider.press('ArrowRight');
    if (size !== null) await page.setViewportSize(size);
  });

  test('a watch set by a user fires once, and the page shows it', async () => {
    const { page: first, other: second } = room();
    await createNode(first, '/light', 'off');
    await first.getByRole('button', { name: 'Watch data' }).click();
    await expect(first.getByRole('button', { name: 'Watching data' })).toBeDisabled();
    await second.evaluate(() => globalThis.tabkeeper?.client.setData('/light', 'on'));
    await expect(first.getByTestId('fired-watches')).toContainText('NodeDataChanged /light');
    await second.evaluate(() => globalThis.tabkeeper?.client.setData('/light', 'off again'));
    await expect(first.getByTestId('data')).toHaveValue('off again');
    await expect(first.getByTestId('fired-watches').getByText('NodeDataChanged')).toHaveCount(1);
  });

  test('a user exports a subtree, and imports it again after a dry run', async () => {
    const { page } = room();
    for (const path of ['/src', '/src/a', '/src/b']) await write(page, path, `of ${path}`);
    await show(page, '/src');
    const download = page.waitForEvent('download');
    await chooseInMenu(page, 'export');
    const file = await (await download).path();
    expect(readFileSync(file, 'utf8')).toContain('of /src/a');

    await page.evaluate(async () => {
      const client = globalThis.tabkeeper?.client;
      await client?.setData('/src/a', 'changed');
      await client?.create('/src/extra', 'new');
    });
    await chooseInMenu(page, 'import');
    await page.getByTestId('import-file').setInputFiles(file);
    await page.getByTestId('import-replace').check();
    await page.getByTestId('import-preview').click();
    await expect(page.getByTestId('import-plan')).toContainText('Data changes: 1');
    await expect(page.getByTestId('import-plan')).toContainText('delete /src/extra');
    expect(await read(page, '/src/a')).toBe('changed');
    await page.getByTestId('import-apply').click();
    await expect(page.getByRole('dialog')).toBeHidden();
    expect(await read(page, '/src/a')).toBe('of /src/a');
    expect(await read(page, '/src/extra')).toBeNull();
  });

  test('unsaved text survives a reload', async () => {
    const { page } = room();
    await write(page, '/draft', 'old');
    await show(page, '/draft');
    await expect(page.getByTestId('data')).toHaveValue('old');
    await page.getByTestId('data').fill('mine');
    await page.reload();
    await ready(page);
    await show(page, '/draft');
    await expect(page.getByTestId('data')).toHaveValue('mine');
    await page.getByTestId('save').click();
    await expect.poll(() => read(page, '/draft')).toBe('mine');
  });

  test('Undo and the Create form survive a reload', async () => {
    const { page } = room();
    for (const path of ['/only', '/only/copy']) await write(page, path, 'kept');
    await show(page, '/only');
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.getByTestId('delete-confirm').click();
    await expect(page.getByTestId('undo')).toBeVisible();
    await page.getByTestId('create').click();
    await page.getByTestId('create-path').fill('/typed');
    await page.getByTestId('create-data').fill('a long text');
    await page.getByTestId('create-mode').selectOption('Container');
    await page.reload();
    await ready(page);
    await expect(page.getByTestId('create-data')).toHaveValue('a long text');
    await expect(page.getByTestId('create-mode').locator(':checked')).toHaveText('Container');
    await page.getByTestId('create-confirm').click();
    await expect(page.getByTestId('create-path')).toHaveCount(0);
    expect(await read(page, '/typed')).toBe('a long text');

    await page.reload();
    await ready(page);
    await expect(page.getByTestId('create-path')).toHaveCount(0);
    await page.getByTestId('data-menu').click();
    await page.getByRole('menuitem', { name: /^Undo/ }).click();
    await expect.poll(() => read(page, '/only/copy')).toBe('kept');
  });

  test('rows and the editor follow an ACL that another tab sets', async () => {
    const { page, other } = room();
    for (const path of ['/vault', '/vault/key']) await write(other, path, 'secret');
    const allow = (perms: number) =>
      other.evaluate(async (perms) => {
        const acl = [{ perms, id: { scheme: 'world', id: 'anyone' } }];
        await globalThis.tabkeeper?.client.setACL('/vault', acl);
      }, perms);
    await show(page, '/vault/key');
    const row = page.getByRole('treeitem', { name: 'vault' });
    await row.click();
    await expect(page.getByTestId('data')).toHaveValue('secret');
    await allow(Perms.ADMIN);
    await expect(row).toContainText('no access');
    await expect(page.getByTestId('data')).toHaveCount(0);
    await expect(page.getByTestId('tree-view')).not.toContainText('secret');
    await allow(Perms.ALL);
    await expect(row).toContainText('secret');
    await expect(page.getByTestId('data')).toHaveValue('secret');
    await expect(page.getByTestId('problem')).toHaveCount(0);
  });

  test('a user creates znodes of every kind, and the page shows their times, versions and owners', async () => {
    const { page } = room();
    const make = async (kind: string, path: string, made: RegExp): Promise<void> => {
      await page.getByTestId('create').click();
      await page.getByTestId('create-path').fill(path);
      await page.getByTestId('create-mode').selectOption({ label: kind });
      await page.getByTestId('create-confirm').click();
      await expect(page.getByRole('dialog')).toBeHidden();
      await expect(page.getByTestId('node-path')).toHaveText(made);
    };
    const owner = page.getByTestId('stat-ephemeralOwner');
    await make('Persistent', '/stays', /^\/stays$/);
    await expect(owner).toHaveText('0x0');
    for (const time of ['ctime', 'mtime']) {
      await expect(page.getByTestId(`stat-${time}`)).toHaveText(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/);
    }
    for (const version of ['version', 'cversion', 'aversion']) {
      await expect(page.getByTestId(`stat-${version}`)).toHaveText('0');
    }
    await make('Persistent sequential', '/n-', /^\/n-\d{10}$/);
    await make('Container', '/box', /^\/box$/);
    await make('Persistent with TTL', '/ttl', /^\/ttl$/);
    await make('Persistent sequential with TTL', '/ttl-', /^\/ttl-\d{10}$/);
    await make('Ephemeral sequential', '/lock-', /^\/lock-\d{10}$/);
    await expect(owner).toHaveText(/^0x[1-9a-f][0-9a-f]+$/);
    await expect(page.getByTestId('owner')).toContainText('belongs to this tab’s session');
  });

  test('a user finds the server that owns an ephemeral znode, and compares it on all servers', async () => {
    const { page, other } = room();
    const { sid } = await status(other);
    await other.evaluate(
      (mode) => globalThis.tabkeeper?.client.create('/theirs', 'everywhere', { mode }),
      CreateMode.EPHEMERAL,
    );
    await show(page, '/theirs');
    await expect(page.locator('[data-path="/theirs"]')).toContainText(`ephemeral · tab ${sid}`);
    const link = page.getByTestId('owner').getByRole('button', { name: `Show server ${sid}` });
    const highlighted = await link.evaluate((button: HTMLElement) => {
      const before = new Set(document.getAnimations());
      button.click();
      const added = document.getAnimations().find((animation) => !before.has(animation));
      return (added?.effect as KeyframeEffect | undefined)?.target?.getAttribute('data-sid');
    });
    expect(highlighted).toBe(String(sid));

    await chooseInMenu(page, 'compare');
    await page.getByLabel('Sync first').check();
    await page.getByRole('button', { name: 'Read', exact: true }).click();
    await expect(page.getByTestId('copy')).toHaveText([/everywhere/, /everywhere/, /everywhere/]);
    await page.keyboard.press('Escape');
  });
});

test('every tab names the server that a session has moved to, even a tab opened later', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl);
  const [page, ...others] = pages as [Page, Page, Page];
  await showViews(page);
  await page.bringToFront();
  const sids = await Promise.all(others.map(async (other) => (await status(other)).sid));
  await page.getByTestId('tab-console').click();
  const line = page.getByTestId('console-line');
  for (const command of [
    `connect ${sids.map((sid) => `tab-${sid}:2181`).join()}`,
    'create -e /ephemeral',
  ]) {
    await line.fill(command);
    await line.press('Enter');
    await expect(line).toHaveValue('');
  }
  await show(page, '/ephemeral');
  const owner = page.getByTestId('owner');
  await expect(owner).toHaveText(/is connected to server \d\./);
  const first = Number(/server (\d)/.exec((await owner.textContent()) ?? '')?.[1]);
  const second = sids.find((sid) => sid !== first);
  await others[sids.indexOf(first)]?.close({ runBeforeUnload: true });
  await expect(owner).toContainText(
    `started on server ${first} and has moved to server ${second}.`,
  );

  const later = await openTab(context, url);
  await serving(later);
  await showViews(later);
  await show(later, '/ephemeral');
  await expect(later.getByTestId('owner')).toContainText(`has moved to server ${second}`);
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

async function chooseInMenu(page: Page, testId: string): Promise<void> {
  await page.getByTestId('data-menu').click();
  await page.getByTestId(testId).click();
}

async function show(page: Page, path: string): Promise<void> {
  await page.getByTestId('tab-data').click();
  await page.locator(`[data-path="${path}"]`).click();
  await expect(page.getByTestId('node-path')).toHaveText(path);
}

test('the first znode takes only Enter', async ({ page, appUrl }) => {
  await page.goto(appUrl + newLink(1));
  await page.getByTestId('create').click();
  await expect(page.getByTestId('create-path')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('node-path')).toHaveText('/hello');
});

test('the tree shows what a closed server lacks, and why its ephemeral znode goes', async ({
  context,
  appUrl,
}) => {
  const { page, other } = await openAtFollower(context, appUrl, REQUESTED_SESSIONS);
  await page.setViewportSize({ width: 1366, height: 650 });
  const { sid } = await status(other);
  await createNode(page, '/app/config/db', 'old');
  await other.evaluate(
    (mode) => globalThis.tabkeeper?.client.create('/app/lock', '', { mode }),
    CreateMode.EPHEMERAL,
  );
  const lock = page.getByRole('treeitem', { name: 'lock' });
  await expect(lock).toContainText(`tab ${sid}`);
  await expect(page.getByTestId('replicas')).toHaveText('This version is on servers 1, 2 and 3.');
  await other.close({ runBeforeUnload: true });
  await expect(lock.getByTestId('expiry')).toHaveText(/\d+ s/);
  await expect(lock).toHaveCount(0);
  await expect(page.getByTestId('why-now')).toContainText('/app/lock was deleted, because');

  await expect(page.getByTestId('save')).toBeInViewport({ ratio: 1 });
  await page.getByTestId('data').fill('new');
  await page.getByTestId('save').click();
  await expect(page.getByTestId('lag')).toHaveText([`outdated on server ${sid}`]);
  await expect(page.getByTestId('replicas')).toContainText(`${sid} lacked it when last heard`);
  await serving(await openTab(context, page.url()));
  await expect(page.getByTestId('lag')).toHaveCount(0);

  await page.bringToFront();
  for (let at = 0; at < 10; at++) await write(page, `/app/config/setting-${at}`, '');
  await show(page, '/app');
  await page.keyboard.press('Delete');
  await page.getByTestId('delete-confirm').click();
  await expect(page.getByTestId('why-now')).toContainText('the deletion of /app.');
});

test('a phone scrolls to the form and to the editor', async ({ page, appUrl }) => {
  await page.setViewportSize({ width: 375, height: 630 });
  await page.goto(appUrl + newLink(1));
  await page.getByRole('button', { name: 'Skip this step' }).click();
  await page.getByRole('button', { name: 'Create one' }).click();
  await expect(page.getByTestId('create-confirm')).toBeInViewport({ ratio: 1 });
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toBeHidden();
  const row = page.getByRole('treeitem', { name: 'hello' });
  await row.evaluate((element) => element.scrollIntoView({ block: 'end' }));
  await expect(page.getByTestId('save')).not.toBeInViewport();
  await row.click();
  await expect(page.getByTestId('save')).toBeInViewport({ ratio: 1 });
});
