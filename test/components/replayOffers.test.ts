/** Which replay the button beside the headline offers. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { ZooKeeper } from '../../src/client/zooKeeper.ts';
import { sid } from '../../src/core/wire/ids.ts';
import { Membership } from '../../src/events/membership.ts';
import { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import { SERVER_TOPICS } from '../../src/platform/sim/simWorld.ts';
import ReplayOffers from '../../src/ui/explain/ReplayOffers.svelte';
import { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { show } from './harness/shown.svelte.ts';

const STEP_MS = 2_000;

test.each([
  ['write', 'join', 'Watch server 3 catch up'],
  ['join', 'write', 'Watch the election'],
] as const)('after an election, a %s and a %s, it offers "%s"', async (first, second, label) => {
  const endMs = (): number => 3 * STEP_MS;
  const cluster = new ClusterState(0, Membership.ofCount(3), endMs, endMs);
  const ensemble = new SimEnsemble({ seed: 5, participantCount: 3 });
  ensemble.simulation.subscribe(SERVER_TOPICS, (record) =>
    cluster.addEvents({ sid: sid(0), records: [record], missedCount: 0 }),
  );
  const options = { addresses: [ensemble.clientAddress(1)], sessionTimeoutMs: 20_000 };
  const steps = {
    election: () => [1, 2].forEach((server) => ensemble.start(server)),
    join: () => ensemble.start(3),
    write: () => void new ZooKeeper(ensemble.clientMachine().boot(), options).create('/hello'),
  };
  for (const step of ['election', first, second] as const) {
    steps[step]();
    await ensemble.simulation.sleep(STEP_MS);
  }
  const { replays, playhead } = cluster;
  playhead.show(endMs());
  await expect.poll(() => [replays.election, replays.join, replays.lastWrite]).not.toContain(null);

  show(ReplayOffers, { replays, isMenuOnly: false });
  expect(page.getByRole('button', { name: /^Watch/ }).element()).toHaveTextContent(label);
});
