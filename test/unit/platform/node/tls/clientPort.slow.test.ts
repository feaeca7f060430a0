/** TLS between `tabkeeper/client` and a server, and the `x509` scheme. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  connect,
  type ConnectOptions,
  CREATOR_ALL_ACL,
  ErrorCode,
  Perms,
  type TlsOptions,
  ZooKeeper,
} from '../../../../../src/platform/node/client.ts';
import { until } from '../../../../interop/frame/until.ts';
import { fakeDns } from '../fakeDns.ts';
import { type Identity, issue, UNUSUAL_NAME, UNUSUAL_SUBJECT } from './certificates.ts';
import { allServe, freePorts, HOST, startServer, storeLines, temporaryFile } from './tlsServers.ts';
import { configPath } from '../../../cli/configPath.ts';

const ca = issue('Test CA', { isCa: true });
const otherCa = issue('Other CA', { isCa: true });
const host = issue('server', { issuer: ca, hosts: [HOST] });
const alice = issue('alice', { issuer: ca });
const bob = issue('bob', { issuer: ca });

const as = ({ key, cert }: Identity): TlsOptions => ({ ca: ca.cert, key, cert });
const x509Acl = (id: string) => [{ perms: Perms.ALL, id: { scheme: 'x509', id } }];

async function secureServer(lines: readonly string[] = [], own = host, trusted = ca.cert) {
  const nextPort = await freePorts();
  const [port, plainPort] = [nextPort(), nextPort()];
  const server = startServer([
    `secureClientPort=${port}`,
    `secureClientPortAddress=${HOST}`,
    ...storeLines('ssl', own, trusted),
    ...lines.map((line) => line.replace('PLAIN', String(plainPort))),
  ]);
  await allServe(server);
  return { ...server, port, plainPort };
}

const WITH_PLAIN_PORT = ['clientPort=PLAIN', `clientPortAddress=${HOST}`];

async function open(port: number, tls: TlsOptions | boolean, options: ConnectOptions = {}) {
  const client = await connect(`${HOST}:${port}`, { tls, ...options });
  onTestFinished(() => client.close());
  return client;
}

/** Starts a client that the server is expected to refuse. */
function keepTrying(port: number, tls: TlsOptions | boolean): ZooKeeper {
  const client = new ZooKeeper(`${HOST}:${port}`, { tls });
  onTestFinished(() => client.close());
  return client;
}

const subjectsOf = async (client: ZooKeeper): Promise<readonly string[]> =>
  (await client.whoAmI()).filter(({ authScheme }) => authScheme === 'x509').map(({ user }) => user);

const ask = (socket: Socket, word: string): Promise<string> => text(socket.end(word));

describe('a secure client port', () => {
  test.each(['TLSv1.2', 'TLSv1.3'] as const)('carries large znodes over %s', async (version) => {
    const { port } = await secureServer([`ssl.enabledProtocols=${version}`]);
    const client = await open(port, as(alice));
    const data = new Uint8Array(1_000_000).fill(7);
    await client.create('/big', data);
    const replies = await Promise.all([1, 2, 3].map(() => client.getData('/big')));
    expect(replies.map((reply) => Buffer.from(data).equals(reply.data ?? Buffer.of()))).toEqual([
      true,
      true,
      true,
    ]);
  });

  test('is verified by its host name, not by the address that the name resolves to', async () => {
    fakeDns('zk.test', () => [HOST]);
    const named = await secureServer([], issue('server', { issuer: ca, hosts: ['zk.test'] }));
    await (await connect(`zk.test:${named.port}`, { tls: as(alice) })).close();
    const { port } = await secureServer();
    await expect(connect(`zk.test:${port}`, { tls: as(alice) })).rejects.toMatchObject({
      code: ErrorCode.AuthFailed,
    });
  });

  test('is shown by conf, and cons lists the connections of the port that is asked', async () => {
    const { port, plainPort } = await secureServer(WITH_PLAIN_PORT);
    const secureId = (await open(port, as(alice))).session.sessionId.toString(16);
    const plainId = (await open(plainPort, false)).session.sessionId.toString(16);
    const secure = () =>
      connectTls({ host: HOST, port, ca: ca.cert, key: bob.key, cert: bob.cert });
    const sessionsIn = (reply: string) => [...reply.matchAll(/sid=0x(\w+)/g)].map(([, id]) => id);
    expect(await ask(secure(), 'conf')).toContain(
      `clientPort=${plainPort}\nsecureClientPort=${port}\n`,
    );
    expect(sessionsIn(await ask(secure(), 'cons'))).toEqual([secureId]);
    expect(sessionsIn(await ask(connectTcp(plainPort, HOST), 'cons'))).toEqual([plainId]);
  });

  test('closes a plaintext connection and goes on serving', async () => {
    const { port, logs } = await secureServer();
    const client = await open(port, as(alice));
    keepTrying(port, false);
    await logs(
      `Refused a client at ${HOST}: the TLS handshake failed: it sent plaintext to a TLS port`,
    );
    expect(await client.create('/still')).toBe('/still');
  });

  test.each([
    ['sends nothing', []],
    ['stops within its first record', [0x16, 3, 1, 0, 200, 1]],
  ])('counts a client that %s against maxClientCnxns until it times out', async (_, bytes) => {
    const { port, logs } = await secureServer([
      'maxClientCnxns=1',
      'ssl.handshakeDetectionTimeoutMillis=700',
    ]);
    const stalled = connectTcp(port, HOST).resume();
    stalled.write(Buffer.from(bytes));
    await once(stalled, 'connect');
    const client = keepTrying(port, as(alice));
    await logs('it has 1 connections, and maxClientCnxns allows no more');
    await logs('the TLS handshake failed: it did not finish within 700 ms');
    await until('the stalled connection is closed', () => stalled.destroyed);
    await client.connected();
  });

  test('closes a connection that sends garbage after its handshake', async () => {
    const { port } = await secureServer(['ssl.clientAuth=none']);
    const raw = connectTcp(port, HOST);
    const secured = connectTls({ socket: raw, host: HOST, ca: ca.cert }).resume();
    const failure = once(secured, 'error');
    await once(secured, 'session');
    raw.write(Buffer.from([0x17, 3, 3, 0, 32, ...new Array<number>(32).fill(1)]));
    expect(String(await failure)).toContain('bad record mac');
    secured.destroy();
    expect(await (await open(port, { ca: ca.cert })).create('/still')).toBe('/still');
  });

  test.each([
    ['an expired', issue('old', { issuer: ca, isExpired: true }), 'its certificate has expired'],
    [
      'an untrusted',
      issue('eve', { issuer: otherCa }),
      'its certificate is not signed by a trusted',
    ],
    ['a self-signed', issue('alice'), 'its certificate is self-signed and not trusted'],
  ])('refuses %s certificate, even if none is required', async (_, identity, cause) => {
    for (const clientAuth of ['need', 'want']) {
      const { port, logs } = await secureServer([`ssl.clientAuth=${clientAuth}`]);
      const client = keepTrying(port, as(identity));
      await logs(`the TLS handshake failed: ${cause}`);
      await until('the client notices', () => client.lossReason);
      expect(client.lossReason).toContain('the server may not trust our certificate');
      expect(client.state).toBe('connecting');
    }
  });

  test('trusts an intermediate CA or a single certificate in its trust store, but not their issuer', async () => {
    const intermediate = issue('Intermediate', { issuer: otherCa, isCa: true });
    const pinned = issue('pinned', { issuer: ca });
    const { port, logs } = await secureServer([], host, intermediate.cert + pinned.cert);
    const carol = issue('carol', { issuer: intermediate });
    expect(await subjectsOf(await open(port, as(carol)))).toEqual(['CN=carol']);
    expect(await subjectsOf(await open(port, as(pinned)))).toEqual(['CN=pinned']);
    keepTrying(port, as(alice));
    await logs('its certificate is not signed by a trusted');
    keepTrying(port, { ca: ca.cert });
    await logs('it sent no certificate');
  });

  test('does not trust the CA in its key store', async () => {
    const { port, logs } = await secureServer(
      [],
      { ...host, cert: host.cert + ca.cert },
      otherCa.cert,
    );
    keepTrying(port, as(alice));
    await logs('its certificate is not signed by a trusted');
  });

  test('checks the host names of clients if asked to', async () => {
    const { port, logs } = await secureServer(['ssl.clientHostnameVerification=true']);
    await open(port, as(host));
    keepTrying(port, as(alice));
    await logs(`its certificate is for CN=alice, not for ${HOST}`);
  });

  test('offers only the configured cipher suites', async () => {
    const suite = 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256';
    const { port } = await secureServer([`ssl.ciphersuites=${suite}`, 'ssl.clientAuth=none']);
    const socket = connectTls({ host: HOST, port, ca: ca.cert });
    await once(socket, 'secureConnect');
    expect([socket.getProtocol(), socket.getCipher().standardName]).toEqual(['TLSv1.2', suite]);
    socket.destroy();
  });

  test('with client.certReload uses a renewed certificate, and keeps it if the next file is broken', async () => {
    const expired = issue('server', { issuer: ca, hosts: [HOST], isExpired: true });
    const file = temporaryFile('key.pem', expired.key + expired.cert);
    const { port, logs } = await secureServer([
      `ssl.keyStore.location=${configPath(file)}`,
      'client.certReload=true',
    ]);
    await logs(`${file}: its certificate has expired`);
    writeFileSync(file, host.key + host.cert);
    await open(port, as(alice));
    writeFileSync(file, host.key);
    await open(port, as(alice));
    await logs('the previous ones stay in use');
  });
});

test('client.portUnification serves TLS, plaintext and four-letter words on clientPort', async () => {
  const { plainPort } = await secureServer([...WITH_PLAIN_PORT, 'client.portUnification=true']);
  expect(await subjectsOf(await open(plainPort, as(alice)))).toEqual(['CN=alice']);
  expect(await subjectsOf(await open(plainPort, false))).toEqual([]);
  expect(await ask(connectTcp(plainPort, HOST), 'ruok')).toBe('imok');
});

describe('the x509 scheme', () => {
  test('admits the owner of a certificate and the super user', async () => {
    const { port } = await secureServer(['X509AuthenticationProvider.superUser=CN=admin']);
    const owner = await open(port, as(alice));
    await owner.create('/own', 'x', { acl: CREATOR_ALL_ACL });
    expect((await owner.getACL('/own')).acl).toEqual(x509Acl('CN=alice'));
    await expect((await open(port, as(bob))).getData('/own')).rejects.toMatchObject({
      code: ErrorCode.NoAuth,
    });
    await (await open(port, as(issue('admin', { issuer: ca })))).setData('/own', 'y');
  });

  test('names a subject as Java does, and accepts that name in an ACL', async () => {
    const { port } = await secureServer();
    const client = await open(port, as(issue(UNUSUAL_SUBJECT, { issuer: ca })));
    expect(await subjectsOf(client)).toEqual([UNUSUAL_NAME]);
    await client.create('/own', 'x', { acl: x509Acl(UNUSUAL_NAME) });
    await client.getData('/own');
    await expect(client.create('/bad', 'x', { acl: x509Acl('alice') })).rejects.toMatchObject({
      code: ErrorCode.InvalidACL,
    });
  });

  test('takes the id from the certificate, never from addAuth', async () => {
    const { port } = await secureServer(['ssl.clientAuth=want']);
    const client = await open(port, as(bob));
    await client.addAuth('x509', 'CN=alice');
    expect(await subjectsOf(client)).toEqual(['CN=bob']);
    const anonymous = await open(port, { ca: ca.cert });
    await expect(anonymous.addAuth('x509', 'CN=alice')).rejects.toMatchObject({
      code: ErrorCode.AuthFailed,
    });
  });
});

describe('the client', () => {
  test.each([
    [
      'is untrusted',
      issue('server', { issuer: otherCa, hosts: [HOST] }),
      as(alice),
      'not signed by a trusted',
    ],
    [
      'has expired',
      issue('server', { issuer: ca, hosts: [HOST], isExpired: true }),
      as(alice),
      'has expired',
    ],
    [
      'is for another host',
      issue('server', { issuer: ca, hosts: ['zk1.test'] }),
      as(alice),
      'does not match',
    ],
    ['is fine but its own is missing', host, { ca: ca.cert }, 'it requires a client certificate'],
    [
      'is fine but its own is missing in TLS 1.2',
      host,
      { ca: ca.cert, maxVersion: 'TLSv1.2' },
      'it requires a client certificate',
    ],
  ] as const)('fails with the cause if the server’s certificate %s', async (_, own, tls, cause) => {
    const { port } = await secureServer([], own);
    const failure = { code: ErrorCode.AuthFailed, message: expect.stringContaining(cause) };
    await expect(open(port, tls)).rejects.toMatchObject(failure);
    await expect(keepTrying(port, tls).getData('/')).rejects.toMatchObject(failure);
  });

  test('skips a server with a bad certificate', async () => {
    const servers = [await secureServer([], issue('server')), await secureServer()];
    const connectString = servers.map(({ port }) => `${HOST}:${port}`).join();
    // Each client shuffles the list.
    for (let count = 0; count < 8; count++) {
      const client = await connect(connectString, { tls: as(alice) });
      expect(client.state).toBe('connected');
      await client.close();
    }
  });

  test('says so when the port does not use TLS', async () => {
    const { plainPort } = await secureServer(WITH_PLAIN_PORT);
    const client = keepTrying(plainPort, as(alice));
    expect(await until('an attempt fails', () => client.lossReason)).toContain(
      'check that this is a TLS port',
    );
  });

  test('rejects a file name, half a key pair or a wrong passphrase before it connects', () => {
    const start = (tls: TlsOptions) => () => new ZooKeeper(`${HOST}:1`, { tls });
    const key = alice.privateKey.export({
      type: 'pkcs8',
      format: 'pem',
      cipher: 'aes-128-cbc',
      passphrase: 'right',
    });
    expect(start({ ca: 'ca.pem' })).toThrow('tls.ca must be the contents of a PEM file');
    expect(start({ cert: alice.cert })).toThrow('tls.cert and tls.key must be given together');
    expect(start({ cert: alice.cert, key })).toThrow('tls.passphrase is wrong or missing');
  });
});

test('auth_failed_count counts failed TLS handshakes and no refused credentials, as in ZooKeeper', async () => {
  const { port, plainPort, logs } = await secureServer(WITH_PLAIN_PORT);
  const mntr = () => text(connectTcp(plainPort, HOST).end('mntr'));
  const client = await open(plainPort, false);
  await expect(client.addAuth('unknown', 'x')).rejects.toMatchObject({
    code: ErrorCode.AuthFailed,
  });
  expect(await mntr()).toContain('zk_auth_failed_count\t0\n');
  const plain = connectTcp(port, HOST).end('ruok');
  plain.on('error', () => plain.destroy()).resume();
  await logs('it sent plaintext to a TLS port');
  expect(await mntr()).toContain('zk_auth_failed_count\t1\n');
});

describe('a reconfiguration', () => {
  /** A single voter, whose line ends with `ending(ports)`. */
  async function member(ending: (ports: readonly number[]) => string, lines: readonly string[]) {
    const nextPort = await freePorts();
    const ports = [nextPort(), nextPort(), nextPort()] as const;
    const line = `server.1=${HOST}:${nextPort()}:${nextPort()}`;
    const server = startServer([
      `${line}${ending(ports)}\ninitLimit=10\nsyncLimit=5\nstandaloneEnabled=false\nreconfigEnabled=true\nskipACL=yes`,
      ...lines.map((each) => each.replace('FIRST', String(ports[0]))),
    ]);
    await allServe(server);
    const request = {
      joiningServers: null,
      leavingServers: null,
      newMembers: null,
      curConfigId: -1n,
    };
    const change = (client: ZooKeeper, added: string, key = 'joiningServers') =>
      client.reconfigure({ ...request, [key]: line + added });
    return { server, ports, change };
  }
  const ruok = (port: number) => text(connectTcp(port, HOST).end('ruok'));
  const STORES = (): readonly string[] => storeLines('ssl', host, ca.cert);

  test('opens, moves and closes either port, and enables x509', async () => {
    const { ports, change } = await member(([first]) => `;${HOST}:${first}`, STORES());
    const [first, second, third] = ports;
    const plain = await open(first, false);
    await expect(plain.create('/a', null, { acl: x509Acl('CN=alice') })).rejects.toMatchObject({
      code: ErrorCode.InvalidACL,
    });
    await change(plain, `;${HOST}:${first};${HOST}:${second}`);
    const secure = await open(second, as(alice));
    await secure.create('/a', null, { acl: CREATOR_ALL_ACL });

    // The secure port takes the number of the plain one, whose clients are disconnected.
    await change(secure, `;;${HOST}:${first}`);
    await until('the plain client is disconnected', () => plain.state !== 'connected');
    await expect(ruok(second)).rejects.toThrow('ECONNREFUSED');
    expect(await subjectsOf(await open(first, as(bob)))).toEqual(['CN=bob']);

    await change(secure, `;${HOST}:${third};${HOST}:${first}`);
    expect(await ruok(third)).toBe('imok');
    await change(await open(third, false), `;${HOST}:${third}`);
    await expect(ruok(first)).rejects.toThrow('ECONNREFUSED');
  });

  test('keeps a port from zoo.cfg that no line has', async () => {
    const lines = ['secureClientPort=FIRST', `secureClientPortAddress=${HOST}`, ...STORES()];
    const { ports, change } = await member(() => '', lines);
    const client = await open(ports[0], as(alice));
    await change(client, `;${HOST}:${ports[1]};${HOST}:${ports[0]}`);
    await change(client, '', 'newMembers');
    await expect(ruok(ports[1])).rejects.toThrow('ECONNREFUSED');
    expect(await subjectsOf(await open(ports[0], as(bob)))).toEqual(['CN=bob']);
  });

  test('leaves a secure port closed on a server without a key store, which goes on serving', async () => {
    const { server, ports, change } = await member(([first]) => `;${HOST}:${first}`, []);
    await change(await open(ports[0], false), `;${HOST}:${ports[0]};${HOST}:${ports[1]}`);
    await server.logs(`reconfigured address ${HOST}:${ports[1]}: ssl.keyStore.location is not set`);
    await expect(ruok(ports[1])).rejects.toThrow('ECONNREFUSED');
    expect(await ruok(ports[0])).toBe('imok');
  });

  test('refuses a secure address that another member uses', async () => {
    const { ports, change } = await member(([first]) => `;${HOST}:${first}`, []);
    const [client, own] = [await open(ports[0], false), `;${HOST}:${ports[0]}`];
    const observers = `${own},server.2=b.test:1:2:observer;;b.test:3,server.3=c.test:1:2:observer;;b.test:3`;
    await expect(change(client, observers)).rejects.toMatchObject({ code: ErrorCode.BadArguments });
  });
});

test('a member with SASL between servers has its secure client port too', async () => {
  const login = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  const jaas = `QuorumServer { ${login} user_peer="pw"; }; QuorumLearner { ${login} username="peer" password="pw"; };`;
  const nextPort = await freePorts();
  const { port } = await secureServer([
    `server.1=${HOST}:${nextPort()}:${nextPort()}\ninitLimit=10\nsyncLimit=5\nstandaloneEnabled=false`,
    `quorum.auth.enableSasl=true\njava.security.auth.login.config=${configPath(temporaryFile('jaas.conf', jaas))}`,
  ]);
  expect(await subjectsOf(await open(port, as(alice)))).toEqual(['CN=alice']);
});

test('ssl.server.trustStore replaces the common trust store for clients', async () => {
  const location = configPath(temporaryFile('clients.pem', otherCa.cert));
  const server = await secureServer([`ssl.server.trustStore.location=${location}`]);
  const carol = issue('carol', { issuer: otherCa });
  expect(await subjectsOf(await open(server.port, as(carol)))).toEqual(['CN=carol']);
  keepTrying(server.port, as(alice));
  await server.logs('the TLS handshake failed');
});
