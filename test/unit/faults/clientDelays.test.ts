/** A held or slowed client, on the connections of Node and on the pipes of a room. */

import { beforeEach, describe, expect, it } from 'vitest';
import type { Connection, ConnectionHandler } from '../../../src/core/ports/network.ts';
import { sessionId } from '../../../src/core/wire/ids.ts';
import { MAX_DELAYED_BYTES } from '../../../src/faults/delayedConnection.ts';
import { FaultyNetwork } from '../../../src/faults/faultyNetwork.ts';
import { HEALTHY } from '../../../src/faults/serverCondition.ts';
import { ServerFaults } from '../../../src/faults/serverFaults.ts';
import type { FaultyConnections } from '../../../src/faults/serverInstance.ts';
import { SimClock, SimTime } from '../../../src/platform/sim/simClock.ts';
import { SimNetwork } from '../../../src/platform/sim/simNetwork.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { GatedPipes } from '../../../src/room/member/gatedPipes.ts';
import { loopback } from '../../../src/room/transport/loopback.ts';
import { PipeNetwork } from '../../../src/room/transport/pipeNetwork.ts';

const SESSION = sessionId(0x100002f3a8d0000n);
const HANDSHAKE_BYTES = 44;

let time: SimTime;
let clock: SimClock;
let faults: ServerFaults;

beforeEach(() => {
  time = new SimTime();
  clock = new SimClock(time);
  faults = new ServerFaults(clock);
});

/** One end of a connection, with what it has seen. */
class End implements ConnectionHandler {
  receivedBytes = 0;
  isClosed = false;
  drainCount = 0;
  connection: Connection | null = null;
  opened(): void {}
  received(bytes: Uint8Array): void {
    this.receivedBytes += bytes.length;
  }
  drained(): void {
    this.drainCount++;
  }
  closed(): void {
    this.isClosed = true;
  }
}

type Accept = (connection: Connection) => ConnectionHandler;

interface Transport {
  readonly connections: FaultyConnections;
  dial(handler: ConnectionHandler): Connection;
}

function overSockets(accept: Accept): Transport {
  const cables = new SimNetwork(time, new SimRandom(1));
  const inner = cables.attach('server', clock);
  const network = new FaultyNetwork({ inner, clock, faults, serverAt: new Map() });
  network.listen('client', 'server:2181', accept, expect.fail);
  const outside = cables.attach('client', clock);
  return { connections: network, dial: (end) => outside.connect('server:2181', 'client', end) };
}

function overPipes(accept: Accept): Transport {
  const connections = new GatedPipes(faults);
  const network = new PipeNetwork(1, () => expect.fail(), clock);
  network.listen('client', 'tab-1', accept, expect.fail);
  const outside = new PipeNetwork(
    0,
    (header, handler) =>
      loopback(clock, handler, (pipe) =>
        connections.accept(header, pipe, (gated) => network.incoming(header, gated)),
      ),
    clock,
  );
  return { connections, dial: (end) => outside.connect('tab-1', 'client', end) };
}

/** Pipes send in microtasks. */
async function elapse(durationMs: number): Promise<void> {
  for (let step = 0; step < 20; step++) {
    await Promise.resolve();
    time.runFor(durationMs / 20);
  }
}

function withId(offset: number, id: bigint): Uint8Array {
  const bytes = new Uint8Array(HANDSHAKE_BYTES);
  new DataView(bytes.buffer).setBigInt64(offset, id);
  return bytes;
}

const delay = (delayMs: number): void =>
  faults.apply({ ...HEALTHY, clientDelays: [[SESSION, delayMs]] });

describe.each([
  ['sockets', overSockets],
  ['pipes', overPipes],
])('over %s', (_name, listen) => {
  let transport: Transport;
  let accepted: End;

  beforeEach(() => {
    transport = listen((connection) => Object.assign(accepted, { connection }));
  });

  /** The request comes in two parts, which split the session id. */
  async function request(resumed: bigint, timeoutMs = 0): Promise<{ client: End; server: End }> {
    const [client, server] = [new End(), (accepted = new End())];
    client.connection = transport.dial(client);
    const handshake = withId(20, resumed);
    new DataView(handshake.buffer).setInt32(16, timeoutMs);
    for (const [start, end] of [[0, 24], [24]]) {
      client.connection.write(handshake.slice(start, end));
      await elapse(100);
    }
    return { client, server };
  }

  async function openSession(id: bigint = SESSION): Promise<{ client: End; server: End }> {
    const { client, server } = await request(0n);
    server.connection?.write(withId(12, id));
    await elapse(100);
    client.receivedBytes = server.receivedBytes = 0;
    return { client, server };
  }

  it('a hold stops both directions of that session only, and a release delivers everything', async () => {
    const [held, other] = [await openSession(), await openSession(SESSION + 1n)];
    const ends = [held.client, held.server, other.client, other.server];
    delay(Infinity);
    for (const { connection } of ends) connection?.write(new Uint8Array(3));
    await elapse(60_000);
    expect(ends.map(({ receivedBytes }) => receivedBytes)).toEqual([0, 0, 3, 3]);
    faults.apply(HEALTHY);
    await elapse(100);
    expect(ends.map(({ receivedBytes }) => receivedBytes)).toEqual([3, 3, 3, 3]);
  });

  it.each([1_000, Infinity])('a cut drops the replies that wait for %d ms', async (delayMs) => {
    const { client, server } = await openSession();
    delay(delayMs);
    server.connection?.write(new Uint8Array(3));
    await elapse(100);
    faults.apply({ ...HEALTHY, cutOff: [SESSION] });
    transport.connections.cutOffChanged();
    await elapse(2_000);
    expect(client).toMatchObject({ receivedBytes: 0, isClosed: true });
  });

  it('a handshake that waits through a cut is answered after the cut ends', async () => {
    delay(Infinity);
    const { client, server } = await request(SESSION, 40_000);
    faults.apply({ ...HEALTHY, cutOff: [SESSION] });
    transport.connections.cutOffChanged();
    faults.apply(HEALTHY);
    await elapse(1_000);
    server.connection?.write(new Uint8Array(3));
    await elapse(100);
    expect(client).toMatchObject({ receivedBytes: 3, isClosed: false });
  });

  it('a slow client gets the delay in each direction', async () => {
    const { client, server } = await openSession();
    delay(1_000);
    for (const { connection } of [client, server]) connection?.write(new Uint8Array(3));
    await elapse(900);
    expect([client.receivedBytes, server.receivedBytes]).toEqual([0, 0]);
    await elapse(400);
    expect([client.receivedBytes, server.receivedBytes]).toEqual([3, 3]);
  });

  it.each([
    ['server', 'client'],
    ['client', 'server'],
  ] as const)('a close by the %s is held behind its last bytes', async (closer, other) => {
    const ends = await openSession();
    delay(Infinity);
    ends[closer].connection?.write(new Uint8Array(3));
    ends[closer].connection?.close();
    await elapse(60_000);
    expect(ends[other]).toMatchObject({ receivedBytes: 0, isClosed: false });
    faults.apply(HEALTHY);
    await elapse(100);
    expect(ends[other]).toMatchObject({ receivedBytes: 3, isClosed: true });
  });

  it('a held client does not notice that its server has crashed', async () => {
    const { client } = await openSession();
    delay(Infinity);
    transport.connections.end();
    faults.processEnded();
    await elapse(60_000);
    expect(client.isClosed).toBe(false);
    faults.apply(HEALTHY);
    await elapse(100);
    expect(client.isClosed).toBe(true);
  });

  it('a release delivers the old connection, then an abandoned handshake, then the current one', async () => {
    const old = await openSession();
    delay(Infinity);
    old.client.connection?.write(new Uint8Array(HANDSHAKE_BYTES));
    const abandoned = await request(SESSION, 10_000);
    for (const { client } of [old, abandoned]) client.connection?.close();
    const all = [old, abandoned, await request(SESSION, 10_000)];
    faults.apply(HEALTHY);
    for (const count of [1, 2, 3]) {
      await elapse(150);
      expect(all.map(({ server }) => server.receivedBytes === HANDSHAKE_BYTES)).toEqual(
        all.map((_, index) => index < count),
      );
    }
  });

  it.each([
    ['waits for the held requests at other servers', 10_000, false],
    ['does not wait so long that a short session expires', 400, true],
  ])('a handshake just after a release %s', async (_, timeoutMs, hasPassed) => {
    delay(Infinity);
    faults.apply(HEALTHY);
    const { server } = await request(SESSION, timeoutMs);
    expect(server.receivedBytes === HANDSHAKE_BYTES).toBe(hasPassed);
  });

  it('the handshake that resumes a held session is held', async () => {
    delay(Infinity);
    const { client, server } = await request(SESSION);
    await elapse(60_000);
    expect(server.receivedBytes).toBeLessThan(HANDSHAKE_BYTES);
    expect(client.isClosed).toBe(false);
    faults.apply(HEALTHY);
    await elapse(100);
    expect(server.receivedBytes).toBe(HANDSHAKE_BYTES);
  });

  it.each([
    ['server', 'client'],
    ['client', 'server'],
  ] as const)('a %s that keeps writing is made to wait, and loses nothing', async (from, to) => {
    const ends = await openSession();
    delay(Infinity);
    const chunk = new Uint8Array(64 * 1024);
    let sentBytes = chunk.length;
    while (ends[from].connection?.write(chunk) === true && sentBytes < 8 * MAX_DELAYED_BYTES) {
      sentBytes += chunk.length;
      await elapse(100);
    }
    expect(sentBytes).toBeLessThan(8 * MAX_DELAYED_BYTES);
    expect(ends[from].drainCount).toBe(0);
    faults.apply(HEALTHY);
    await elapse(10_000);
    expect([ends[to].receivedBytes, ends[from].drainCount]).toEqual([sentBytes, 1]);
  });
});
