/** Tests the history of a data directory: single moments, diffs, and the history of one znode. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  groupFilesByServer,
  type FileSet,
  type NamedBytes,
} from '../../../../src/inspect/data/dataFiles.ts';
import { InspectedTree } from '../../../../src/inspect/data/inspectedTree.ts';
import { Inspection } from '../../../../src/inspect/data/inspection.ts';
import { type TreeHistoryView, TreeHistory } from '../../../../src/inspect/data/treeHistory.ts';
import { OPEN_ACL_UNSAFE, READ_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import type { TxnLogEntry } from '../../../../src/core/wire/txns.ts';
import { txnSentence } from '../../../../src/inspect/data/txnSentence.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { sessionId, type Zxid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { encodeSubTxn, encodeTxn, type Txn } from '../../../../src/core/wire/txns.ts';
import { filesOf, goldenDirectories } from '../../core/storage/goldenDisk.ts';
import { StorageWorld, type TxnBytes, z } from '../../core/storage/storageWorld.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
/** A session opened at server 2. */
const ANNA = (2n << 56n) | 7n;

const create = (path: string, data = '', ephemeral = false): Txn => ({
  type: OpCode.create,
  path,
  data: bytes(data),
  acl: OPEN_ACL_UNSAFE,
  ephemeral,
  parentCVersion: -1,
});
const setData = (path: string, data: string, version: number): Txn => ({
  type: OpCode.setData,
  path,
  data: bytes(data),
  version,
});
const remove = (path: string): Txn => ({ type: OpCode.delete, path });

function at(zxid: Zxid, txn: Txn, clientId = ANNA, cxid = 5): TxnBytes {
  const header = { clientId: sessionId(clientId), cxid, zxid, time: 1_000, type: txn.type };
  return { zxid, bytes: encodeTxn({ header, txn, digest: null }) };
}

/** The transactions of one epoch, from its first one. */
const epochTxns = (epoch: number, ...txns: Txn[]): TxnBytes[] =>
  txns.map((txn, index) => at(z(epoch, index + 1), txn));

function setOf(files: Iterable<readonly [string, Uint8Array]>): FileSet {
  const named: NamedBytes[] = [...files].map(([path, content]) => ({ path, bytes: content }));
  const [set] = groupFilesByServer(named);
  if (set === undefined) throw new Error('no files');
  return set;
}

function written(...txns: TxnBytes[]): StorageWorld {
  const world = new StorageWorld();
  world.load();
  world.write(...txns);
  return world;
}

const historyOf = (world: StorageWorld): TreeHistory =>
  new TreeHistory(setOf(world.disk.durableFiles()));

const pageAt = (history: TreeHistory, moment: number, selected = '/'): TreeHistoryView =>
  history.page({ moment, since: 0, known: [], unknown: ['/'], selected });

function namesAt(history: TreeHistory, moment: number): readonly string[] {
  const [, shown] = pageAt(history, moment).children[0] ?? [];
  if (shown?.kind !== 'all') throw new Error('all children were asked for');
  return shown.names.filter((name) => name !== 'zookeeper');
}

const text = (data: Uint8Array | null | undefined): string =>
  new TextDecoder().decode(data ?? new Uint8Array());

const colours = epochTxns(
  1,
  create('/color', 'blue'),
  create('/worker', 'anna', true),
  setData('/color', 'green', 1),
  remove('/worker'),
);

describe('each moment of the history', () => {
  const history = historyOf(written(...colours));

  test('shows the tree as it was, and the nodes that the transaction has just deleted', () => {
    expect(namesAt(history, 0)).toEqual([]);
    expect(namesAt(history, 1)).toEqual(['color']);
    expect(namesAt(history, 3)).toEqual(['color', 'worker']);
    expect(namesAt(history, 4)).toEqual(['color', 'worker']);
    expect(pageAt(history, 4, '/worker')).toMatchObject({ nodeIsGone: true });
    expect(pageAt(history, 4).marks).toMatchObject([{ path: '/worker', kind: 'deleted' }]);
  });

  test('is the same whether it is reached forward or backward', () => {
    expect(text(pageAt(history, 3, '/color').node?.data)).toBe('green');
    expect(text(pageAt(history, 2, '/color').node?.data)).toBe('blue');
    expect(pageAt(history, 2, '/color').node?.stat.version).toBe(0);
    expect(pageAt(history, 2, '/color').nodeCount - pageAt(history, 0).nodeCount).toBe(2);
  });

  test('has a description that identifies the session', () => {
    const tales = pageAt(history, 0).around;
    expect(tales.map(({ sentence }) => sentence)).toEqual([
      'A client that first connected to server 2 created /color with “blue”.',
      'A client that first connected to server 2 created /worker with “anna”, ephemeral: it is deleted when the session ends.',
      'A client that first connected to server 2 changed /color from “blue” to “green” (version 0 → 1).',
      'A client that first connected to server 2 deleted /worker, which held “anna”.',
    ]);
    expect(tales[0]).toMatchObject({
      zxid: '0x100000001',
      session: '0x200000000000007',
      sid: 2,
      cxid: 5,
      type: 'create',
    });
  });

  test('is found by its zxid, or by any zxid up to the next one', () => {
    expect(history.momentOf('0x100000002')).toBe(2);
    expect(history.momentOf('0x0')).toBe(0);
    expect(history.momentOf('0x1ffffffff')).toBe(4);
    expect(history.zxidAt(2)).toBe('0x100000002');
  });

  test('is sent as a diff to a page that shows another moment', () => {
    const ask = { known: ['/', '/worker'], unknown: [], selected: '/' };
    const back = history.page({ moment: 1, since: 4, ...ask });
    expect(back.children).toEqual([
      ['/', { kind: 'changes', added: [], removed: ['worker'] }],
      ['/worker', null],
    ]);
    const there = history.page({ moment: 4, since: 1, ...ask });
    expect(there.children[0]).toEqual(['/', { kind: 'changes', added: ['worker'], removed: [] }]);
  });

  test('reports which collapsed znodes have no children', () => {
    const family = historyOf(
      written(...epochTxns(1, create('/a', ''), create('/a/b', ''), remove('/a/b'))),
    );
    const childless = (moment: number): readonly string[] =>
      family
        .page({ moment, since: 0, known: [], unknown: [], closed: ['/a', '/a/b'], selected: '/' })
        .children.map(([path]) => path);
    expect(childless(0)).toEqual([]);
    expect(childless(1)).toEqual(['/a']);
    expect(childless(2)).toEqual(['/a/b']);
    // The page still shows a node that this transaction has just deleted.
    expect(childless(3)).toEqual(['/a/b']);
  });
});

/** Any transaction, valid or not: servers log failed ones too. */
const anyTxn = (path: string, what: number, number: number): Txn => {
  switch (what) {
    case 0:
      return create(path, `made ${number}`);
    case 1:
      return create(path, '', true);
    case 2:
      return setData(path, `set ${number}`, number);
    case 3:
      return { type: OpCode.setACL, path, acl: READ_ACL_UNSAFE, version: number };
    case 4:
      return { type: OpCode.closeSession, paths2Delete: null };
    case 5: {
      const parts = [create(path, 'first'), setData(path, 'then', 1), setData('/a', 'too', number)];
      return { type: OpCode.multi, txns: parts.map(encodeSubTxn) };
    }
    case 6:
      return create('/zookeeper/quota/a');
    default:
      return remove(path);
  }
};

test('the tree at every moment equals the real tree after the same transactions', async () => {
  const paths = ['/a', '/a/b', '/a/b/c', '/d', '/zookeeper/quota/a/zookeeper_stats'] as const;
  const anyPath = fc.constantFrom(...paths);
  const any = fc.array(fc.tuple(anyPath, fc.nat({ max: 8 })), { minLength: 1, maxLength: 40 });
  const property = fc.property(any, (steps) => {
    const set = setOf(
      written(
        ...epochTxns(1, ...steps.map(([path, what], index) => anyTxn(path, what, index))),
      ).disk.durableFiles(),
    );
    const history = new TreeHistory(set);
    const replayed = new Inspection(set);
    for (let moment = steps.length; moment >= 0; moment--) {
      const zxid = history.zxidAt(moment);
      for (const path of ['/', ...paths]) {
        const { before, after } = history.difference(0, moment, path);
        expect(after).toEqual(replayed.nodeAt(zxid, path));
        expect(before).toEqual(replayed.nodeAt('0x0', path));
      }
    }
  });
  await fc.assert(property, { numRuns: 15, seed: 1 });
});

test('the history finds the right version of a node with many versions', () => {
  const sets = Array.from({ length: 300 }, (_, index) => setData('/a', `${index}`, index + 1));
  const history = historyOf(written(...epochTxns(1, create('/a', 'made'), ...sets)));
  for (let moment = 2; moment <= 301; moment++) {
    expect(text(history.difference(1, moment, '/a').after?.data)).toBe(`${moment - 2}`);
  }
  expect(history.nodeHistory('/a', 3)).toMatchObject({ lineCount: 301, lines: [{}, {}, {}] });
});

describe('the description of a transaction', () => {
  const said = (...txns: Txn[]): string =>
    pageAt(historyOf(written(...epochTxns(1, ...txns))), txns.length).txn?.sentence ?? '';

  const [head, tail] = ['a'.repeat(60), 'z'.repeat(60)];
  test.each([
    [`${head}1${tail}`, `${head}2${tail}`, /from “…a{16}1z{23}…” to “…a{16}2z{23}…”/],
    [head, `${head}!`, /from “…a{16}” to “…a{16}!”/],
    [`${'😀'.repeat(30)}-1`, `${'😀'.repeat(30)}-2`, /from “…😀+-1” to “…😀+-2”/u],
    ['a b', 'a\n b', /changed only the whitespace in \/a/],
    ['\ufffd1', '\ufffd2', /changed the 4 bytes of \/a, starting at offset 3/],
  ])('shows where two values differ (%#)', (before, after, expected) => {
    expect(said(create('/a', before), setData('/a', after, 1))).toMatch(expected);
  });

  test('covers opening and closing a session, including the deleted ephemeral znodes', () => {
    expect(said({ type: OpCode.createSession, timeOut: 30_000 })).toBe(
      'A session was opened on server 2 with a timeout of 30 seconds.',
    );
    const paths2Delete = ['/a'];
    expect(said(create('/a', '', true), { type: OpCode.closeSession, paths2Delete })).toBe(
      'A session that was opened on server 2 was closed by its client. Its ephemeral znodes were deleted: /a.',
    );
  });

  test('attributes a deletion to session expiry, regardless of later transactions', () => {
    const expiry: Txn = { type: OpCode.closeSession, paths2Delete: ['/a', '/b'] };
    const history = historyOf(
      written(
        ...epochTxns(1, create('/a', 'me', true), create('/b', '', true)),
        at(z(1, 3), expiry, ANNA, 0),
        at(z(1, 4), create('/c')),
      ),
    );
    expect(history.nodeHistory('/a', 1).lines[0]).toMatchObject({
      kind: 'deleted',
      text: 'deleted /a, which held “me”. A session that was opened on server 2 expired. Its ephemeral znodes were deleted: /a; /b.',
      zxid: '0x100000003',
      time: 1_000,
    });
  });

  test('says that a rejected write changed nothing', () => {
    expect(said({ type: OpCode.error, err: ErrorCode.NoNode })).toContain('refused with NoNode');
  });

  test('blames no ACL for NoAuth, which a watch-only link gets too', () => {
    expect(said({ type: OpCode.error, err: ErrorCode.NoAuth })).not.toContain('access control');
  });

  test('names the voters of a new configuration', () => {
    const lines = [
      'server.1=a:1:2:participant',
      'server.2=b:1:2:observer;2181',
      'server.3=c:1:2:participant',
    ];
    const data = new TextEncoder().encode(lines.join('\n'));
    const entry = { header: { clientId: 0n }, txn: { type: OpCode.reconfig, data } };
    expect(txnSentence(entry as TxnLogEntry, [])).toContain('with servers 1 and 3 voting.');
  });

  test('says that a multi did everything or nothing', () => {
    const parts = [create('/a', 'x'), create('/b', 'y')].map(encodeSubTxn);
    expect(said({ type: OpCode.multi, txns: parts })).toBe(
      'A client that first connected to server 2 ran a multi with 2 operations: created /a with “x”; created /b with “y”.',
    );
    const failed = [...parts, encodeSubTxn({ type: OpCode.error, err: ErrorCode.BadVersion })];
    expect(said({ type: OpCode.multi, txns: failed })).toContain(
      'operation 3 was refused with BadVersion, so none was applied',
    );
  });

  test('shows a new ACL in zkCli notation', () => {
    const acl = { type: OpCode.setACL, path: '/a', acl: READ_ACL_UNSAFE, version: 1 } as const;
    expect(said(create('/a'), acl)).toContain('the ACL of /a to world:anyone:r (aversion 1)');
  });

  test('names no session for the leader’s own transactions', () => {
    const txns = [
      at(z(1, 1), create('/c')),
      at(z(1, 2), { type: OpCode.deleteContainer, path: '/c' }, 0n),
    ];
    const tale = pageAt(historyOf(written(...txns)), 2).txn;
    expect(tale?.sentence).toContain('The leader removed /c');
    expect(tale?.sid).toBeNull();
  });
});

describe('the comparison of two moments', () => {
  const history = historyOf(
    written(
      ...epochTxns(
        1,
        create('/kept', 'a'),
        create('/gone', 'b'),
        create('/again', 'c'),
        setData('/kept', 'A', 1),
        remove('/gone'),
        remove('/again'),
        create('/again', 'd'),
        create('/new', 'e'),
        create('/brief'),
        remove('/brief'),
      ),
    ),
  );

  test('lists each created, deleted or changed node once', () => {
    const counts = history.compare(3, 10, '');
    expect(counts).toEqual([
      { kind: 'created', count: 1 },
      { kind: 'deleted', count: 1 },
      { kind: 'replaced', count: 1 },
      { kind: 'changed', count: 1 },
    ]);
    expect(history.compared(0, 10).map(({ path, kind }) => [path, kind])).toEqual([
      ['/again', 'replaced'],
      ['/gone', 'deleted'],
      ['/kept', 'changed'],
      ['/new', 'created'],
    ]);
  });

  test('can be filtered by a path substring', () => {
    history.compare(3, 10, 'KEP');
    expect(history.compared(0, 10).map(({ path }) => path)).toEqual(['/kept']);
  });

  test('shows a node before and after', () => {
    const { kind, before, after } = history.difference(3, 10, '/kept');
    expect([kind, text(before?.data), text(after?.data)]).toEqual(['changed', 'a', 'A']);
    expect(history.difference(3, 10, '/new').before).toBeNull();
  });
});

describe('the history of one znode', () => {
  test('lists the transactions that changed it, newest first, and counts child changes separately', () => {
    const history = historyOf(
      written(
        ...epochTxns(
          1,
          create('/a', 'x'),
          create('/a/b'),
          setData('/a', 'y', 1),
          remove('/a/b'),
          remove('/a'),
        ),
      ),
    );
    const changes = history.nodeHistory('/a', 10);
    expect(changes.lines.map(({ zxid, text: what, version }) => [zxid, what, version])).toEqual([
      ['0x100000005', 'deleted /a, which held “y”', null],
      ['0x100000003', 'changed /a from “x” to “y” (version 0 → 1)', 1],
      ['0x100000001', 'created /a with “x”', 0],
    ]);
    expect(changes.childrenCount).toBe(2);
    expect(changes.before).toBeNull();
    expect(history.nodeHistory('/a', 1)).toMatchObject({
      lineCount: 3,
      lines: [{ kind: 'deleted' }],
    });
  });

  test('says if the node is older than the history', () => {
    const world = written(...epochTxns(1, create('/old', 'x')));
    world.takeSnapshot();
    const files = [...world.disk.durableFiles()].filter(([name]) => name === 'snapshot.100000001');
    const history = new TreeHistory(setOf(files));
    expect(history.report()).toMatchObject({
      floor: { kind: 'snapshot', file: 'snapshot.100000001', zxid: '0x100000001' },
      txnCount: 0,
      lastZxid: null,
    });
    expect(history.nodeHistory('/old', 10)).toMatchObject({
      lines: [],
      before: { czxid: '0x100000001' },
    });
  });
});

describe('the history of a directory starts', () => {
  test('with an empty tree if the logs go back to the first transaction', () => {
    const { floor, epochs } = historyOf(
      written(...colours, ...epochTxns(2, create('/b'))),
    ).report();
    expect(floor).toEqual({ kind: 'beginning' });
    expect(epochs).toEqual([
      { epoch: 1, count: 4 },
      { epoch: 2, count: 1 },
    ]);
  });

  test('with the oldest snapshot that the logs continue without a gap', () => {
    const world = written(...colours);
    world.db.rollLog();
    world.takeSnapshot();
    world.write(...epochTxns(2, create('/b')));
    const files = [...world.disk.durableFiles()];
    const log = files.find(([name]) => name === 'log.100000001')?.[1] ?? new Uint8Array();
    const damaged = log.slice();
    damaged[60] = (damaged[60] ?? 0) ^ 1;
    const changed = files.map(
      ([name, content]) => [name, name === 'log.100000001' ? damaged : content] as const,
    );
    const history = new TreeHistory(setOf(changed));
    expect(history.report()).toMatchObject({
      floor: { kind: 'snapshot', zxid: '0x100000004' },
      firstZxid: '0x200000001',
      findings: [{ weight: 'damage', file: 'log.100000001' }],
    });
    expect(namesAt(history, 0)).toEqual(['color']);
  });

  test('with the snapshot if it is newer than all logs', () => {
    const world = written(...colours);
    world.takeSnapshot();
    const files = [...world.disk.durableFiles()].filter(([name]) => !name.startsWith('log.'));
    const history = new TreeHistory(setOf(files));
    expect(history.report()).toMatchObject({ floor: { zxid: '0x100000004' }, txnCount: 0 });
    expect(namesAt(history, 0)).toEqual(['color']);
  });

  test('with an incomplete tree, and says so, if the first transactions are missing', () => {
    const [, ...later] = colours;
    const world = written(...colours);
    const first = pageAt(historyOf(world), 2).txn;
    const whole = world.disk.durable('log.100000001') ?? new Uint8Array();
    const rest = new Uint8Array([...whole.slice(0, 16), ...whole.slice(first?.offset)]);
    const { floor, txnCount } = new TreeHistory(setOf([['log.100000002', rest]])).report();
    expect(floor).toEqual({ kind: 'lost' });
    expect(txnCount).toBe(later.length);
  });
});

describe('in an inspected directory', () => {
  test('each moment equals a replay up to it', () => {
    const world = written(...colours);
    world.takeSnapshot();
    world.write(...epochTxns(3, create('/b')));
    const set = setOf(world.disk.durableFiles());
    const inspection = new Inspection(set);
    const history = new TreeHistory(set);
    const tree = new InspectedTree(inspection, history);
    const { txnCount } = inspection.report;
    const request = { since: 0, known: [], unknown: ['/'], selected: '/color' };
    for (let moment = 0; moment <= txnCount; moment++) {
      const page = tree.page({ ...request, moment });
      const zxid = inspection.zxidAt(moment - 1);
      expect(page.moment).toBe(moment);
      expect(page.node).toEqual(
        page.nodeIsGone
          ? inspection.nodeAt(inspection.zxidAt(moment - 2), '/color')
          : inspection.nodeAt(zxid, '/color'),
      );
    }
    expect(history.report().txnCount).toBeGreaterThan(0);
  });
});

describe('the history of a growing log', () => {
  test('is extended, including across a log roll', () => {
    const world = written(...colours);
    const history = historyOf(world);
    world.write(at(z(1, 5), create('/later')));
    expect(history.extend(setOf(world.disk.durableFiles()))).toBe(true);
    world.db.rollLog();
    world.takeSnapshot();
    world.write(...epochTxns(2, create('/next')));
    expect(history.extend(setOf(world.disk.durableFiles()))).toBe(true);
    expect(history.report()).toMatchObject({ txnCount: 6, lastZxid: '0x200000001' });
    expect(namesAt(history, 6)).toEqual(['color', 'later', 'next']);
  });

  test('cannot be extended if the log was truncated or replaced', () => {
    const history = historyOf(written(...colours));
    const cut = written(...colours.slice(0, 2));
    expect(history.extend(setOf(cut.disk.durableFiles()))).toBe(false);
    const other = written(...epochTxns(1, create('/x'), create('/y'), create('/z'), create('/zz')));
    expect(historyOf(written(...colours)).extend(setOf(other.disk.durableFiles()))).toBe(false);
  });
});

test('the history covers every directory that Apache ZooKeeper wrote, and ends with its tree', () => {
  for (const directory of goldenDirectories()) {
    const set = setOf(filesOf(directory));
    const history = new TreeHistory(set);
    const { txnCount, lastZxid } = history.report();
    for (let moment = 0; moment <= txnCount; moment++) pageAt(history, moment);
    if (lastZxid === null || directory.name.startsWith('diverged')) continue;
    const inspection = new Inspection(set);
    const children = inspection.childrenAt(lastZxid, '/') ?? [];
    expect(namesAt(history, txnCount), directory.name).toEqual(
      expect.arrayContaining(children.filter((name) => name !== 'zookeeper')),
    );
  }
});

describe('among many sessions', () => {
  const open: Txn = { type: OpCode.createSession, timeOut: 4_000 };
  const close = (...paths2Delete: string[]): Txn => ({ type: OpCode.closeSession, paths2Delete });
  const visits = Array.from({ length: 50 }, () => [open, close()]).flat();
  const history = historyOf(
    written(
      ...epochTxns(
        1,
        open,
        create('/lock', '', true),
        close('/lock'),
        ...visits,
        create('/a'),
        ...visits,
      ),
    ),
  );
  const listed = (moment: number, foldsSessions: boolean): readonly number[] =>
    history
      .page({ moment, since: 0, known: [], unknown: [], selected: '/', foldsSessions })
      .around.map((txn) => txn.moment);

  test('a log file opens at its newest write, or else at its end', () => {
    expect(history.findNewestWrite('log.100000001')).toBe(104);
    expect(history.findNewestWrite('snapshot.0')).toBeNull();
    expect(historyOf(written(...epochTxns(1, ...visits))).findNewestWrite('log.100000001')).toBe(
      100,
    );
  });

  test('folding keeps the writes, the end of an ephemeral znode and the shown transaction', () => {
    expect(listed(150, true)).toEqual([2, 3, 104, 150]);
    expect(listed(204, false)).toEqual(Array.from({ length: 40 }, (_, at) => 165 + at));
  });
});
