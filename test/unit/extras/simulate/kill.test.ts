/** The opt-in fault that kills a client and starts it again while its old session lives. */

import { expect, test } from 'vitest';
import { joinGroup, retry } from '../../../../src/client/recipes/recipes.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { ErrorCode, nullOn } from '../../../../src/core/wire/errorCodes.ts';
import type { ClientContext, Program } from '../../../../src/extras/simulate/program.ts';
import { failureOf, passOf } from './helpers.ts';

const service =
  (register: (client: ClientContext) => Promise<void>): Program =>
  async ({ clients, admin, assert, sleep, stopFaults }) => {
    void clients(1, register);
    await sleep(1_000);
    await stopFaults();
    assert(await admin((zk) => zk.exists('/service')), 'not registered');
  };

const trustsNodeExists = service(async ({ zk, sleep }) => {
  const create = () => zk.create('/service', '', { mode: CreateMode.EPHEMERAL });
  await retry(create).catch(nullOn(ErrorCode.NodeExists));
  for (;;) await sleep(5_000).then(() => retry(() => zk.exists('/')));
});

test('finds a service that takes NodeExists for its own registration, but only on request', async () => {
  expect((await passOf(trustsNodeExists, { runs: 15 })).faults.kill).toBeUndefined();
  const { account, replay } = await failureOf(trustsNodeExists, {
    faults: ['default', 'kill'],
    runs: 15,
  });
  const text = account.map((step) => step.text).join('\n');
  expect(text).toMatch(
    /^Alice creates `\/service`.\nAlice is killed.*\nAlice \(session 2\) .*NodeExists/,
  );
  expect(text).toContain(
    "Alice's session 1 expires, which deletes `/service`. It belonged to the process that was killed.",
  );
  expect((await failureOf(trustsNodeExists, { replay })).account).toEqual(account);
});

test('joinGroup survives it', async () => {
  const member = service(({ connect }) => joinGroup(connect, '/', 'service'));
  expect((await passOf(member, { faults: ['kill'], runs: 15 })).faults.kill).toBeGreaterThan(5);
});

test('a killed process runs no timer or finally block, and its remote call stays applied', async () => {
  const seen: string[] = [];
  await passOf(
    async ({ clients, observe, remote, sleep }) => {
      const store = remote({ save: () => seen.push('saved') });
      observe(({ type }) => type === 'killed' && seen.push(type));
      await clients(1, async () => {
        setTimeout(() => seen.push('timer'), 10);
        const slept = sleep(20).then(() => seen.push('slept'));
        await store.save().finally(() => seen.push('finally'));
        await slept;
      });
    },
    { replay: 'v1 seed 1; kill Alice remote#1 for 1000ms' },
  );
  expect(seen).toEqual(['saved', 'killed', 'saved', 'finally', 'timer', 'slept']);
});

test('a timer of code that the killed client woke up still fires', async () => {
  const { faults } = await passOf(
    async ({ clients, sleep }) => {
      await new Promise<void>((ready) => void clients(1, ({ zk }) => (ready(), zk.exists('/'))));
      await new Promise((resolve) => setTimeout(resolve, 100));
      await sleep(0);
    },
    { replay: 'v1 seed 1; kill Alice exists#1 for 1000ms' },
  );
  expect(faults.kill).toBe(1);
});
