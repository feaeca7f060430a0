/** Connections through the bridge that stay open although nothing crosses them. */

import { once } from 'node:events';
import { connect as connectSocket, type Socket } from 'node:net';
import { freeze, thaw } from '../../../src/testing/playwright/fixtures.ts';
import { expect, test } from '../harness/servers.ts';
import { REQUESTED_SESSIONS } from '../harness/sessions.ts';
import { shareEnsemble } from '../harness/sharedRoom.ts';

/** Asks for a new session of 40 s. Unlike a client, it has no timeout of its own. */
function requestSession(address: string): Socket {
  const socket = connectSocket(Number(address.split(':')[1]), '127.0.0.1');
  const request = Buffer.alloc(49);
  request.writeInt32BE(request.length - 4, 0);
  request.writeInt32BE(40_000, 16);
  request.writeInt32BE(16, 28);
  socket.write(request);
  return socket;
}

/** Resolves with the next bytes, or with null if the connection closes first. */
const nextReply = (socket: Socket): Promise<Buffer | null> =>
  new Promise((resolve) => socket.once('data', resolve).once('close', () => resolve(null)));

test('frozen servers and tabs keep old and new connections open', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ observers: 1, ui: false, autoHeal: false });
  const [first = 0, second = 0] = (await ensemble.followers()).map((tab) => ensemble.id(tab));
  const old = await Promise.all(
    [first, 4].map(async (server) => {
      const socket = requestSession(await ensemble.connectString(server));
      await once(socket, 'data');
      return socket.resume();
    }),
  );
  const clock = await ensemble.connect({
    server: await ensemble.leader(),
    sessionTimeoutMs: 14_000,
  });
  const unlinked = await ensemble.connectString(second);
  await ensemble.holdClient(clock.sessionId);
  await ensemble.freeze(first);
  await freeze(ensemble.tab(4));
  // The expiry comes well after the 10 s for which the bridge bears a silent link.
  await ensemble.waitForEvent('session.expired', { sessionId: clock.sessionId });
  expect(old.map(({ closed }) => closed)).toEqual([false, false]);

  // Once they run again, the servers find that they have lost the leader, and close these themselves.
  await thaw(ensemble.tab(4));
  await ensemble.thaw(first);
  await expect
    .poll(() => old.map(({ closed }) => closed), { timeout: 30_000 })
    .toEqual([true, true]);
  await ensemble.waitForQuorum();

  await ensemble.heal();
  const later = await ensemble.connect({ server: first, sessionTimeoutMs: 14_000 });
  await ensemble.holdClient(later.sessionId);
  await ensemble.freeze(second);
  const fresh = requestSession(unlinked);
  const reply = nextReply(fresh);
  await ensemble.waitForEvent('session.expired', { sessionId: later.sessionId });
  expect(fresh.closed).toBe(false);
  await ensemble.thaw(second);
  await reply;
  fresh.destroy();
});

test.describe('in a room of three', () => {
  const room = shareEnsemble({ ui: false, settings: REQUESTED_SESSIONS, autoHeal: false });

  test('sessions lists where each client is, and a held client hears of its expiry only when released @gate', async () => {
    const ensemble = room();
    const socket = requestSession(await ensemble.connectString(2));
    const id = (await nextReply(socket))?.subarray(12, 20) ?? Buffer.alloc(0);
    const name = `0x${id.readBigUInt64BE().toString(16)}`;
    expect((await ensemble.sessions()).get(name)).toBe(2);

    await ensemble.holdClient(id);
    const reply = nextReply(socket);
    await ensemble.expire(id);
    await ensemble.waitForEvent('session.disconnected', { sessionId: id });
    await expect.poll(async () => (await ensemble.sessions()).has(name)).toBe(false);
    await (await ensemble.connect({ server: 2 })).sync('/');
    expect(socket.closed).toBe(false);
    await ensemble.releaseClient(id);
    expect(await reply).toBeNull();
  });

  test('a release delivers a late write and a half-close', async () => {
    const ensemble = room();
    const socket = requestSession(await ensemble.connectString(2));
    await ensemble.holdClient((await nextReply(socket))?.subarray(12, 20) ?? Buffer.alloc(0));
    const zk = await ensemble.connect({ sessionTimeoutMs: 12_000, maxReconnectPauseMs: 0 });
    await ensemble.holdClient(zk.sessionId);
    const reply = nextReply(socket.end());
    await expect(zk.create('/late')).rejects.toThrow('ConnectionLoss');
    expect(socket.closed).toBe(false);

    await ensemble.heal();
    await zk.connected();
    await zk.sync('/');
    expect(await zk.exists('/late')).not.toBeNull();
    expect(await reply).toBeNull();
  });
});

test('a slow client that is then held loses only the reply', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  const [zk, other] = [await ensemble.connect(), await ensemble.connect()];
  await ensemble.slowClient(zk.sessionId, 2000);
  const created = zk.create('/order').catch(String);
  await expect.poll(() => other.exists('/order')).not.toBeNull();
  await ensemble.holdClient(zk.sessionId);
  expect(await created).toContain('ConnectionLoss');
  await ensemble.releaseClient(zk.sessionId);
  await zk.connected();
});

test('a refused hold rejects with the reason alone', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  await expect(ensemble.holdClient('0x7')).rejects.toMatchObject({
    message: expect.stringMatching(/^[^:]*no session 0x7.*$/),
    stack: expect.not.stringContaining('http:'),
  });
});
