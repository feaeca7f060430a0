/** The promises of `withLock`, among patient and impatient contenders, and an operator who deletes their znodes. */

import type { ClientContext } from '../../../src/extras/simulate/program.ts';
import { clientsThatStay, leaseChecker, type RecipeProgram, textOf } from './support.ts';

const PATH = '/lock';

export const lockProgram: RecipeProgram = async (context, { withLock, retry }) => {
  const { admin, assert, observe, random, ErrorCode, KeeperError } = context;
  const evicted = new Set<string>();
  const hold = leaseChecker(context, ({ name }) => evicted.has(name));
  const hasOperator = random(0, 2) === 0;

  const woken = new Map<string, Set<string>>();
  observe((event) => {
    // A contender that has left the queue keeps its watch.
    if (event.type !== 'watch' || event.client === 'Dave' || evicted.size > 0) return;
    const names = (woken.get(event.path) ?? new Set()).add(event.client);
    woken.set(event.path, names);
    assert(names.size <= 2, `${event.path} woke more than its owner and the next in line`);
  });

  const allow =
    (...codes: readonly number[]) =>
    (error: unknown): null => {
      if (error instanceof KeeperError && codes.includes(error.code)) return null;
      throw error;
    };

  async function contend({ zk, name, sleep }: ClientContext, signal?: AbortSignal): Promise<void> {
    let phase: 'waiting' | 'working' | 'releasing' = 'waiting';
    const stopListening = zk.on('state', (state) => {
      const isOver = phase === 'releasing' || (phase === 'waiting' && signal?.aborted === true);
      assert(state !== 'connected' || !isOver, `${name} could not return while disconnected`);
    });
    try {
      const result = await withLock(
        zk,
        PATH,
        async (lease) => {
          phase = 'working';
          await hold({ ...lease, name, zk }, () => sleep(200));
          phase = 'releasing';
          return lease;
        },
        { data: name, signal },
      );
      assert(result.signal.aborted, `${name} released the lock, but the signal did not abort`);
    } catch (error) {
      if (signal === undefined || error !== signal.reason) throw error;
    } finally {
      stopListening();
    }
  }

  async function evictOne({ zk, sleep }: ClientContext): Promise<void> {
    await sleep(random(50, 400));
    const listing = await retry(() => zk.getChildren(PATH)).catch(allow(ErrorCode.NoNode));
    const child = listing?.children.toSorted()[0];
    if (child === undefined) return;
    await retry(async () => {
      evicted.add(textOf((await zk.getData(`${PATH}/${child}`)).data));
      await zk.delete(`${PATH}/${child}`);
    }).catch(allow(ErrorCode.NoNode));
  }

  await clientsThatStay(context, ['Alice', 'Bob', 'Carol', 'Dave'], async (client) => {
    const { zk, name, sleep } = client;
    if (name === 'Dave') {
      if (hasOperator) return evictOne(client);
      await sleep(random(0, 10));
      return contend(client, AbortSignal.timeout(random(0, 1) === 0 ? random(0, 5) : 150));
    }
    await sleep(random(0, 10));
    await contend(client);
    // Deletes an empty parent, as the server does with a container. Its numbers then start again at 0.
    await retry(() => zk.delete(PATH)).catch(allow(ErrorCode.NotEmpty, ErrorCode.NoNode));
    if (name !== 'Alice') return;
    await sleep(random(0, 800));
    await contend(client);
  });

  await context.stopFaults();
  const left = await admin((zk) => zk.getChildren(PATH).catch(allow(ErrorCode.NoNode)));
  assert((left?.children.length ?? 0) === 0, `${PATH} still has ${left?.children.join()}`);
};
