/** Lists of children and ephemeral znodes. The expected orders are those of Apache ZooKeeper 3.10.0 and of Java’s `HashSet`. */

import { expect, test, vi } from 'vitest';
import { AddWatchMode, CreateMode, type ZooKeeper } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';

async function addContenders(zk: ZooKeeper, count: number): Promise<readonly string[]> {
  const options = { mode: CreateMode.EPHEMERAL_SEQUENTIAL };
  return Promise.all(Array.from({ length: count }, () => zk.create('/lock/lock-', '', options)));
}

const numbersOf = (names: readonly string[]): readonly number[] =>
  names.map((name) => Number(name.slice(-10)));

test('the order of children depends on the most that the znode has had', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect();
  await zk.create('/lock');
  const list = async () => numbersOf((await zk.getChildren('/lock')).children);
  const first = await addContenders(zk, 5);
  expect(await list()).toEqual([1, 0, 4, 3, 2]);
  const all = [...first, ...(await addContenders(zk, 20))];
  await Promise.all(all.slice(0, 20).map((path) => zk.delete(path)));
  expect(await list()).toEqual([23, 22, 21, 20, 24]);
});

test('a session’s znodes are listed and deleted in hash order', async () => {
  await using ensemble = await Ensemble.start();
  const [zk, witness] = [await ensemble.connect(), await ensemble.connect()];
  await zk.create('/lock');
  await addContenders(zk, 5);
  const listed = numbersOf(await zk.getEphemerals('/'));
  expect(listed).toEqual([4, 3, 0, 2, 1]);
  const deleted: string[] = [];
  await witness.addWatch('/lock', AddWatchMode.PERSISTENT_RECURSIVE, ({ path }) => {
    deleted.push(path ?? '');
  });
  await zk.close();
  await vi.waitUntil(() => deleted.length === 5, 10_000);
  expect(numbersOf(deleted)).toEqual(listed);
});
