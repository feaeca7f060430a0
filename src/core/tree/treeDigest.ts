/**
 * The version 2 tree digest: the sum, modulo 2^64, of each znode's CRC-32 (`DigestCalculator`,
 * `AdHash`). Servers compare it at the same zxid to detect divergence. The sum is updated twice per
 * write, so it avoids bigints.
 */

import { highWord, joinWords, lowWord } from '../base/int64.ts';
import type { StatPersisted } from '../wire/dataRecords.ts';
import { CRC32_START, crc32Array, crc32Finish, crc32Int, crc32Text } from './crc32.ts';
import { ROOT, ZOOKEEPER_NODE_SUBTREE } from './paths.ts';

/** Identifies the digest algorithm. Servers only compare digests of their own version. */
export const DIGEST_VERSION = 2;

const WORD = 0x1_0000_0000;

/**
 * The CRC-32 state after a znode's path and data, from which {@link nodeDigest} continues. Keeping
 * it avoids reading the data again when only the stat changes, as a parent's does for every child.
 */
export function contentCrcOf(path: string, data: Uint8Array | null): number {
  const crc = path === ROOT ? CRC32_START : crc32Text(CRC32_START, path);
  return data === null ? crc : crc32Array(crc, data);
}

/**
 * A znode's contribution to the digest, an unsigned 32-bit integer. Znodes under `/zookeeper/`
 * contribute 0, because quota usage is computed per server. `stat` is the persisted form: cversion
 * counts creates, and ephemeralOwner includes the container and TTL markers.
 */
export function nodeDigest(path: string, contentCrc: number, stat: StatPersisted): number {
  if (path.startsWith(ZOOKEEPER_NODE_SUBTREE)) return 0;
  let crc = crc32Long(contentCrc, stat.czxid);
  crc = crc32Long(crc, stat.mzxid);
  crc = crc32Long(crc, stat.pzxid);
  crc = crc32Time(crc, stat.ctime);
  crc = crc32Time(crc, stat.mtime);
  crc = crc32Int(crc, stat.version);
  crc = crc32Int(crc, stat.cversion);
  crc = crc32Int(crc, stat.aversion);
  return crc32Finish(crc32Long(crc, stat.ephemeralOwner));
}

const crc32Long = (state: number, value: bigint): number =>
  crc32Int(crc32Int(state, highWord(value)), lowWord(value));

const crc32Time = (state: number, milliseconds: number): number =>
  crc32Int(crc32Int(state, Math.floor(milliseconds / WORD)), milliseconds | 0);

/** A sum modulo 2^64 of unsigned 32-bit numbers (`AdHash`), kept as two words. */
export class AdHash {
  #high = 0;
  #low = 0;

  add(digest: number): void {
    this.#low += digest;
    if (this.#low < WORD) return;
    this.#low -= WORD;
    this.#high = (this.#high + 1) | 0;
  }

  remove(digest: number): void {
    this.#low -= digest;
    if (this.#low >= 0) return;
    this.#low += WORD;
    this.#high = (this.#high - 1) | 0;
  }

  /** The sum as a signed 64-bit number, as in transactions and snapshots. */
  value(): bigint {
    return joinWords(this.#high, this.#low);
  }
}
