/**
 * The tree view: searching, reading and writing data in several formats, undo, ACLs and moving
 * subtrees.
 */

import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { openAtFollower, openRoom, openSingleServer, read, write } from '../harness/ensemble.ts';
import { scrollSmoothly } from '../harness/frames.ts';
import { newLink, openTab, serving, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** As many children as fit comfortably in one reply. They are created in batches. */
const MANY_COUNT = 300_000;
const BATCH_COUNT = 1_000;
/** A frame that takes longer than three normal ones is a visible stutter. */
const STUTTER_MS = 50;

test('a user finds a znode by a part of its path, and the tree opens there', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  for (const path of ['/a', '/a/b', '/a/b/needle-1', '/needle-2']) await write(page, path, '');
  await page.getByRole('searchbox', { name: 'Find a znode' }).fill('NEEDLE');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('search-count')).toContainText('2 znodes match');
  await page.getByTestId('search-results').getByText('/a/b/needle-1').click();
  await expect(page.getByTestId('node-path')).toHaveText('/a/b/needle-1');
  await expect(page.locator('[data-path="/a/b/needle-1"]')).toBeVisible();
});

test('the tree shows and saves data as JSON, hex and gzip', async ({ context, appUrl }) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/data', '{"a":1}');
  await show(page, '/data');
  const data = page.getByTestId('data');
  await expect(page.getByTestId('data-format')).toContainText('JSON');
  await expect(data).toHaveValue('{\n  "a": 1\n}');
  await data.fill('{"a":');
  await expect(page.getByTestId('data-problem')).not.toBeEmpty();
  await expect(page.getByTestId('save')).toBeDisabled();
  await data.fill('{"a":2}');
  await page.getByTestId('save').click();
  await expect.poll(() => read(page, '/data')).toBe('{"a":2}');

  await page.getByTestId('data-format').click();
  await page.getByTestId('view-hex').click();
  await expect(data).toHaveValue('7b 22 61 22 3a 32 7d');
  await data.fill('68 69');
  await page.getByTestId('save').click();
  await expect.poll(() => read(page, '/data')).toBe('hi');
  await page.getByTestId('undo').getByRole('button', { name: 'Undo' }).click();
  await expect.poll(() => read(page, '/data')).toBe('{"a":2}');
});

test('Undo refuses to replace a newer change by another user, and says so', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/data', 'first');
  await show(page, '/data');
  await page.getByTestId('data').fill('mine');
  await page.getByTestId('save').click();
  await expect.poll(() => read(page, '/data')).toBe('mine');
  await page.evaluate(() => globalThis.tabkeeper?.client.setData('/data', 'of another'));
  await page.getByTestId('undo').getByRole('button', { name: 'Undo' }).click();
  await expect(page.getByTestId('problem')).toContainText('/data was changed after you saved it');
  await expect(page.getByTestId('undo')).toBeHidden();
  expect(await read(page, '/data')).toBe('of another');
});

test('the page counts a subtree before deleting it, and can restore it', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  for (const path of ['/old', '/old/one', '/old/one/two']) await write(page, path, `of ${path}`);
  await show(page, '/old');
  await page.getByTestId('delete').click();
  await expect(page.getByTestId('delete-count')).toContainText('2 znodes');
  await page.getByTestId('delete-confirm').click();
  await expect.poll(() => read(page, '/old')).toBeNull();
  await page.getByTestId('undo').getByRole('button', { name: 'Undo' }).click();
  await expect.poll(() => read(page, '/old/one/two')).toBe('of /old/one/two');
});

test('a user previews which znodes a new ACL affects, then sets it on a whole subtree', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  for (const path of ['/team', '/team/a', '/team/b']) await write(page, path, '');
  await show(page, '/team');
  await page.getByTestId('access').click();
  await page.getByRole('checkbox', { name: 'Write' }).uncheck();
  await page.getByTestId('acl-recursive').check();
  await page.getByTestId('acl-preview').click();
  await expect(page.getByTestId('acl-plan')).toContainText('3 znodes');
  await page.getByTestId('acl-apply').click();
  await expect(page.getByRole('dialog')).toBeHidden();
  const perms = await page.evaluate(
    async () => (await globalThis.tabkeeper?.client.getACL('/team/b'))?.acl?.[0]?.perms,
  );
  expect(perms).toBe(0b11101);
});

test('a user limits a znode to one login, and then signs in with it', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/secret', 'hidden');
  await show(page, '/secret');
  await page.getByTestId('access').click();
  await page.getByLabel('Scheme').fill('digest');
  await page.getByLabel('Id', { exact: true }).fill('anna:pass');
  await page.getByTestId('acl-hash').click();
  await expect(page.getByLabel('Id', { exact: true })).toHaveValue(
    'anna:TaplLVvbwZ52fAaabcnQoE1r4eo=',
  );
  await page.getByTestId('acl-preview').click();
  await page.getByTestId('acl-apply').click();
  await expect(page.getByRole('dialog')).toBeHidden();
  await show(page, '/');
  await page.locator('[data-path="/secret"]').click();
  await expect(page.getByTestId('problem')).toContainText('does not let this tab do that');
  await page.getByTestId('access').click();
  await page.getByTestId('acl-credential').fill('anna:pass');
  await page.getByTestId('acl-sign-in').click();
  await expect(page.getByTestId('acl-entry')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByTestId('data')).toHaveValue('hidden');
});

test('a user exports a subtree, and imports it again after a dry run', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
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

test('the page names the owner of an ephemeral znode', async ({ context, appUrl }) => {
  const page = await openSingleServer(context, appUrl);
  await page.getByTestId('create').click();
  await page.getByTestId('create-path').fill('/ephemeral');
  await page.getByTestId('create-mode').selectOption({ label: 'Ephemeral' });
  await page.getByTestId('create-confirm').click();
  await expect(page.getByTestId('owner')).toContainText('belongs to this tab’s session');
});

test('the page decompresses data to show it, and compresses it again to save it', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  const packed = await page.evaluate(async () => {
    const packing = new Blob(['packed']).stream().pipeThrough(new CompressionStream('gzip'));
    const bytes = new Uint8Array(await new Response(packing).arrayBuffer());
    await globalThis.tabkeeper?.client.create('/packed', bytes);
    return [...bytes];
  });
  await show(page, '/packed');
  await expect(page.getByTestId('data-format')).toContainText('Gzip');
  await expect(page.getByTestId('data')).toHaveValue('packed');
  await page.getByTestId('data').fill('packed anew');
  await page.getByTestId('save').click();
  await expect(page.getByTestId('undo')).toContainText('Saved /packed.');
  const written = await page.evaluate(async () => {
    const read = await globalThis.tabkeeper?.client.getData('/packed');
    const bytes = new Uint8Array(read?.data ?? []);
    const unpacking = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
    return new Response(unpacking).text();
  });
  expect(written).toBe('packed anew');
  expect(packed.slice(0, 2)).toEqual([0x1f, 0x8b]);
});

test('a user creates znodes of every kind, and the page shows their times, versions and owners', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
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
});

test('a user finds the server that owns an ephemeral znode, and compares it on all servers', async ({
  context,
  appUrl,
}) => {
  const { page, other } = await openAtFollower(context, appUrl);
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
});

test('every tab names the server that a session has moved to, even a tab opened later', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl);
  const [page, ...others] = pages as [Page, Page, Page];
  await page.bringToFront();
  const sids = await Promise.all(others.map(async (other) => (await status(other)).sid));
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
  await show(later, '/ephemeral');
  await expect(later.getByTestId('owner')).toContainText(`has moved to server ${second}`);
});

test('an import that merges keeps the znodes that are not in the file', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  for (const path of ['/src', '/src/a']) await write(page, path, `of ${path}`);
  await show(page, '/src');
  const download = page.waitForEvent('download');
  await chooseInMenu(page, 'export');
  const file = await (await download).path();
  await page.evaluate(async () => {
    await globalThis.tabkeeper?.client.delete('/src/a');
    await globalThis.tabkeeper?.client.create('/src/extra', 'new');
  });
  await chooseInMenu(page, 'import');
  await page.getByTestId('import-file').setInputFiles(file);
  await page.getByTestId('import-preview').click();
  await expect(page.getByTestId('import-plan')).toContainText('To create: 1');
  // Each change of the request needs a new preview.
  await page.getByTestId('import-target').fill('/src/extra');
  await expect(page.getByTestId('import-plan')).toHaveCount(0);
  await page.getByTestId('import-target').fill('/src');
  await page.getByTestId('import-preview').click();
  await page.getByTestId('import-apply').click();
  await expect(page.getByRole('dialog')).toBeHidden();
  expect(await read(page, '/src/a')).toBe('of /src/a');
  expect(await read(page, '/src/extra')).toBe('new');
});

test(
  '300,000 children scroll without stuttering',
  { tag: '@demanding' },
  async ({ context, appUrl }, testInfo) => {
    test.setTimeout(240_000);
    const page = await openSingleServer(context, appUrl);
    await page.evaluate(createChildren, { count: MANY_COUNT, batchSize: BATCH_COUNT });
    await page.bringToFront();
    await show(page, '/many');
    await page.getByRole('tree').focus();
    await page.keyboard.press('ArrowRight');
    const rows = page.locator('[data-path^="/many/"]');
    await expect(rows.first()).toBeVisible();
    const medianMs = await scrollSmoothly(page.getByRole('tree'), testInfo);
    expect(medianMs).toBeLessThan(STUTTER_MS);
    await page.keyboard.press('End');
    await expect(page.getByRole('treeitem', { selected: true })).toHaveAttribute(
      'data-path',
      '/zookeeper',
    );
    expect(await rows.count()).toBeLessThan(100);
  },
);

async function chooseInMenu(page: Page, testId: string): Promise<void> {
  await page.getByTestId('data-menu').click();
  await page.getByTestId(testId).click();
}

async function show(page: Page, path: string): Promise<void> {
  await page.locator(`[data-path="${path}"]`).click();
  await expect(page.getByTestId('node-path')).toHaveText(path);
}

/** Runs in the page. */
async function createChildren({
  count,
  batchSize,
}: {
  count: number;
  batchSize: number;
}): Promise<void> {
  const client = globalThis.tabkeeper?.client;
  if (client === undefined) throw new Error('no server in this tab');
  await client.create('/many');
  for (let at = 0; at < count; at += batchSize) {
    const transaction = client.transaction();
    for (let index = at; index < at + batchSize; index++) transaction.create(`/many/${index}`, '');
    await transaction.commit();
  }
}

test('the first znode takes only Enter', async ({ page, appUrl }) => {
  await page.goto(appUrl + newLink(1));
  await page.getByTestId('create').click();
  await expect(page.getByTestId('create-path')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('node-path')).toHaveText('/hello');
});
