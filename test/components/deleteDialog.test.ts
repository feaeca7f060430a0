/** The delete dialog says what Undo could not restore and what has changed, before it deletes anything. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import DeleteDialog from '../../src/ui/panels/data/dialogs/DeleteDialog.svelte';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { Perms } from '../../src/core/wire/dataRecords.ts';
import { unwatched } from '../../src/ui/base/scheduling/longWork.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer } from './harness/simulated.ts';

test('a deletion that would lock a user out after Undo needs a second click', async () => {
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
  await confirm.click();
  await expect
    .element(page.getByTestId('delete-losses'))
    .toHaveTextContent('/secret would lock out al');
  expect(await owner.exists('/secret')).not.toBeNull();
  await expect.element(confirm).toHaveTextContent('Delete anyway');
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await owner.exists('/secret')).toBeNull();
});

async function askToDeleteQueue() {
  const { client: open } = await liveServer();
  const [other, client] = [open(), open()];
  await other.create('/queue');
  const tree = new TreeState(client);
  await tree.select('/queue');
  const onclose = vi.fn<() => void>();
  show(DeleteDialog, { tree, onclose });
  await expect.element(page.getByTestId('delete-count')).toHaveTextContent('It has no children');
  return { other, client, tree, onclose, confirm: page.getByTestId('delete-confirm') };
}

test.each(['added', 'created again'])(
  'it asks once more about a znode that was %s',
  async (change) => {
    const { other, onclose, confirm } = await askToDeleteQueue();
    if (change !== 'added') await other.delete('/queue');
    const path = await other.create(change === 'added' ? '/queue/a' : '/queue');
    await confirm.click();
    await expect.element(page.getByTestId('delete-changed')).toHaveTextContent(change);
    await expect.element(confirm).toBeEnabled();
    await expect.element(confirm).toHaveTextContent('Delete anyway');
    expect(await other.exists(path)).not.toBeNull();
    await other.create('/queue/b');
    await confirm.click();
    await expect.poll(() => onclose).toHaveBeenCalledOnce();
    expect(await other.exists('/queue')).toBeNull();
  },
);

test('Delete anyway deletes a queue that grows before each request, and Undo restores all of it', async () => {
  const { other, client, tree, onclose, confirm } = await askToDeleteQueue();
  const [remove, multi] = [client.delete.bind(client), client.multi.bind(client)];
  let jobCount = 0;
  const addJob = async (): Promise<void> => {
    if (jobCount < 6) await other.create(`/queue/job-${jobCount++}`);
  };
  client.delete = (path) => addJob().then(() => remove(path));
  client.multi = (ops) => addJob().then(() => multi(ops));
  await confirm.click();
  await expect.element(page.getByTestId('delete-count')).toHaveTextContent('its only child');
  await expect.element(confirm).toHaveTextContent('Delete anyway');
  await confirm.click();
  await expect.poll(() => onclose).toHaveBeenCalledOnce();
  expect(await other.exists('/queue')).toBeNull();
  await tree.runUndo(unwatched);
  expect(await other.getAllChildrenNumber('/queue')).toBe(6);
});

test('neither many saves nor the deletion of an ephemeral znode use up the Undo of a subtree', async () => {
  const client = (await liveServer()).client();
  const tree = new TreeState(client);
  const remove = async (path: string): Promise<boolean> =>
    tree.remove((await tree.read(path, unwatched)) ?? expect.fail(), unwatched);
  await client.create('/app', 'data');
  await remove('/app');
  await remove(await client.create('/lock', '', { mode: CreateMode.EPHEMERAL }));
  for (let count = 0; count < 25; count++) {
    await tree.select(await client.create(`/config-${count}`));
    await tree.save(new Uint8Array([1]));
  }
  while (await tree.runUndo(unwatched));
  expect(await client.exists('/app')).not.toBeNull();
});
