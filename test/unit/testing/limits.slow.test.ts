/** A test ensemble has ZooKeeper's limits, and its report says when a client meets one. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CreateMode, Op } from '../../../src/platform/node/client.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';
import { factsOf, reportOf } from './reportOf.ts';

const CONTAINER = { mode: CreateMode.CONTAINER };

test('the 61st connection to a server is refused, which an excerpt says once', async () => {
  await using ensemble = await Ensemble.start();
  for (let count = 0; count < 60; count++) await ensemble.connect();
  await expect(ensemble.connect({ connectTimeoutMs: 500 })).rejects.toThrow('ConnectionLoss');
  for (let count = 0; count < 70; count++) ensemble.heal();
  expect(reportOf(ensemble).text.match(/server 1 started to refuse.*maxClientCnxns/g)).toHaveLength(
    1,
  );
});

test('a session gets at most 40 s, and the report names the setting', async () => {
  await using ensemble = await Ensemble.start();
  await ensemble.connect({ name: 'modest', sessionTimeoutMs: 40_000 });
  await ensemble.connect({ name: 'app', sessionTimeoutMs: 60_000 });
  expect(factsOf(ensemble)).toEqual([
    expect.stringMatching(/^app asked for .* 60000 ms and got 40000 ms; .* maxSessionTimeoutMs/),
  ]);
});

test.for([{ tickTimeMs: 3_000 }, { settings: { tickTimeMs: 3_000 } }])(
  'with %j, a session gets 20 ticks, as in ZooKeeper',
  async (options) => {
    await using ensemble = await Ensemble.start({ servers: 1, ...options });
    const zk = await ensemble.connect({ sessionTimeoutMs: 90_000 });
    expect(zk.sessionTimeoutMs).toBe(60_000);
  },
);

test('the settings lift both limits', async () => {
  const settings = { maxClientCnxns: 0, maxSessionTimeoutMs: 60_000 };
  await using ensemble = await Ensemble.start({ settings });
  for (let count = 0; count < 61; count++) await ensemble.connect({ sessionTimeoutMs: 60_000 });
  expect(reportOf(ensemble).fullText).not.toContain('changes that limit');
});

test('a session whose ephemeral znodes do not fit into one transaction ends with a warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  await using ensemble = await Ensemble.start({ servers: 3 });
  const [leaky, tidy] = [await ensemble.connect({ name: 'leaky' }), await ensemble.connect()];
  const create = (path: string) => Op.create(path, null, { mode: CreateMode.EPHEMERAL });
  await tidy.multi([create('/tidy')]);
  await tidy.close();
  for (let batch = 0; batch < 6; batch++)
    await leaky.multi(
      Array.from({ length: 500 }, (_, at) => create(`/${batch}-${at}`.padEnd(1_000, 'x'))),
    );
  await leaky.close();
  const warning = /ended with 3000 ephemeral znodes.*ZOOKEEPER-4306/;
  expect(warn.mock.calls).toEqual([[expect.stringMatching(warning), 'TabkeeperWarning']]);
  expect(reportOf(ensemble).text).toMatch(
    new RegExp(`warned: Session \\S+ "leaky" ${warning.source}`),
  );
});

/** Returns the znodes that are left once a check has deleted an emptied container. */
async function listAfterCheck(options: EnsembleOptions, ageMs: number): Promise<readonly string[]> {
  const settings = { extendedTypesEnabled: true, ...options.settings };
  await using ensemble = await Ensemble.start({ ...options, settings });
  const zk = await ensemble.connect();
  await zk.create('/unused', '', CONTAINER);
  await zk.create('/ttl', '', { mode: CreateMode.PERSISTENT_WITH_TTL, ttlMs: 1 });
  ensemble.clock(1, ageMs);
  // A check deletes one znode at a time, and the next starts only when it is done.
  for (let count = 0; count < 2; count++) {
    await zk.multi([
      Op.create('/emptied', '', CONTAINER),
      Op.create('/emptied/a'),
      Op.delete('/emptied/a'),
    ]);
    await vi.waitUntil(async () => (await zk.exists('/emptied')) === null, 20_000);
  }
  return (await zk.getChildren('/')).children.filter((name) => name !== 'zookeeper').sort();
}

test('an emptied container goes soon, an unused one after five minutes, and a TTL znode waits for ZooKeeper’s interval', async () => {
  expect(await listAfterCheck({}, 240_000)).toEqual(['ttl', 'unused']);
  expect(await listAfterCheck({}, 301_000)).toEqual(['ttl']);
});

test('a test’s own interval also applies to TTL znodes', async () => {
  expect(await listAfterCheck({ settings: { containerCheckIntervalMs: 50 } }, 10)).toEqual([
    'unused',
  ]);
});

test('an unused container in a dataDir stays', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'containers-'));
  onTestFinished(() => rm(dataDir, { recursive: true }));
  expect(await listAfterCheck({ dataDir }, 301_000)).toEqual(['ttl', 'unused']);
});
