/** An exported subtree reads back unchanged, and an import plans all its steps before the first one. */

import { expect, test } from 'vitest';
import {
  formatSubtree,
  parseSubtree,
  type Subtree,
  type SubtreeZnode,
} from '../../../../../src/ui/panels/data/subtree/subtreeFile.ts';
import { OPEN_ACL_UNSAFE } from '../../../../../src/core/wire/dataRecords.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { planOffline as plan } from './planOffline.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const znode = (
  path: string,
  data: Uint8Array | null,
  more: Partial<SubtreeZnode> = {},
): SubtreeZnode => ({
  path,
  data,
  acl: OPEN_ACL_UNSAFE,
  ephemeral: false,
  ...more,
});

const exported: Subtree = {
  root: '/app',
  znodes: [
    znode('/', null),
    znode('/a', bytes('text')),
    znode('/b', new Uint8Array([0xff, 0])),
    znode('/a/lock', bytes(''), { ephemeral: true }),
    znode('/a/x', bytes('x'), { acl: [{ perms: 1, id: { scheme: 'digest', id: 'al:b/c=' } }] }),
  ],
};

const format = async (subtree: Subtree): Promise<string> =>
  (await formatSubtree(subtree, unwatched)).text();

test('a file keeps data, ACLs and ephemeral znodes, and reads back the same', async () => {
  const text = await format(exported);
  // Formatted like ordinary pretty-printed JSON.
  expect(text).toBe(`${JSON.stringify(JSON.parse(text), null, 2)}\n`);
  const read = parseSubtree(text);
  expect(read.root).toBe('/app');
  expect(read.znodes).toHaveLength(5);
  for (const each of exported.znodes) expect(read.znodes).toContainEqual(each);
});

test('the page rejects a file of another kind with a message', async () => {
  expect(() => parseSubtree('{')).toThrow('not valid JSON');
  expect(() => parseSubtree('{}')).toThrow('not a Tabkeeper export');
  const orphan = await format({ root: '/', znodes: [znode('/', null), znode('/a/b', null)] });
  expect(() => parseSubtree(orphan)).toThrow('not its parent');
  const invalid = await format({ root: '/', znodes: [znode('/', null), znode('/a//b', null)] });
  expect(() => parseSubtree(invalid)).toThrow('invalid path');
});

test('an import into an empty target creates all znodes except ephemeral ones, parents first', async () => {
  const { change, ...counts } = await plan(exported, '/copy', null, 'merge');
  expect(change.map(({ kind, path }) => `${kind} ${path}`)).toEqual([
    'create /copy',
    'create /copy/a',
    'create /copy/b',
    'create /copy/a/x',
  ]);
  expect(counts.ephemeral.size).toBe(1);
});

const existing: Subtree = {
  root: '/app',
  znodes: [
    znode('/', null),
    znode('/a', bytes('other')),
    znode('/a/x', bytes('x')),
    znode('/z', null),
    znode('/z/deep', null),
  ],
};

test('a merge leaves znodes alone that are not in the file', async () => {
  const { change, ...counts } = await plan(exported, '/app', existing, 'merge');
  expect(change.map(({ kind, path }) => `${kind} ${path}`)).toEqual([
    'set /app/a',
    'create /app/b',
    'setAcl /app/a/x',
  ]);
  expect(counts.unchangedCount).toBe(1);
});

test('a replacement deletes znodes that are not in the file, leaves first', async () => {
  const { change } = await plan(exported, '/app', existing, 'replace');
  expect(change.map(({ kind, path }) => `${kind} ${path}`).slice(0, 2)).toEqual([
    'delete /app/z/deep',
    'delete /app/z',
  ]);
});

test('an import never creates ZooKeeper’s own znodes', async () => {
  const file: Subtree = { root: '/', znodes: [znode('/', null), znode('/zookeeper', bytes('x'))] };
  expect(await plan(file, '/', null, 'replace')).toMatchObject({ change: [], reservedCount: 1 });
});

test('an import first creates the target’s missing ancestors, and lists them', async () => {
  const { change } = await plan(exported, '/new/place', null, 'merge');
  expect(change.slice(0, 2).map(({ kind, path }) => `${kind} ${path}`)).toEqual([
    'create /new',
    'create /new/place',
  ]);
});

test('the preview names a znode that no server accepts or that cannot have children', async () => {
  const large = (sizeBytes: number): Subtree => ({
    root: '/',
    znodes: [
      znode('/', null),
      znode('/fits', bytes('x')),
      znode('/large', new Uint8Array(sizeBytes)),
    ],
  });
  const { blockers } = await plan(large(0xfffff), '/app', null, 'merge');
  expect(blockers).toMatchObject([
    { text: expect.stringMatching(/^\/app\/large is too large: .* 1048575\.$/) },
  ]);
  // The data alone would fit, but it is sent with its path and its ACL.
  expect((await plan(large(0xfffff - 200), '/app', null, 'merge')).blockers).toEqual([]);
  const there = {
    root: '/app',
    znodes: [znode('/', null), znode('/fits', null, { ephemeral: true })],
  };
  const file = {
    root: '/',
    znodes: [znode('/', null), znode('/fits', null), znode('/fits/below', null)],
  };
  expect((await plan(file, '/app', there, 'merge')).blockers).toMatchObject([
    { text: '/app/fits/below cannot be created, because its parent is ephemeral.' },
  ]);
});
