import { describe, expect, it } from 'vitest';
import { giveUp } from '../../../src/client/recipes/session.ts';
import { writeGetDataResponse, writePathResponse } from '../../../src/core/wire/clientResponses.ts';
import { writeStat } from '../../../src/core/wire/dataRecords.ts';
import { readAuthPacket } from '../../../src/core/wire/clientRequests.ts';
import { ErrorCode, KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { OpCode, Xid } from '../../../src/core/wire/opCodes.ts';
import { SESSION, fakeWorld } from './fakeServer.ts';
import { someStat } from './someStat.ts';

const codeOf = async (promise: Promise<unknown>): Promise<number> => {
  try {
    await promise;
  } catch (error) {
    if (error instanceof KeeperError) return error.code;
    throw error;
  }
  return 0;
};

describe('opening a session', () => {
  it('requests a new session and keeps the timeout that the server grants', async () => {
    const { server, zk, states, connected } = fakeWorld({ sessionTimeoutMs: 60_000 });
    expect(zk.state).toBe('connecting');
    await connected();
    expect(server.connection.connectRequest).toMatchObject({
      sessionId: 0n,
      timeOut: 60_000,
      lastZxidSeen: 0n,
      readOnly: false,
    });
    expect(zk.session).toEqual(SESSION);
    expect(zk.sessionTimeoutMs).toBe(6_000);
    expect(states).toEqual(['connected']);
  });

  it('resumes the session of an earlier client', async () => {
    const { server, connected } = fakeWorld({ session: SESSION });
    await connected();
    expect(server.connection.connectRequest).toMatchObject({
      sessionId: SESSION.sessionId,
      passwd: SESSION.password,
    });
  });

  it('reports an expired session when the ensemble refuses it, also to waiting requests', async () => {
    const { server, zk, simulation, states } = fakeWorld({ session: SESSION });
    server.timeOut = 0;
    const request = codeOf(zk.getData('/a'));
    expect(await codeOf(simulation.settle(zk.connected()))).toBe(ErrorCode.SessionExpired);
    expect(await request).toBe(ErrorCode.SessionExpired);
    expect(states).toEqual(['expired']);
    expect(await codeOf(zk.getData('/a'))).toBe(ErrorCode.SessionExpired);
  });

  it('gives up on a silent server and tries again', async () => {
    const { server, until } = fakeWorld();
    server.timeOut = null;
    await until(() => (server.connections[0]?.connectRequest ?? null) !== null);
    server.timeOut = 6_000;
    await until(() => server.connections.length === 2);
    expect(server.connections[0]?.closed).toBe(true);
  });

  it('tries every address', async () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { connected } = fakeWorld(
        { addresses: ['nobody:2181', 'server:2181', 'none:1'] },
        seed,
      );
      await connected();
    }
  });

  it('gives a server in the same tab its full time, even if it starts to serve late', async () => {
    const { server, wire, zk, simulation } = fakeWorld({ isBesideServer: true });
    server.timeOut = null;
    let open = (): void => {};
    wire.opened = (report) => (open = report);
    await simulation.sleep(5_900);
    open();
    const request = zk.delete('/a');
    await simulation.sleep(1_000);
    server.onRequest = ({ xid }, connection) => connection.reply(xid, 0);
    server.connection.welcome(6_000);
    expect(await codeOf(simulation.settle(request))).toBe(0);
    expect(server.connections).toHaveLength(1);
  });

  it('rejects waiting requests when no server can be reached for a session timeout', async () => {
    const { zk, simulation } = fakeWorld({ addresses: ['nobody:2181'] });
    const startMs = simulation.time.nowMs;
    const request = zk.getData('/a');
    expect(await codeOf(simulation.settle(request))).toBe(ErrorCode.ConnectionLoss);
    expect(simulation.time.nowMs - startMs).toBeGreaterThanOrEqual(zk.sessionTimeoutMs);
    expect(zk.state).toBe('connecting');
  });
});

describe('a lost connection', () => {
  it('rejects the requests under way, then reconnects with the same session and last zxid', async () => {
    const { server, zk, states, until, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) => {
      if (server.requests.length === 1) connection.reply(request.xid, 0, writeNode, 77n);
      else connection.destroy();
    };
    await simulation.settle(zk.getData('/a'));
    const [second, third] = [codeOf(zk.getData('/b')), codeOf(zk.getData('/c'))];
    await until(() => server.connections.length === 2);
    expect([await second, await third]).toEqual([
      ErrorCode.ConnectionLoss,
      ErrorCode.ConnectionLoss,
    ]);
    await connected();
    expect(server.connection.connectRequest).toMatchObject({
      sessionId: SESSION.sessionId,
      lastZxidSeen: 77n,
    });
    expect(states).toEqual(['connected', 'disconnected', 'connected']);
  });

  it('does not affect later requests: they wait for the next connection', async () => {
    const { server, zk, states, until, connected, simulation } = fakeWorld({
      addresses: ['server:2181', 'nobody:2181'],
    });
    await connected();
    server.onRequest = (request, connection) => connection.reply(request.xid, 0, writeNode, 77n);
    server.connection.destroy();
    await until(() => states.at(-1) === 'disconnected');
    await simulation.settle(zk.getData('/b'));
    expect(states).toEqual(['connected', 'disconnected', 'connected']);
  });

  it('is noticed when the server is silent for two thirds of the timeout', async () => {
    const { server, states, until, connected, simulation } = fakeWorld();
    await connected();
    const startMs = simulation.time.nowMs;
    server.answersPings = false;
    await until(() => states.includes('disconnected'));
    expect(simulation.time.nowMs - startMs).toBeGreaterThanOrEqual(4_000);
    expect(simulation.time.nowMs - startMs).toBeLessThan(4_200);
  });

  describe('when the client itself is held up for two thirds of the timeout', () => {
    async function heldUp(options: { isBesideServer: boolean }) {
      const world = fakeWorld(options);
      await world.connected();
      world.clientMachine.freeze();
      await world.simulation.sleep(4_500);
      world.clientMachine.thaw();
      await world.simulation.sleep(500);
      return world;
    }

    it('is assumed, as by the Java client', async () => {
      const { states } = await heldUp({ isBesideServer: false });
      expect(states).toContain('disconnected');
    });

    it('is not assumed for a server in the same tab, unless it stays silent', async () => {
      const { server, states, until } = await heldUp({ isBesideServer: true });
      expect(states).toEqual(['connected']);
      expect(server.connection.pingCount).toBe(1);
      server.answersPings = false;
      await until(() => states.includes('disconnected'), 4_200);
    });
  });

  it('does not happen to an idle session, which pings every third of the timeout', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    await simulation.sleep(20_500);
    expect(server.connection.pingCount).toBe(10);
    expect(zk.state).toBe('connected');
  });

  it('follows a reply that is unexpected or out of order', async () => {
    const { server, zk, until, connected } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) => connection.reply(request.xid + 1, 0, writeNode);
    expect(
      await Promise.all([codeOf(zk.getData('/a')), until(() => server.connections.length > 1)]),
    ).toEqual([ErrorCode.ConnectionLoss, undefined]);
  });

  it('follows invalid bytes or an unreadable reply', async () => {
    const { server, zk, until, connected } = fakeWorld();
    await connected();
    server.connection.raw(Uint8Array.of(0x7f, 0xff, 0xff, 0xff));
    await until(() => server.connections.length === 2);
    await connected();
    server.onRequest = (request, connection) => connection.reply(request.xid, 0);
    const failed = zk.getData('/a').catch((error: unknown) => String(error));
    await until(() => server.connections.length === 3);
    expect(await failed).toMatch(/JuteError/);
  });
});

describe('an invalid option', () => {
  it('is refused by name', () => {
    expect(() => fakeWorld({ sessionTimeoutMs: NaN })).toThrow(
      'sessionTimeoutMs must be a number from 1 to 2147483647, not NaN',
    );
    expect(() => fakeWorld({ juteMaxBufferBytes: 0 })).toThrow('juteMaxBufferBytes must be');
    expect(() => fakeWorld({ maxReconnectPauseMs: -1 })).toThrow('a number from 0 to 2147483647');
  });
});

describe('closing a client', () => {
  it.each([
    ['was open', 'the client was closed'],
    ['was not open yet', 'the client was closed'],
    ['had expired', 'the session has expired; open a new one'],
    ['was given up by a recipe', 'the session has expired; open a new one'],
  ])('whose session %s fails its calls with "%s"', async (state, meaning) => {
    const { server, zk, connected, until, simulation } = fakeWorld();
    server.onRequest = (request, connection) => connection.reply(request.xid, 0);
    if (state === 'had expired') {
      server.timeOut = 0;
      await until(() => zk.state === 'expired');
    } else if (state !== 'was not open yet') await connected();
    const call = () => [
      zk.getData('/a'),
      zk.addAuth('digest', 'a:b'),
      zk.transaction().delete('/a').commit(),
    ];
    const closing = state === 'was given up by a recipe' ? giveUp(zk) : zk.close();
    const during = await Promise.allSettled(call());
    await simulation.settle(closing);
    const reason = { code: ErrorCode.SessionExpired, message: expect.stringContaining(meaning) };
    for (const result of [...during, ...(await Promise.allSettled([...call(), zk.connected()]))])
      expect(result).toMatchObject({ reason });
  });

  it('ends the session after all earlier requests', async () => {
    const { server, zk, states, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) =>
      connection.reply(request.xid, 0, request.type === OpCode.getData ? writeNode : undefined);
    const before = zk.getData('/a');
    const closing = zk.close();
    expect(await codeOf(zk.getData('/b'))).toBe(ErrorCode.SessionExpired);
    await simulation.settle(closing);
    await before;
    expect(server.requests.map(({ type }) => type)).toEqual([OpCode.getData, OpCode.closeSession]);
    expect(states).toEqual(['connected', 'closed']);
    await zk.close();
  });

  it('finishes at once without a connection, and stops the search for one', async () => {
    const { server, zk, simulation } = fakeWorld({ addresses: ['nobody:2181'] });
    await simulation.settle(zk.close());
    await simulation.sleep(10_000);
    expect(zk.state).toBe('closed');
    expect(server.connections).toHaveLength(0);
  });

  it('finishes when the connection breaks first', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (_request, connection) => connection.destroy();
    await simulation.settle(zk.close());
    await simulation.sleep(5_000);
    expect(zk.state).toBe('closed');
    expect(server.connections).toHaveLength(1);
  });
});

describe('authentication', () => {
  it('comes first on every new connection', async () => {
    const { server, zk, until, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) => connection.reply(request.xid, 0);
    await simulation.settle(zk.addAuth('digest', 'alice:wonder'));
    server.connection.destroy();
    await until(() => zk.state === 'disconnected');
    server.onRequest = (request, connection) =>
      connection.reply(request.xid, 0, request.xid > 0 ? writeNode : undefined);
    await connected();
    await simulation.settle(zk.getData('/a'));
    expect(server.requests.map(({ xid }) => xid)).toEqual([Xid.AUTH, 1]);
    const packet = server.requests[0];
    if (packet === undefined) throw new Error('no packet');
    expect(readAuthPacket(packet.body)).toMatchObject({ type: 0, scheme: 'digest' });
  });

  it('ends the session when it is refused', async () => {
    const { server, zk, states, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) => {
      if (request.xid === Xid.AUTH) connection.reply(request.xid, ErrorCode.AuthFailed);
    };
    const read = codeOf(zk.getData('/a'));
    expect(await codeOf(simulation.settle(zk.addAuth('digest', 'nonsense')))).toBe(
      ErrorCode.AuthFailed,
    );
    expect(await read).toBe(ErrorCode.AuthFailed);
    expect(states).toEqual(['connected', 'authFailed']);
  });
});

describe('requests', () => {
  it('are sent without waiting for each other, and answered in order', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    const answers = Array.from({ length: 500 }, (_, index) => zk.create(`/n${index}`, 'x'));
    await simulation.until(() => server.requests.length === 500, 1_000);
    for (const { xid } of server.requests) {
      server.connection.reply(xid, 0, (writer) => writePathResponse(writer, { path: `/n${xid}` }));
    }
    const paths = await simulation.settle(Promise.all(answers));
    expect(paths[0]).toBe('/n1');
    expect(paths[499]).toBe('/n500');
  });

  it('too large for a server are refused by the client, and the others continue', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = (request, connection) => connection.reply(request.xid, 0, writeNode);
    const tooLarge = zk.create('/large', new Uint8Array(0x100000));
    await expect(tooLarge).rejects.toThrow(/takes \d+ bytes, and servers accept 1048575;/);
    await expect(tooLarge).rejects.toThrow('set the client option juteMaxBufferBytes');
    await simulation.settle(zk.getData('/a'));
  });

  it('may be as large as the servers accept', async () => {
    const juteMaxBufferBytes = 3_000_000;
    const { server, zk, connected, simulation } = fakeWorld({ juteMaxBufferBytes });
    server.juteMaxBufferBytes = juteMaxBufferBytes;
    await connected();
    server.onRequest = ({ xid }, connection) =>
      connection.reply(xid, 0, (writer) => writePathResponse(writer, { path: '/large' }));
    const data = new Uint8Array(juteMaxBufferBytes - 100);
    expect(await simulation.settle(zk.create('/large', data))).toBe('/large');
    const more = zk.create('/more', new Uint8Array(juteMaxBufferBytes));
    await expect(more).rejects.toThrow('servers accept 3000000');
  });

  it('read back the largest node that they can write', async () => {
    const juteMaxBufferBytes = 20_000_000;
    const { server, zk, simulation } = fakeWorld({ juteMaxBufferBytes });
    server.juteMaxBufferBytes = juteMaxBufferBytes;
    // The path, two lengths, a version and the request's header take the rest.
    const data = new Uint8Array(juteMaxBufferBytes - 22);
    server.onRequest = ({ xid, type }, connection) =>
      connection.reply(xid, 0, (writer) => {
        if (type === OpCode.setData) writeStat(writer, someStat);
        else writeGetDataResponse(writer, { data, stat: someStat });
      });
    await simulation.settle(zk.setData('/a', data));
    await expect(zk.setData('/a', new Uint8Array(data.length + 1))).rejects.toThrow('servers acc');
    expect((await simulation.settle(zk.getData('/a'))).data).toHaveLength(data.length);
  });

  it('fail if their reply is too large, and name its size and the option that raises the limit', async () => {
    const size = 20 * 1024 * 1024;
    const reads = (options = {}) => {
      const world = fakeWorld(options);
      world.server.onRequest = ({ xid }, connection) =>
        connection.reply(xid, 0, (writer) =>
          writeGetDataResponse(writer, { data: new Uint8Array(size), stat: someStat }),
        );
      return world.simulation.settle(world.zk.getData('/a'));
    };
    await expect(reads()).rejects.toMatchObject({ code: ErrorCode.ConnectionLoss, path: '/a' });
    await expect(reads()).rejects.toThrow(
      /a frame of 2097\d+ bytes, and this client takes at most 16777216; raise the option juteMaxBufferBytes/,
    );
    expect((await reads({ juteMaxBufferBytes: 2 * size })).data).toHaveLength(size);
  });

  it('with an invalid path are refused by the client with a reason', async () => {
    const { zk } = fakeWorld();
    await expect(zk.getData('a')).rejects.toThrow('a path must start with /');
    await expect(zk.create('/a/')).rejects.toThrow('a path must not end with /');
  });
});

const writeNode = (writer: Parameters<typeof writeGetDataResponse>[0]): void =>
  writeGetDataResponse(writer, { data: null, stat: someStat });
