/**
 * Picks the next server to try, and the pause before it (`StaticHostProvider`). Each client has its own random order.
 */

import type { Address } from '../core/ports/network.ts';
import type { Random } from '../core/ports/random.ts';

/** Minimum delay between attempts, so that a client configured with no delay does not reconnect in a tight loop. */
const MIN_RECONNECT_PAUSE_MS = 10;
const UINT32_RANGE = 0x1_0000_0000;

export interface NextHost {
  readonly address: Address;
  readonly pauseMs: number;
}

export class HostProvider {
  #addresses: Address[];
  readonly #random: Random;
  readonly #maxPauseMs: number;
  #triedCount = 0;
  #everConnected = false;

  /** Throws if `addresses` is empty. */
  constructor(addresses: readonly Address[], random: Random, maxPauseMs: number) {
    if (addresses.length === 0)
      throw new Error('a client needs the address of at least one server');
    this.#addresses = shuffled(addresses, random);
    this.#random = random;
    this.#maxPauseMs = maxPauseMs;
  }

  get count(): number {
    return this.#addresses.length;
  }

  /**
   * Returns the next server and the delay before connecting. The first pass over the list has no delay. Later attempts
   * add jitter, so that the clients of a failed server do not all reconnect at once.
   */
  next(): NextHost {
    const firstRound = !this.#everConnected && this.#triedCount < this.#addresses.length;
    const address = this.#addresses[this.#triedCount % this.#addresses.length] ?? '';
    this.#triedCount++;
    return { address, pauseMs: firstRound ? 0 : this.#pauseMs() };
  }

  get addresses(): readonly Address[] {
    return this.#addresses;
  }

  /**
   * Replaces the servers. Returns whether the client should leave the one it is on: always if that is gone, and
   * otherwise with just the probability that leaves every server with the same expected load.
   */
  update(addresses: readonly Address[]): boolean {
    const before = this.#addresses;
    const current = before[(this.#triedCount - 1) % before.length] ?? '';
    const all = shuffled(addresses, this.#random);
    const kept = all.filter((address) => before.includes(address));
    const added = all.filter((address) => !before.includes(address));
    const [share, oldCount, newCount] = [this.#share(), before.length, all.length];
    const isKept = kept.includes(current);
    const stays = isKept && share >= 1 - oldCount / newCount;
    // In a smaller ensemble, the remaining servers take some of the removed ones' clients.
    const keptShare = (kept.length * (oldCount - newCount)) / (newCount * (oldCount - kept.length));
    const order = !isKept && share < keptShare ? [...kept, ...added] : [...added, ...kept];
    this.#addresses = order;
    this.#triedCount = stays ? order.indexOf(current) + 1 : 0;
    return !stays;
  }

  /** Records that a session was established, so that all later attempts are delayed. */
  connected(): void {
    this.#everConnected = true;
  }

  #pauseMs(): number {
    return Math.max(MIN_RECONNECT_PAUSE_MS, this.#share() * this.#maxPauseMs);
  }

  #share(): number {
    return this.#random.uint32() / UINT32_RANGE;
  }
}

function shuffled(addresses: readonly Address[], random: Random): Address[] {
  return addresses
    .map((address) => ({ address, key: random.uint32() }))
    .sort((a, b) => a.key - b.key)
    .map(({ address }) => address);
}
