/** How the Node client finds a server, and what it says if it gets no session. */

import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type NodeClientOptions, ZooKeeper } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { until } from '../../../interop/frame/until.ts';
import { fakeDns } from './fakeDns.ts';

const NAME = 'ensemble.test';

async function listen(
  accept: (socket: Socket) => void,
  host = '127.0.0.1',
  port = 0,
): Promise<number> {
  const server = createServer((socket) => accept(socket.on('error', () => socket.destroy())));
  await once(server.listen(port, host), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function startClient(servers: string, options: NodeClientOptions = {}): ZooKeeper {
  const client = new ZooKeeper(servers, { maxReconnectPauseMs: 0, ...options });
  onTestFinished(() => client.close());
  return client;
}

async function startEnsemble(servers: number): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ servers });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

const portOf = (ensemble: Ensemble): number => Number(ensemble.clientAddress(1).split(':')[1]);
const firstFailure = (client: ZooKeeper): Promise<string> =>
  until('an attempt fails', () => client.lossReason);

describe.each([{}, { sasl: { username: 'a', password: 'b' } }])(
  'with the options %j',
  (options) => {
    test.each([
      ['HTTP, so it is not a ZooKeeper client port', 'HTTP/1.1 400 Bad Request'],
      ['TLS; set the client option tls', Buffer.of(0x15, 3, 3, 0, 2, 2, 70)],
      ['another protocol', 'SSH-2.0-OpenSSH'],
    ])('a client reports an answer with %s', async (words, answer) => {
      const port = await listen((socket) => socket.once('data', () => socket.end(answer)));
      expect(await firstFailure(startClient(`127.0.0.1:${port}`, options))).toContain(
        `127.0.0.1:${port} answered with ${words}`,
      );
    });
  },
);

test.each([
  ['HTTP', 'GET / HTTP/1.1'],
  ['TLS', Buffer.of(0x16, 3, 1, 2, 0)],
])('a server reports a client that speaks %s', async (protocol, request) => {
  const ensemble = await Ensemble.start({ servers: 1, topics: ['connection'] });
  onTestFinished(() => ensemble.close());
  const socket = connectTcp(portOf(ensemble), '127.0.0.1');
  socket.on('error', () => socket.destroy()).write(request);
  const { detail } = await ensemble.waitForEvent('connection.closed', {
    reason: 'malformed_frame',
  });
  expect(detail).toContain(`it speaks ${protocol}`);
});

test('the error names the lost quorum rather than the servers that are down, until all are down', async () => {
  const ensemble = await startEnsemble(3);
  await Promise.all([ensemble.kill(2), ensemble.kill(3)]);
  await until('server 1 stops serving', () => !ensemble.status(1).serving || null);
  const clients = Array.from({ length: 10 }, () => startClient(ensemble.connectString));
  const allSay = (words: string) => clients.every((zk) => zk.lossReason?.includes(words));
  await expect.poll(() => allSay('without a quorum'), { timeout: 10_000 }).toBe(true);
  await ensemble.kill(1);
  await expect.poll(() => allSay('ECONNREFUSED'), { timeout: 10_000 }).toBe(true);
});

describe('a host name', () => {
  // An IPv4-mapped address has many spellings. Unlike 127.0.0.2, they need no loopback alias on macOS.
  const IPS = ['::ffff:127.0.0.1', '::ffff:7f00:1', '0::ffff:7f00:1'];

  test('has all its addresses tried without a pause, in whatever order the resolver lists them', async () => {
    const ips = [...IPS];
    fakeDns(NAME, () => ips.reverse());
    const reasons: (string | null)[] = [];
    const port = await listen((socket) => {
      reasons.push(client.lossReason);
      socket.end();
    });
    const client = startClient(`${NAME}:${port}`, { maxReconnectPauseMs: 2 ** 31 - 1 });
    const untried = () =>
      IPS.filter((ip) => ![...reasons, client.lossReason].join().includes(`(${ip})`));
    await expect.poll(untried, { timeout: 10_000 }).toEqual([]);
    expect(reasons).toHaveLength(3);
  });

  test('is resolved again until it has a server', async () => {
    let ips: string[] = [];
    fakeDns(NAME, () => ips);
    const client = startClient(`${NAME}:${portOf(await startEnsemble(1))}`);
    expect(await firstFailure(client)).toContain('ENOTFOUND');
    ips = ['127.0.0.1'];
    await client.connected();
  });

  test('with an address of each family is one server, and a failure names both', async () => {
    fakeDns(NAME, () => ['::1', '127.0.0.1']);
    const ensemble = await startEnsemble(1);
    const address = `${NAME}:${portOf(ensemble)}`;
    const client = startClient(address);
    await client.connected();
    expect(client.lossReason).toBeNull();
    await ensemble.kill(1);
    expect(await firstFailure(startClient(address))).toMatch(/::1.*ECONNREFUSED 127/);
  });

  test('whose lookup hangs counts as a failed attempt', async () => {
    fakeDns(NAME, () => null);
    expect(await firstFailure(startClient(NAME, { sessionTimeoutMs: 50 }))).toContain(
      'not resolved in time',
    );
  });
});
