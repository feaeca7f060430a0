import { ErrorCode } from 'tabkeeper/client';
import { expect, test } from 'tabkeeper/playwright';

test('a write that a quorum has logged survives without its COMMIT', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const leader = await ensemble.leader();
  const zk = await ensemble.connect({ server: leader });

  const failpoint = await ensemble.failpoint(leader, 'beforeCommit');
  await expect(zk.create('/order')).rejects.toMatchObject({ code: ErrorCode.ConnectionLoss });
  await failpoint.reached();

  // The client got no answer, but the next leader commits the write.
  await expect(ensemble).toHaveZnode('/order');
  await expect(leader).toHaveRole('down');
});
