import { expect, test } from 'tabkeeper/playwright';

test('a write survives the leader', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const zk = await ensemble.connect();
  await zk.create('/greeting', 'hello');

  await ensemble.closeLeader();
  await expect(ensemble).toHaveLeader();
  await expect(ensemble).toHaveZnode('/greeting', 'hello');
  await zk.setData('/greeting', 'hello again');
});
