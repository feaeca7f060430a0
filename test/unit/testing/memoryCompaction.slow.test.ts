/** The files of a server in memory do not grow with the bytes written. */

import { expect, test } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { serversByEnsemble } from '../../../src/testing/ensembleServers.ts';

const MB = 1024 * 1024;

function measureFiles(ensemble: Ensemble, server: number): Promise<number> {
  const { directory } = (serversByEnsemble.get(ensemble) ?? expect.unreachable()).get(
    server,
  ).options;
  return new Promise((resolve, reject) =>
    directory.open().list((listed) => {
      if (listed.ok) resolve(listed.value.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0));
      else reject(new Error(listed.error.message));
    }),
  );
}

test('overwritten values are purged, and every server can still restart or catch up', async () => {
  await using ensemble = await Ensemble.start({ servers: 3 });
  const [leader, [follower = 0, absent = 0]] = [
    await ensemble.leader(),
    await ensemble.followers(),
  ];
  const zk = await ensemble.connect({ server: leader, sessionTimeoutMs: 40_000 });
  await zk.create('/big');
  await ensemble.kill(absent);
  for (let count = 0; count < 1_000; count++) await zk.setData('/big', new Uint8Array(100_000));
  for (const server of [leader, follower])
    expect(await measureFiles(ensemble, server)).toBeLessThan(40 * MB);

  await Promise.all(ensemble.servers.map((server) => ensemble.restart(server)));
  await ensemble.waitForQuorum();
  for (const server of ensemble.servers)
    expect((await (await ensemble.connect({ server })).exists('/big'))?.version).toBe(1_000);
});

test('a tree that only grows is not copied into snapshots', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect();
  ensemble.clearEvents();
  for (let count = 0; count < 200; count++) await zk.create(`/${count}`, new Uint8Array(100_000));
  expect(ensemble.events('storage.snapshotStarted')).toEqual([]);
});
