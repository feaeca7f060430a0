/**
 * Compares the tree's digest with the digests in transactions and snapshots, and keeps a sampled
 * history (`DataTree.compareDigest`, `compareSnapshotDigests`). Mismatches are reported to a
 * callback.
 */

import { lowWord } from '../base/int64.ts';
import type { TxnDigest } from '../wire/txns.ts';
import { type Zxid, zxid } from '../wire/ids.ts';
import type { JuteReader, JuteWriter } from '../wire/jute.ts';
import { malformedRecordError } from '../wire/jute.ts';
import { DIGEST_VERSION } from './treeDigest.ts';

/** The tree digest after a given transaction. */
export interface ZxidDigest {
  readonly zxid: Zxid;
  readonly version: number;
  readonly treeDigest: bigint;
}

export interface DigestMismatch {
  readonly zxid: Zxid;
  /** The digest in the transaction or the snapshot. */
  readonly expected: bigint;
  /** The digest of this tree. */
  readonly actual: bigint;
}

/**
 * Sampling interval in transactions, and the maximum number of samples. The names are ZooKeeper's.
 */
const DIGEST_LOG_INTERVAL = 128;
const DIGEST_LOG_LIMIT = 1024;

export class DigestLog {
  readonly #onMismatch: (mismatch: DigestMismatch) => void;
  readonly #entries: ZxidDigest[] = [];
  /** Set after loading a fuzzy snapshot. Digests cannot match until replay reaches this zxid. */
  #fuzzyUntil: ZxidDigest | null = null;
  /**
   * A mismatch with a snapshot's digest. ZooKeeper changes the tree before it records the digest, so
   * a correct snapshot can contain part of the next transaction. That transaction's digest decides.
   */
  #unconfirmed: DigestMismatch | null = null;
  #mismatchCount = 0;
  #hasDiverged = false;

  constructor(onMismatch: (mismatch: DigestMismatch) => void) {
    this.#onMismatch = onMismatch;
  }

  /** The sampled digests, oldest first. */
  get entries(): readonly ZxidDigest[] {
    return this.#entries;
  }

  get hasDiverged(): boolean {
    return this.#hasDiverged;
  }

  get mismatchCount(): number {
    return this.#mismatchCount;
  }

  /**
   * Records the digest of a snapshot that started at `startZxid`. `actual` is the digest of the
   * loaded tree.
   */
  expect(expected: ZxidDigest, startZxid: Zxid, actual: bigint): void {
    // Zxid 0 means the snapshot has no digest. A zxid before the start means the tree did not
    // change while it was written, so the snapshot is not fuzzy.
    this.#fuzzyUntil = expected.zxid > 0n && expected.zxid >= startZxid ? expected : null;
    this.#leaveFuzzyState(startZxid, actual);
  }

  /** Called after each applied transaction. */
  applied(at: Zxid, treeDigest: () => bigint): void {
    if (this.#fuzzyUntil !== null) this.#leaveFuzzyState(at, treeDigest());
    else if (lowWord(at) % DIGEST_LOG_INTERVAL === 0) this.#record(at, treeDigest());
  }

  /**
   * Compares the digest from the transaction with this tree's. Digests of other versions cannot be
   * compared.
   */
  compare(at: Zxid, digest: TxnDigest, treeDigest: () => bigint): void {
    if (this.#fuzzyUntil !== null || digest.version !== DIGEST_VERSION) return;
    if (at === this.#unconfirmed?.zxid) return;
    const actual = treeDigest();
    this.#hasDiverged = actual !== digest.treeDigest;
    if (!this.#hasDiverged) {
      this.#unconfirmed = null;
      return;
    }
    this.reportUnconfirmed();
    this.#report({ zxid: at, expected: digest.treeDigest, actual });
  }

  /** Reports a mismatch with the snapshot's digest that no later transaction has explained. */
  reportUnconfirmed(): void {
    if (this.#unconfirmed !== null) this.#report(this.#unconfirmed);
    this.#unconfirmed = null;
  }

  #leaveFuzzyState(at: Zxid, actual: bigint): void {
    const target = this.#fuzzyUntil;
    if (target === null || at < target.zxid) return;
    this.#fuzzyUntil = null;
    if (at === target.zxid && target.version === DIGEST_VERSION && actual !== target.treeDigest)
      this.#unconfirmed = { zxid: at, expected: target.treeDigest, actual };
  }

  #report(mismatch: DigestMismatch): void {
    this.#mismatchCount++;
    this.#onMismatch(mismatch);
  }

  #record(at: Zxid, treeDigest: bigint): void {
    this.#entries.push({ zxid: at, version: DIGEST_VERSION, treeDigest });
    if (this.#entries.length > DIGEST_LOG_LIMIT) this.#entries.shift();
  }
}

/** Writes the digest as it is stored between a snapshot's two seals. */
export function writeZxidDigest(writer: JuteWriter, digest: ZxidDigest): void {
  writer.long(digest.zxid);
  writer.int(digest.version);
  writer.long(digest.treeDigest);
}

export function readZxidDigest(reader: JuteReader): ZxidDigest {
  const at = zxid(reader.long());
  const version = reader.int();
  const treeDigest = version < 2 ? hexDigest(reader.string()) : reader.long();
  return { zxid: at, version, treeDigest };
}

/** Parses a version 1 digest, which is stored as hexadecimal text. */
function hexDigest(text: string | null): bigint {
  if (text === null || text === '') return 0n;
  if (!/^[0-9a-f]{1,16}$/i.test(text))
    throw malformedRecordError(`digest ${text} is not a hexadecimal number`);
  return BigInt.asIntN(64, BigInt(`0x${text}`));
}
