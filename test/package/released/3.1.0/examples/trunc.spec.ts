import { expect, test } from 'tabkeeper/playwright';

test('a write that only the leader has logged is truncated', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const former = ensemble.id(await ensemble.leader());
  const others = await ensemble.followers();
  const zk = await ensemble.connect({ server: former });

  const failpoint = await ensemble.failpoint(former, 'beforeAck');
  await ensemble.partition([former]);
  await expect(zk.create('/lost')).rejects.toThrow();
  await failpoint.reached();
  // The partition only holds the proposal back. A restart drops it.
  for (const other of others) await ensemble.restart(other);
  await expect(ensemble).toHaveLeader();

  await ensemble.heal(); // also starts the former leader
  await ensemble.waitForEvent('zab.synchronizing', { server: former, sync: 'TRUNC' });
  await expect(ensemble).not.toHaveZnode('/lost');
});
