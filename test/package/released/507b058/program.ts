/** A program written against release 507b058, with what that release added to the client and to `tabkeeper/testing`. Do not adapt it. */

import assert from 'node:assert/strict';
import { ErrorCode } from 'tabkeeper/client';
import { Ensemble, type WaitOptions } from 'tabkeeper/testing';

const LONG: WaitOptions = { timeout: 60_000 };
const SHORT: WaitOptions = { timeout: 50 };

export async function run(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 500, timeoutMs: 600_000 });
  try {
    const leader = await ensemble.leader(LONG);
    const { acceptedEpochs = [], epoch } = await ensemble.waitForEvent('zab.epochProposed', {
      server: leader,
    });
    assert.equal(Math.max(...acceptedEpochs.map((accepted) => accepted.epoch)) + 1, epoch);
    assert.ok(acceptedEpochs.some(({ sid }) => sid === leader));

    const zk = await ensemble.connect({ server: leader, sessionTimeoutMs: 30_000 });
    const disconnected = new Promise((resolve) => zk.on('state', resolve));
    const followers = await ensemble.followers(LONG);
    for (const server of [leader, ...followers]) await ensemble.kill(server);
    await disconnected;
    await assert.rejects(zk.connected({ timeout: 50 }), { code: ErrorCode.ConnectionLoss });
    await assert.rejects(ensemble.leader(SHORT));
    await assert.rejects(ensemble.followers(SHORT));
    await assert.rejects(ensemble.waitForQuorum(SHORT));

    for (const server of ensemble.servers) await ensemble.restart(server);
    await ensemble.waitForQuorum(LONG);
    await ensemble.waitForServing(leader, LONG);
    await zk.connected({ timeout: 60_000 });
    await zk.create('/after');
  } finally {
    await ensemble.close();
  }
}
