/** A program that goes wrong in an unplanned way gets a message that names the cause. */

import { readFile } from 'node:fs/promises';
import { setTimeout as realDelay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { ClientContext, Program } from '../../../../src/extras/simulate/program.ts';
import { codeAt, failureOf, passOf } from './helpers.ts';

const asClient =
  (client: (context: ClientContext) => unknown): Program =>
  ({ clients }) =>
    clients(1, client);

const boom = (): never => {
  throw new Error('boom');
};
const never = (): Promise<never> => new Promise(() => {});

test.each<[string, string, (context: ClientContext) => unknown]>([
  ['error', 'Uncaught error in Alice: NoNode for /a', ({ zk }) => zk.getData('/a')],
  ['error', 'Uncaught error in Alice: ConnectionLoss', ({ zk }) => zk.exists('/')],
  [
    'error',
    'A watcher or listener of Alice threw an error: Error: boom',
    async ({ zk }) => {
      await zk.exists('/a', boom);
      await zk.create('/a');
    },
  ],
  ['error', 'A timer of Alice threw an error: Error: boom', () => (setTimeout(boom, 5), never())],
  [
    'error',
    'Unhandled promise rejection: NoNode for /a',
    ({ zk }) => (void zk.delete('/a'), never()),
  ],
  ['error', 'Unhandled promise rejection: Error: boom', () => void Promise.resolve().then(boom)],
  [
    'error',
    'An event listener threw an error: Error: boom',
    ({ sleep }) => {
      AbortSignal.timeout(5).addEventListener('abort', boom);
      return sleep(100);
    },
  ],
  ['error', 'the argument of sleep() must be a number', ({ sleep }) => sleep(Number.NaN)],
  [
    'error',
    'assert() was given a promise',
    ({ zk, assert }) => assert(zk.exists('/nothing'), 'missing'),
  ],
  [
    'error',
    'assert() was given a promise',
    ({ assert }) => Promise.allSettled([(async () => assert(Promise.resolve(true)))()]),
  ],
  ['assertion', 'Assertion failed: expected 1 to be 2', () => expect(1).toBe(2)],
  [
    'assertion',
    'Assertion failed: caught',
    ({ assert }) => Promise.allSettled([Promise.resolve().then(() => assert(false, 'caught'))]),
  ],
  ['deadlock', 'Deadlock: Alice waits forever', never],
  [
    'timeout',
    'did not finish within 600 s of virtual time',
    () => (setInterval(() => {}, 1_000), never()),
  ],
  [
    'spin',
    'Alice keeps retrying exists /, which fails at once with SessionExpired',
    async ({ zk }) => {
      await zk.close();
      for (;;) await Promise.allSettled([zk.exists('/')]);
    },
  ],
  [
    'spin',
    'Alice never lets any time pass',
    async ({ sleep }) => {
      for (;;) await sleep(0);
    },
  ],
  [
    'spin',
    'more than 20,000 calls',
    async ({ sleep }) => {
      for (;;) await sleep(1);
    },
  ],
  [
    'spin',
    'keeps reading the clock',
    () => {
      for (const endMs = Date.now() + 10; Date.now() < endMs;);
    },
  ],
  ['io', 'real I/O (the file system)', () => readFile('package.json')],
  ['io', 'real I/O (a timer from node:timers', () => realDelay(300)],
  ['io', 'real I/O (fetch)', () => fetch('data:,')],
])('%s: %s', async (kind, message, client) => {
  const failure = await failureOf(asClient(client));
  expect(failure).toMatchObject({ kind, message: expect.stringContaining(message) });
});

test('an uncaught ZooKeeper error and real I/O point to their lines', async () => {
  const lastLine = async (client: (context: ClientContext) => unknown) =>
    codeAt((await failureOf(asClient(client))).account.at(-1)?.source);
  expect(await lastLine(({ zk }) => zk.delete('/missing'))).toContain("zk.delete('/missing')");
  expect(await lastLine(() => readFile('LICENSE'))).toContain("readFile('LICENSE')");
});

test('waiting for I/O that started before the run is not a deadlock', async () => {
  let ready: Promise<void> = never();
  const onProgress = (): void => void (ready = realDelay(30));
  const failure = await failureOf(
    asClient(() => ready),
    { onProgress },
  );
  expect(failure.kind).toBe('io');
});

test('state that survives from run to run is reported as such, not blamed on a fault', async () => {
  let count = 0;
  const failure = await failureOf(async ({ clients, assert }) => {
    await clients(1, ({ sleep }) => sleep(1));
    assert(++count === 1);
  });
  expect(failure).toMatchObject({ kind: 'nondeterministic', schedule: { faults: [] } });
});

test('a client that only waits for its watch hangs when its session expires', async () => {
  const { account } = await failureOf(
    async ({ clients, admin, sleep }) => {
      const waiting = clients(
        1,
        ({ zk }) => new Promise((resolve) => void zk.exists('/go', resolve)),
      );
      await sleep(1_000);
      await admin((zk) => zk.create('/go'));
      await waiting;
    },
    { faults: ['expire'] },
  );
  expect(account.at(-1)?.text).toBe(
    'Alice waits for a watch on `/go`, which ended with the session.',
  );
});

test('background work of a client that has returned does not fail the run', async () => {
  const { runs } = await passOf(async ({ clients, sleep }) => {
    await clients(1, ({ zk }) => void setTimeout(() => void zk.exists('/'), 100));
    await sleep(200);
  });
  expect(runs).toBe(1);
});

test('a deadlock stays a deadlock if the program prints', async () => {
  const failure = await failureOf(() => {
    process.stdout.write(' ');
    return never();
  });
  expect(failure.kind).toBe('deadlock');
});

test.each<[string, Program]>([
  ['at once', ({ clients }) => void clients(2, boom)],
  [
    'after a check',
    async ({ clients, admin, sleep }) => {
      await sleep(10);
      // Only the program's own sleep counts.
      void clients(2, () => sleep(0).then(never));
      await admin((zk) => zk.create('/a'));
    },
  ],
  [
    'with a sleep that it does not await either',
    ({ clients, sleep }) => void [clients(2, never), sleep(100)],
  ],
])('a program that forgets to await clients() and returns %s fails', async (_, program) => {
  const { message, account } = await failureOf(program, { runs: 1 });
  expect(message).toContain('while Alice and Bob were still running. Is an await missing');
  expect(codeAt(account.at(-1)?.source)).toContain('clients(2, ');
});

test.each(['sleep', 'stopFaults'] as const)(
  'a program may leave its clients running after %s',
  async (wait) => {
    await passOf(async (context) => {
      await new Promise<void>((ready) => void context.clients(1, () => (ready(), never())));
      await context[wait](10);
    });
  },
);
