import { expect, test } from 'tabkeeper/playwright';

test('a follower that acknowledges NEWLEADER has the history on disk', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  await ensemble.closeTab(1);
  const zk = await ensemble.connect({ server: await ensemble.leader() });
  await zk.create('/missed');

  const failpoint = await ensemble.failpoint(1, 'afterNewLeaderAck'); // for its next start
  await ensemble.restart(1);
  await failpoint.reached();

  // Alone, server 1 has only its disk.
  for (const server of [2, 3]) await ensemble.kill(server);
  await ensemble.clearEvents();
  await ensemble.restart(1);
  const { zxid } = await ensemble.waitForEvent('storage.loaded', { server: 1 });
  expect(zxid).toBeGreaterThanOrEqual(zk.lastZxid);
});
