/** A server never takes TTL znodes for the ephemeral znodes of ended sessions. */

import { expect, test } from 'vitest';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { sessionId } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { decodeTxn, encodeTxn, type Txn } from '../../../../src/core/wire/txns.ts';
import { TestServer } from '../server/testServer.ts';
import { StorageWorld, txnAt, z } from './storageWorld.ts';

const NODE = { path: '/lease', data: null, acl: OPEN_ACL_UNSAFE, parentCVersion: -1 };

test.each(['log', 'snapshot'])(
  'a TTL znode in a %s loads only with extendedTypesEnabled',
  (place) => {
    const world = new StorageWorld({ extendedTypesEnabled: true });
    world.load();
    world.write(txnAt(z(1, 1), { ...NODE, type: OpCode.createTTL, ttl: 86_400_000n }));
    if (place === 'snapshot') world.takeSnapshot();
    world.crash();
    expect(() => world.load()).toThrow(/1 TTL znode, such as \/lease.*extendedTypesEnabled=true/);
    world.crash({ extendedTypesEnabled: true });
    world.load();
    expect([...world.db.tree.ttls]).toEqual(['/lease']);
  },
);

test('an ephemeral znode loads although its session, of server 255, looks like a TTL', () => {
  const clientId = sessionId(BigInt.asIntN(64, 0xff00_0012_3456_0000n));
  const txns: readonly Txn[] = [
    { type: OpCode.createSession, timeOut: 10_000 },
    { ...NODE, type: OpCode.create, ephemeral: true },
  ];
  const world = new StorageWorld();
  world.load();
  for (const [index, txn] of txns.entries()) {
    const header = { clientId, cxid: index, zxid: z(1, index + 1), time: 1, type: txn.type };
    world.write({ zxid: header.zxid, bytes: encodeTxn({ header, txn, digest: null }) });
  }
  world.crash();
  world.load();
  expect([...world.db.tree.ephemerals(clientId)]).toEqual(['/lease']);
});

test('a server that received a TTL znode from its leader keeps it when it takes over', () => {
  const { server } = new TestServer();
  const { header, txn } = decodeTxn(
    txnAt(z(1, 1), { ...NODE, type: OpCode.createTTL, ttl: 86_400_000n }).bytes,
  );
  server.db.processTxn(header, txn, null);
  server.loadData();
  expect(server.db.tree.getNode('/lease')).not.toBeNull();
});
