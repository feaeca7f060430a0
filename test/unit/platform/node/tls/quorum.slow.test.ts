/** TLS between servers. */

import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { parseZooCfg } from '../../../../../src/core/config/zooCfg.ts';
import { readJaas } from '../../../../../src/platform/node/readJaas.ts';
import { TcpNetwork } from '../../../../../src/platform/node/tcpNetwork.ts';
import { serverSecurity } from '../../../../../src/platform/node/tls/serverSecurity.ts';
import { type Identity, issue } from './certificates.ts';
import { allServe, freePorts, HOST, startServer, storeLines, temporaryFile } from './tlsServers.ts';

const ca = issue('Test CA', { isCa: true });
const member = issue('member', { issuer: ca, hosts: [HOST] });
const SECURE = 'sslQuorum=true';
const UNIFIED = 'portUnification=true';

/** Three voters and an observer, server 4. `start` starts one of them. */
async function ensemble() {
  const nextPort = await freePorts();
  const ports = [1, 2, 3, 4].map(() => ({ quorum: nextPort(), election: nextPort() }));
  const common = ports.map(
    ({ quorum, election }, index) =>
      `server.${index + 1}=${HOST}:${quorum}:${election}${index === 3 ? ':observer' : ''}`,
  );
  common.push('tickTime=500', 'initLimit=20', 'syncLimit=20');
  const start = (id: number, lines: readonly string[], own: Identity = member, trusted = ca.cert) =>
    startServer([...common, ...storeLines('ssl.quorum', own, trusted), ...lines], id);
  return { start, nextPort, ports };
}

const sendPlaintext = (port = 0): void => void connect(port, HOST).end('ruok').resume();

test('the election, quorum and observer master ports accept only TLS', async () => {
  const { start, nextPort, ports } = await ensemble();
  const masterPort = nextPort();
  // Only one voter can have the port, since all are on one host.
  const withMaster = [SECURE, `observerMasterPort=${masterPort}`];
  const [follower, leader] = [start(1, withMaster), start(2, [SECURE])];
  await allServe(follower, leader);
  const observer = start(4, withMaster);
  await allServe(observer);
  for (const port of [masterPort, ports[1]?.quorum, ports[1]?.election]) sendPlaintext(port);
  const refusal = 'port: the TLS handshake failed: it sent plaintext to a TLS port';
  await follower.logs(`at the quorum ${refusal}`);
  await leader.logs(`at the quorum ${refusal}`);
  await leader.logs(`at the election ${refusal}`);
  expect([follower, leader, observer].map(({ peer }) => peer.status().state)).toEqual([
    'FOLLOWING',
    'LEADING',
    'OBSERVING',
  ]);
});

test.each([
  [
    'is untrusted',
    issue('member', { hosts: [HOST] }),
    'its certificate is self-signed and not trusted',
  ],
  [
    'has expired',
    issue('member', { issuer: ca, hosts: [HOST], isExpired: true }),
    'its certificate has expired',
  ],
  [
    'is for another host',
    issue(HOST, { issuer: ca, hosts: ['zk2.test'] }),
    'host name verification failed: its certificate is for DNS:zk2.test, not for',
  ],
])('a server whose certificate %s is refused in both directions', async (_, identity, cause) => {
  const { start, ports } = await ensemble();
  const [good, bad] = [start(1, [SECURE]), start(2, [SECURE], identity)];
  await good.logs(`Refused ${HOST} at the election port: the TLS handshake failed: ${cause}`);
  await good.logs(`server 2 at ${HOST}:${ports[1]?.election}: the TLS handshake failed: ${cause}`);
  expect([good, bad].map(({ peer }) => peer.status().state)).toEqual(['LOOKING', 'LOOKING']);
});

test('a dial reports the start of its handshake, so that the election does not cut it off', async () => {
  const port = (await freePorts())();
  const lines = [
    'dataDir=data',
    'clientPort=1',
    SECURE,
    ...storeLines('ssl.quorum', member, ca.cert),
  ];
  const members = [1, 2].map((id) => `server.${id}=${HOST}:${id}:${id + 2}`);
  const files = { myid: '1', dynamicConfig: null, readJaas };
  const { tls } = parseZooCfg(
    [...lines, ...members, 'initLimit=5', 'syncLimit=5'].join('\n'),
    files,
  );
  const network = new TcpNetwork(serverSecurity(tls, (text) => expect.fail(text)));
  const idle = { opened() {}, received() {}, drained() {}, closed() {} };
  const address = await network.reserve(`${HOST}:${port}`);
  const listener = network.listen('election', address, () => idle, expect.fail);
  onTestFinished(() => listener.close());
  const steps: string[] = [];
  await new Promise<void>((resolve) => {
    const connection = network.connect(address, 'election', {
      ...idle,
      handshakeStarted: () => steps.push('handshake'),
      opened: () => (steps.push('open'), connection.close(), resolve()),
    });
  });
  expect(steps).toEqual(['handshake', 'open']);
});

test('hostnameVerification=false admits a certificate for another host', async () => {
  const { start } = await ensemble();
  const elsewhere = issue('elsewhere', { issuer: ca });
  const lines = [SECURE, 'ssl.quorum.hostnameVerification=false'];
  await allServe(start(1, lines, elsewhere), start(2, lines, elsewhere));
});

test('servers trust each other’s self-signed certificates, as in ZooKeeper’s manual', async () => {
  const { start } = await ensemble();
  const identities = [issue(HOST), issue(HOST), issue(HOST)];
  const trusted = identities.map(({ cert }) => cert).join('');
  await allServe(...identities.map((own, index) => start(index + 1, [SECURE], own, trusted)));
});

test.each([
  ['plaintext and unified', [], [UNIFIED]],
  ['unified, with and without sslQuorum', [UNIFIED], [UNIFIED, SECURE]],
  ['unified and TLS only', [UNIFIED, SECURE], [SECURE]],
])('neighbouring steps of a rolling upgrade form a quorum: %s', async (_, before, after) => {
  for (const [follower, leader] of [
    [before, after],
    [after, before],
  ] as const) {
    const { start } = await ensemble();
    await allServe(start(1, follower), start(2, leader));
  }
});

test('servers dial with client.keyStore and accept by server.trustStore, and reload both', async () => {
  const { start } = await ensemble();
  const diallers = issue('CA for dialling', { isCa: true });
  const dialler = issue('dialler', { issuer: diallers, hosts: [HOST] });
  const withStores = (id: number, { key, cert }: Identity, trusted: string) => {
    const files = {
      key: temporaryFile('client.pem', key + cert),
      trust: temporaryFile('server.pem', trusted),
    };
    const lines = [
      `ssl.quorum.client.keyStore.location=${files.key}`,
      `ssl.quorum.server.trustStore.location=${files.trust}`,
    ];
    return { ...files, server: start(id, [SECURE, 'sslQuorumReloadCertFiles=true', ...lines]) };
  };
  const [first, second] = [withStores(1, member, diallers.cert), withStores(2, dialler, ca.cert)];
  await allServe(first.server, second.server);

  // Neither accepts the other in either direction, until the files of server 3 are replaced.
  await first.server.stop();
  const third = withStores(3, dialler, issue('Wrong CA', { isCa: true }).cert);
  await second.server.logs('at the election port: the TLS handshake failed');
  writeFileSync(third.key, member.key + member.cert);
  writeFileSync(third.trust, diallers.cert);
  await allServe(second.server, third.server);
});
