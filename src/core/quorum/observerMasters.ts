/**
 * The list of observer masters that an observer cycles through: every voter, on its observer master
 * port. Each observer shuffles the list to spread the load (`QuorumPeer.nextObserverMaster`).
 */

import { joinHostPort } from '../config/hostPort.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Random } from '../ports/random.ts';
import type { LeaderAddress } from './learnerConnector.ts';

export class ObserverMasters {
  readonly #masters: readonly LeaderAddress[];
  #next = 0;

  constructor(verifier: QuorumVerifier, port: number, random: Random) {
    const masters = [...verifier.votingMembers.values()].map(({ sid, endpoints }) => ({
      sid,
      address: joinHostPort(endpoints[0].host, port),
    }));
    this.#masters = shuffled(masters, random);
  }

  /** Returns null if this server is not an observer, or if only the leader accepts observers. */
  static of(config: PeerConfig, verifier: QuorumVerifier, random: Random): ObserverMasters | null {
    const { sid, observerMasterPort } = config;
    const isObserver = sid !== null && verifier.observingMembers.has(sid);
    if (observerMasterPort === 0 || !isObserver) return null;
    return new ObserverMasters(verifier, observerMasterPort, random);
  }

  /** Returns the next server to try. `wrapped` is true when the list starts over. */
  next(): { readonly master: LeaderAddress; readonly wrapped: boolean } | null {
    const wrapped = this.#next >= this.#masters.length;
    if (wrapped) this.#next = 0;
    const master = this.#masters[this.#next];
    if (master === undefined) return null;
    this.#next += 1;
    return { master, wrapped };
  }
}

function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  const order = items.map((item) => ({ item, key: random.uint32() }));
  return order.sort((left, right) => left.key - right.key).map(({ item }) => item);
}
