import { expect, test, vi } from 'vitest';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { KeeperError } from '../../../../src/core/wire/errorCodes.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

/**
 * The leader runs out of zxids, rejects the write and steps down. Replying to a later SYNC from the same client would
 * put its replies out of order.
 */
test('a leader that runs out of zxids rejects a write and does not reply to a later SYNC', async () => {
  const ensemble = new ScriptedEnsemble({
    seed: 1,
    participantCount: 3,
    config: { initialZxidCounter: 0xffff_fff0n },
  });
  ensemble.startAll();
  await ensemble.untilServing();
  const leader = await ensemble.untilQuorum();
  const follower = ensemble.sids.find((sid) => sid !== leader) ?? leader;
  const client = await ensemble.connect(follower);
  // The client throws on an out-of-order reply.
  const outcomes: string[] = [];
  const reported = (what: string) =>
    [
      () => void outcomes.push(`${what} done`),
      (error: unknown) => {
        if (!(error instanceof KeeperError)) throw error;
        outcomes.push(`${what} unknown`);
      },
    ] as const;
  for (let index = 0; outcomes.at(-1) !== 'sync unknown'; index++) {
    const write = client.create(`/n${index}`, new Uint8Array(3)).then(...reported('write'));
    const sync = client.sync('/').then(...reported('sync'));
    await ensemble.simulation.settle(Promise.all([write, sync]));
  }
  expect(outcomes.slice(-4)).toEqual(['write done', 'sync done', 'write unknown', 'sync unknown']);
  await ensemble.untilServing(...ensemble.sids);
  await ensemble.checkTreesEqual();
});
