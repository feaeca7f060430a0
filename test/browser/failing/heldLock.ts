/** Fails on purpose, for `failedTest.spec.ts`: it times out while it waits for a lock. */

import { withLock } from '../../../src/client/recipes/recipes.ts';
import { CreateMode } from '../../../src/platform/node/client.ts';
import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

const LOCK_WAIT_MS = 3_000;

test('two clients hold one lock', async ({ openEnsemble }) => {
  const startMs = Date.now();
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  const [waiter, holder] = await Promise.all([
    ensemble.connect(),
    ensemble.connect({ name: 'billing' }),
  ]);
  await ensemble
    .tab(1)
    .evaluate(
      (mode) => globalThis.tabkeeper?.client.create('/page', '', { mode }),
      CreateMode.EPHEMERAL,
    );
  await withLock(holder, '/lock', async () => {
    await expect(waiter.getData('/missing')).rejects.toThrow('NoNode');
    await expect(waiter.create('/lock')).rejects.toThrow('NodeExists');
    await expect(waiter.delete('/lock')).rejects.toThrow('NotEmpty');
    const waiting = withLock(waiter, '/lock', () => {});
    await expect.poll(async () => (await holder.getChildren('/lock')).children).toHaveLength(2);
    test.setTimeout(Date.now() - startMs + LOCK_WAIT_MS);
    await waiting;
  });
});
