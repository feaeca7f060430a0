/**
 * Columnar storage for every version of every znode. A version consists of the znode's own state
 * (data, ACL, version numbers) and the stat fields that its children affect. Most changes touch
 * only the latter, so they share the own state with the previous version. Data that appears in a
 * transaction is referenced there rather than copied.
 */

import { equalBytes } from '@noble/ciphers/utils.js';
import { NO_DATA } from '../../core/tree/dataNode.ts';
import { ephemeralTypeOf } from '../../core/tree/ephemeralType.ts';
import type { ACL, Stat } from '../../core/wire/dataRecords.ts';
import { zxid } from '../../core/wire/ids.ts';
import { LongColumn, NumberColumn } from './columns.ts';
import type { PathId } from './knownPaths.ts';
import type { NodeState } from './nodeReport.ts';

/** The id of a stored version. Ids start at 1, and 0 means no version. */
export type VersionId = number;

/** Bytes that may contain a node's new data. */
export interface DataSource {
  /** Identifies the transaction that `payload` belongs to, by the moment after it. */
  readonly moment: number;
  readonly payload: Uint8Array;
  /** The node's new data. It is copied unless it is a view of the same buffer. */
  readonly data: Uint8Array;
}

const ABSENT = 0;
/** Used as the length for null data, which differs from empty data. */
const NULL_DATA = 0xffff_ffff;

export class NodeVersions {
  readonly #payloadOf: (moment: number) => Uint8Array;

  // The newest version of each path, indexed by `PathId`.
  readonly #newest = new NumberColumn();

  // Columns indexed by `VersionId`.
  readonly #from = new NumberColumn();
  readonly #path = new NumberColumn();
  readonly #before = new NumberColumn();
  /** A skip pointer to an older version, which makes lookup by moment logarithmic. */
  readonly #skip = new NumberColumn();
  /** The number of earlier versions of the same path. */
  readonly #depth = new NumberColumn();
  readonly #own = new NumberColumn();
  readonly #pzxid = new LongColumn();
  readonly #cversion = new NumberColumn();
  readonly #childCount = new NumberColumn();

  // Columns indexed by own-state id. Id 0 means that the znode does not exist.
  readonly #czxid = new LongColumn();
  readonly #mzxid = new LongColumn();
  readonly #ctime = new NumberColumn(Float64Array);
  readonly #mtime = new NumberColumn(Float64Array);
  readonly #version = new NumberColumn();
  readonly #aversion = new NumberColumn();
  readonly #owner = new LongColumn();
  readonly #acl = new NumberColumn();
  /** The moment whose transaction contains the data, or 0 if the data is in `#arena`. */
  readonly #dataMoment = new NumberColumn();
  readonly #dataAt = new NumberColumn();
  readonly #dataLength = new NumberColumn();

  readonly #arena = new ByteArena();
  readonly #acls: (readonly ACL[])[] = [];
  readonly #aclIds = new Map<readonly ACL[], number>();

  /** `payloadOf(moment)` returns the bytes of the transaction that led to that moment. */
  constructor(payloadOf: (moment: number) => Uint8Array) {
    this.#payloadOf = payloadOf;
    this.#push(0, 0, 0, ABSENT, null);
    this.#pushOwn(null, null);
  }

  /** The number of versions, including version 0. This is also the next version's id. */
  get length(): number {
    return this.#from.length;
  }

  /** Returns 0 if the path has never changed. */
  newest(path: PathId): VersionId {
    return this.#newest.at(path);
  }

  /** The version in effect at `moment`, or 0 if none is that old. */
  at(path: PathId, moment: number): VersionId {
    let version = this.newest(path);
    while (version !== 0 && this.#from.at(version) > moment) {
      const skip = this.#skip.at(version);
      version = this.#from.at(skip) > moment ? skip : this.#before.at(version);
    }
    return version;
  }

  /** The previous version, or 0. */
  before(version: VersionId): VersionId {
    return this.#before.at(version);
  }

  /** The moment at which this version took effect. */
  from(version: VersionId): number {
    return this.#from.at(version);
  }

  pathOf(version: VersionId): PathId {
    return this.#path.at(version);
  }

  exists(version: VersionId): boolean {
    return this.#own.at(version) !== ABSENT;
  }

  /** Whether two versions share their own state and so differ only in their children. */
  sameOwn(one: VersionId, other: VersionId): boolean {
    return this.#own.at(one) === this.#own.at(other);
  }

  /** Returns null if the znode does not exist in this version. */
  state(version: VersionId): NodeState | null {
    const own = this.#own.at(version);
    if (own === ABSENT) return null;
    const data = this.#data(own);
    const ephemeralOwner = this.#owner.at(own);
    const isSession = ephemeralTypeOf(ephemeralOwner, { extendedTypesEnabled: true }) === 'NORMAL';
    const stat: Stat = {
      czxid: zxid(this.#czxid.at(own)),
      mzxid: zxid(this.#mzxid.at(own)),
      ctime: this.#ctime.at(own),
      mtime: this.#mtime.at(own),
      version: this.#version.at(own) | 0,
      cversion: this.#cversion.at(version) | 0,
      aversion: this.#aversion.at(own) | 0,
      ephemeralOwner: isSession ? ephemeralOwner : 0n,
      dataLength: data?.length ?? 0,
      numChildren: this.#childCount.at(version),
      pzxid: zxid(this.#pzxid.at(version)),
    };
    return { data, stat, acl: this.#acls[this.#acl.at(own)] ?? [], ephemeralOwner };
  }

  /** Adds a path's next version. With `sharesOwn`, it reuses the previous version's own state. */
  add(
    path: PathId,
    from: number,
    state: NodeState | null,
    sharesOwn: boolean,
    source: DataSource | null,
  ): void {
    const before = this.newest(path);
    const own = sharesOwn ? this.#own.at(before) : this.#ownOf(state, source);
    const version = this.#push(from, path, before, own, state);
    while (this.#newest.length < path) this.#newest.push(0);
    this.#newest.set(path, version);
  }

  #ownOf(state: NodeState | null, source: DataSource | null): number {
    return state === null ? ABSENT : this.#pushOwn(state, source);
  }

  #push(
    from: number,
    path: PathId,
    before: VersionId,
    own: number,
    state: NodeState | null,
  ): VersionId {
    const version = this.length;
    this.#from.push(from);
    this.#path.push(path);
    this.#before.push(before);
    this.#skip.push(this.#skipTarget(before));
    this.#depth.push(version === 0 ? 0 : this.#depth.at(before) + 1);
    this.#own.push(own);
    this.#pzxid.push(state?.stat.pzxid ?? 0n);
    this.#cversion.push((state?.stat.cversion ?? 0) >>> 0);
    this.#childCount.push(state?.stat.numChildren ?? 0);
    return version;
  }

  /** Skew-binary skip pointers: two consecutive skips of equal length merge into one. */
  #skipTarget(before: VersionId): VersionId {
    const near = this.#skip.at(before);
    const far = this.#skip.at(near);
    const nearLength = this.#depth.at(before) - this.#depth.at(near);
    const farLength = this.#depth.at(near) - this.#depth.at(far);
    return nearLength === farLength ? far : before;
  }

  #pushOwn(state: NodeState | null, source: DataSource | null): number {
    const own = this.#czxid.length;
    this.#czxid.push(state?.stat.czxid ?? 0n);
    this.#mzxid.push(state?.stat.mzxid ?? 0n);
    this.#ctime.push(state?.stat.ctime ?? 0);
    this.#mtime.push(state?.stat.mtime ?? 0);
    this.#version.push((state?.stat.version ?? 0) >>> 0);
    this.#aversion.push((state?.stat.aversion ?? 0) >>> 0);
    this.#owner.push(state?.ephemeralOwner ?? 0n);
    this.#acl.push(this.#aclId(state?.acl ?? []));
    this.#pushData(state?.data ?? null, source);
    return own;
  }

  #pushData(data: Uint8Array | null, source: DataSource | null): void {
    this.#dataLength.push(data === null ? NULL_DATA : data.length);
    if (source !== null && isViewOfPayload(source) && isSameData(source.data, data)) {
      this.#dataMoment.push(source.moment);
      this.#dataAt.push(source.data.byteOffset - source.payload.byteOffset);
      return;
    }
    this.#dataMoment.push(0);
    this.#dataAt.push(data === null || data.length === 0 ? 0 : this.#arena.keep(data));
  }

  #data(own: number): Uint8Array | null {
    const length = this.#dataLength.at(own);
    if (length === NULL_DATA) return null;
    if (length === 0) return NO_DATA;
    const at = this.#dataAt.at(own);
    const moment = this.#dataMoment.at(own);
    return moment === 0
      ? this.#arena.at(at, length)
      : this.#payloadOf(moment).subarray(at, at + length);
  }

  #aclId(list: readonly ACL[]): number {
    const known = this.#aclIds.get(list);
    if (known !== undefined) return known;
    this.#acls.push(list);
    this.#aclIds.set(list, this.#acls.length - 1);
    return this.#acls.length - 1;
  }
}

const isViewOfPayload = ({ data, payload }: DataSource): boolean => data.buffer === payload.buffer;

export function isSameData(before: Uint8Array | null, after: Uint8Array | null): boolean {
  if (before === null || after === null || before === after) return before === after;
  return equalBytes(before, after);
}

const CHUNK_BYTES = 1024 * 1024;
/** A handle packs the chunk index and the offset within the chunk into 32 bits. */
const CHUNK_BITS = 20;

/** An append-only arena for short byte strings, which avoids the overhead of a buffer for each. */
class ByteArena {
  readonly #chunks: Uint8Array[] = [];
  #used = CHUNK_BYTES;

  /** Stores a copy and returns its handle. */
  keep(bytes: Uint8Array): number {
    if (bytes.length > CHUNK_BYTES) {
      this.#chunks.push(bytes.slice());
      this.#used = CHUNK_BYTES;
      return (this.#chunks.length - 1) * CHUNK_BYTES;
    }
    if (this.#used + bytes.length > CHUNK_BYTES) {
      this.#chunks.push(new Uint8Array(CHUNK_BYTES));
      this.#used = 0;
    }
    const chunk = this.#chunks.length - 1;
    this.#chunks[chunk]?.set(bytes, this.#used);
    this.#used += bytes.length;
    return chunk * CHUNK_BYTES + this.#used - bytes.length;
  }

  /** Returns a view of the stored bytes, which callers must not modify. */
  at(handle: number, length: number): Uint8Array {
    const from = handle % CHUNK_BYTES;
    return this.#chunks[handle >>> CHUNK_BITS]?.subarray(from, from + length) ?? NO_BYTES;
  }
}

const NO_BYTES = new Uint8Array(0);
