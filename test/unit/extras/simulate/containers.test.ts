/** A simulated program meets the removal of containers, as it would in production. */

import { expect, test } from 'vitest';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import { failureOf, passOf } from './helpers.ts';

const createsChildAfter =
  (pauseMs: number, isUsed: boolean): Program =>
  ({ admin, sleep, CreateMode }) =>
    admin(async (zk) => {
      await zk.create('/lock', '', { mode: CreateMode.CONTAINER });
      if (isUsed) await zk.delete(await zk.create('/lock/first'));
      await sleep(pauseMs);
      await zk.create('/lock/next');
    });

test('an emptied container is gone after two seconds', async () => {
  expect((await failureOf(createsChildAfter(2_000, true), { runs: 1 })).message).toContain(
    'NoNode',
  );
});

test('an unused container is gone after five minutes', async () => {
  await passOf(createsChildAfter(290_000, false));
  expect((await failureOf(createsChildAfter(302_000, false), { runs: 1 })).message).toContain(
    'NoNode',
  );
});
