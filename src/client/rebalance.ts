/** Spreads clients over a changed list of servers (`StaticHostProvider.updateServerList`). */

import type { Address } from '../core/ports/network.ts';
import type { Random } from '../core/ports/random.ts';
import { type HostProvider, shuffled } from './hostProvider.ts';

/**
 * Replaces the servers. Returns whether the client should leave the one it is on: always if that is gone, and otherwise
 * with just the probability that leaves every server with the same expected load.
 */
export function rebalance(
  hosts: HostProvider,
  addresses: readonly Address[],
  random: Random,
): boolean {
  const { addresses: before, current } = hosts;
  const all = shuffled(addresses, random);
  const kept = all.filter((address) => before.includes(address));
  const added = all.filter((address) => !before.includes(address));
  const [draw, oldCount, newCount] = [random.uint32() / 2 ** 32, before.length, all.length];
  const isKept = kept.includes(current);
  const stays = isKept && draw >= 1 - oldCount / newCount;
  // In a smaller ensemble, the remaining servers take some of the removed ones' clients.
  const keptShare = (kept.length * (oldCount - newCount)) / (newCount * (oldCount - kept.length));
  const order = !isKept && draw < keptShare ? [...kept, ...added] : [...added, ...kept];
  hosts.replace(order, stays ? order.indexOf(current) + 1 : 0);
  return !stays;
}
