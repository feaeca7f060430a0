/** Arguments of the wrong type are refused before anything is sent, instead of being coerced. */

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { encodeNodeContent } from '../../../src/client/arguments.ts';
import type { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { readReadRequest } from '../../../src/core/wire/clientRequests.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { fakeWorld, SESSION } from './fakeServer.ts';

/** Passes a value as a caller without TypeScript can. */
const untyped = (value: unknown): never => value as never;

async function expectRefused(call: (zk: ZooKeeper) => unknown, message: string): Promise<void> {
  const { zk, server, connected, simulation } = fakeWorld();
  await connected();
  const result = simulation.settle(Promise.resolve(zk).then(call));
  await expect(result).rejects.toMatchObject({ code: ErrorCode.BadArguments });
  await expect(result).rejects.toThrow(message);
  await simulation.sleep(100);
  expect(server.requests).toEqual([]);
}

test.each<[string, unknown]>([
  ['a list of names', ['a', 'b']],
  ['a list of digits', ['1']],
  ['numbers that are not bytes', [2181, 2182]],
  ['a wider typed array', new Uint16Array([256])],
  ['an object with a length', { length: 2 }],
  ['a function', (first: unknown) => first],
])('%s is refused as data', async (_, value) => {
  const data = untyped(value);
  const message = 'data must be text, a Uint8Array or null';
  await expectRefused((zk) => zk.setData('/a', data), message);
  await expectRefused((zk) => zk.create('/a', data), message);
  await expectRefused((zk) => zk.create2('/a', data), message);
  await expectRefused((zk) => zk.addAuth('digest', data), message);
  await expectRefused((zk) => zk.transaction().setData('/a', data).commit(), message);
  const op = { type: OpCode.setData, path: '/a', data, version: -1 };
  await expectRefused((zk) => zk.multi([op]), message);
});

test.each<[string, unknown]>([
  ['a Buffer', Buffer.from([9, 1, 255]).subarray(1)],
  ['a Uint8Array from another realm', runInNewContext('new Uint8Array([1, 255])')],
  ['an Int8Array', new Int8Array([1, -1])],
  ['an array of bytes', [1, 255]],
])('%s is accepted as data', (_, value) => {
  expect(encodeNodeContent(untyped(value))).toEqual(new Uint8Array([1, 255]));
});

test.each<unknown>([{ version: 3 }, null, Number.NaN, 1.5, 2 ** 32 - 1, '', 'latest', true])(
  '%j is refused as a version',
  async (value) => {
    const version = untyped(value);
    await expectRefused((zk) => zk.setData('/a', 'x', version), 'version must be');
    await expectRefused((zk) => zk.delete('/a', version), 'version must be');
    await expectRefused((zk) => zk.setACL('/a', [], version), 'version must be');
  },
);

const TEXT_PERMS = untyped([{ perms: 'rw', id: { scheme: 'world', id: 'anyone' } }]);
const RECONFIG = { joiningServers: null, leavingServers: '3', newMembers: null, curConfigId: -1n };

test.each<[string, (zk: ZooKeeper) => unknown]>([
  ['acl must be', (zk) => zk.setACL('/a', TEXT_PERMS)],
  ['acl must be', (zk) => zk.create('/a', null, { acl: TEXT_PERMS })],
  ['ttlMs is true', (zk) => zk.create('/a', null, { ttlMs: untyped(true) })],
  [
    'needs version',
    (zk) =>
      zk
        .transaction()
        .delete('/a', 2 ** 32 - 1)
        .commit(),
  ],
  ['watch must be', (zk) => zk.getData('/a', untyped({ watch: true }))],
  ['watch must be', (zk) => zk.addWatch('/a', 0, untyped(false))],
  ['mode must be', (zk) => zk.addWatch('/a', untyped('PERSISTENT_RECURSIVE'))],
  ['type must be', (zk) => zk.removeWatches('/a', untyped('Any'))],
  ['listener must be', (zk) => zk.on('state', untyped(undefined))],
  ['scheme must be', (zk) => zk.addAuth(untyped({ scheme: 'digest' }), 'a:b')],
  ['leavingServers must be', (zk) => zk.reconfigure({ ...RECONFIG, leavingServers: untyped([3]) })],
])('a wrong argument is refused with "%s" (%#)', async (message, call) => {
  await expectRefused(call, message);
});

test('a session or a timeout of the wrong type is refused', () => {
  const session = { ...SESSION, password: untyped('BwcHBw==') };
  expect(() => fakeWorld({ session })).toThrow('session.password must be a Uint8Array');
  expect(() => fakeWorld({ session: untyped({}) })).toThrow('session.sessionId must be a bigint');
  expect(() => fakeWorld({ sessionTimeoutMs: untyped(true) })).toThrow(
    /^sessionTimeoutMs must be .*, not true$/,
  );
});

test('null sets no watch', async () => {
  const { zk, server, connected, simulation } = fakeWorld();
  await connected();
  server.onRequest = ({ xid }, connection) => connection.reply(xid, ErrorCode.NoNode);
  await simulation.settle(zk.exists('/a', untyped(null)));
  expect(server.requests.map(({ body }) => readReadRequest(body).watch)).toEqual([false]);
});
