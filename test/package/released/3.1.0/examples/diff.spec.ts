import { expect, test } from 'tabkeeper/playwright';

test('a server that has missed a write gets a DIFF', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  await ensemble.kill(1);
  const zk = await ensemble.connect({ server: await ensemble.leader() });
  await zk.create('/missed');

  await ensemble.clearEvents();
  await ensemble.restart(1);
  const { sync, proposalCount } = await ensemble.waitForEvent('zab.syncChosen', { learner: 1 });
  expect(sync).toBe('DIFF');
  expect(proposalCount).toBeGreaterThan(0);
  await expect(ensemble.tab(1)).toHaveZnode('/missed');
});
