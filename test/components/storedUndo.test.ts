/** The Undo list after a reload, which these tests play as a new state on the same stored data. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { CREATOR_ALL_ACL, OPEN_ACL_UNSAFE, Perms } from '../../src/core/wire/dataRecords.ts';
import {
  completed,
  createDurableStore,
  undoDatabaseName,
} from '../../src/platform/browser/disk/diskRecords.ts';
import { deleteRoomData } from '../../src/platform/browser/disk/roomData.ts';
import { unwatched } from '../../src/ui/base/scheduling/longWork.ts';
import type { SessionSource } from '../../src/ui/state/roomSessions.ts';
import { previewAcl } from '../../src/ui/panels/data/change/aclChange.ts';
import { previewImport } from '../../src/ui/panels/data/importing/importPlan.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { UndoStore } from '../../src/ui/panels/data/state/undoStore.ts';
import DeleteDialog from '../../src/ui/panels/data/dialogs/DeleteDialog.svelte';
import TreeNotices from '../../src/ui/panels/data/notices/TreeNotices.svelte';
import { show } from './harness/shown.svelte.ts';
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
    throw new DOMException('', 'QuotaExceededError');
  });
  onTestFinished(() => put.mockRestore());
  await remove(tree, await other.create('/a'));
  expect(tree.edits.undoList.problem).toBe(
    'Undo will not survive a reload: this site’s storage quota is full.',
  );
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

/** Deletes `/app` in the background, and resolves with the next page's state. */
async function interruptDeletion({ other, load }: Awaited<ReturnType<typeof openRoom>>) {
  await other.multi([Op.create('/app', 'x'.repeat(2_000)), Op.create('/app/part')]);
  const before = await load();
  const leaving = leaveDuringMulti(before.client);
  void remove(before, '/app');
  await leaving;
  return load();
}

function showNotices(tree: TreeState): void {
  const none = (): undefined => undefined;
  const state = {
    isServing: true,
    limit: null,
    staleSinceMs: null,
    hasDialog: false,
    inForm: null,
  };
  const sessions = { endingOf: none } as unknown as SessionSource;
  show(TreeNotices, { tree, sessions, ...state, strayDrafts: [], ondrafts: none, ongoto: none });
}

const interrupted = page.getByTestId('interrupted');

test('the panel says that a deletion was interrupted, and offers its Undo', async () => {
  const room = await openRoom();
  showNotices(await interruptDeletion(room));
  await expect.element(interrupted).toMatchTextContent('A deletion was interrupted. Part of /app');
  await interrupted.getByRole('button', { name: 'Undo' }).click();
  await expect.element(interrupted).not.toBeInTheDocument();
  expect(await room.other.exists('/app/part')).not.toBeNull();
});

test('an interruption is reported until it is dismissed, and its Undo stays', async () => {
  const room = await openRoom();
  await remove(await interruptDeletion(room), await room.other.create('/later'));
  const { undoList } = (await room.load()).edits;
  expect(undoList.interrupted).toHaveLength(1);
  await undoList.acknowledge(undoList.interrupted[0] ?? expect.fail());
  const next = await room.load();
  expect([next.edits.undoList.interrupted.length, listed(next).length]).toEqual([0, 2]);
});

test('an interruption is reported without Undo if that was too large to store', async () => {
  const tree = await interruptDeletion(await openRoom(1_000));
  showNotices(tree);
  await expect
    .element(interrupted)
    .toMatchTextContent(/^ ?A deletion was interrupted.*deleted\. ?$/);
  expect(listed(tree)).toEqual([]);
});

test('the dialog names the Undo that a deletion pushes out of storage', async () => {
  const { other, load } = await openRoom(10_000);
  const tree = await load();
  for (const path of ['/a', '/b'])
    await remove(tree, await other.create(path, new Uint8Array(4_000)));
  await tree.select(await other.create('/c', new Uint8Array(4_000)));
  show(DeleteDialog, { tree, onclose: () => {} });
  await expect
    .element(page.getByTestId('undo-unstored'))
    .toMatchTextContent(/undo: ?Deleted \/a\. ?$/);
});

test('the dialog names the Undo that leaves a full list, and an interruption does not raise its limit', async () => {
  const room = await openRoom();
  const before = await room.load();
  for (let at = 0; at < 20; at++) await remove(before, await room.other.create(`/n${at}`));
  const tree = await interruptDeletion(room);
  expect(listed(tree)).toHaveLength(20);
  await tree.select(await room.other.create('/last'));
  show(DeleteDialog, { tree, onclose: () => {} });
  await expect
    .element(page.getByTestId('undo-dropped'))
    .toMatchTextContent(/undo: ?Deleted \/n1\. ?$/);
});

test('an ACL’s Undo of format 1, which does not know the earlier data, opens only an empty znode', async () => {
  const { other, load } = await openRoom();
  const before = [
    { perms: Perms.ALL & ~Perms.READ, id: { scheme: 'world', id: 'anyone' } },
    ...CREATOR_ALL_ACL,
  ];
  await other.addAuth('digest', 'al:pw');
  await other.create('/db', 'secret', { acl: before });
  const change = [
    {
      kind: 'setAcl',
      path: '/db',
      before: (await other.getACL('/db')).acl,
      after: OPEN_ACL_UNSAFE,
    },
  ];
  await createDurableStore(undoDatabaseName(ROOM))('readwrite', (records) => {
    records.put({ id: 5, kind: 'acl', description: 'Set the ACL of /db.', change }, [1, 5, 0]);
    return completed(records.transaction);
  });
  const tree = await load();
  await tree.signIn('al:pw');
  expect(await undoLast(tree)).toBe(false);
  expect(tree.problems.shown).toContain('could show newer data');
  await other.setData('/db', '');
  expect(await undoLast(tree)).toBe(true);
});

test('an ACL’s Undo knows the earlier data and children after a reload', async () => {
  const { other, load } = await openRoom();
  await other.addAuth('digest', 'al:pw');
  await other.multi([Op.create('/db', 'old'), Op.create('/db/old')]);
  const before = await load();
  await before.signIn('al:pw');
  const request = { root: '/db', seen: null, acl: CREATOR_ALL_ACL, isRecursive: false };
  const preview = await previewAcl(before.client, request, unwatched);
  await before.edits.apply({ kind: 'acl', root: '/db' }, preview, unwatched);
  await other.multi([Op.setData('/db', 'secret'), Op.create('/db/new'), Op.delete('/db/new')]);
  const tree = await load();
  await tree.signIn('al:pw');
  expect(await undoLast(tree)).toBe(false);
  await other.setData('/db', 'old');
  expect(await undoLast(tree)).toBe(true);
});
