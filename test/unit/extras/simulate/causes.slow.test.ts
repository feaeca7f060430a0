/** An account names the cause: the lagging server, the blocking znode, or the session. */

import { expect, test } from 'vitest';
import { nullOn } from '../../../../src/core/wire/errorCodes.ts';
import { retry } from '../../../../src/client/recipes/recipes.ts';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import type { Failure } from '../../../../src/extras/simulate/results.ts';
import { sampleSize } from '../../seed.ts';
import { codeAt, failureOf, passOf } from './helpers.ts';

const textOf = ({ account }: Failure): string => account.map(({ text }) => text).join('\n');

const handOver =
  (syncs: boolean): Program =>
  async ({ admin, clients, assert }) => {
    await admin((zk) => zk.create('/config', 'old'));
    let notify = (): void => {};
    const written = new Promise<void>((resolve) => (notify = resolve));
    await clients(2, async ({ zk, index }) => {
      if (index === 0) return retry(() => zk.setData('/config', 'new')).then(notify);
      await written;
      const { stat } = await retry(async () => {
        if (syncs) await zk.sync();
        return zk.getData('/config');
      });
      assert(stat.version > 0, 'stale');
    });
  };

test.each(Array.from({ length: sampleSize(4, 50) }, (_, index) => index + 1))(
  "a read that misses another client's write is found by the default runs, with seed %i",
  async (seed) => {
    const failure = await failureOf(handOver(false), { seed });
    expect(textOf(failure)).toContain('Bob reads `"old"`');
  },
);

test('a stale read names its server, and sync prevents it', async () => {
  const failure = await failureOf(handOver(false), { faults: ['lag'] });
  expect(textOf(failure)).toMatch(/Bob reads .* The reply is from server \d, which lags/);
  await passOf(handOver(true), { replay: failure.replay });
});

const queue =
  (abandonsFirst: boolean): Program =>
  async ({ admin, clients, CreateMode }) => {
    await admin((zk) => zk.create('/lock'));
    await clients(1, async ({ zk, sleep }) => {
      const join = () => zk.create('/lock/n-', '', { mode: CreateMode.EPHEMERAL_SEQUENTIAL });
      if (abandonsFirst) await join();
      for (;;) {
        const mine = await join();
        await zk.getChildren('/lock');
        await sleep(3_000);
        await zk.delete(mine);
      }
    });
  };

test('the abandoned znode at the head of a queue is named, with the line that created it', async () => {
  const { account } = await failureOf(queue(true), { timeLimitMs: 20_000 });
  expect(account.at(-2)?.text).toMatch(
    /^`\/lock\/n-0000000000` blocks the queue.* Alice created it/,
  );
  expect(codeAt(account.at(-2)?.source)).toContain('zk.create');
});

test('no znode is blamed in a queue that moves', async () => {
  expect(textOf(await failureOf(queue(false), { timeLimitMs: 20_000 }))).not.toContain('blocks');
});

test.each([
  ['polls', /`\/lock` has existed for .* Alice \(session 1\) created it/],
  ['watches', /Alice \(session 2\) waits for `\/lock`, which belongs to Alice \(session 1\)/],
])('a client that %s a znode of its other session is told which', async (how, expected) => {
  const program: Program = ({ clients, CreateMode, ErrorCode }) =>
    clients(1, async ({ zk, connect, sleep }) => {
      await zk.create('/lock', '', { mode: CreateMode.EPHEMERAL });
      const second = await connect();
      while ((await second.create('/lock').catch(nullOn(ErrorCode.NodeExists))) === null) {
        if (how === 'polls') await sleep(5_000);
        else await new Promise((resolve) => void second.exists('/lock', resolve));
      }
    });
  expect(textOf(await failureOf(program, { timeLimitMs: 90_000 }))).toMatch(expected);
});
