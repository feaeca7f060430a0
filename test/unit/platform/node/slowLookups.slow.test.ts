/** Clients and servers whose lookups fail, or take longer than their timeouts for a dial. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { connect } from '../../../../src/platform/node/client.ts';
import { HostLookups } from '../../../../src/platform/node/hostLookups.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { configPath } from '../../cli/configPath.ts';
import { fakeDns } from './fakeDns.ts';
import { allServe, freePorts, startServer, temporaryFile } from './tls/tlsServers.ts';

const NAME = 'ensemble.test';
const TIMING = ['tickTime=2000', 'initLimit=10', 'syncLimit=5'];

test('a client connects and reconnects with lookups that outlast each attempt', async () => {
  fakeDns(NAME, () => ['::ffff:127.0.0.1', '::ffff:7f00:1', '0::ffff:7f00:1'], 3_600);
  const ensemble = await Ensemble.start({ servers: 1, tickTimeMs: 2_000 });
  onTestFinished(() => ensemble.close());
  const zk = await connect(ensemble.clientAddress(1).replace('127.0.0.1', NAME));
  onTestFinished(() => zk.close());
  await ensemble.kill(1);
  await expect.poll(() => zk.state).toBe('disconnected');
  await ensemble.restart(1);
  await zk.connected({ timeout: 30_000 });
});

test('the deadline of connect() holds during a lookup', async () => {
  fakeDns(NAME, () => null);
  await expect(connect(NAME, { connectTimeoutMs: 50 })).rejects.toThrow('within 50 ms');
});

test.each([
  ['slow', 5_500, ['127.0.0.1']],
  ['down', 0, []],
])(
  'servers replace their leader while DNS is %s, and no dial times out',
  async (_, delayMs, laterIps) => {
    let ips = ['127.0.0.1'];
    fakeDns(NAME, () => ips, delayMs);
    const port = await freePorts();
    const members = [1, 2, 3].map((id) => `server.${id}=${NAME}:${port()}:${port()}`);
    const lines = [...TIMING, ...members];
    const servers = [1, 2, 3].map((id) => startServer(lines, id));
    await allServe(...servers);
    const leader = servers.find(({ peer }) => peer.status().state === 'LEADING');
    const others = servers.filter((server) => server !== leader);
    ips = laterIps;
    await leader?.stop();
    for (const server of others) await server.logs('Lost the leader');
    await allServe(...others);
    for (const server of servers) expect(server.log()).not.toContain('no answer');
  },
);

test('a server that was added while DNS worked can win an election while it is down', async () => {
  let ips = ['127.0.0.1'];
  fakeDns(NAME, () => ips);
  const port = await freePorts();
  const clientAddress = `127.0.0.1:${port()}`;
  const lines = [
    ...TIMING,
    'reconfigEnabled=true',
    'skipACL=yes',
    `server.1=127.0.0.1:${port()}:${port()};${clientAddress}`,
    `server.2=127.0.0.1:${port()}:${port()};127.0.0.1:${port()}`,
  ];
  const [follower, leader] = [startServer(lines, 1), startServer(lines, 2)];
  await allServe(follower, leader);
  const joiningServers = `server.3=${NAME}:${port()}:${port()}:participant;127.0.0.1:${port()}`;
  const added = startServer([...lines, joiningServers], 3);
  await allServe(added);
  const zk = await connect(clientAddress);
  await zk.reconfigure({
    joiningServers,
    leavingServers: null,
    newMembers: null,
    curConfigId: -1n,
  });
  await zk.close();
  await expect.poll(() => added.peer.status().zxid).toBe(leader.peer.status().zxid);
  ips = [];
  await leader.stop();
  await expect
    .poll(() => added.peer.status(), { timeout: 30_000 })
    .toMatchObject({ state: 'LEADING', serving: true });
});

const JAAS = `
QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_zk="secret"; };
QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="zk" password="secret"; };`;

const saslLines = (): readonly string[] => [
  'quorum.auth.enableSasl=true',
  `java.security.auth.login.config=${configPath(temporaryFile('jaas.conf', JAAS))}`,
];

test.for([false, true])(
  'servers look up a member that they never dial, and serve without the answer (SASL: %s)',
  async (hasSasl) => {
    const neverAnswer = vi.fn(() => null);
    fakeDns(NAME, neverAnswer);
    const port = await freePorts();
    const lines = [
      ...TIMING,
      ...(hasSasl ? saslLines() : []),
      ...[1, 2].map((id) => `server.${id}=127.0.0.1:${port()}:${port()}`),
      `server.3=${NAME}:${port()}:${port()}:observer`,
    ];
    await allServe(startServer(lines, 1), startServer(lines, 2));
    expect(neverAnswer).toHaveBeenCalledTimes(2);
  },
);

test('callers share a slow lookup, and its late answer serves the next attempt', async () => {
  let count = 0;
  fakeDns(NAME, () => [`127.0.0.${++count}`], 400);
  const lookups = new HostLookups('connect');
  const find = () =>
    new Promise((resolve) => lookups.lookUp(NAME, (_, [first]) => resolve(first?.address)));
  expect(await Promise.all([find(), find()])).toEqual(['127.0.0.1', '127.0.0.1']);
  expect(await find()).toBe('127.0.0.1');
  await expect.poll(find, { timeout: 10_000 }).toBe('127.0.0.2');
});

test('the last good address lasts until a lookup succeeds', async () => {
  const answers = [[], ['127.0.0.1'], [], [], ['127.0.0.2'], []];
  fakeDns(NAME, () => answers.shift() ?? null);
  const lookups = new HostLookups('listen');
  const found: unknown[] = [];
  while (answers.length > 0)
    found.push(
      await new Promise((resolve) => lookups.lookUp(NAME, (_, [first]) => resolve(first?.address))),
    );
  expect(found).toEqual([undefined, ...[1, 1, 1, 2, 2].map((last) => `127.0.0.${last}`)]);
});
