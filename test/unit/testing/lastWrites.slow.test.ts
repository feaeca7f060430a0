/** The writes in the report of a failed test, and the tap that marks them, over real sockets. */

import { expect, onTestFinished, test } from 'vitest';
import { CreateMode, type ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { serversByEnsemble } from '../../../src/testing/ensembleServers.ts';

async function start(servers = 3) {
  const ensemble = await Ensemble.start({ servers, filmData: true });
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect();
  ensemble.nameSession(String(zk.sessionId), 'app');
  await zk.create('/jobs');
  const report = (): string =>
    (serversByEnsemble.get(ensemble)?.film.describe() ?? '').replaceAll(
      / *[\d.]+ s {2}|, session 0x\w+| {3,}/g,
      '',
    );
  return { ensemble, zk, report };
}

const submit = (zk: ZooKeeper, data = 'one'): Promise<string> =>
  zk.create('/jobs/job-', data, { mode: CreateMode.PERSISTENT_SEQUENTIAL });

const RETRY = `create /jobs/job-0000000000 (app)
^ no reply reached the client
create /jobs/job-0000000001 (app)
^ possibly a retry: the same request as create /jobs/job-0000000000
`;

test.each([
  ['loseReply', 2],
  ['loseRequest', 1],
] as const)('%s skips a SASL login, and a retry leaves %d jobs', async (lose, jobCount) => {
  const jaas = { Server: { user_alice: 'secret' } };
  const ensemble = await Ensemble.start({ settings: { jaas, sessionRequireClientSASLAuth: true } });
  onTestFinished(() => ensemble.close());
  const options = { sasl: { username: 'alice', password: 'secret' } };
  await (await ensemble.connect(options)).create('/jobs');
  const lost = await ensemble[lose]();
  const zk = await ensemble.connect(options);
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  await lost.reached();
  await submit(zk);
  expect((await zk.getChildren('/jobs')).children).toHaveLength(jobCount);
});

test('marks a lost reply and its first repeat, even if many writes follow', async () => {
  const { ensemble, zk, report } = await start();
  await ensemble.loseReply({ path: '/jobs' });
  expect(report()).toContain('Still armed: the loss of a reply for /jobs');
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  for (let count = 0; count < 20; count++) await submit(zk);
  expect(report()).toMatch(/the reply to create \/jobs\/job- was lost .* "app"/);
  expect(report()).toContain(`left out):\n${RETRY}create /jobs/job-0000000011`);
  expect(report().match(/\^/g)).toHaveLength(2);
});

test('marks a reply that a crash has lost', async () => {
  const { ensemble, zk, report } = await start();
  await ensemble.failpoint(await ensemble.leader(), 'beforeCommit', { path: '/jobs' });
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  await ensemble.waitForQuorum();
  await submit(zk);
  await submit(zk, 'two');
  expect(report()).toContain(RETRY);
});

test('marks a retry from a new session, but not the same write of an older one', async () => {
  const { ensemble, zk, report } = await start();
  const older = await ensemble.connect();
  await ensemble.loseReply();
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  await submit(older);
  await submit(await ensemble.connect({ name: 'newer' }));
  expect(report().match(/.*(?=\n\^ possibly)/g)?.[0]).toBe('create /jobs/job-0000000002 (newer)');
});

test('marks a retry that was refused', async () => {
  const { ensemble, zk, report } = await start();
  await ensemble.loseReply();
  await expect(zk.create('/a')).rejects.toThrow('ConnectionLoss');
  await expect(zk.create('/a')).rejects.toThrow('NodeExists');
  expect(report()).toContain('create /a, refused with NodeExists (app)\n^ possibly a retry');
});

test('marks neither the retry of a lost request, nor a write with other data', async () => {
  const { ensemble, zk, report } = await start(1);
  await submit(zk);
  await ensemble.loseRequest();
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  await submit(zk);
  expect(report()).toContain('create /jobs/job-0000000001 (app)');
  expect(report()).not.toContain('^');
  await ensemble.loseReply();
  await expect(submit(zk)).rejects.toThrow('ConnectionLoss');
  await submit(zk, 'two');
  expect(report().match(/\^.*/g)).toEqual(['^ no reply reached the client']);
});

test('large requests that wait behind a refused write all arrive', async () => {
  const { ensemble, zk } = await start(1);
  await ensemble.loseReply({ path: '/missing' });
  ensemble.disk(1, 'slow');
  const refused = expect(zk.delete('/missing')).rejects.toThrow('NoNode');
  const writes = Array.from({ length: 8 }, () => zk.setData('/jobs', new Uint8Array(500_000)));
  await refused;
  expect((await Promise.all(writes)).at(-1)?.version).toBe(8);
});

test('a session that is not open yet cannot be named', async () => {
  const { ensemble, zk } = await start(1);
  expect(() => ensemble.nameSession(0n, 'app')).toThrow('wait until the client has connected');
  expect(() => ensemble.nameSession(zk.sessionId, undefined as never)).toThrow("a client's name");
});

test('a standalone server’s report marks a repeated multi too', async () => {
  const { ensemble, zk, report } = await start(1);
  const update = () => zk.transaction().setData('/jobs', 'a').commit();
  await ensemble.loseReply();
  await expect(update()).rejects.toThrow('ConnectionLoss');
  await update();
  expect(report()).toContain('multi (app)\n^ no reply reached the client\nmulti (app)\n^ possibly');
});
