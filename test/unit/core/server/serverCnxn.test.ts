import { describe, expect, test } from 'vitest';
import { ServerCnxn } from '../../../../src/core/server/serverCnxn.ts';
import {
  MAX_REQUESTS_BEFORE_YIELD,
  maxWaitingBytes,
  STALLED_READER_MS,
} from '../../../../src/core/server/serverLimits.ts';
import type { ServerWatchedEvent } from '../../../../src/core/tree/watcher.ts';
import { writeCreateRequest, writeReadRequest } from '../../../../src/core/wire/clientRequests.ts';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';
import {
  JUTE_MAX_BUFFER_BYTES,
  JuteReader,
  type JuteWriter,
} from '../../../../src/core/wire/jute.ts';
import { writeMultiRequest } from '../../../../src/core/wire/multiRecords.ts';
import { OpCode, Xid } from '../../../../src/core/wire/opCodes.ts';
import { EventType, KeeperState } from '../../../../src/core/wire/watchTypes.ts';
import { TestServer } from './testServer.ts';

const MAX_WAITING_BYTES = maxWaitingBytes(JUTE_MAX_BUFFER_BYTES);

const create =
  (path: string, data: Uint8Array | null = null) =>
  (writer: JuteWriter): void => {
    writeCreateRequest(writer, { path, data, acl: OPEN_ACL_UNSAFE, flags: 0 });
  };
const read =
  (path: string, watch = false) =>
  (writer: JuteWriter): void => {
    writeReadRequest(writer, { path, watch });
  };
const bytesOf = (...values: number[]): Uint8Array => Uint8Array.from(values);

describe('frames', () => {
  test('can arrive byte by byte', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    for (const byte of client.request(OpCode.exists, read('/'))) {
      client.link.write(bytesOf(byte));
      testServer.sleep(1);
    }
    expect(client.reply().err).toBe(0);
  });

  test('that arrive together are logged in one group and answered in one write, in order', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    const writesBefore = client.link.writesReceivedCount;
    const flushesBefore = testServer.server.summaries.fsynctime.count;
    const requests = Array.from({ length: 50 }, (_, i) =>
      client.request(OpCode.create, create(`/n${i}`)),
    );
    client.link.write(Buffer.concat(requests));
    for (let i = 0; i < 50; i += 1) expect(client.reply().xid).toBe(i + 1);
    expect(testServer.server.summaries.fsynctime.count - flushesBefore).toBe(1);
    expect(client.link.writesReceivedCount - writesBefore).toBe(1);
  });

  test('that arrive by the thousand are answered in order, and let other events run in between', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    const requests = Array.from({ length: 3_000 }, () => client.request(OpCode.exists, read('/')));
    client.link.write(Buffer.concat(requests));
    const { serverStats } = testServer.server;
    const growth = testServer.growthByEvent(
      () => serverStats.packetsReceivedCount,
      () => client.link.frames.length === requests.length,
    );
    expect(Math.max(...growth)).toBe(MAX_REQUESTS_BEFORE_YIELD);
    for (let xid = 1; xid <= requests.length; xid += 1) expect(client.reply().xid).toBe(xid);
  });

  test('that arrived before the connection closed are all processed', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    const [cnxn] = testServer.factory.cnxns;
    if (cnxn === undefined) throw new Error('the client has no connection');
    const requests = Array.from({ length: 1_000 }, (_, i) =>
      client.request(OpCode.create, create(`/n${i}`)),
    );
    cnxn.received(Buffer.concat(requests));
    cnxn.closed({ kind: 'broken', message: 'the link is gone' });
    testServer.until(() => testServer.server.db.tree.getNode('/n999') !== null);
    expect(cnxn.isOpen).toBe(false);
  });

  test.for([
    ['a negative length', bytesOf(0xff, 0xff, 0xff, 0xfe)],
    ['a length over jute.maxbuffer', bytesOf(0, 0x10, 0, 0)],
    ['a frame too short for a header', bytesOf(0, 0, 0, 2, 0, 0)],
    ['an empty frame', bytesOf(0, 0, 0, 0)],
    ['an auth packet that ends early', bytesOf(0, 0, 0, 9, 255, 255, 255, 252, 0, 0, 0, 100, 0)],
  ] as const)('%s closes only that connection', ([, bytes]) => {
    const testServer = new TestServer();
    const [client, other] = [testServer.connect(), testServer.connect()];
    client.link.write(bytes);
    client.link.untilClosed();
    expect(other.call(OpCode.exists, read('/')).err).toBe(0);
    expect(testServer.events).toContainEqual(
      expect.objectContaining({ type: 'closed', reason: 'malformed_frame', by: 'us' }),
    );
  });

  test('a SASL request without a token closes the connection', () => {
    const client = new TestServer().connect();
    client.send(OpCode.sasl, (writer) => writer.buffer(null));
    client.link.untilClosed();
    expect(client.link.frames).toEqual([]);
  });

  test('with a null path get BadArguments or MarshallingError, depending on the operation, as in ZooKeeper', () => {
    const client = new TestServer().connect();
    const nullPath = (writer: JuteWriter): void => {
      writer.string(null);
      writer.buffer(null);
      writer.int(-1);
    };
    expect(client.call(OpCode.setData, nullPath).err).toBe(ErrorCode.BadArguments);
    expect(client.call(OpCode.setACL, nullPath).err).toBe(ErrorCode.BadArguments);
    expect(client.call(OpCode.delete, nullPath).err).toBe(ErrorCode.MarshallingError);
  });

  test('with an unknown authentication scheme get an error before the connection ends', () => {
    const client = new TestServer().connect();
    const packet = (writer: JuteWriter): void => {
      writer.int(0);
      writer.string(null);
      writer.buffer(null);
    };
    expect(client.call(OpCode.auth, packet).err).toBe(ErrorCode.AuthFailed);
    client.link.untilClosed();
  });

  test('with an invalid ConnectRequest close the connection', () => {
    const testServer = new TestServer();
    const link = testServer.dial();
    link.write(bytesOf(0, 0, 0, 4, 0, 0, 0, 0));
    link.untilClosed();
    expect(link.frames).toEqual([]);
  });

  test('with a malformed body get a MarshallingError, and the connection stays open', () => {
    const client = new TestServer().connect();
    const malformedBody = (writer: JuteWriter): void => {
      writer.int(1_000);
    };
    expect(client.call(OpCode.create, malformedBody).err).toBe(ErrorCode.MarshallingError);
    expect(client.call(OpCode.getData, malformedBody).err).toBe(ErrorCode.MarshallingError);
    expect(client.call(OpCode.multi, malformedBody).err).toBe(ErrorCode.MarshallingError);
    expect(client.call(OpCode.exists, read('/')).err).toBe(0);
  });
});

describe('limits', () => {
  test('one host can have at most maxClientCnxns connections', () => {
    const testServer = new TestServer({ maxClientCnxns: 2 });
    const [first] = [testServer.connect(), testServer.connect()];
    const third = testServer.dial();
    third.untilClosed();
    expect(testServer.events).toContainEqual(
      expect.objectContaining({
        type: 'closed',
        reason: 'too_many_connections',
        detail: 'it has 2 connections, and maxClientCnxns allows no more',
      }),
    );
    first.call(OpCode.closeSession);
    first.link.untilClosed();
    expect(testServer.connect().response.timeOut).toBeGreaterThan(0);
    expect(testServer.factory.metrics.counters.connection_rejected).toBe(1);
  });

  test('the server closes a connection without a session after 10 to 20 seconds', () => {
    const testServer = new TestServer();
    const link = testServer.dial();
    testServer.sleep(9_900);
    expect(link.isClosed).toBe(false);
    testServer.until(() => link.isClosed, 10_200);
  });

  test('the server pauses reading at globalOutstandingLimit, and still answers every request', () => {
    const testServer = new TestServer({ server: { globalOutstandingLimit: 5 } });
    const client = testServer.connect();
    testServer.machine.disk.stall();
    const requests = Array.from({ length: 40 }, (_, i) =>
      client.request(OpCode.create, create(`/n${i}`)),
    );
    client.link.write(Buffer.concat(requests));
    testServer.sleep(50);
    expect(testServer.server.requestsInProcess).toBe(7);
    testServer.machine.disk.release();
    for (let i = 0; i < 40; i += 1) expect(client.reply()).toMatchObject({ xid: i + 1, err: 0 });
    expect(testServer.server.requestsInProcess).toBe(0);
  });

  test('requests of a closed connection no longer count as outstanding', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    testServer.machine.disk.stall();
    client.send(OpCode.create, create('/a'));
    client.send(OpCode.create, create('/b'));
    testServer.sleep(20);
    expect(testServer.server.requestsInProcess).toBe(2);
    client.link.connection.destroy();
    testServer.until(() => testServer.factory.cnxns.size === 0);
    expect(testServer.server.requestsInProcess).toBe(0);
    testServer.machine.disk.release();
    testServer.until(() => testServer.server.db.tree.getNode('/b') !== null);
    expect(testServer.server.requestsInProcess).toBe(0);
  });

  test('the server stops reading from a client that does not read its events, and closes it when too many have piled up for a while', () => {
    const testServer = new TestServer();
    const calls: string[] = [];
    let bufferedBytes = 0;
    const cnxn = new ServerCnxn(
      testServer.factory,
      {
        id: 77,
        remoteAddress: '127.0.0.1:9',
        get bufferedBytes() {
          return bufferedBytes;
        },
        write: (bytes) => {
          bufferedBytes += bytes.length;
          return false;
        },
        pause: () => calls.push('pause'),
        resume: () => calls.push('resume'),
        close: () => calls.push('close'),
        destroy: () => calls.push('destroy'),
      },
      '127.0.0.1',
      false,
    );
    const event: ServerWatchedEvent = {
      type: EventType.NodeCreated,
      state: KeeperState.SyncConnected,
      path: `/${'p'.repeat(100_000)}`,
      zxid: zxid(1n),
      acl: null,
    };
    cnxn.process(event);
    expect(calls).toEqual(['pause']);
    cnxn.drained();
    expect(calls).toEqual(['pause', 'resume']);
    for (let bytes = 0; bytes <= MAX_WAITING_BYTES; bytes += event.path.length) cnxn.process(event);
    testServer.sleep(STALLED_READER_MS - 1);
    cnxn.process(event);
    expect(cnxn.isOpen).toBe(true);
    testServer.sleep(1);
    cnxn.process(event);
    expect(cnxn.isOpen).toBe(false);
    expect(calls.at(-1)).toBe('destroy');
  });

  test('a client that reads gets a reply above the limit, and the watch event behind it', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    client.call(OpCode.create, create('/big', new Uint8Array(1_000_000)));
    client.call(OpCode.exists, read('/busy', true));
    const ops = Array.from({ length: 20 }, () => ({
      type: OpCode.getData,
      path: '/big',
      watch: false,
    }));
    client.send(OpCode.multiRead, (writer) => writeMultiRequest(writer, ops));
    testServer.connect().send(OpCode.create, create('/busy'));
    expect(client.reply().body.remaining).toBeGreaterThan(MAX_WAITING_BYTES);
    expect(client.reply().xid).toBe(Xid.NOTIFICATION);
    expect(client.call(OpCode.exists, read('/busy')).err).toBe(ErrorCode.Ok);
  });

  test('large reads behind a write are taken in only as far as their replies fit, and all are answered', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    client.call(OpCode.create, create('/big', new Uint8Array(1_000_000)));
    testServer.machine.disk.stall();
    client.send(OpCode.create, create('/a'));
    for (let count = 0; count < 40; count++) client.send(OpCode.getData, read('/big'));
    testServer.sleep(20);
    expect(testServer.server.requestsInProcess).toBe(1 + Math.ceil(MAX_WAITING_BYTES / 1_000_000));
    testServer.machine.disk.release();
    for (let count = 0; count <= 40; count++) expect(client.reply().err).toBe(ErrorCode.Ok);
  });
});

describe('the client port of a server that is not serving', () => {
  test('closes connections that ask for a session, and answers four-letter words', () => {
    const testServer = new TestServer({ serving: false });
    expect(() => testServer.connect()).toThrow('closed the connection');
    const link = testServer.dial();
    link.write(new TextEncoder().encode('stat'));
    link.untilClosed();
    expect(link.text).toBe('This ZooKeeper instance is not currently serving requests\n');
  });

  test('closes its sessions when the server stops serving', () => {
    const testServer = new TestServer();
    const client = testServer.connect();
    testServer.factory.setServer(null);
    let stopped = false;
    testServer.server.shutdown(() => {
      stopped = true;
    });
    client.link.untilClosed();
    expect(stopped).toBe(true);
  });
});

describe('order', () => {
  test('a client gets the watch event for its own write before the reply', () => {
    const client = new TestServer().connect();
    client.call(OpCode.exists, read('/a', true));
    const event = client.call(OpCode.create, create('/a'));
    expect(event.xid).toBe(-1);
    expect(client.reply()).toMatchObject({ xid: 2, err: 0 });
  });

  test('a read sees the writes sent before it in the same session', () => {
    const client = new TestServer().connect();
    client.link.write(
      Buffer.concat([
        client.request(OpCode.create, create('/a', bytesOf(7))),
        client.request(OpCode.getData, read('/a')),
      ]),
    );
    expect(client.reply().xid).toBe(1);
    const reply = client.reply();
    expect(reply.err).toBe(0);
    expect([...(reply.body.buffer() ?? [])]).toEqual([7]);
  });

  test('zxids in replies never decrease, and an event comes before any reply with its zxid or a later one', () => {
    const testServer = new TestServer();
    const [writer, reader] = [testServer.connect(), testServer.connect()];
    let lastZxid = 0n;
    for (let i = 0; i < 20; i += 1) {
      reader.send(OpCode.exists, read(`/n${i}`, true));
      testServer.sleep(2);
      writer.send(OpCode.create, create(`/n${i}`));
      reader.send(OpCode.exists, read('/'));
      testServer.sleep(5);
      reader.send(OpCode.exists, read(`/n${i}`));
      testServer.sleep(5);
      const frames = reader.link.frames.splice(0).map((bytes) => new JuteReader(bytes));
      const kinds = frames.map((one) => {
        const [xid, replyZxid, err] = [one.int(), one.long(), one.int()];
        if (xid === -1) return 'event';
        expect(replyZxid >= lastZxid).toBe(true);
        lastZxid = replyZxid;
        return err === 0 ? 'ok' : 'missing';
      });
      expect(kinds.indexOf('event')).toBeLessThan(kinds.lastIndexOf('ok'));
      expect(kinds.indexOf('event')).toBeGreaterThan(kinds.indexOf('missing'));
      writer.reply();
    }
  });
});

test.each([
  ['count', 999, 1],
  ['size', 2, 100_000],
])('the %s of a connection’s auth ids is limited', (_, allowedCount, nameLength) => {
  const testServer = new TestServer();
  const [client, other] = [testServer.connect(), testServer.connect()];
  const addAuth = (index: number): number =>
    client.call(OpCode.auth, (writer) => {
      writer.int(0);
      writer.string('digest');
      writer.string(`${'u'.repeat(nameLength)}${index}:pw`);
    }).err;
  for (let index = 0; index < allowedCount; index++) expect(addAuth(index)).toBe(ErrorCode.Ok);
  expect(addAuth(0), 'an id that it already has').toBe(ErrorCode.Ok);
  expect(addAuth(allowedCount)).toBe(ErrorCode.AuthFailed);
  client.link.untilClosed();
  expect(other.call(OpCode.exists, read('/')).err).toBe(ErrorCode.Ok);
});
