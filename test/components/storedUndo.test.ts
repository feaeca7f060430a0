/** The Undo list after a reload, which these tests play as a new state on the same stored data. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { OPEN_ACL_UNSAFE, Perms } from '../../src/core/wire/dataRecords.ts';
import {
  completed,
  createDurableStore,
  undoDatabaseName,
} from '../../src/platform/browser/disk/diskRecords.ts';
import { deleteRoomData } from '../../src/platform/browser/disk/roomData.ts';
import { unwatched } from '../../src/ui/base/scheduling/longWork.ts';
import { previewImport } from '../../src/ui/panels/data/importing/importPlan.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { UndoStore } from '../../src/ui/panels/data/state/undoStore.ts';
import { liveServer } from './harness/simulated.ts';
import { remove, saveSelected, undoLast } from './harness/treeActions.ts';

const ROOM = 'stored-undo';
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textAt = async (client: ZooKeeper, path: string): Promise<string> =>
  new TextDecoder().decode((await client.getData(path)).data ?? undefined);
const listed = ({ edits }: TreeState): readonly string[] =>
  edits.undos.map(({ description }) => description);

async function openRoom(maxBytes?: number) {
  onTestFinished(() => deleteRoomData(ROOM));
  const server = await liveServer();
  const load = async (sid = 1): Promise<TreeState> => {
    const tree = new TreeState(server.client());
    await tree.edits.undoList.keepIn(new UndoStore(ROOM, sid, maxBytes));
    return tree;
  };
  return { other: server.client(), load };
}

async function save(tree: TreeState, path: string, text: string): Promise<void> {
  await tree.select(path);
  expect(await saveSelected(tree, bytesOf(text))).toBe(true);
}

/** The page goes away before it hears of its first successful multi. Resolves once that is committed. */
function leaveDuringMulti(client: ZooKeeper): Promise<void> {
  const multi = client.multi.bind(client);
  return new Promise((resolve) => {
    vi.spyOn(client, 'multi').mockImplementation(async (ops) => {
      await multi(ops);
      resolve();
      return new Promise(() => {});
    });
  });
}

test('a deleted subtree is restored after a reload, once, and only by its own seat', async () => {
  const { other, load } = await openRoom();
  const acl = [{ perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } }];
  await other.multi([Op.create('/app', 'root'), Op.create('/app/part', 'a part', { acl })]);
  await remove(await load(), '/app');
  expect(listed(await load(2))).toEqual([]);
  const tree = await load();
  expect(listed(tree)).toEqual(['Deleted /app (2 znodes).']);
  expect(await undoLast(tree)).toBe(true);
  expect(await textAt(other, '/app/part')).toBe('a part');
  expect((await other.getACL('/app/part')).acl).toEqual(acl);
  expect(listed(await load())).toEqual([]);
});

test('two saves of one znode are two Undos, and the earlier one waits for the later', async () => {
  const { other, load } = await openRoom();
  await other.create('/app', 'first');
  const before = await load();
  await save(before, '/app', 'second');
  await save(before, '/app', 'third');
  const tree = await load();
  expect(await tree.edits.runUndo(tree.edits.undos[1] ?? expect.fail())).toBe(false);
  expect([await undoLast(tree), await textAt(other, '/app')]).toEqual([true, 'second']);
  expect([await undoLast(tree), await textAt(other, '/app')]).toEqual([true, 'first']);
});

test('a deletion that the reload has interrupted is undone, although a surviving znode has changed', async () => {
  const { other, load } = await openRoom();
  await other.create('/app', 'old');
  for (const at of [0, 1, 2]) await other.create(`/app/${at}`.padEnd(400_000, 'x'));
  const before = await load();
  const leaving = leaveDuringMulti(before.client);
  void remove(before, '/app');
  await leaving;
  expect(await other.getAllChildrenNumber('/app')).toBe(1);
  await other.setData('/app', 'newer');
  const tree = await load();
  expect(listed(tree)).toEqual(['Part of /app may have been deleted.']);
  expect(await undoLast(tree)).toBe(true);
  expect([await other.getAllChildrenNumber('/app'), await textAt(other, '/app')]).toEqual([
    3,
    'newer',
  ]);
});

test('an interrupted Delete anyway is undone with the content that it read last', async () => {
  const { other, load } = await openRoom();
  await other.multi(['/app', '/app/a', '/app/b'].map((path) => Op.create(path, 'old')));
  const before = await load();
  const leaving = leaveDuringMulti(before.client);
  const leave = vi.mocked(before.client.multi).getMockImplementation() ?? expect.fail();
  vi.mocked(before.client.multi).mockImplementationOnce(async (ops) => {
    await other.setData('/app/a', 'newer');
    return leave(ops);
  });
  void before.edits.remove({ kind: 'delete', root: '/app', written: [] }, null, unwatched);
  await leaving;
  expect(await other.getAllChildrenNumber('/app')).toBe(0);
  expect(await undoLast(await load())).toBe(true);
  expect([await textAt(other, '/app/a'), await textAt(other, '/app/b')]).toEqual(['newer', 'old']);
});

test('an import that the reload has interrupted is undone', async () => {
  const { other, load } = await openRoom();
  await other.create('/app', 'old');
  const data = new Uint8Array(400_000);
  const znodes = ['/', '/a', '/b'].map((path) => ({
    path,
    data,
    acl: OPEN_ACL_UNSAFE,
    ephemeral: false,
  }));
  const before = await load();
  const options = { target: '/app', mode: 'merge', hasAcls: true } as const;
  const plan = await previewImport(before.client, { root: '/app', znodes }, options, unwatched);
  const leaving = leaveDuringMulti(before.client);
  void before.edits.apply({ kind: 'import', root: '/app' }, plan, unwatched);
  await leaving;
  expect(await undoLast(await load())).toBe(true);
  expect([await other.getAllChildrenNumber('/app'), await textAt(other, '/app')]).toEqual([
    0,
    'old',
  ]);
});

test('a change that the server refuses leaves no Undo', async () => {
  const { other, load } = await openRoom();
  await other.multi([Op.create('/app'), Op.create('/app/part')]);
  const tree = await load();
  const multi = tree.client.multi.bind(tree.client);
  tree.client.multi = (ops) => other.setData('/app', 'newer').then(() => multi(ops));
  await expect(remove(tree, '/app')).rejects.toThrow('has just been changed');
  expect(listed(await load())).toEqual([]);
});

test('the newest Undos of each kind are stored up to the limit, and all last until the reload', async () => {
  const { other, load } = await openRoom(10_000);
  const tree = await load();
  for (const [path, sizeBytes] of [
    ['/a', 4_000],
    ['/b', 4_000],
    ['/c', 4_000],
    ['/large', 11_000],
  ] as const)
    await remove(tree, await other.create(path, new Uint8Array(sizeBytes)));
  await save(tree, await other.create('/saved'), 'x'.repeat(9_000));
  expect(listed(tree)).toHaveLength(5);
  expect(listed(await load())).toEqual(['Saved /saved.', 'Deleted /c.', 'Deleted /b.']);
});

test('the list is deleted with its room', async () => {
  const { other, load } = await openRoom();
  await remove(await load(), await other.create('/app'));
  await deleteRoomData(ROOM);
  expect(listed(await load())).toEqual([]);
});

test('a full disk does not stop a deletion, and the next one stores both', async () => {
  const { other, load } = await openRoom();
  const tree = await load();
  const put = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
    throw new DOMException('The disk is full.', 'QuotaExceededError');
  });
  onTestFinished(() => put.mockRestore());
  await remove(tree, await other.create('/a'));
  expect(tree.edits.undoList.problem).toBe('Undo will not survive a reload: The disk is full.');
  put.mockRestore();
  await remove(tree, await other.create('/b'));
  expect(tree.edits.undoList.problem).toBeNull();
  expect(listed(await load())).toEqual(['Deleted /b.', 'Deleted /a.']);
});

test('format 1 opens, beside a damaged record', async () => {
  const { other, load } = await openRoom();
  const acl = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];
  const after = { data: bytesOf('kept'), acl, ephemeral: false };
  const change = [
    { kind: 'create', path: '/app', before: null, after, czxid: '7' },
    { kind: 'set', path: '/app', before: after.data, after: bytesOf('set'), afterAcl: acl },
  ];
  expect(undoDatabaseName(ROOM)).toBe(`tabkeeper-undo-1-${ROOM}`);
  await createDurableStore(undoDatabaseName(ROOM))('readwrite', (records) => {
    records.put({ id: 5, kind: 'import', description: 'Imported to /app.', change }, [1, 5, 0]);
    records.put({ id: 6, kind: 'delete', description: 'Deleted /b.', change: [{}] }, [1, 6, 0]);
    return completed(records.transaction);
  });
  const tree = await load();
  expect(listed(tree)).toEqual(['Imported to /app.']);
  expect([await undoLast(tree), await textAt(other, '/app')]).toEqual([true, 'set']);
});
