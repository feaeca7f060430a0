import { expect, test } from 'tabkeeper/playwright';

test('writes continue while the leader is frozen', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const former = await ensemble.leader();
  // A client of the frozen server would wait for it, and lose its next write.
  const server = ensemble.id(former) === 1 ? 2 : 1;
  const zk = await ensemble.connect({ server, sessionTimeoutMs: 30_000 });

  await ensemble.freeze(former);
  await expect(ensemble).toHaveLeader();
  await zk.create('/after');

  await ensemble.thaw(former);
  await expect(former).toHaveRole('follower');
  await expect(former).toHaveZnode('/after');
});
