import { expect, test } from 'tabkeeper/playwright';

test('a server catches up from a snapshot', async ({ openEnsemble }) => {
  const settings = { forceSnapshotSync: true };
  const ensemble = await openEnsemble({ servers: 3, ui: false, settings });
  await ensemble.kill(1);
  const zk = await ensemble.connect({ server: await ensemble.leader() });
  await zk.create('/missed');

  await ensemble.clearEvents();
  await ensemble.restart(1);
  await ensemble.waitForEvent('zab.syncChosen', { learner: 1, sync: 'SNAP' });
  await ensemble.waitForEvent('storage.snapshotInstalled', { server: 1 });
  await expect(ensemble.tab(1)).toHaveZnode('/missed');
});
