/** Indexes the tree's ephemeral znodes by session, and its container and TTL znodes. */

import { type SessionId, sessionId } from '../wire/ids.ts';
import { ephemeralTypeOf, type TTLSettings } from './ephemeralType.ts';

const NO_PATHS: ReadonlySet<string> = new Set();

export class OwnedNodes {
  readonly #ttlSettings: TTLSettings;
  /** A session stays here until it is closed, even without paths, because `dump` lists it. */
  readonly #ephemerals = new Map<SessionId, Set<string>>();
  readonly #containers = new Set<string>();
  readonly #ttls = new Set<string>();

  constructor(ttlSettings: TTLSettings) {
    this.#ttlSettings = ttlSettings;
  }

  get containers(): ReadonlySet<string> {
    return this.#containers;
  }

  get ttls(): ReadonlySet<string> {
    return this.#ttls;
  }

  get ephemerals(): ReadonlyMap<SessionId, ReadonlySet<string>> {
    return this.#ephemerals;
  }

  ephemeralsOf(session: SessionId): ReadonlySet<string> {
    return this.#ephemerals.get(session) ?? NO_PATHS;
  }

  isTTL(owner: bigint): boolean {
    return owner !== 0n && this.#specialSet(owner) === this.#ttls;
  }

  add(path: string, owner: bigint): void {
    if (owner === 0n) return;
    const special = this.#specialSet(owner);
    if (special !== null) {
      special.add(path);
      return;
    }
    const session = sessionId(owner);
    const paths = this.#ephemerals.get(session);
    if (paths === undefined) this.#ephemerals.set(session, new Set([path]));
    else paths.add(path);
  }

  remove(path: string, owner: bigint): void {
    if (owner === 0n) return;
    const paths = this.#specialSet(owner) ?? this.#ephemerals.get(sessionId(owner));
    paths?.delete(path);
  }

  /** Removes the session and returns its remaining paths. */
  takeSession(session: SessionId): ReadonlySet<string> {
    const paths = this.ephemeralsOf(session);
    this.#ephemerals.delete(session);
    return paths;
  }

  #specialSet(owner: bigint): Set<string> | null {
    const type = ephemeralTypeOf(owner, this.#ttlSettings);
    if (type === 'CONTAINER') return this.#containers;
    return type === 'TTL' ? this.#ttls : null;
  }
}
