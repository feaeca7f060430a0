/** Clients whose connection closes while their requests are queued. */

import { expect } from 'vitest';
import { ServerCounts } from '../../../../sim/serverCounts.ts';
import { outcomeOf, running } from './scene.ts';
import { trap } from './trap.ts';

trap(
  'a read that waits behind a write sets no watch once its connection has closed',
  ['a watch is set for a closed connection'],
  async () => {
    const { ensemble } = await running({
      seed: 1,
      participantCount: 3,
      config: { fourLetterWordWhitelist: ['mntr'] },
    });
    const { simulation } = ensemble;
    const client = await ensemble.connect(1);
    // The write needs this long to reach the leader, and the connection closes meanwhile.
    simulation.network.setLatency('server-1', 'server-3', [50, 50]);
    const requests = [client.create('/written', new Uint8Array(0)), client.exists('/other', true)];
    const outcomes = Promise.all(requests.map(outcomeOf));
    await simulation.sleep(10);
    client.disconnect();
    expect(await simulation.settle(outcomes)).toEqual(['unknown', 'unknown']);

    const counts = new ServerCounts(ensemble);
    await simulation.until(() => counts.areRight(ensemble.sids, 1), 10_000);
    expect(counts.areRight(ensemble.sids, 1), counts.wrong).toBe(true);
  },
);
