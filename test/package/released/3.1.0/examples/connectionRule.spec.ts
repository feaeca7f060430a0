import { expect, test } from 'tabkeeper/playwright';

test('only the higher id keeps an election connection that it opens', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  await ensemble.kill(2);
  await expect(ensemble).toHaveLeader();
  await ensemble.clearEvents();
  await ensemble.restart(2);

  // Server 2 dials both. It hangs up on server 3, which dials back.
  const accepted = { port: 'election', direction: 'accepted' } as const;
  await ensemble.waitForEvent('connection.closed', { server: 2, peer: 3, cause: 'lowerSid' });
  await ensemble.waitForEvent('connection.opened', { server: 2, peer: 3, ...accepted });
  await ensemble.waitForEvent('connection.opened', { server: 1, peer: 2, ...accepted });

  await expect(ensemble).toHaveRole(2, 'follower');
  expect(await ensemble.events('connection.closed', { peer: 1, cause: 'lowerSid' })).toEqual([]);
});
