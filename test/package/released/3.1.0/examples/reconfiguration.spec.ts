import { expect, test } from 'tabkeeper/playwright';

test('a new server replaces the leader', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const added = await ensemble.addServer({ observer: true });
  await expect(added).toHaveRole('observer');

  const former = await ensemble.leader();
  await ensemble.promote(added);
  await ensemble.removeServer(former);
  const { servers: voters } = await ensemble.status(added);
  expect(voters).toEqual([1, 2, 3, 4].filter((id) => id !== ensemble.id(former)));
  await expect(ensemble).toBeConsistent();
});
