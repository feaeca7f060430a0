/** The data tree of a real server shows other clients' changes, and keeps the user's place when the session is lost. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { Creation } from '../../src/ui/panels/data/state/creation.svelte.ts';
import { TreeState } from '../../src/ui/panels/data/state/treeState.svelte.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { CREATOR_ALL_ACL, Perms } from '../../src/core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import { sid } from '../../src/core/wire/ids.ts';
import { chooseInMenu, field, path, showTree, znode } from './harness/shownTree.ts';
import { type LiveServer, liveServer } from './harness/simulated.ts';
import { remove, saveSelected, undoLast } from './harness/treeActions.ts';

const deleted = page.getByTestId('deleted');

test('the tab says “No data yet” before the first quorum, and marks the data as stale after losing it', async () => {
  const { client, change, renewSession } = await showTree(false);
  await expect.element(page.getByTestId('no-data')).toMatchTextContent('No data yet');
  change({ hasStoredData: true });
  await expect.element(page.getByTestId('no-data')).toMatchTextContent('The data is on disk');
  change({ isServing: true });
  await expect.element(znode('app')).toMatchTextContent('data');
  await expect.element(page.getByTestId('no-data')).not.toBeInTheDocument();

  change({ isServing: false });
  // A session that cannot connect.
  const offline = (await liveServer()).client();
  await Promise.all([client.close(), offline.close()]);
  renewSession(offline);
  await expect.element(page.getByTestId('last-known')).toMatchTextContent(/from \d+ s ago/);
  await expect.element(znode('app')).toMatchTextContent('data');
  await expect.element(page.getByTestId('create')).toBeDisabled();
});

test('a lost connection is reported for a write, but not for a read that will be repeated', async () => {
  const client = (await liveServer()).client();
  await client.exists('/');
  const tree = new TreeState(client);
  const loss = new KeeperError(ErrorCode.ConnectionLoss, '/');
  const getData = vi.spyOn(client, 'getData').mockRejectedValue(loss);
  onTestFinished(tree.listen());
  await expect.poll(() => getData).toHaveBeenCalled();
  await tree.select('/');
  expect(tree.problems.shown).toBeNull();

  vi.spyOn(client, 'create').mockRejectedValue(loss);
  await tree.edits.create(new Creation('/app', new Uint8Array(), {}));
  expect(tree.edits.creations[0]?.outcome.text).toContain('may or may not have been applied');
});

test.each([false, true])(
  'after reconnecting, a save is called dropped unless it was committed (%s)',
  async (isCommitted) => {
    const server = await liveServer();
    const [client, other] = [server.client(), server.client()];
    await client.create('/app');
    const tree = new TreeState(client);
    await tree.select('/app');
    vi.spyOn(client, 'setData').mockRejectedValue(new KeeperError(ErrorCode.ConnectionLoss, '/'));
    const path = '/app';
    await saveSelected(tree, new Uint8Array(1));
    if (isCommitted) await other.setData(path, 'value');

    // The session has expired meanwhile.
    const renewed = new TreeState(server.client(), tree.snapshot);
    const dropped: string[] = [];
    const checking = vi.spyOn(renewed.edits, 'checkUnanswered');
    onTestFinished(renewed.listen((each) => dropped.push(each)));
    await expect.poll(() => checking).toHaveResolved();
    expect(renewed.edits.undos).toHaveLength(isCommitted ? 1 : 0);
    expect([dropped, renewed.problems.shown]).toEqual(
      isCommitted
        ? [[], null]
        : [[path], `Your write to ${path} was never committed, and is lost.`],
    );
  },
);

test('a save whose connection breaks during its read says that nothing was written', async () => {
  const client = (await liveServer()).client();
  const tree = new TreeState(client);
  await tree.select('/');
  vi.spyOn(client, 'getACL').mockRejectedValue(new KeeperError(ErrorCode.ConnectionLoss, '/'));
  await saveSelected(tree, new Uint8Array(1));
  await tree.edits.checkUnanswered();
  expect(tree.problems.shown).toContain('lost before anything was written');
  expect(tree.edits.undos).toEqual([]);
});

test('rows preview their values, follow changes, and name the owner of an ephemeral znode', async () => {
  const { writer, owners } = await showTree();
  await writer.create('/lock', 'held', { mode: CreateMode.EPHEMERAL });
  await writer.create('/binary', new Uint8Array([0, 255]));
  await expect
    .element(znode('lock'))
    .toHaveAccessibleDescription(/^ephemeral · session 0x\d…\w{4} held$/);
  const sessions = { count: 0, pages: [{ id: writer.sessionId, tab: 3 }] };
  owners.read([{ sid: sid(1), presence: 'here', serving: true, sessions }]);
  await expect.element(znode('lock')).toHaveAccessibleDescription('ephemeral · tab 3 held');
  await expect.element(znode('binary')).toMatchTextContent('binary, 2 B');
  await writer.setData('/app', '{\n  "replicas": 3\n}');
  await expect.element(znode('app')).toMatchTextContent('{ "replicas": 3 }');
});

test('previews read only the rendered rows, and never a large value', async () => {
  const { writer, client } = await showTree();
  const getData = vi.spyOn(client, 'getData');
  const exists = vi.spyOn(client, 'exists');
  await writer.create('/big', 'x'.repeat(100 * 1024));
  await writer.multi(Array.from({ length: 1_000 }, (_, at) => Op.create(`/n-${at}`, 'small')));
  await expect.element(znode('big')).toMatchTextContent('100.0 KiB');
  await expect.element(znode('n-0')).toMatchTextContent('small');
  expect(getData.mock.calls.map(([read]) => read)).not.toContain('/big');
  expect(exists.mock.calls.length).toBeLessThan(60);

  exists.mockClear();
  await writer.multi(Array.from({ length: 500 }, (_, at) => Op.setData('/n-0', `value ${at}`)));
  await expect.element(znode('n-0')).toMatchTextContent('value 499');
  expect(exists.mock.calls.length).toBeLessThan(5);
});

test('a change flashes its row, or the collapsed znode that hides it', async () => {
  const { writer, host } = await showTree();
  // A flash could end between two polls, and the server needs the real `setTimeout`.
  const flashed = new Set<string | null>();
  const observer = new MutationObserver(() => {
    for (const row of host.querySelectorAll('.znode.flash'))
      flashed.add(row.getAttribute('data-path'));
  });
  observer.observe(host, { subtree: true, childList: true, attributeFilter: ['class'] });
  onTestFinished(() => observer.disconnect());
  await writer.create('/new', '');
  await expect.poll(() => [...flashed]).toEqual(['/new']);
  await writer.setData('/app/part', 'changed');
  await expect.poll(() => [...flashed]).toEqual(['/new', '/app']);
  await expect.element(znode('app')).not.toHaveClass('flash');
});

test('the selected znode shows its ACL, and History reports its path', async () => {
  const { onhistory } = await showTree();
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await page.getByRole('button', { name: 'Stat and ACL' }).click();
  await expect.element(page.getByTestId('acl')).toMatchTextContent('world:anyone:cdrwa');
  await expect.element(page.getByTestId('acl')).toBeInViewport();
  await page.getByRole('button', { name: 'History' }).click();
  expect(onhistory.mock.calls).toEqual([['/app']]);
});

test('a small tree is searched as you type, and a large one only on Enter', async () => {
  const { writer } = await showTree();
  const count = page.getByTestId('search-count');
  await page.getByTestId('search').fill('part');
  await expect.element(count).toMatchTextContent('1 znode matches “part”');
  await writer.multi(Array.from({ length: 2_000 }, (_, at) => Op.create(`/app/n-${at}`)));
  await page.getByTestId('search').fill('n-1999');
  await expect.element(count).toMatchTextContent('Press Enter');
  await userEvent.keyboard('{Enter}');
  await expect.element(count, { timeout: 20_000 }).toMatchTextContent('1 znode matches “n-1999”');
});

test('the tree updates automatically when other clients make changes', async () => {
  const { writer } = await showTree();
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await writer.setData('/app', 'changed');
  await expect.element(field).toHaveValue('changed');
  await writer.create('/later', '');
  await expect.element(znode('later')).toBeVisible();
  await writer.delete('/later');
  await expect.element(znode('later')).not.toBeInTheDocument();
});

test('the selected znode, the open znodes and a draft survive the loss of the session', async () => {
  const { client, renewSession } = await showTree();
  await znode('app').dblClick();
  await znode('part').click();
  await expect.element(field).toHaveValue('a part');
  await field.fill('half a sent');
  await client.close();
  renewSession();
  await expect.element(path).toMatchTextContent('/app/part');
  await expect.element(znode('part')).toHaveAttribute('aria-selected', 'true');
  await expect.element(field).toHaveValue('half a sent');
  await page.getByTestId('save').click();
  await expect.element(page.getByTestId('undo')).toMatchTextContent('Saved /app/part.');
});

test('a notice goes when the next write starts, so “Saved” never stands beside a lost write', async () => {
  const { client, renewSession } = await showTree();
  const [saved, problem] = [page.getByTestId('undo'), page.getByTestId('problem')];
  const save = async (text: string): Promise<void> => {
    await field.fill(text);
    await page.getByTestId('save').click();
  };
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await save('first');
  await expect.element(saved).toMatchTextContent('Saved /app.');

  const answers: ((error: Error) => void)[] = [];
  vi.spyOn(client, 'setData').mockImplementation(
    () => new Promise((_, reject) => answers.push(reject)),
  );
  const lose = async (): Promise<void> =>
    (await vi.waitUntil(() => answers.pop()))(new KeeperError(ErrorCode.ConnectionLoss, '/app'));
  await save('second');
  await expect.element(saved).not.toBeInTheDocument();
  await lose();
  await expect.element(problem).toMatchTextContent('may or may not have been applied');
  await save('third');
  await expect.element(problem).not.toBeInTheDocument();
  await lose();
  await client.close();
  renewSession();
  await znode('app').click();
  await expect.element(saved).not.toBeInTheDocument();
});

test('the page keeps fired watches after the session is lost, and says how many pending ones ended', async () => {
  const { writer, client, renewSession } = await showTree();
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await page.getByTestId('watch-data').click();
  await page.getByTestId('watch-children').click();
  await expect
    .element(page.getByTestId('armed-watches'))
    .toMatchTextContent(/Data watch.*Child watch/);
  await writer.setData('/app', 'changed');
  const fired = page.getByTestId('fired-watches');
  await expect.element(fired).toMatchTextContent(/NodeDataChanged/);
  await client.close();
  renewSession();
  const ended = page.getByTestId('ended-watches');
  await expect.element(ended).toMatchTextContent(/^A watch was lost when its session ended/);
  await expect.element(fired).toMatchTextContent(/NodeDataChanged/);
  await page.getByTestId('watch-data').click();
  await expect.element(ended).not.toBeInTheDocument();
});

test('the page says that a znode was deleted while the session was lost', async () => {
  const { writer, client, renewSession } = await showTree();
  await znode('app').dblClick();
  await znode('part').click();
  await expect.element(path).toMatchTextContent('/app/part');
  await client.close();
  await writer.delete('/app/part');
  renewSession();
  await expect.element(deleted).toBeVisible();
  await expect.element(path).toMatchTextContent('/app/part');
  await expect.element(field).toHaveValue('a part');
});

test('a draft for a znode that another client deletes can be copied, and is not saved elsewhere', async () => {
  const { writer } = await showTree();
  await znode('app').dblClick();
  await znode('part').click();
  await expect.element(field).toHaveValue('a part');
  await field.fill('half a');
  await writer.delete('/app/part');
  await expect.element(deleted).toMatchTextContent('This znode was deleted.');
  await expect.element(deleted).not.toMatchTextContent('last value');
  await field.click();
  await userEvent.keyboard('{End} sentence');
  await expect.element(field).toHaveValue('half a sentence');
  await expect.element(path).toMatchTextContent('/app/part');
  await expect.element(page.getByTestId('save')).toBeDisabled();

  await writer.create('/app/part', 'made again');
  await expect.element(deleted).not.toBeInTheDocument();
  await expect.element(field).toHaveValue('half a sentence');
  await expect.element(page.getByTestId('save')).toMatchTextContent('Save anyway');
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await expect.element(field).toHaveValue('made again');
});

test('a button leads from a deleted znode to its parent, and the arrow keys continue there', async () => {
  const { writer } = await showTree();
  await znode('app').dblClick();
  await znode('part').click();
  await expect.element(field).toHaveValue('a part');
  await writer.delete('/app/part');
  await page.getByRole('button', { name: 'Go to parent' }).click();
  await expect.element(path).toMatchTextContent(/^\/app$/);
  await expect.element(page.getByRole('tree')).toHaveFocus();
  await expect.element(field).toHaveValue('data');

  await writer.delete('/app');
  await expect.element(deleted).toBeVisible();
  await expect.element(znode('app')).not.toBeInTheDocument();
  (page.getByRole('tree').element() as HTMLElement).focus();
  await userEvent.keyboard('{ArrowLeft}');
  await expect.element(path).toMatchTextContent(/^\/$/);
});

test('deleting a znode selects its parent', async () => {
  await showTree();
  await znode('app').dblClick();
  await znode('part').click();
  await expect.element(path).toMatchTextContent('/app/part');
  await page.getByTestId('delete').click();
  await page.getByTestId('delete-confirm').click();
  await expect.element(path).toMatchTextContent(/^\/app$/);
  await expect.element(field).toHaveValue('data');
  await expect.element(deleted).not.toBeInTheDocument();
});

test('a znode known to have no children cannot be expanded', async () => {
  const { writer } = await showTree();
  await znode('app').dblClick();
  await expect.element(znode('part')).not.toHaveAttribute('aria-expanded');
  await writer.create('/app/part/new', '');
  await expect.element(znode('part 1')).toHaveAttribute('aria-expanded', 'true');
});

test('a collapsed znode can be expanded until its last child is deleted', async () => {
  const { writer } = await showTree();
  await writer.create('/empty', '');
  await expect.element(znode('empty')).not.toHaveAttribute('aria-expanded');
  await expect.element(znode('app')).toHaveAttribute('aria-expanded', 'false');
  await writer.delete('/app/part');
  await expect.element(znode('app')).not.toHaveAttribute('aria-expanded');
});

test('the tree shows what changed while the connection was lost', async () => {
  const { server, writer } = await showTree();
  await writer.create('/empty', '');
  await expect.element(znode('empty')).not.toHaveAttribute('aria-expanded');
  await expect.element(znode('app')).toHaveAttribute('aria-expanded', 'false');
  await server.meanwhile(async (other) => {
    await other.create('/empty/new', '');
    await other.delete('/app/part');
  });
  await expect.element(znode('new')).toBeVisible();
  await expect.element(znode('app')).not.toHaveAttribute('aria-expanded');
});

test('the tree shows created and deleted znodes even if this tab may not read them', async () => {
  const { writer } = await showTree();
  await znode('app').dblClick();
  await expect.element(znode('part')).toBeVisible();
  await writer.addAuth('digest', 'anna:pass');
  for (const path of ['/secret', '/app/secret too']) {
    await writer.create(path, 'hidden', { acl: CREATOR_ALL_ACL });
  }
  await expect.element(znode('secret')).toBeVisible();
  await expect.element(znode('secret too')).toBeVisible();
  await writer.delete('/secret');
  await expect.element(znode('secret')).not.toBeInTheDocument();
  await expect.element(znode('secret too')).toBeVisible();
});

test('a search finds znodes by their own name, and leaves out the znodes below them', async () => {
  const { writer } = await showTree();
  await writer.create('/app/part/application', '');
  const results = page.getByTestId('search-results');
  const found = async (text: string): Promise<readonly string[]> => {
    await page.getByTestId('search').fill(text);
    await userEvent.keyboard('{Enter}');
    await expect.element(page.getByTestId('search-count')).toMatchTextContent(`“${text}”`);
    await expect.element(page.getByTestId('work')).not.toBeInTheDocument();
    return [...results.element().querySelectorAll('li')].map((item) => item.textContent.trim());
  };
  expect(await found('app')).toEqual(['/app', '/app/part/application']);
  expect(await found('/app')).toEqual(['/app', '/app/part/application']);
  expect(await found('app/PART')).toEqual(['/app/part']);
  expect(await found('app/')).toEqual(['/app/part']);
});

/** Shows the tree for a new session, once it has read the znodes. */
async function nextSession(server: LiveServer, before: TreeState): Promise<TreeState> {
  await before.client.close();
  const tree = new TreeState(server.client(), {
    ...before.snapshot,
    selectedPath: '/',
    znode: null,
  });
  onTestFinished(tree.listen());
  await expect.poll(() => tree.znode?.path).toBe('/');
  return tree;
}

async function saveIn(client: ZooKeeper, path: string): Promise<TreeState> {
  const tree = new TreeState(client);
  await tree.select(path);
  expect(await saveSelected(tree, new TextEncoder().encode('saved'))).toBe(true);
  return tree;
}

test('Save, Delete, Undo, Undo gives back the value from before the save, also in a new session', async () => {
  const server = await liveServer();
  const client = server.client();
  await client.create('/node', 'before');
  const first = await saveIn(client, '/node');
  await remove(first, '/node');
  const tree = await nextSession(server, first);
  expect([await undoLast(tree), await undoLast(tree)]).toEqual([true, true]);
  const { data } = await tree.client.getData('/node');
  expect(new TextDecoder().decode(data ?? undefined)).toBe('before');
});

test.each<[string, (other: ZooKeeper) => Promise<unknown>]>([
  ['changed', (other) => other.setData('/node', 'by another')],
  ['deleted', (other) => other.delete('/node')],
  [
    'replaced by one of the same version',
    (other) =>
      other.multi([Op.delete('/node'), Op.create('/node', ''), Op.setData('/node', 'by another')]),
  ],
])(
  'a new session refuses and withdraws the undo of a save to a znode that was %s since',
  async (_, spoil) => {
    const server = await liveServer();
    const other = server.client();
    await other.create('/node', 'before');
    const first = await saveIn(server.client(), '/node');
    await spoil(other);
    const tree = await nextSession(server, first);
    expect(await undoLast(tree)).toBe(false);
    expect(tree.problems.shown).toContain('Cannot undo');
    expect(tree.edits.undos).toEqual([]);
  },
);

test('an undo does not touch a znode that has replaced the saved one and has the same version', async () => {
  const server = await liveServer();
  const other = server.client();
  await other.create('/node', 'before');
  const tree = await saveIn(server.client(), '/node');
  await other.multi([Op.delete('/node'), Op.create('/node', ''), Op.setData('/node', 'theirs')]);
  expect(await undoLast(tree)).toBe(false);
  const { data } = await other.getData('/node');
  expect(new TextDecoder().decode(data ?? undefined)).toBe('theirs');
  expect(tree.edits.undos).toEqual([]);
});

test('a new session offers the undo of a save that needs only a new sign-in', async () => {
  const server = await liveServer();
  const client = server.client();
  await client.addAuth('digest', 'anna:pass');
  await client.create('/node', 'before', { acl: CREATOR_ALL_ACL });
  const first = await saveIn(client, '/node');
  await client.create('/node/child', '');
  const tree = await nextSession(server, first);
  expect(await undoLast(tree)).toBe(false);
  await tree.client.addAuth('digest', 'anna:pass');
  expect(await undoLast(tree)).toBe(true);
  const { data } = await tree.client.getData('/node');
  expect(new TextDecoder().decode(data ?? undefined)).toBe('before');
});

test('a new session offers the undo of a deletion, which works once the parent is there again', async () => {
  const server = await liveServer();
  const first = new TreeState(server.client());
  await first.client.multi([Op.create('/parent', ''), Op.create('/parent/node', 'kept')]);
  await remove(first, '/parent/node');
  await first.client.delete('/parent');
  const tree = await nextSession(server, first);
  await tree.client.create('/parent', '');
  expect(await undoLast(tree)).toBe(true);
  expect(await tree.client.exists('/parent/node')).not.toBeNull();
});

test('a user can restore what a cancelled deletion removed, even in a new session and on a second try', async () => {
  const server = await liveServer();
  const client = server.client();
  // A multi has room for two of these paths.
  const names = [0, 1, 2].map((index) => `/old/${index}`.padEnd(400_000, 'x'));
  await client.create('/old', 'kept');
  for (const name of names) await client.create(name, 'a part');
  const first = new TreeState(client);
  const cancelling = new AbortController();
  const cancelAt = (wanted: number) => (count: number) => {
    if (count >= wanted) cancelling.abort();
  };
  const work = { signal: cancelling.signal, progress: cancelAt(1) };
  await expect(remove(first, '/old', work)).rejects.toThrow('abort');
  expect(await client.getAllChildrenNumber('/old')).toBe(1);
  expect(first.edits.undos[0]?.description).toContain('Part of /old');

  const second = new TreeState(server.client(), first.snapshot);
  const undoing = undoLast(second);
  second.edits.work.cancel();
  expect(await undoing).toBe(false);
  expect(await undoLast(second)).toBe(true);
  expect(second.edits.undos).toEqual([]);
  expect(await client.getAllChildrenNumber('/old')).toBe(3);
  const { data } = await client.getData(names[2] ?? '');
  expect(new TextDecoder().decode(data ?? undefined)).toBe('a part');
});

test('a znode that this tab may not read shows the reason and no data, and a search still works', async () => {
  const { writer } = await showTree();
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await writer.addAuth('digest', 'anna:pass');
  await writer.create('/secret', 'hidden');
  await expect.element(znode('secret')).toBeVisible();
  await writer.setACL('/secret', CREATOR_ALL_ACL);
  await znode('secret').click();
  await expect.element(page.getByTestId('problem')).toMatchTextContent(/ACL of \/secret/);
  expect(page.getByTestId('sign-in').elements()).toHaveLength(1);
  await expect.element(page.getByTestId('no-value')).toMatchTextContent('Its ACL does not let');
  await expect.element(field).not.toBeInTheDocument();

  await page.getByTestId('search').fill('part');
  await userEvent.keyboard('{Enter}');
  await expect
    .element(page.getByTestId('search-count'))
    .toMatchTextContent('1 znode matches “part”');
  await expect
    .element(page.getByTestId('search-unreadable'))
    .toMatchTextContent('children of 1 znode');
});

test('the page says which session a deleted ephemeral znode belonged to and why it ended, even later', async () => {
  const { server, writer, endings } = await showTree();
  const owner = server.client();
  for (const name of ['/mine', '/too']) {
    await owner.create(name, 'x', { mode: CreateMode.EPHEMERAL });
  }
  await znode('mine').click();
  await expect.element(path).toMatchTextContent('/mine');
  const { sessionId } = owner;
  await owner.close();
  const event = {
    topic: 'session',
    type: 'closed',
    sessionId,
    expired: false,
    timeoutMs: 20_000,
    ephemerals: ['/mine', '/too'],
  } as const;
  const from = sid(1);
  const record = { sid: from, timeMs: 0, wallTimeMs: 0, sequence: 0, event };
  endings.read({ sid: from, records: [record], missedCount: 0 });
  await expect
    .element(deleted)
    .toMatchTextContent(/deleted with its session\. .* was closed by its/);

  await writer.create('/later', '');
  await znode('app').click();
  await chooseInMenu('show-deleted-ephemerals');
  const gone = page.getByTestId('deleted-ephemerals');
  await expect.element(gone).toMatchTextContent('started on server 1, was closed by its client');
  await expect.element(gone).toMatchTextContent('/mine, /too');
});

test('an export says that it lacks a password hash, and a user who signs in can see it', async () => {
  const { writer } = await showTree();
  await writer.addAuth('digest', 'al:pw');
  const acl = [
    { perms: Perms.ALL, id: { scheme: 'auth', id: '' } },
    { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } },
  ];
  await writer.create('/secret', 'x', { acl });
  await znode('secret').click();
  await expect.element(field).toHaveValue('x');
  await chooseInMenu('export');
  await expect
    .element(page.getByTestId('problem'))
    .toMatchTextContent('An import will skip /secret');

  await page.getByTestId('access').click();
  const id = page.getByLabelText('Id', { exact: true }).first();
  await expect.element(id).toHaveValue('al:x');
  await page.getByTestId('acl-credential').fill('al:pw');
  await page.getByTestId('acl-sign-in').click();
  await expect.element(id).toHaveValue('al:E2WgW72KiEUG4R7vIVBkt6SPXyA=');
});

test('a watch that fires before its reply is handled is not listed as pending', async () => {
  const client = (await liveServer()).client();
  const exists = client.exists.bind(client);
  const tree = new TreeState(client);
  client.exists = async (watched, watcher) => {
    const stat = await exists(watched, watcher);
    await client.setData(watched, 'changed');
    return stat;
  };
  await tree.watch('data');
  expect(tree.watches.fired).toHaveLength(1);
  expect(tree.watches.pending).toEqual([]);
});
