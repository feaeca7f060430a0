import { expect, test } from 'tabkeeper/playwright';

test('two of three servers are a quorum, and one is not', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  await ensemble.kill(1);
  await expect(ensemble).toHaveQuorum();

  await ensemble.kill(2);
  await expect(ensemble).not.toHaveQuorum();
  await expect(ensemble).toHaveRole(3, 'looking');

  await ensemble.restart(1);
  await expect(ensemble).toHaveQuorum();
});
