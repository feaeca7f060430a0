import { ErrorCode } from 'tabkeeper/client';
import { expect, test } from 'tabkeeper/playwright';

test('a leader in the minority cannot commit', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, autoHeal: false });
  const former = await ensemble.leader();
  const minority = await ensemble.connect({ server: former });

  await ensemble.partition([former]);
  await expect(minority.create('/minority')).rejects.toMatchObject({
    code: ErrorCode.ConnectionLoss,
  });
  const majority = await ensemble.connect({ server: await ensemble.leader() });
  await majority.create('/majority');

  await ensemble.heal();
  await expect(former).toHaveRole('follower');
  await expect(ensemble).toHaveZnode('/majority');
  await expect(ensemble).not.toHaveZnode('/minority');
  await expect(ensemble).toBeConsistent();
});
