/**
 * Real servers in the simulator, for component tests: their election events, and clients connected
 * to them.
 */

import { onTestFinished } from 'vitest';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import type { World } from '../../../src/core/ports/world.ts';
import { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { SERVER_TOPICS } from '../../../src/platform/sim/simWorld.ts';

const SEED = 5;
/** Virtual time per real-time step. */
const STEP_MS = 50;

/** All events of three servers from startup until they serve. Deterministic. */
export async function electionOfThree(): Promise<readonly ProbeRecord[]> {
  const ensemble = new SimEnsemble({ seed: SEED, participantCount: 3 });
  const records: ProbeRecord[] = [];
  ensemble.simulation.subscribe(SERVER_TOPICS, (record) => void records.push(record));
  ensemble.startAll();
  await ensemble.untilServing();
  return records;
}

export interface LiveServer {
  /** The environment of the machine that its clients run on. */
  readonly world: World;
  readonly address: string;
  /** Creates a client with its own session. */
  client(): ZooKeeper;
  /**
   * Disconnects all clients while a client on another machine runs `task`. They then reconnect with
   * their sessions.
   */
  meanwhile(task: (other: ZooKeeper) => Promise<unknown>): Promise<void>;
}

/** One of three serving servers. Its virtual time advances automatically until the test ends. */
export async function liveServer(): Promise<LiveServer> {
  const ensemble = new SimEnsemble({
    seed: SEED,
    participantCount: 3,
    config: { fourLetterWordWhitelist: ['ruok'] },
  });
  ensemble.startAll();
  await ensemble.untilServing();
  keepGoing(ensemble);
  const machine = ensemble.clientMachine();
  const world = machine.boot();
  const address = ensemble.clientAddress(1);
  const clientOn = (its: World): ZooKeeper =>
    new ZooKeeper(its, { addresses: [address], sessionTimeoutMs: 20_000 });
  return {
    world,
    address,
    client: () => clientOn(world),
    meanwhile: async (task) => {
      const { network } = ensemble.simulation;
      const [server = ''] = address.split(':');
      network.refuse(machine.name, server);
      network.reset(machine.name, server);
      await task(clientOn(ensemble.clientMachine().boot()));
      network.heal();
    },
  };
}

/** Every address leads to the one live server. */
export const worldOf = ({
  world,
  address,
}: LiveServer): Pick<World, 'clock' | 'network' | 'random'> => ({
  clock: world.clock,
  random: world.random,
  network: {
    listen: (...args) => world.network.listen(...args),
    connect: (_address, port, handler) => world.network.connect(address, port, handler),
  },
});

function keepGoing({ simulation }: SimEnsemble): void {
  let over = false;
  const going = (async () => {
    while (!over) await simulation.sleep(STEP_MS);
  })();
  onTestFinished(async () => {
    over = true;
    await going;
  });
}
