import { describe, expect, it } from 'vitest';
import { MultiError, Op } from '../../../src/client/zooKeeper.ts';
import { readCreateTTLRequest } from '../../../src/core/wire/clientRequests.ts';
import { writeCreate2Response, writePathResponse } from '../../../src/core/wire/clientResponses.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { readMultiRequest, writeMultiResponse } from '../../../src/core/wire/multiRecords.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { fakeWorld } from './fakeServer.ts';
import { someStat } from './someStat.ts';

describe('multi', () => {
  it('sends all operations in one request and returns their results', async () => {
    const { server, zk, connected, simulation } = fakeWorld({ chroot: '/app' });
    await connected();
    server.onRequest = ({ xid, body }, connection) => {
      expect(readMultiRequest(body)).toEqual([
        {
          type: OpCode.create,
          path: '/app/a',
          data: new TextEncoder().encode('1'),
          acl: OPEN_ACL_UNSAFE,
          flags: 2,
        },
        { type: OpCode.setData, path: '/app/b', data: null, version: 3 },
        { type: OpCode.check, path: '/app', version: 4 },
        { type: OpCode.delete, path: '/app/c', version: -1 },
      ]);
      connection.reply(xid, 0, (writer) =>
        writeMultiResponse(writer, [
          { type: OpCode.create, path: '/app/a0000000001' },
          { type: OpCode.setData, stat: someStat },
          { type: OpCode.check },
          { type: OpCode.delete },
        ]),
      );
    };
    const transaction = zk
      .transaction()
      .create('/a', '1', { mode: CreateMode.PERSISTENT_SEQUENTIAL })
      .setData('/b', null, 3)
      .check('/', 4)
      .delete('/c');
    expect(await simulation.settle(transaction.commit())).toEqual([
      { type: OpCode.create, path: '/a0000000001' },
      { type: OpCode.setData, stat: someStat },
      { type: OpCode.check },
      { type: OpCode.delete },
    ]);
  });

  it('rejects with the error of the operation that failed', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    const results = [
      { type: OpCode.error, err: 0 },
      { type: OpCode.error, err: ErrorCode.BadVersion },
      { type: OpCode.error, err: ErrorCode.RuntimeInconsistency },
    ] as const;
    server.onRequest = ({ xid }, connection) =>
      connection.reply(xid, 0, (writer) => writeMultiResponse(writer, results));
    const failed = zk.multi([Op.delete('/a'), Op.check('/b', 1), Op.create('/c')]);
    const error = await simulation.settle(failed.catch((reason: unknown) => reason));
    expect(error).toBeInstanceOf(MultiError);
    expect(error).toMatchObject({ code: ErrorCode.BadVersion, path: '/b', results });
    expect(String(error)).toContain('BadVersion for /b: the version does not match');
  });
});

describe('create', () => {
  it('uses the request type that its mode needs', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = ({ xid, type }, connection) =>
      connection.reply(xid, 0, (writer) => {
        if (type === OpCode.create) writePathResponse(writer, { path: '/n' });
        else writeCreate2Response(writer, { path: '/n', stat: someStat });
      });
    const kinds = [
      { mode: CreateMode.EPHEMERAL },
      { mode: CreateMode.CONTAINER },
      { mode: CreateMode.PERSISTENT_WITH_TTL, ttlMs: 500 },
    ];
    for (const kind of kinds) {
      expect(await simulation.settle(zk.create('/n', 'x', kind))).toBe('/n');
    }
    expect(await simulation.settle(zk.create2('/n'))).toEqual({ path: '/n', stat: someStat });
    expect(server.requests.map(({ type }) => type)).toEqual([
      OpCode.create,
      OpCode.createContainer,
      OpCode.createTTL,
      OpCode.create2,
    ]);
    const withTTL = server.requests[2];
    if (withTTL === undefined) throw new Error('no request');
    expect(readCreateTTLRequest(withTTL.body)).toMatchObject({ flags: 5, ttl: 500n });
  });
});

describe('the options of a create', () => {
  it('select a mode with a TTL when they name a TTL', () => {
    expect(Op.create('/n', null, { ttlMs: 500 })).toMatchObject({ flags: 5, ttl: 500n });
    const sequential = { mode: CreateMode.PERSISTENT_SEQUENTIAL, ttlMs: 500 };
    expect(Op.create('/n', null, sequential)).toMatchObject({ flags: 6, ttl: 500n });
    const plain = Op.create('/n', null, { mode: CreateMode.PERSISTENT, ttlMs: 0 });
    expect(plain).toMatchObject({ type: OpCode.create, flags: 0 });
  });

  it('ignore a TTL for ephemeral nodes and containers', () => {
    for (const mode of [CreateMode.EPHEMERAL, CreateMode.CONTAINER]) {
      const op = Op.create('/n', null, { mode, ttlMs: 500 });
      expect(op).toMatchObject({ flags: mode });
      expect(op).not.toHaveProperty('ttl');
    }
  });

  const refused: [why: string, options: object, message: string][] = [
    ['a TTL that is missing', { mode: 5 }, 'ttlMs is missing'],
    ['a TTL of nothing', { ttlMs: 0 }, 'ttlMs is 0; it takes whole milliseconds from 1 to 1099511'],
    ['half a millisecond', { ttlMs: 1.5 }, 'ttlMs is 1.5'],
    ['a TTL too long', { ttlMs: 2 ** 40 }, 'ttlMs is 1099511627776'],
    ['an invalid mode', { mode: 7 }, '7 is not a valid mode; CreateMode has PERSISTENT, EPHEMERAL'],
    ['a mode by its name', { mode: 'EPHEMERAL' }, 'as a string; use CreateMode.EPHEMERAL'],
    ['an ephemeral node without its mode', { ephemeral: true }, 'create has no option "ephemeral"'],
    ['a list in their place', OPEN_ACL_UNSAFE, 'must be an object, such as { mode, acl, ttlMs }'],
  ];
  for (const [why, options, message] of refused) {
    it(`are refused for ${why}`, async () => {
      const { zk } = fakeWorld();
      for (const created of [zk.create('/n', 'x', options), zk.create2('/n', 'x', options)]) {
        await expect(created).rejects.toMatchObject({ code: ErrorCode.BadArguments, path: '/n' });
        await expect(created).rejects.toThrow(message);
      }
    });
  }
});

describe('a caller without TypeScript', () => {
  it('learns which operations multi accepts', async () => {
    const { zk } = fakeWorld();
    const wrong = [{ op: 'create', path: '/a' }, [{ op: 'create', path: '/a' }], ['/a'], undefined];
    for (const ops of wrong) {
      const failed = zk.multi(ops as unknown as Parameters<typeof zk.multi>[0]);
      await expect(failed).rejects.toThrow("a list of operations: [Op.create('/a', 'text'), Op.");
    }
  });

  it('may pass operations as plain objects, with text for data', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = ({ xid, body }, connection) => {
      expect(readMultiRequest(body)).toMatchObject([{ data: new TextEncoder().encode('x') }]);
      connection.reply(xid, 0, (writer) =>
        writeMultiResponse(writer, [{ type: OpCode.setData, stat: someStat }]),
      );
    };
    const op: object = { type: OpCode.setData, path: '/a', data: 'x', version: -1 };
    const ops = [op] as Parameters<typeof zk.multi>[0];
    expect(await simulation.settle(zk.multi(ops))).toHaveLength(1);
  });

  it.each([
    ['path', { type: OpCode.delete }, 'BadArguments: delete in a multi needs path: text such as'],
    [
      'data',
      { type: OpCode.setData, path: '/a' },
      'BadArguments for /a: setData in a multi needs data',
    ],
    [
      'data',
      { type: OpCode.create, path: '/a', acl: [] },
      'create in a multi needs data: text, a U',
    ],
    ['acl', { type: OpCode.create, path: '/a', data: null }, 'create in a multi needs acl: a list'],
    [
      'ttl',
      { type: OpCode.createTTL, path: '/a', data: null, acl: OPEN_ACL_UNSAFE, flags: 5 },
      'createTTL in a multi needs ttl: whole milliseconds',
    ],
    [
      'version',
      { type: OpCode.check, path: '/a', version: 'new' },
      'needs version: a whole number',
    ],
    [
      'id of an acl',
      { type: OpCode.create, path: '/a', data: null, acl: [{ perms: 31 }] },
      'needs acl: a list such as OPEN_ACL_UNSAFE',
    ],
  ])('learns which field a plain operation lacks: the %s', async (_, op: object, message) => {
    const { zk } = fakeWorld();
    const failed = zk.multi([op] as Parameters<typeof zk.multi>[0]);
    await expect(failed).rejects.toMatchObject({ code: ErrorCode.BadArguments });
    await expect(failed).rejects.toThrow(message);
  });

  it('may leave out versions and flags: any version fits, and the node is persistent', async () => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = ({ xid, body }, connection) => {
      expect(readMultiRequest(body)).toMatchObject([
        { version: -1 },
        { version: -1 },
        { version: -1 },
        { flags: CreateMode.PERSISTENT },
      ]);
      connection.reply(xid, 0, (writer) => writeMultiResponse(writer, []));
    };
    const ops: object = [
      { type: OpCode.delete, path: '/a' },
      { type: OpCode.check, path: '/b' },
      { type: OpCode.setData, path: '/c', data: null },
      { type: OpCode.create, path: '/d', data: null, acl: OPEN_ACL_UNSAFE },
    ];
    await simulation.settle(zk.multi(ops as Parameters<typeof zk.multi>[0]));
    expect(server.requests).toHaveLength(1);
  });

  it('learns which events exist', () => {
    const on = fakeWorld().zk.on.bind(null) as (name: string, listener: () => void) => void;
    expect(() => on('connected', () => {})).toThrow('no event "connected", only "state", "w');
  });

  it('learns which types data and paths may have', async () => {
    const { zk } = fakeWorld();
    const wrong = (value: unknown): string => value as string;
    await expect(zk.setData('/a', wrong(5))).rejects.toThrow('text, a Uint8Array or null, not 5');
    await expect(zk.setData('/a', wrong(undefined))).rejects.toThrow('not undefined');
    await expect(zk.create('/a', wrong({ text: 1 }))).rejects.toThrow('of type Object');
    await expect(zk.getData(wrong(undefined))).rejects.toThrow('a path must be a string');
  });
});
