import { expect, test } from 'vitest';
import { HostProvider } from '../../../src/client/hostProvider.ts';
import { rebalance } from '../../../src/client/rebalance.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';

const CLIENTS_COUNT = 6_000;

/** Where the clients are after the update, and the share of them that moved. */
function update(before: string, after: string) {
  const random = new SimRandom(1, 'hosts');
  const load = new Map<string, number>();
  let movedCount = 0;
  for (let client = 0; client < CLIENTS_COUNT; client++) {
    const hosts = new HostProvider(before.split(''), random, 0);
    let { address } = hosts.next();
    if (rebalance(hosts, after.split(''), random)) {
      movedCount++;
      address = hosts.next().address;
    }
    load.set(address, (load.get(address) ?? 0) + 1 / CLIENTS_COUNT);
  }
  return { load, movedShare: movedCount / CLIENTS_COUNT };
}

test.each([
  ['abc', 'abc', 0],
  ['abc', 'abcde', 2 / 5],
  ['abcde', 'abc', 2 / 5],
  ['abc', 'abd', 1 / 3],
  ['abcde', 'abf', 3 / 5],
  ['abc', 'de', 1],
])(
  'from servers %s to %s, the load stays even and no more clients move than must',
  (before, after, moved) => {
    const { load, movedShare } = update(before, after);
    expect([...load.keys()].sort().join('')).toBe(after);
    for (const share of load.values())
      expect(Math.abs(share - 1 / after.length)).toBeLessThan(0.025);
    expect(Math.abs(movedShare - moved)).toBeLessThan(0.025);
  },
);
