/** The facts about writes without a version that replace what their client has not read. */

import { expect, test } from 'vitest';
import { Op, OPEN_ACL_UNSAFE, type ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { factsOf } from './reportOf.ts';

const PATH = '/stock';
const OVERWROTE = 'till had read version 0 of /stock, and this overwrote version 1';
const DELETED = 'till had read version 0 of /stock, and this deleted version 1 or later';

type Act = (till: ZooKeeper, shop: ZooKeeper) => Promise<unknown>;

/** The facts after these steps. */
async function factsAfter(...steps: readonly Act[]): Promise<readonly string[]> {
  await using ensemble = await Ensemble.start({ servers: 1 });
  const till = await ensemble.connect({ name: 'till' });
  const shop = await ensemble.connect({ name: 'shop' });
  await shop.create(PATH);
  for (const step of steps) await step(till, shop);
  return factsOf(ensemble);
}

const read: Act = (till) => till.getData(PATH);
const write: Act = (till) => till.setData(PATH, 'till');
const otherWrite: Act = (_, shop) => shop.setData(PATH, 'shop');
const failing =
  (act: Act): Act =>
  (till, shop) =>
    expect(act(till, shop)).rejects.toThrow();

test.each<[string, Act]>([
  ['getData', read],
  ['exists', (till) => till.exists(PATH)],
])('%s is a read', async (_, act) => {
  expect(await factsAfter(act, otherWrite, write)).toEqual([OVERWROTE]);
});

test.each<[string, Act, string]>([
  ['delete', (till) => till.delete(PATH), DELETED],
  ['setData in a multi', (till) => till.multi([Op.check(PATH), Op.setData(PATH, '')]), OVERWROTE],
  ['delete in a transaction', (till) => till.transaction().delete(PATH).commit(), DELETED],
])('%s is a write', async (_, act, fact) => {
  expect(await factsAfter(read, otherWrite, act)).toEqual([fact]);
});

test.each<[string, Act]>([
  ['setData', (till) => till.setData(PATH, '', 0)],
  ['multi', (till) => till.multi([Op.setData(PATH, '', 0)])],
])('a refused %s that is repeated without its version loses the update', async (_, act) => {
  expect(await factsAfter(read, otherWrite, failing(act), write)).toEqual([OVERWROTE]);
});

test.each<[string, readonly Act[]]>([
  ['a write without a read', [otherWrite, write]],
  ['a write after a new read', [read, otherWrite, read, write]],
  ['a second write of the same client', [read, write, write, (till) => till.delete(PATH)]],
  [
    'writes that are sent together',
    [read, (...both) => Promise.all([write(...both), write(...both)])],
  ],
  [
    'a write after one that was sent with the read',
    [(...both) => Promise.all([read(...both), write(...both)]), write],
  ],
  [
    'two writes in one multi',
    [read, (till) => till.multi([Op.setData(PATH, ''), Op.delete(PATH)])],
  ],
  ['a write with a version', [read, otherWrite, (till) => till.setData(PATH, '', 1)]],
  ['a deletion with a version', [read, otherWrite, (till) => till.delete(PATH, 1)]],
  [
    'a multi with a check',
    [read, otherWrite, (till) => till.multi([Op.check(PATH, 1), Op.setData(PATH, '')])],
  ],
  ['a deletion of what was read', [otherWrite, read, (till) => till.delete(PATH)]],
  [
    'a write to a znode that was created again',
    [read, (_, shop) => shop.multi([Op.delete(PATH), Op.create(PATH)]), otherWrite, write],
  ],
  [
    'a deletion of a znode that was created again',
    [
      read,
      otherWrite,
      (_, shop) => shop.multi([Op.delete(PATH), Op.create(PATH)]),
      (till) => till.delete(PATH),
    ],
  ],
  [
    'a deletion after a change of the ACL',
    [read, (_, shop) => shop.setACL(PATH, OPEN_ACL_UNSAFE), (till) => till.delete(PATH)],
  ],
  ['a call with bad arguments', [read, otherWrite, failing((till) => till.multi([null] as never))]],
])('%s replaces nothing unread', async (_, steps) => {
  expect(await factsAfter(...steps)).toEqual([]);
});
