import { expect, onTestFinished, test, vi } from 'vitest';
import { serveFaults } from '../../../src/cli/faultServer.ts';
import { connect, CreateMode } from '../../../src/platform/node/client.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';

vi.setConfig({ testTimeout: 60_000 });

async function start(options: EnsembleOptions): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ settings: { reconfigEnabled: true }, ...options });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

test('one server grows to three, and the new ones continue when it is removed', async () => {
  const ensemble = await start({ servers: 1 });
  await (await ensemble.connect()).create('/kept', 'x');
  expect([await ensemble.addServer(), await ensemble.addServer()]).toEqual([2, 3]);
  await ensemble.removeServer(1);
  expect([ensemble.servers, ensemble.voters]).toEqual([
    [2, 3],
    [2, 3],
  ]);
  await ensemble.restart(2);
  await ensemble.waitForServing();
  expect(await (await ensemble.connect()).exists('/kept')).not.toBeNull();
});

test('an observer is added and promoted, and the leader is demoted', async () => {
  const ensemble = await start({ servers: 3 });
  const added = await ensemble.addServer({ observer: true });
  expect(ensemble.status(added).state).toBe('OBSERVING');
  await ensemble.promote(added);
  expect(ensemble.status(added).state).toBe('FOLLOWING');
  const leader = await ensemble.leader();
  await ensemble.demote(leader);
  expect(ensemble.status(leader).state).toBe('OBSERVING');
  expect(ensemble.voters).toEqual([1, 2, 3, 4].filter((server) => server !== leader));
});

test('a server that is gone for good is replaced, and faults reach the new one', async () => {
  const ensemble = await start({ servers: 3 });
  await ensemble.kill(1);
  await ensemble.fault('replace 1 4');
  ensemble.partition([4], [2, 3]);
  await vi.waitFor(() => expect(ensemble.status(4).state).toBe('LOOKING'), { timeout: 30_000 });
  expect(ensemble.voters).toEqual([2, 3, 4]);
});

test('a change that would lose the quorum is refused, and nothing changes', async () => {
  const ensemble = await start({ servers: 3 });
  await ensemble.kill(1);
  await ensemble.waitForServing();
  await expect(ensemble.removeServer(2)).rejects.toThrow('NewConfigNoQuorum');
  expect(ensemble.servers).toEqual([1, 2, 3]);
});

test('without reconfigEnabled, the error names the setting', async () => {
  const ensemble = await start({ settings: {} });
  await expect(ensemble.addServer()).rejects.toThrow('reconfigEnabled=true');
});

test('updateServerList moves a session off a server that is no longer listed', async () => {
  const ensemble = await start({ servers: 3 });
  const zk = await connect(ensemble.clientAddress(1), { maxReconnectPauseMs: 10 });
  onTestFinished(() => zk.close());
  await zk.create('/mine', null, { mode: CreateMode.EPHEMERAL });
  const added = await ensemble.addServer();
  zk.updateServerList(ensemble.clientAddress(added));
  expect((await zk.exists('/mine'))?.ephemeralOwner).toBe(zk.sessionId);
  expect(ensemble.sessions.get(`0x${zk.sessionId.toString(16)}`)).toBe(added);
  expect(() => zk.updateServerList('')).toThrow('names no server');
});

test('tabkeeper ensemble changes members over HTTP', async () => {
  const url = await serveFaults(await start({ servers: 3 }), 'dist/app');
  const post = (path: string, body = '') => fetch(url + path, { method: 'POST', body });
  expect(await (await post('/faults', 'add 4 5')).json()).toMatchObject({
    voters: [1, 2, 3, 4, 5],
  });
  expect(await (await post('/servers/5/demote')).json()).toMatchObject({ voters: [1, 2, 3, 4] });
  expect((await post('/servers/5/demote')).status).toBe(400);
});

test('a new server keeps running if the leader crashes while adding it', async () => {
  const ensemble = await start({ servers: 3 });
  await ensemble.failpoint(await ensemble.leader(), 'beforeCommit', { path: '/zookeeper/config' });
  await expect(ensemble.addServer()).rejects.toThrow('ConnectionLoss');
  expect(ensemble.servers).toEqual([1, 2, 3, 4]);
  await ensemble.waitForQuorum();
  expect(ensemble.voters).toEqual([1, 2, 3, 4]);
});
