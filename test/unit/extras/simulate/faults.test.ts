/** Each kind of fault has the effect that docs/simulate.md describes, and the program's helpers behave under them. */

import { expect, test } from 'vitest';
import type {
  ClientContext,
  ClientEvent,
  ProgramContext,
} from '../../../../src/extras/simulate/program.ts';
import { failureOf, passOf } from './helpers.ts';

/** Runs Alice under these faults, and returns what she returns. */
async function alice<T>(
  faults: string,
  client: (client: ClientContext, program: ProgramContext) => Promise<T>,
): Promise<T | undefined> {
  let result: T | undefined;
  await passOf(
    async (program) => {
      [result] = await program.clients(1, (context) => client(context, program));
    },
    { replay: `v1 seed 1; ${faults}` },
  );
  return result;
}

const outcome = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: Error) => error.message.split(/[ :]/)[0] ?? '',
  );

test.each([
  ['lostReply', true],
  ['lostRequest', false],
])(
  'after %s the client gets ConnectionLoss, and the write is applied: %s',
  async (kind, isApplied) => {
    const result = await alice(`${kind} Alice create#1`, async ({ zk }) => [
      await outcome(zk.create('/a')),
      (await zk.exists('/a')) !== null,
    ]);
    expect(result).toEqual(['ConnectionLoss', isApplied]);
  },
);

test('a client that is cut off sees the disconnection before the ensemble expires its session', async () => {
  const seen = await alice(
    'expire Alice exists#1 for 20000ms',
    async ({ zk, sleep }, { isExpired }) => {
      const states: unknown[] = [];
      zk.on('state', (state) => states.push([state, isExpired(zk)]));
      await zk.exists('/');
      await sleep(25_000);
      return [...states];
    },
  );
  expect(seen).toEqual([
    ['disconnected', false],
    ['expired', true],
  ]);
});

test('a client function starts again with a new session when it rejects with SessionExpired', async () => {
  const sessions: bigint[] = [];
  await alice('expire Alice exists#1 for 20000ms', async ({ zk, sleep }) => {
    sessions.push(zk.sessionId);
    await zk.exists('/');
    await sleep(25_000);
    await zk.exists('/').catch((cause: unknown) => {
      throw new Error('the lock is lost', { cause });
    });
  });
  expect(new Set(sessions).size).toBe(2);
});

test('a session from connect() is subject to faults too', async () => {
  const result = await alice('lostReply Alice create#1', async ({ zk, connect }) => {
    const other = await connect();
    return [other.sessionId === zk.sessionId, await outcome(other.create('/a'))];
  });
  expect(result).toEqual([false, 'ConnectionLoss']);
});

test("a pause stops the client's timers, and it wakes up unaware of its expiry", async () => {
  const result = await alice('pause Alice exists#1 for 20000ms', async ({ zk }, { isExpired }) => {
    let hasFired = false;
    setTimeout(() => (hasFired = true), 1_000);
    await zk.exists('/');
    return [hasFired, zk.state, isExpired(zk), performance.now() > 20_000];
  });
  expect(result).toEqual([false, 'connected', true, true]);
});

test.each(['crashLeader Alice create#1 for 5000ms', 'partition Alice create#1 for 15000ms'])(
  '%s fails the request, and admin() still works',
  async (fault) => {
    const result = await alice(fault, async ({ zk }, { admin }) => [
      await outcome(zk.create('/a')),
      await admin((reliable) => reliable.create('/b')),
    ]);
    expect(result).toEqual(['ConnectionLoss', '/b']);
  },
);

test('after stopFaults() the clients are connected, and later faults are dropped', async () => {
  const { message, schedule } = await failureOf(
    ({ clients, stopFaults, assert }) =>
      clients(1, async ({ zk }) => {
        await zk.exists('/');
        await stopFaults();
        const { state } = zk;
        assert(false, `${state}, ${await outcome(zk.create('/a'))}`);
      }),
    { replay: 'v1 seed 1; disconnect Alice exists#1 for 3000ms; lostReply Alice create#1' },
  );
  expect(message).toBe('Assertion failed: connected, ok');
  expect(schedule.faults).toMatchObject([{ kind: 'disconnect' }]);
});

test("observe() reports each client's requests and watch events", async () => {
  const events: ClientEvent[] = [];
  await passOf(async ({ clients, observe }) => {
    observe((event) => events.push(event));
    await Promise.all([
      clients(['reader'], ({ zk }) => new Promise((resolve) => void zk.exists('/a', resolve))),
      clients(['writer'], ({ zk, sleep }) => sleep(100).then(() => zk.create('/a'))),
    ]);
  });
  expect(
    events.filter(({ client, type }) => client === 'reader' && type !== 'state'),
  ).toMatchObject([
    { type: 'started' },
    { type: 'request', method: 'exists', path: '/a', watch: true },
    { type: 'reply', error: null },
    { type: 'watch', name: 'NodeCreated', path: '/a' },
    { type: 'finished' },
  ]);
});

test("a client's ephemeral znodes are deleted when its function returns", async () => {
  await passOf(
    async ({ clients, admin, CreateMode }) => {
      await clients(1, ({ zk }) => zk.create('/a', null, { mode: CreateMode.EPHEMERAL }));
      expect(await admin((zk) => zk.exists('/a'))).toBeNull();
    },
    { runs: 1, servers: 5 },
  );
});
