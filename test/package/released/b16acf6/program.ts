/** A program written against release b16acf6, with what that release added to `tabkeeper/testing`. Do not adapt it. */

import assert from 'node:assert/strict';
import { ErrorCode } from 'tabkeeper/client';
import { Ensemble, type EventFilter, type FailpointStep } from 'tabkeeper/testing';

export async function run(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 500, topics: ['txn'] });
  try {
    const leader = await ensemble.leader();
    const zk = await ensemble.connect({ server: leader });
    const step: FailpointStep = 'beforeCommit';
    const failpoint = await ensemble.failpoint(leader, step);
    ensemble.clearEvents();
    await assert.rejects(zk.create('/order'), { code: ErrorCode.ConnectionLoss });
    await failpoint.reached();
    assert.equal(ensemble.status(leader).running, false);
    await ensemble.waitForQuorum();

    const filter: EventFilter<'zab.synchronizing'> = { server: leader };
    assert.deepEqual(ensemble.events('zab.synchronizing', filter), []);
    await ensemble.restart(leader);
    const event = await ensemble.waitForEvent('zab.synchronizing', filter);
    assert.ok((await ensemble.followers()).length > 0);
    assert.equal(typeof event.zxid, 'bigint');
    assert.notEqual(event.leader, leader);
    assert.notEqual(await (await ensemble.connect()).exists('/order'), null);
  } finally {
    await ensemble.close();
  }
}
