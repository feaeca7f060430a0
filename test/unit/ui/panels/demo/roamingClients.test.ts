/** Which servers a page's demo clients try. */

import { expect, it } from 'vitest';
import type { Network } from '../../../../../src/core/ports/network.ts';
import type { TabServer } from '../../../../../src/platform/browser/tabServer.ts';
import { SimEnsemble } from '../../../../../src/platform/sim/ensemble.ts';
import { RoamingClients } from '../../../../../src/ui/panels/demo/roamingClients.ts';

it('a worker whose server is down never moves to an observer', async () => {
  const ensemble = new SimEnsemble({ seed: 1, participantCount: 1 });
  const world = ensemble.clientMachine().boot();
  const dialled = new Set<string>();
  const network: Network = {
    listen: (...args) => world.network.listen(...args),
    connect: (address, port, handler) => {
      dialled.add(address);
      return world.network.connect(ensemble.clientAddress(1), port, handler);
    },
  };
  const members = ['participant', 'participant', 'observer'].map((kind, index) => ({
    sid: index + 2,
    kind,
    serving: true,
    link: { state: 'up' },
  }));
  const clients = { clientWorld: { clock: world.clock, random: world.random, network } };
  const server = {
    sid: 1,
    withServer: { running: false },
    status: () => ({}),
    clients,
    members: () => members,
  };
  new RoamingClients(server as unknown as TabServer).open();
  await ensemble.simulation.sleep(30_000);
  expect([...dialled]).toEqual(['tab-2', 'tab-3']);
});
