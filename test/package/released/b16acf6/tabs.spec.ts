/** A test written against release b16acf6, with what that release added to `tabkeeper/playwright`. Do not adapt it. */

import { type EnsembleEvent, expect, type Failpoint, test } from 'tabkeeper/playwright';

test.describe.configure({ timeout: 180_000 });

test('a failpoint, events and settings', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({
    autoHeal: false,
    tickTimeMs: 1_000,
    settings: { syncLimit: 20, forceSnapshotSync: true },
    topics: ['packet'],
  });
  const leader = ensemble.id(await ensemble.leader());
  const zk = await ensemble.connect({ server: leader });
  await (await ensemble.failpoint(leader, 'afterProposal')).disarm();
  await ensemble.clearEvents();
  const failpoint: Failpoint = await ensemble.failpoint(leader, 'beforeCommit');
  await expect(zk.create('/order', 'one')).rejects.toThrow();
  await failpoint.reached();
  await expect(ensemble).toHaveRole(leader, 'down');
  const established: EnsembleEvent<'zab.established'> = await ensemble.waitForEvent(
    'zab.established',
    (event) => event.server !== leader,
  );
  expect(established.supporters).not.toContain(leader);
  await expect(ensemble).toHaveZnode('/order', 'one');
  expect(await ensemble.events('packet.sent', { server: leader, packet: 'PROPOSAL' })).not.toEqual(
    [],
  );

  await ensemble.restart(leader);
  const { sync } = await ensemble.waitForEvent('zab.syncChosen', { learner: leader });
  expect(sync).toBe('SNAP');
});
