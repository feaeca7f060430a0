/** SASL between the client and simulated servers, and the settings that require authentication. */

import { expect, test } from 'vitest';
import { readOnlyOptions } from '../../../src/client/readOnlyMode.ts';
import { type SaslCredentials, withSasl } from '../../../src/client/saslNetwork.ts';
import { ZooKeeper, type ZooKeeperOptions } from '../../../src/client/zooKeeper.ts';
import type { PeerConfig } from '../../../src/core/config/peerConfig.ts';
import { CREATOR_ALL_ACL, Perms } from '../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { JuteWriter } from '../../../src/core/wire/jute.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';

const user = (username: string): SaslCredentials => ({ username, password: `${username}-secret` });
const ALICE = user('alice');
const WRONG = { ...ALICE, password: 'guess' };
const Server = Object.fromEntries(
  ['alice', 'bob', 'admin', 'super'].map((name) => [`user_${name}`, `${name}-secret`]),
);
const saslAcl = (id: string) => [{ perms: Perms.ALL, id: { scheme: 'sasl', id } }];

async function start(config: Partial<PeerConfig> = {}) {
  const ensemble = new ScriptedEnsemble({
    seed: 1,
    participantCount: 3,
    config: { jaas: { Server }, ...config },
  });
  ensemble.startAll();
  await ensemble.untilServing();
  const client = (
    credentials?: SaslCredentials,
    options: Partial<ZooKeeperOptions> = {},
  ): ZooKeeper => {
    const { clock, network, random } = ensemble.clientMachine().boot();
    return new ZooKeeper(
      { clock, random, network: withSasl(network, credentials, random) },
      {
        addresses: [ensemble.clientAddress(1)],
        sessionTimeoutMs: 4_000,
        maxReconnectPauseMs: 50,
        ...options,
      },
    );
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => ensemble.simulation.settle(promise);
  const expectCode = (promise: Promise<unknown>, code: number) =>
    expect(settle(promise)).rejects.toMatchObject({ code });
  return { ensemble, client, settle, expectCode };
}

test('a request made before the session opens waits for SASL, and the identity owns its nodes', async () => {
  const { client, settle, expectCode } = await start();
  const alice = client(ALICE);
  await settle(alice.create('/a', 'x', { acl: CREATOR_ALL_ACL }));
  expect((await settle(alice.getACL('/a'))).acl).toEqual(saslAcl('alice'));
  expect(await settle(alice.whoAmI())).toContainEqual({ authScheme: 'sasl', user: 'alice' });
  await expectCode(client(user('bob')).getData('/a'), ErrorCode.NoAuth);
  await expectCode(client().getData('/a'), ErrorCode.NoAuth);
  await expectCode(alice.create('/b', null, { acl: saslAcl('a@b@c') }), ErrorCode.InvalidACL);
});

test('after a reconnect, the client authenticates before its requests and watches', async () => {
  const { ensemble, client, settle } = await start({ sessionRequireClientSASLAuth: true });
  const alice = client(ALICE);
  await settle(alice.create('/a', 'x', { acl: saslAcl('alice') }));
  const fired: (string | null)[] = [];
  await settle(alice.getData('/a', ({ path }) => fired.push(path)));
  const { sessionId } = alice;
  ensemble.crash(1);
  await ensemble.until(() => alice.state === 'disconnected', 'the client is disconnected');
  const queued = alice.setData('/a', 'y');
  ensemble.start(1);
  await settle(queued);
  expect([alice.sessionId, fired]).toEqual([sessionId, ['/a']]);
});

test('an expired session is reported as expired, not as a failed authentication', async () => {
  const { client, settle, expectCode } = await start();
  const first = client(ALICE);
  await settle(first.connected());
  const { session } = first;
  await settle(first.close());
  await expectCode(client(ALICE, { session }).connected(), ErrorCode.SessionExpired);
});

test.each([
  ['a wrong password', {}, WRONG, /rejected the user name or the password/],
  [
    'a wrong password when SASL is required',
    { sessionRequireClientSASLAuth: true },
    WRONG,
    /rejected/,
  ],
  [
    'a wrong password that the server tolerates',
    { allowSaslFailedClients: true },
    WRONG,
    /rejected/,
  ],
  ['a server in FIPS mode', { fipsMode: true }, ALICE, /does not offer DIGEST-MD5/],
  ['a server without SASL', { jaas: null }, ALICE, /does not offer DIGEST-MD5/],
])('%s ends in authFailed without ever connecting', async (_, config, credentials, message) => {
  const { client, settle, expectCode } = await start(config);
  const zk = client(credentials);
  const states: string[] = [];
  zk.on('state', (state) => states.push(state));
  await expectCode(zk.exists('/'), ErrorCode.AuthFailed);
  await expect(settle(zk.connected())).rejects.toThrow(message);
  expect(states).toEqual(['authFailed']);
});

test('superUser passes every ACL, and the user super passes sasl ACLs with superPassword', async () => {
  const { client, settle, expectCode } = await start({
    saslSuperUsers: ['admin'],
    saslSuperPassword: 'other',
  });
  const alice = client(ALICE);
  await settle(alice.create('/sasl', null, { acl: saslAcl('alice') }));
  await settle(
    alice.create('/ip', null, {
      acl: [{ perms: Perms.ALL, id: { scheme: 'ip', id: '10.9.9.9' } }],
    }),
  );
  await settle(client(user('admin')).getData('/ip'));
  const zk = client({ username: 'super', password: 'other' });
  await settle(zk.getData('/sasl'));
  await expectCode(zk.getData('/ip'), ErrorCode.NoAuth);
  await expectCode(client(user('super')).connected(), ErrorCode.AuthFailed);
});

test('enforce.auth admits a client with any listed scheme, and nobody else', async () => {
  const { client, settle, expectCode } = await start({
    enforceAuthEnabled: true,
    enforceAuthSchemes: ['digest', 'sasl'],
  });
  await expectCode(client().exists('/'), ErrorCode.SessionClosedRequireSaslAuth);
  await settle(client(ALICE).exists('/'));
  const withDigest = client();
  await settle(withDigest.addAuth('digest', 'bob:x'));
  await settle(withDigest.exists('/'));
});

test('the sasl scheme is invalid on a server that has neither JAAS nor the provider', async () => {
  const { client, expectCode } = await start({ jaas: null });
  await expectCode(client().create('/a', null, { acl: saslAcl('alice') }), ErrorCode.InvalidACL);
});

test.each([
  [{}, ErrorCode.AuthFailed, false],
  [{ allowSaslFailedClients: true }, ErrorCode.Ok, true],
  [
    { allowSaslFailedClients: true, sessionRequireClientSASLAuth: true },
    ErrorCode.SessionClosedRequireSaslAuth,
    false,
  ],
])(
  'with %j, an oversized token gets code %i and affects no other client',
  async (config, code, staysOpen) => {
    const { ensemble, client, settle } = await start(config);
    const alice = client(ALICE);
    const raw = await ensemble.connect(1);
    const send = (sizeBytes: number) =>
      settle(raw.request(OpCode.sasl, null, (writer) => writer.buffer(new Uint8Array(sizeBytes))));
    await send(0);
    const reply = await send(100_000).then(
      ({ error }) => ({ code: error }),
      (error: unknown) => error,
    );
    expect(reply).toMatchObject({ code });
    await ensemble.simulation.sleep(100);
    expect(raw.connected).toBe(staysOpen);
    await settle(alice.exists('/'));
  },
);

test('the cause of a failed login that the server tolerates is reported', async () => {
  const { ensemble, client, expectCode } = await start({ allowSaslFailedClients: true });
  const warnings: string[] = [];
  ensemble.simulation.subscribe(['peer'], ({ event }) => {
    if (event.type === 'warning') warnings.push(event.message);
  });
  await expectCode(client(WRONG).connected(), ErrorCode.AuthFailed);
  expect(warnings).toEqual([expect.stringMatching(/SASL authentication failed: .*password/)]);
});

test('a server in FIPS mode reports why it refuses a correct password', async () => {
  const { ensemble, client, expectCode } = await start({ fipsMode: true });
  const details: unknown[] = [];
  ensemble.simulation.subscribe(['connection'], ({ event }) => {
    if ('detail' in event) details.push(event.detail);
  });
  await expectCode(client(ALICE).connected(), ErrorCode.AuthFailed);
  await ensemble.until(() => details.length > 0, 'the connection is closed');
  expect(details).toEqual(['SASL authentication failed: fips-mode=true forbids DIGEST-MD5']);
});

test('a read-only server without local sessions is retried until it has a leader', async () => {
  const { ensemble, client, settle } = await start({ readOnlyModeEnabled: true });
  ensemble.crash(2);
  ensemble.crash(3);
  await ensemble.until(() => ensemble.status(1)?.readOnly === true, 'server 1 is read-only');
  const zk = client(ALICE, readOnlyOptions({ canBeReadOnly: true }));
  await ensemble.until(() => zk.lossReason !== null || zk.state !== 'connecting', 'a refusal');
  expect(zk.lossReason).toContain('localSessionsEnabled=true');
  ensemble.start(2);
  await settle(zk.connected());
  expect(await settle(zk.whoAmI())).toContainEqual({ authScheme: 'sasl', user: 'alice' });
});

test('an oversized ConnectResponse does not open a session without SASL', async () => {
  const { ensemble, client } = await start();
  const response = new JuteWriter();
  // The length, the protocol version and the timeout. Zeros are a valid rest.
  for (const field of [100_000, 0, 4_000]) response.int(field);
  response.raw(new Uint8Array(100_000 - 8));
  const { network } = ensemble.simulation.machine('mock', sid(99)).boot();
  network.listen(
    'client',
    'mock:2181',
    (connection) => ({
      opened: () => {},
      received: () => void connection.write(response.toBytes()),
      drained: () => {},
      closed: () => {},
    }),
    expect.unreachable,
  );
  const zk = client(ALICE, { addresses: ['mock:2181'] });
  await ensemble.until(() => zk.lossReason !== null || zk.state !== 'connecting', 'a reaction');
  expect(zk.state).toBe('connecting');
});
