/** The hints about lost updates, for real clients of a simulated server. */

import { beforeEach, expect, test } from 'vitest';
import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';
import { SimEnsemble } from '../../../../src/platform/sim/ensemble.ts';
import { LostUpdates } from '../../../../src/testing/playwright/lostUpdates.ts';
import { watchUpdates } from '../../../../src/testing/playwright/watchUpdates.ts';

const PATH = '/stock';
const OVERWROTE = 'till read version 0, then overwrote version 1 without passing a version';
const DELETED = 'till read version 0, then deleted version 1 or later without passing a version';

type Act = (till: ZooKeeper, shop: ZooKeeper) => Promise<unknown>;

let ensemble: SimEnsemble;
beforeEach(async () => {
  ensemble = new SimEnsemble({ seed: 1, participantCount: 3 });
  ensemble.startAll();
  await ensemble.untilServing();
});

/** The hints after these steps. */
async function hintsAfter(...steps: readonly Act[]): Promise<readonly string[]> {
  const updates = new LostUpdates();
  const connect = (name: string): ZooKeeper => {
    const addresses = [ensemble.clientAddress(1)];
    const client = new ZooKeeper(ensemble.clientMachine().boot(), {
      addresses,
      sessionTimeoutMs: 4_000,
    });
    watchUpdates(client, name, updates);
    return client;
  };
  const [till, shop] = [connect('till'), connect('shop')];
  await ensemble.simulation.settle(Promise.all([till.connected(), shop.connected()]));
  await ensemble.simulation.settle(shop.create(PATH));
  for (const step of steps) await ensemble.simulation.settle(step(till, shop));
  return updates.last.map(({ text }) => text);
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
  expect(await hintsAfter(act, otherWrite, write)).toEqual([OVERWROTE]);
});

test.each<[string, Act, string]>([
  ['delete', (till) => till.delete(PATH), DELETED],
  ['setData in a multi', (till) => till.multi([Op.check(PATH), Op.setData(PATH, '')]), OVERWROTE],
  ['delete in a transaction', (till) => till.transaction().delete(PATH).commit(), DELETED],
])('%s is a write', async (_, act, hint) => {
  expect(await hintsAfter(read, otherWrite, act)).toEqual([hint]);
});

test.each<[string, Act]>([
  ['setData', (till) => till.setData(PATH, '', 0)],
  ['multi', (till) => till.multi([Op.setData(PATH, '', 0)])],
])('a refused %s that is repeated without its version loses the update', async (_, act) => {
  expect(await hintsAfter(read, otherWrite, failing(act), write)).toEqual([OVERWROTE]);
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
  ['a call with bad arguments', [read, otherWrite, failing((till) => till.multi([null] as never))]],
])('%s is no lost update', async (_, steps) => {
  expect(await hintsAfter(...steps)).toEqual([]);
});

const at = (version: number) => ({ czxid: zxid(5n), mzxid: zxid(9n), version });

test('a deletion is reported once, even if the reply to the lost write comes later', () => {
  const updates = new LostUpdates();
  updates.deleted({ client: 'till', path: PATH, ...at(0) });
  expect(updates.last).toEqual([]);
  updates.set('shop', PATH, at(1), undefined);
  updates.read('shop', PATH, at(1));
  expect(updates.last).toEqual([{ path: PATH, czxid: 5n, zxid: null, text: DELETED }]);
});

test('only the last hints and reads are kept', () => {
  const updates = new LostUpdates();
  for (let count = 0; count <= 10_000; count++) updates.read('till', `/${count}`, at(0));
  for (let count = 0; count <= 10_000; count++)
    updates.set('till', `/${count}`, at(2), updates.takeRead('till', `/${count}`));
  expect(updates.last.map(({ path }) => path)).toEqual([
    '/9996',
    '/9997',
    '/9998',
    '/9999',
    '/10000',
  ]);
});
