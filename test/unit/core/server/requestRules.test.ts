/** What a server refuses, hides and counts, as ZooKeeper 3.10 does. */

import { describe, expect, test } from 'vitest';
import type { ServerOptions } from '../../../../src/core/server/serverOptions.ts';
import {
  writeCreateRequest,
  writeCreateTTLRequest,
  writeDeleteRequest,
  writeReadRequest,
  writeSetDataRequest,
} from '../../../../src/core/wire/clientRequests.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import {
  type ACL,
  OPEN_ACL_UNSAFE,
  Perms,
  readStat,
} from '../../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';
import { type MultiOp, writeMultiRequest } from '../../../../src/core/wire/multiRecords.ts';
import { OpCode, Xid } from '../../../../src/core/wire/opCodes.ts';
import { encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { readWatcherEvent, writeSetWatches } from '../../../../src/core/wire/watchRecords.ts';
import { EventType } from '../../../../src/core/wire/watchTypes.ts';
import { TestServer } from './testServer.ts';

const { Ok, BadArguments, NoAuth } = ErrorCode;
const forAnyone = (perms: number): readonly ACL[] => [
  { perms, id: { scheme: 'world', id: 'anyone' } },
];
const bytesOf = (text: string | null) => (text === null ? null : encodeUtf8(text));

function start(server: Partial<ServerOptions> = {}) {
  const testServer = new TestServer({ server });
  const client = testServer.connect();
  const create = (path: string, text: string | null = '', acl = OPEN_ACL_UNSAFE) =>
    client.call(OpCode.create, (writer) =>
      writeCreateRequest(writer, { path, data: bytesOf(text), acl, flags: 0 }),
    ).err;
  const setData = (path: string, text: string | null) =>
    client.call(OpCode.setData, (writer) =>
      writeSetDataRequest(writer, { path, data: bytesOf(text), version: -1 }),
    );
  const multiRead = (
    type: typeof OpCode.getData | typeof OpCode.getChildren,
    path: string,
    count: number,
  ) => {
    const ops: MultiOp[] = Array.from({ length: count }, () => ({ type, path, watch: false }));
    return client.call(OpCode.multiRead, (writer) => writeMultiRequest(writer, ops)).err;
  };
  return { testServer, client, create, setData, multiRead };
}

test('restored watches report only the changes to znodes that the client may read', () => {
  const { client, create } = start();
  create('/open');
  create('/secret', '', forAnyone(Perms.ALL - Perms.READ));
  const paths = ['/open', '/secret'];
  client.send(OpCode.setWatches, (writer) =>
    writeSetWatches(writer, {
      relativeZxid: zxid(0n),
      dataWatches: [...paths, '/gone'],
      existWatches: paths,
      childWatches: paths,
    }),
  );
  const events: unknown[] = [];
  for (let reply = client.reply(); reply.xid === Xid.NOTIFICATION; reply = client.reply()) {
    const { type, path } = readWatcherEvent(reply.body);
    events.push([type, path]);
  }
  expect(events).toEqual([
    [EventType.NodeDataChanged, '/open'],
    [EventType.NodeDeleted, '/gone'],
    [EventType.NodeCreated, '/open'],
    [EventType.NodeChildrenChanged, '/open'],
  ]);
});

describe('a multiRead', () => {
  test('may have 1,000 reads by default, and any number with a limit of 0', () => {
    const { multiRead } = start();
    expect([1_000, 1_001].map((count) => multiRead(OpCode.getData, '/', count))).toEqual([
      Ok,
      BadArguments,
    ]);
    expect(
      start({ multiReadMaxOps: 0, multiReadMaxResponseBytes: 0 }).multiRead(
        OpCode.getChildren,
        '/',
        1_001,
      ),
    ).toBe(Ok);
  });

  test('counts the data, and each child’s name plus four bytes', () => {
    const { create, multiRead } = start({ multiReadMaxResponseBytes: 30 });
    create('/a', '0123456789');
    create('/a/second');
    for (const type of [OpCode.getData, OpCode.getChildren]) {
      expect([3, 4].map((count) => multiRead(type, '/a', count))).toEqual([Ok, BadArguments]);
    }
  });
});

describe('a write to a quota’s znode', () => {
  const LIMITS = '/zookeeper/quota/app/zookeeper_limits';

  test.for([null, 'count=ten', 'count=', 'count', '=1', ',count=1', 'count=9223372036854775808'])(
    'is refused with the data %j',
    (text) => {
      const { create, setData } = start();
      create('/zookeeper/quota/app');
      expect(create(LIMITS, text)).toBe(BadArguments);
      expect(create('/zookeeper/quota/app/zookeeper_stats', text)).toBe(BadArguments);
      expect(create(LIMITS, 'count=-1,bytes=5=;countHardLimit=10')).toBe(Ok);
      expect(setData(LIMITS, text).err).toBe(BadArguments);
      expect(create('/zookeeper_limits', text)).toBe(Ok);
    },
  );

  test('is refused for the root, and meets the ACL first', () => {
    const { create } = start();
    expect(create('/zookeeper/quota/zookeeper_limits', 'count=1')).toBe(BadArguments);
    create('/zookeeper/quota/app', '', forAnyone(Perms.READ));
    expect(create(LIMITS, 'count=ten')).toBe(NoAuth);
  });
});

test('the version after -2 is 0, because -1 matches any version', () => {
  const { testServer, create, setData } = start({ digestEnabled: false });
  create('/a');
  const { tree } = testServer.server.db;
  tree.setData('/a', null, -3, tree.lastProcessedZxid, 0);
  expect([0, 1].map(() => readStat(setData('/a', '').body).version)).toEqual([-2, 0]);
});

test('a server counts its operations and its TTL znodes, but no refused write', () => {
  const { testServer, client, create } = start({ extendedTypesEnabled: true });
  const ttlNode = {
    path: '/ttl',
    data: null,
    acl: OPEN_ACL_UNSAFE,
    flags: CreateMode.PERSISTENT_WITH_TTL,
    ttl: 60_000n,
  };
  client.call(OpCode.createTTL, (writer) => writeCreateTTLRequest(writer, ttlNode));
  expect([create('/a'), create('/a')]).toEqual([Ok, ErrorCode.NodeExists]);
  for (const path of ['/a', '/ttl']) {
    client.call(OpCode.delete, (writer) => writeDeleteRequest(writer, { path, version: -1 }));
  }
  client.call(OpCode.exists, (writer) => writeReadRequest(writer, { path: '/a', watch: false }));
  expect(testServer.server.counters).toMatchObject({
    op_count_create_session: 1,
    op_count_create: 2,
    op_count_delete: 2,
    op_count_exists: 1,
    op_count_total: 6,
    ttl_node_created_count: 1,
    ttl_node_deleted_count: 1,
  });
});

test('shedding closes about the requested share of the connections', () => {
  const testServer = new TestServer({ maxClientCnxns: 0 });
  for (let count = 0; count < 200; count++) testServer.dial();
  testServer.until(() => testServer.factory.cnxns.size === 200);
  const shedCount = testServer.factory.shedConnections(0.25);
  expect(Math.abs(shedCount - 50)).toBeLessThan(20);
  expect(testServer.factory.cnxns.size).toBe(200 - shedCount);
});
