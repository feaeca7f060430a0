/**
 * Interns ACLs under numeric ids, so that znodes with equal ACLs share one copy
 * (`ReferenceCountedACLCache`). The ids are local to each server and are written to its snapshots.
 */

import { type ACL, OPEN_ACL_UNSAFE } from '../wire/dataRecords.ts';

/** The id of the open ACL, which is never stored. Only the server's built-in znodes use it. */
export const OPEN_UNSAFE_ACL_ID = -1;

/**
 * The id of an ACL that is not known yet. A fuzzy ZooKeeper snapshot can refer to an ACL created
 * after its ACL table was written; replaying the log supplies it. The id from the snapshot is
 * dropped, because it may be reassigned to another ACL.
 */
export const UNRESOLVED_ACL_ID = -2;

/** Substitute for an unresolved ACL. */
const DENY_ALL: readonly ACL[] = [{ perms: 0, id: { scheme: 'world', id: 'anyone' } }];

interface CachedACL {
  readonly acls: readonly ACL[];
  readonly key: string;
  usageCount: number;
}

export class ReferenceCountedACLCache {
  readonly #byId = new Map<number, CachedACL>();
  readonly #ids = new Map<string, number>();
  #lastId = 0;
  /** Most znodes get the same ACL as the one before, and comparing is faster than building a key. */
  #recentId = OPEN_UNSAFE_ACL_ID;

  get size(): number {
    return this.#byId.size;
  }

  /** Returns the ACL's id and increments its reference count. Null means the open ACL. */
  convertAcls(acls: readonly ACL[] | null): number {
    if (acls === null) return OPEN_UNSAFE_ACL_ID;
    const recent = this.#byId.get(this.#recentId);
    if (recent === undefined || !areEqual(recent.acls, acls)) {
      const key = keyOf(acls);
      this.#recentId = this.#ids.get(key) ?? this.#insert(this.#lastId + 1, acls, key);
    }
    return this.useLoaded(this.#recentId);
  }

  /** Adds a reference by snapshot id. Returns that id, or `UNRESOLVED_ACL_ID` if it is unknown. */
  useLoaded(id: number): number {
    if (id === OPEN_UNSAFE_ACL_ID) return id;
    const cached = this.#byId.get(id);
    if (cached === undefined) return UNRESOLVED_ACL_ID;
    cached.usageCount++;
    return id;
  }

  convertLong(id: number): readonly ACL[] {
    if (id === OPEN_UNSAFE_ACL_ID) return OPEN_ACL_UNSAFE;
    return this.#byId.get(id)?.acls ?? DENY_ALL;
  }

  removeUsage(id: number): void {
    const cached = this.#byId.get(id);
    if (cached === undefined) return;
    cached.usageCount--;
    if (cached.usageCount <= 0) this.#remove(id, cached);
  }

  /** Adds an ACL read from a snapshot, with no references. */
  load(id: number, acls: readonly ACL[]): void {
    this.#insert(id, acls, keyOf(acls));
  }

  purgeUnused(): void {
    for (const [id, cached] of [...this.#byId])
      if (cached.usageCount <= 0) this.#remove(id, cached);
  }

  /** All ACLs with their ids, for a snapshot. The caller owns the array; the ACLs are immutable. */
  entries(): readonly (readonly [number, readonly ACL[]])[] {
    return Array.from(this.#byId, ([id, cached]) => [id, cached.acls] as const);
  }

  #insert(id: number, acls: readonly ACL[], key: string): number {
    this.#byId.set(id, { acls, key, usageCount: 0 });
    this.#ids.set(key, id);
    if (id > this.#lastId) this.#lastId = id;
    return id;
  }

  #remove(id: number, cached: CachedACL): void {
    this.#byId.delete(id);
    // A snapshot can list the same ACL under two ids; the key maps to the later one.
    if (this.#ids.get(cached.key) === id) this.#ids.delete(cached.key);
  }
}

const areEqual = (left: readonly ACL[], right: readonly ACL[]): boolean =>
  left.length === right.length &&
  left.every(({ perms, id }, index) => {
    const other = right[index];
    return other?.perms === perms && other.id.scheme === id.scheme && other.id.id === id.id;
  });

/** Strings are length-prefixed, so different ACLs cannot produce the same key. */
function keyOf(acls: readonly ACL[]): string {
  let key = '';
  for (const { perms, id } of acls)
    key += `${perms}:${id.scheme.length}:${id.scheme}${id.id.length}:${id.id}`;
  return key;
}
