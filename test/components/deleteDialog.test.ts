/** The delete dialog says what Undo could not restore and what has changed, before it deletes anything. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import DeleteDialog from '../../src/ui/panels/data/dialogs/DeleteDialog.svelte';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { Perms, READ_ACL_UNSAFE } from '../../src/core/wire/dataRecords.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';
import { remove, saveSelected, undoLast } from './harness/treeActions.ts';

test('it says first if Undo would lock a user out', async () => {
  const { client: open } = await liveServer();
  const [owner, client] = [open(), open()];
  await owner.addAuth('digest', 'al:pw');
  const acl = [
    { perms: Perms.ALL, id: { scheme: 'auth', id: '' } },
    { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } },
  ];
  await owner.create('/secret', 'x', { acl });
  const tree = new TreeState(client);
  await tree.select('/secret');
  const onclose = vi.fn<() => void>();
  show(DeleteDialog, { tree, onclose });

  const confirm = page.getByTestId('delete-confirm');
  await expect
    .element(page.getByTestId('delete-losses'))
    .toMatchTextContent('/secret would lock out al');
  await expect.element(page.getByTestId('delete-count')).not.toMatchTextContent('You can undo');
  await expect.element(confirm).toMatchTextContent('Delete anyway');
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await owner.exists('/secret')).toBeNull();
});

test('it does not offer a deletion that an ACL forbids', async () => {
  const client = (await liveServer()).client();
  await client.create('/app');
  await client.create('/app/part');
  await client.setACL('/app', READ_ACL_UNSAFE);
  const tree = new TreeState(client);
  await tree.select('/app');
  show(DeleteDialog, { tree, onclose() {} });

  await expect
    .element(page.getByTestId('delete-blockers'))
    .toMatchTextContent('The ACL of /app does not let this tab delete children.');
  await expect.element(page.getByTestId('delete-confirm')).toBeDisabled();
  await expect.element(page.getByRole('dialog')).not.toMatchTextContent(/undo|anyway/i);
});

async function askToDeleteQueue() {
  const { client: open } = await liveServer();
  const [other, client] = [open(), open()];
  await other.create('/queue');
  const tree = new TreeState(client);
  await tree.select('/queue');
  const onclose = vi.fn<() => void>();
  show(DeleteDialog, { tree, onclose });
  await expect.element(page.getByTestId('delete-count')).toMatchTextContent('It has no children');
  return { other, client, tree, onclose, confirm: page.getByTestId('delete-confirm') };
}

test.each<[string, (other: ZooKeeper) => Promise<unknown>]>([
  ['Znodes have been added under /queue.', (other) => other.create('/queue/a')],
  ['The data of /queue has changed to “new”.', (other) => other.setData('/queue', 'new')],
  [
    'The data of /queue has changed to “again”.',
    (other) => other.multi([Op.delete('/queue'), Op.create('/queue', 'again')]),
  ],
])('it asks once more: %s', async (text, change) => {
  const { other, tree, onclose, confirm } = await askToDeleteQueue();
  await change(other);
  await confirm.click();
  await expect.element(page.getByTestId('delete-changed')).toMatchTextContent(text);
  await expect.element(confirm).toBeEnabled();
  await expect.element(confirm).toMatchTextContent('Delete anyway');
  await other.multi([Op.create('/queue/b'), Op.setData('/queue', 'last')]);
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await other.exists('/queue')).toBeNull();
  await undoLast(tree);
  expect((await other.getData('/queue')).data).toEqual(new TextEncoder().encode('last'));
  expect(await other.exists('/queue/b')).not.toBeNull();
});

test('Delete anyway deletes a queue that grows before each request, and Undo restores all of it', async () => {
  const { other, client, tree, onclose, confirm } = await askToDeleteQueue();
  const [deleteOne, multi] = [client.delete.bind(client), client.multi.bind(client)];
  let jobCount = 0;
  const addJob = async (): Promise<void> => {
    if (jobCount < 6) await other.create(`/queue/job-${jobCount++}`);
  };
  client.delete = (path, version) => addJob().then(() => deleteOne(path, version));
  client.multi = (ops) => addJob().then(() => multi(ops));
  await confirm.click();
  await expect.element(page.getByTestId('delete-count')).toMatchTextContent('its only child');
  await expect.element(confirm).toMatchTextContent('Delete anyway');
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await other.exists('/queue')).toBeNull();
  await undoLast(tree);
  expect(await other.getAllChildrenNumber('/queue')).toBe(6);
});

test('neither many saves nor the deletion of an ephemeral znode use up the Undo of a subtree', async () => {
  const client = (await liveServer()).client();
  const tree = new TreeState(client);
  await client.create('/app', 'data');
  await remove(tree, '/app');
  await remove(tree, await client.create('/lock', '', { mode: CreateMode.EPHEMERAL }));
  for (let count = 0; count < 25; count++) {
    await tree.select(await client.create(`/config-${count}`));
    await saveSelected(tree, new Uint8Array([1]));
  }
  while (tree.edits.undos.length > 0) expect(await undoLast(tree)).toBe(true);
  expect(await client.exists('/app')).not.toBeNull();
});
