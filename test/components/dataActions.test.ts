/** What a user does in the data panel: finding, creating, editing and deleting znodes, undoing that, and setting ACLs. */

import { expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { READ_ACL_UNSAFE } from '../../src/core/wire/dataRecords.ts';
import { field, path, showTree, znode } from './harness/shownTree.ts';

const dialog = page.getByRole('dialog');
const undo = page.getByTestId('undo').getByRole('button', { name: 'Undo' });
const click = (testId: string): Promise<void> => page.getByTestId(testId).click();

async function textOf(client: ZooKeeper, at: string): Promise<string> {
  return new TextDecoder().decode((await client.getData(at)).data ?? undefined);
}

async function select(name: string): Promise<void> {
  // A row that has unfolded for a new child also has the number of its children.
  await page.getByRole('treeitem', { name: new RegExp(`^${name}( \\d+)?$`) }).click();
  await expect.element(path).toMatchTextContent(new RegExp(`^/${name}$`));
}

test('a user finds a znode by a part of its path, and the tree opens there', async () => {
  const { writer } = await showTree();
  for (const each of ['/app/part/needle-1', '/needle-2']) await writer.create(each, '');
  await page.getByRole('searchbox', { name: 'Find a znode' }).fill('NEEDLE');
  await userEvent.keyboard('{Enter}');
  await expect.element(page.getByTestId('search-count')).toMatchTextContent('2 znodes match');
  await page.getByTestId('search-results').getByText('/app/part/needle-1').click();
  await expect.element(path).toMatchTextContent('/app/part/needle-1');
  await expect.element(znode('needle-1')).toBeVisible();
});

test('the arrow keys select and expand znodes', async () => {
  await showTree();
  await select('app');
  await userEvent.keyboard('{Home}');
  await expect.element(path).toMatchTextContent(/^\/$/);
  await userEvent.keyboard('{End}{ArrowRight}');
  await expect.element(znode('quota')).toBeVisible();
  await userEvent.keyboard('{ArrowRight}');
  await expect.element(path).toMatchTextContent('/zookeeper/config');
  await userEvent.keyboard('{ArrowLeft}');
  await expect.element(path).toMatchTextContent(/^\/zookeeper$/);
});

test('the reason why a znode was not created stays while the tree changes', async () => {
  const { writer } = await showTree();
  await click('create');
  await page.getByTestId('create-path').fill('/app');
  await click('create-confirm');
  await expect.element(dialog).toMatchTextContent('Cannot create /app: it already exists.');
  await writer.create('/elsewhere', '');
  await expect.poll(() => document.querySelector('[data-path="/elsewhere"]')).not.toBeNull();
  await expect.element(dialog).toMatchTextContent('Cannot create /app: it already exists.');
});

test('data is saved as JSON and as hex, and Undo restores the previous value', async () => {
  const { writer } = await showTree();
  await writer.setData('/app', '{"a":1}');
  await select('app');
  await expect.element(page.getByTestId('data-format')).toMatchTextContent('JSON');
  await expect.element(field).toHaveValue('{\n  "a": 1\n}');
  await field.fill('{"a":2}');
  await click('save');
  await expect.poll(() => textOf(writer, '/app')).toBe('{"a":2}');

  await click('data-format');
  await click('view-hex');
  await expect.element(field).toHaveValue('7b 22 61 22 3a 32 7d');
  await field.fill('68 69');
  await click('save');
  await expect.poll(() => textOf(writer, '/app')).toBe('hi');
  await undo.click();
  await expect.poll(() => textOf(writer, '/app')).toBe('{"a":2}');
});

test('Undo refuses to replace a newer change by another user, and says so', async () => {
  const { writer } = await showTree();
  await select('app');
  await field.fill('mine');
  await click('save');
  await expect.poll(() => textOf(writer, '/app')).toBe('mine');
  await writer.setData('/app', 'of another');
  await undo.click();
  await expect
    .element(page.getByTestId('problem'))
    .toMatchTextContent('Cannot undo. The data of /app has changed to “of another”.');
  await expect.element(undo).not.toBeInTheDocument();
  expect(await textOf(writer, '/app')).toBe('of another');
});

test('the page counts a subtree before deleting it, and can restore it', async () => {
  const { writer } = await showTree();
  await writer.create('/app/part/leaf', 'a leaf');
  await select('app');
  await click('delete');
  await expect.element(page.getByTestId('delete-count')).toMatchTextContent('2 znodes');
  await click('delete-confirm');
  await expect.poll(() => writer.exists('/app')).toBeNull();
  await undo.click();
  await expect.poll(() => textOf(writer, '/app/part/leaf')).toBe('a leaf');
});

test('a user previews which znodes a new ACL affects, then sets it on a whole subtree', async () => {
  const { writer } = await showTree();
  await select('app');
  await click('access');
  await page.getByRole('checkbox', { name: 'Write' }).click();
  await click('acl-recursive');
  await click('acl-preview');
  await expect
    .element(page.getByTestId('acl-plan'))
    .toMatchTextContent('2 znodes. You can undo it.');
  await expect
    .element(page.getByTestId('acl-replaced'))
    .toMatchTextContent('/app and 1 more: world:anyone:cdrwa');
  await click('acl-apply');
  await expect.element(dialog).not.toBeInTheDocument();
  const readPerms = async () => (await writer.getACL('/app/part')).acl?.[0]?.perms;
  expect(await readPerms()).toBe(0b11101);
  await undo.click();
  await expect.poll(readPerms).toBe(0b11111);
});

test('an ACL that another client has set meanwhile is shown before it is replaced', async () => {
  const { writer } = await showTree();
  const readPerms = async () => (await writer.getACL('/app')).acl?.[0]?.perms;
  await select('app');
  await click('access');
  await page.getByRole('checkbox', { name: 'Write' }).click();
  await click('acl-preview');
  await writer.setACL('/app', [{ perms: 0b10001, id: { scheme: 'world', id: 'anyone' } }]);
  await click('acl-apply');
  await expect
    .element(dialog)
    .toMatchTextContent('The ACL of /app has changed to world:anyone:ra.');
  expect(await readPerms()).toBe(0b10001);
  await click('acl-preview');
  await click('acl-apply');
  await expect.poll(readPerms).toBe(0b11101);
});

test('a user limits a znode to one login, and then signs in with it', async () => {
  await showTree();
  await select('app');
  await click('access');
  await page.getByLabelText('Scheme').fill('digest');
  const id = page.getByLabelText('Id', { exact: true });
  await id.fill('anna:pass');
  await click('acl-hash');
  await expect.element(id).toHaveValue('anna:TaplLVvbwZ52fAaabcnQoE1r4eo=');
  await click('acl-preview');
  await click('acl-apply');
  await expect.element(dialog).not.toBeInTheDocument();
  await select('zookeeper');
  await znode('app').click();
  await expect
    .element(page.getByTestId('no-value'))
    .toMatchTextContent('does not let this tab read the data');
  await click('access');
  await page.getByTestId('acl-credential').fill('anna:pass');
  await click('acl-sign-in');
  await expect.element(page.getByTestId('acl-entry')).toBeVisible();
  await userEvent.keyboard('{Escape}');
  await expect.element(field).toHaveValue('data');
});

test('the Delete key asks to delete the selected znode, but not the root, and not while typing', async () => {
  await showTree();
  await page.getByTestId('znode').first().click();
  await userEvent.keyboard('{Delete}');
  await select('app');
  await field.click();
  await userEvent.keyboard('{Delete}');
  expect(dialog.query()).toBeNull();
  await select('zookeeper');
  await userEvent.keyboard('{ArrowUp}{Delete}');
  await expect.element(dialog).toMatchTextContent('Delete this znode? /app');
});

test.each([18, 24, 31, 44])(
  'in a panel of %i rem, the value and Save are in view below a long tree, and the stat is not',
  async (rem) => {
    const { host, writer } = await showTree();
    Object.assign(host.style, { height: `${rem}rem`, width: '23rem' });
    await writer.setData('/app', 'line\n'.repeat(30));
    await Promise.all(Array.from({ length: 30 }, (_, at) => writer.create(`/n-${at}`)));
    await select('app');
    await field.fill('edited\n'.repeat(30));
    for (const part of [znode('app'), field, page.getByTestId('save')])
      await expect.element(part).toBeInViewport({ ratio: 0.95 });
    await expect.element(page.getByTestId('stat-cversion')).not.toBeInViewport();
  },
);

test('unsaved text is a conflict if its znode is created again while another is selected', async () => {
  const { writer } = await showTree();
  await writer.create('/config', 'old');
  await select('config');
  await field.fill('mine');
  await select('app');
  await writer.multi([Op.delete('/config'), Op.create('/config', 'theirs')]);
  await expect.element(page.getByRole('tree')).toMatchTextContent('theirs');
  await select('config');
  await expect.element(page.getByTestId('conflict')).toBeVisible();
  await expect.element(page.getByTestId('other-value')).toMatchTextContent('theirs');
  await expect.element(field).toHaveValue('mine');
});

test('the menu can undo a deletion after a later save', async () => {
  const { writer } = await showTree();
  await writer.create('/config', 'old');
  await select('app');
  await click('delete');
  await dialog.getByRole('button', { name: 'Delete 2 znodes' }).click();
  await expect.element(dialog).not.toBeInTheDocument();
  await select('config');
  await field.fill('new');
  await click('save');
  await expect.element(page.getByTestId('undo')).toMatchTextContent('Saved /config.');
  await click('data-menu');
  await click('earlier-actions');
  await page.getByRole('menuitem', { name: 'Deleted /app (2 znodes).' }).click();
  await expect.poll(() => writer.exists('/app/part')).not.toBeNull();
  expect(await textOf(writer, '/config')).toBe('new');
});

test('Set ACL is disabled if a descendant does not allow it', async () => {
  const { writer } = await showTree();
  await writer.setACL('/app/part', READ_ACL_UNSAFE);
  await select('app');
  await click('access');
  await click('acl-recursive');
  await click('acl-preview');
  await expect.element(page.getByTestId('acl-blockers')).toMatchTextContent('/app/part');
  await expect.element(page.getByTestId('acl-apply')).toBeDisabled();
});

test('Undo names what it cannot restore, offers the rest, and keeps the skipped znodes for later', async () => {
  const { writer } = await showTree();
  await writer.multi([Op.create('/app/part/leaf', 'a leaf'), Op.create('/app/other', 'kept')]);
  await select('app');
  await click('delete');
  await click('delete-confirm');
  await expect.element(undo).toBeVisible();
  await writer.multi([Op.create('/app', 'data'), Op.create('/app/part', 'theirs')]);
  await undo.click();
  await expect.element(page.getByTestId('undo-skipped')).toMatchTextContent(/^\/app\/part$/);
  expect(await writer.getAllChildrenNumber('/app')).toBe(1);
  await page.getByRole('button', { name: 'Undo the rest' }).click();
  await expect.poll(() => textOf(writer, '/app/other')).toBe('kept');
  expect(await writer.exists('/app/part/leaf')).toBeNull();

  await writer.delete('/app/part');
  await click('data-menu');
  await page.getByRole('menuitem', { name: 'Undo' }).click();
  await expect.poll(() => textOf(writer, '/app/part/leaf')).toBe('a leaf');
});

test('in a low panel, a refused Undo counts its other problems and shows its action', async () => {
  const { writer, host } = await showTree();
  host.style.height = '25rem';
  host.style.width = '29rem';
  await writer.multi(['a', 'b', 'c'].map((name) => Op.create(`/app/${name}`)));
  await select('app');
  await click('delete');
  await click('delete-confirm');
  await expect.element(undo).toBeVisible();
  await writer.create('/app', 'data');
  await writer.multi(['a', 'b', 'c'].map((name) => Op.create(`/app/${name}`, 'theirs')));
  await undo.click();
  const rest = page.getByRole('button', { name: 'Undo the rest' });
  await expect.element(rest).toBeInViewport({ ratio: 1 });
  await expect
    .element(page.getByTestId('problem'))
    .toMatchTextContent('There are 2 more problems.');
  await page.getByText('3 subtrees to skip').click();
  await expect.element(page.getByTestId('undo-skipped')).toBeVisible();
});

test('a save that is faster than the watch overwrites nothing, and shows the other value', async () => {
  const { writer, client } = await showTree();
  await select('app');
  await field.fill('mine');
  const setData = client.setData.bind(client);
  vi.spyOn(client, 'setData').mockImplementationOnce(async (...args) => {
    await writer.setData('/app', 'theirs');
    return setData(...args);
  });
  await click('save');
  await expect.element(page.getByTestId('other-value')).toMatchTextContent('theirs');
  await expect.element(page.getByTestId('save')).toMatchTextContent('Save anyway');
  expect(await textOf(writer, '/app')).toBe('theirs');
  await click('save');
  await expect.poll(() => textOf(writer, '/app')).toBe('mine');
});

test('a row is marked while it has unsaved text, also if the save ends after the user has moved on', async () => {
  const { client } = await showTree();
  await select('app');
  await field.fill('mine');
  await expect.element(znode('app')).toHaveAccessibleDescription('unsaved data');
  let send = (): void => undefined;
  const mayBeSent = new Promise<void>((resolve) => (send = resolve));
  const setData = client.setData.bind(client);
  vi.spyOn(client, 'setData').mockImplementation((...args) =>
    mayBeSent.then(() => setData(...args)),
  );
  await click('save');
  await select('zookeeper');
  await expect.element(znode('app')).toHaveAccessibleDescription('unsaved data');
  send();
  await expect.element(znode('app')).toHaveAccessibleDescription('mine');
});

test('after a reload, stored text marks its row, or can be copied if its znode is gone', async () => {
  const entries = ['/app', '/gone'].map((at) => ({
    path: at,
    mzxid: '0x1',
    view: 'text',
    text: `for ${at}`,
  }));
  sessionStorage.setItem('tabkeeper//unsaved.1', JSON.stringify(entries));
  await showTree();
  await expect.element(znode('app')).toHaveAccessibleDescription('unsaved data');
  const notice = page.getByTestId('stray-drafts');
  await expect.element(notice).toMatchTextContent('Unsaved text for /gone Show');
  await notice.getByRole('button').click();
  await expect.element(dialog.getByLabelText('/gone')).toHaveValue('for /gone');
  await dialog.getByRole('button', { name: 'Discard' }).click();
  await expect.element(dialog).not.toBeInTheDocument();
  await expect.element(notice).not.toBeInTheDocument();
  expect(JSON.parse(sessionStorage.getItem('tabkeeper//unsaved.1') ?? '')).toEqual([entries[0]]);
});

test('three saves of one znode can be told apart, and the oldest names what to undo first', async () => {
  await showTree();
  await select('app');
  for (const text of ['one', 'two', 'three']) {
    await field.fill(text);
    await click('save');
    await expect.element(page.getByRole('tree')).toMatchTextContent(text);
    await expect.element(undo).toBeVisible();
  }
  await click('data-menu');
  await click('earlier-actions');
  await expect
    .element(page.getByRole('menuitem', { name: /\d\d:\d\d:\d\d · Restores “one”/ }))
    .toBeVisible();
  await page.getByRole('menuitem', { name: /Restores “data”/ }).click();
  await expect
    .element(page.getByTestId('problem'))
    .toMatchTextContent('Undo the later actions on it first.');
});
