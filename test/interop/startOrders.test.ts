import { expect, test } from 'vitest';
import { sampleSize } from '../unit/seed.ts';
import { withClient } from './frame/client.ts';
import { type MixedEnsemble, mixedEnsemble } from './frame/ensemble.ts';
import { expectConsistent } from './frame/finalChecks.ts';
import type { Kind } from './frame/serverProcess.ts';

const ORDERS = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
];
const A: Kind = 'apache';
const T: Kind = 'tabkeeper';
const MIXTURES: readonly (readonly [Kind, Kind, Kind])[] = [
  [A, A, T],
  [A, T, A],
  [T, A, A],
  [A, T, T],
  [T, A, T],
  [T, T, A],
];

async function writeEverywhere(ensemble: MixedEnsemble, name: string): Promise<void> {
  for (const { sid, clientAddress } of ensemble.servers) {
    await withClient([clientAddress], async (client) => {
      await client.create(`/${name}-${sid}`, `by way of server ${sid}`);
      await client.setData('/', `${name} ${sid}`);
    });
  }
}

for (const [index, [one, two, three]] of MIXTURES.entries()) {
  // The sample has every order twice: once with empty disks, and once with data.
  const orders = [...ORDERS, ...ORDERS].slice(index, index + sampleSize(2, ORDERS.length));
  test(`${one}, ${two} and ${three} form an ensemble in any start order`, async () => {
    const kinds = { 1: one, 2: two, 3: three };
    const ensemble = await mixedEnsemble(kinds, { startOrder: [] });
    for (const order of orders) {
      const leader = await ensemble.gather(order);
      // With equal histories, the higher id of the first two servers leads.
      expect(leader.sid).toBe(Math.max(...order.slice(0, 2)));
      await writeEverywhere(ensemble, order.join(''));
      await expectConsistent(ensemble);
      await ensemble.stopAll();
    }
  });
}
