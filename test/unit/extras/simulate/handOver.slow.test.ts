/** One client writes, and the others learn of it outside ZooKeeper. Without `sync`, their reads can be stale. */

import { expect, test } from 'vitest';
import type { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { ErrorCode, hasCode } from '../../../../src/core/wire/errorCodes.ts';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import { failureOf, passOf } from './helpers.ts';

const retry = <T>(work: () => Promise<T>): Promise<T> =>
  work().catch((error: unknown) =>
    hasCode(error, ErrorCode.ConnectionLoss) ? retry(work) : Promise.reject(error),
  );
const falseOn = (code: number) => (error: unknown) =>
  hasCode(error, code) ? false : Promise.reject(error);

const READS = {
  exists: async (zk: ZooKeeper) => (await zk.exists('/ready')) !== null,
  getData: (zk: ZooKeeper) => zk.getData('/ready').then(() => true, falseOn(ErrorCode.NoNode)),
  getChildren: async (zk: ZooKeeper) => (await zk.getChildren('/')).children.includes('ready'),
};

interface Variant {
  readonly count: number;
  readonly delayMs: number;
  readonly read: keyof typeof READS;
  /** Null for the first client that connects. */
  readonly writer: string | null;
}

const handOver =
  ({ count, delayMs, read, writer }: Variant, syncs = false): Program =>
  async ({ clients, assert }) => {
    const shared = { writer, isWritten: false };
    await clients(count, async ({ zk, name, sleep }) => {
      if ((shared.writer ??= name) === name) {
        await retry(() => zk.create('/ready', '')).catch(falseOn(ErrorCode.NodeExists));
        shared.isWritten = true;
        return;
      }
      while (!shared.isWritten) await sleep(20);
      await sleep(delayMs);
      const isSeen = await retry(async () => {
        if (syncs) await zk.sync('/');
        return READS[read](zk);
      });
      assert(isSeen, 'stale read');
    });
  };

const FAMILY = [2, 3, 5]
  .flatMap((count) =>
    [0, 20, 500, 2_500].flatMap((delayMs) =>
      (['exists', 'getData', 'getChildren'] as const).flatMap((read) =>
        [null, 'Alice'].map((writer) => ({ count, delayMs, read, writer })),
      ),
    ),
  )
  .map((variant, index) => ({ ...variant, seed: index + 1 }));
const STRIDE = process.env['TEST_FULL'] === '1' ? 1 : 7;

test.for(FAMILY.filter((_, index) => index % STRIDE === 0))(
  'the default search finds %j',
  async (variant) => {
    const failure = await failureOf(handOver(variant), { seed: variant.seed });
    expect(failure.message).toContain('stale read');
  },
);

test('with sync, it finds nothing', async () => {
  const program = handOver({ count: 3, delayMs: 20, read: 'exists', writer: null }, true);
  expect((await passOf(program, {})).runs).toBe(100);
});
