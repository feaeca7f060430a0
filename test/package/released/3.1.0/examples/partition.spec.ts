import { ErrorCode } from 'tabkeeper/client';
import { expect, test } from 'tabkeeper/playwright';

test('a leader in the minority cannot commit', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const former = await ensemble.leader();
  const minority = await ensemble.connect({ name: 'minority', server: former });
  const zk = await ensemble.connect({ name: 'majority', sessionTimeoutMs: 30_000 }); // outlasts the failover

  await ensemble.partition([former]);
  await expect(minority.create('/minority')).rejects.toMatchObject({
    code: ErrorCode.ConnectionLoss,
  });
  await expect(former).toHaveRole('looking'); // until then, it accepts clients
  await expect(ensemble).toHaveLeader();
  await zk.create('/majority');

  await ensemble.heal();
  await expect(former).toHaveRole('follower');
  await expect(ensemble).toHaveZnode('/majority');
  await expect(ensemble).not.toHaveZnode('/minority');
  await expect(ensemble).toBeConsistent();
});
