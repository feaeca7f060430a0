/**
 * The list of observer masters that an observer cycles through: every voter, on its observer master
 * port. Each observer shuffles the list to spread the load (`QuorumPeer.nextObserverMaster`).
 */

import { joinHostPort } from '../../config/hostPort.ts';
import type { PeerConfig } from '../../config/peerConfig.ts';
import type { QuorumVerifier } from '../../config/quorumVerifier.ts';
import type { Random } from '../../ports/random.ts';
import type { LeaderAddress } from './learnerConnector.ts';

export class ObserverMasters {
  /** Null stands for the leader. */
  readonly #masters: readonly (LeaderAddress | null)[];
  #next = 0;

  constructor(verifier: QuorumVerifier, port: number, random: Random, triesLeader = false) {
    const masters = [...verifier.votingMembers.values()].map(({ sid, endpoints }) => ({
      sid,
      address: joinHostPort(endpoints[0].host, port),
    }));
    this.#masters = [...shuffled(masters, random), ...(triesLeader ? [null] : [])];
  }

  /** Returns null if this server is not an observer, or if only the leader accepts observers. */
  static of(config: PeerConfig, verifier: QuorumVerifier, random: Random): ObserverMasters | null {
    const { sid, observerMasterPort } = config;
    const isObserver = sid !== null && verifier.observingMembers.has(sid);
    if (observerMasterPort === 0 || !isObserver) return null;
    // A new leader may need this server to finish a reconfiguration, and has no followers until then.
    return new ObserverMasters(verifier, observerMasterPort, random, config.reconfigEnabled);
  }

  /** Returns the next server to try, or null for the leader. `wrapped` is true when the list starts over. */
  next(): { readonly master: LeaderAddress; readonly wrapped: boolean } | null {
    const wrapped = this.#next >= this.#masters.length;
    if (wrapped) this.#next = 0;
    const master = this.#masters[this.#next];
    this.#next += 1;
    return master === undefined || master === null ? null : { master, wrapped };
  }
}

function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  const order = items.map((item) => ({ item, key: random.uint32() }));
  return order.sort((left, right) => left.key - right.key).map(({ item }) => item);
}
