/**
 * The header and trailer of a snapshot file (ZooKeeper's `FileSnap`, `SnapStream`). The layout is:
 * header, sessions, tree, seal, digest, seal. A seal is the Adler-32 of all preceding bytes,
 * followed by the string "/".
 *
 * ZooKeeper 3.9 appends the last zxid and another seal. That section is read but never written:
 * 3.9 does not need it, and without a digest before it, older readers take it for a damaged digest.
 */

import type { ZxidDigest } from '../tree/digestLog.ts';
import { readZxidDigest, writeZxidDigest } from '../tree/digestLog.ts';
import { JuteReader, JuteWriter, malformedRecordError, toBytes } from '../wire/jute.ts';
import type { Adler32 } from './adler32.ts';

const MAGIC = 0x5a4b534e; // ZKSN
const VERSION = 2;
/** The database id in snapshots; logs have 0. */
const DATABASE_ID = -1n;
export const SNAPSHOT_HEADER_BYTES = 16;
export const SEAL_BYTES = 13;
const ZXID_BYTES = 8;
const SEAL_PATH = '/';

export function snapshotHeader(): Uint8Array {
  return toBytes((writer) => {
    writer.int(MAGIC);
    writer.int(VERSION);
    writer.long(DATABASE_ID);
  });
}

/** Throws `JuteError` if the bytes are not a snapshot's header. */
export function checkSnapshotHeader(bytes: Uint8Array): void {
  const reader = new JuteReader(bytes);
  if (reader.int() !== MAGIC) throw malformedRecordError('it does not begin with ZKSN');
  const version = reader.int();
  if (version !== VERSION)
    throw malformedRecordError(`format version ${version}; only ${VERSION} is supported`);
}

/**
 * Builds the trailer. `sum` must cover all preceding bytes. Before the first transaction the digest
 * is written as 0 with zxid 0. If `digest` is null (digests disabled), it and its seal are omitted.
 */
export function snapshotTail(sum: Adler32, digest: ZxidDigest | null): Uint8Array {
  const writer = new JuteWriter();
  writeSeal(writer, sum);
  if (digest === null) return writer.toBytes();
  const seal = writer.toBytes();
  sum.update(seal);
  const stored = digest.zxid > 0n ? digest : { ...digest, treeDigest: 0n };
  writeZxidDigest(writer, stored);
  sum.update(writer.toBytes(), SEAL_BYTES);
  writeSeal(writer, sum);
  return writer.toBytes();
}

/**
 * Verifies the trailer and returns its digest, or null if there is none (before 3.6, or with
 * digests disabled). `sum` must cover all preceding bytes. Throws `JuteError` for a bad seal.
 */
export function readSnapshotTail(bytes: Uint8Array, sum: Adler32): ZxidDigest | null {
  const reader = new JuteReader(bytes);
  checkSeal(bytes, reader, sum);
  let digest: ZxidDigest | null = null;
  // Either section may be absent. Only their lengths tell them apart.
  if (reader.remaining > 0 && reader.remaining !== ZXID_BYTES + SEAL_BYTES) {
    const digestStart = reader.offset;
    digest = readZxidDigest(reader);
    sum.update(bytes, digestStart, reader.offset);
    checkSeal(bytes, reader, sum);
  }
  // Like ZooKeeper, take the last zxid from the file name instead.
  if (reader.remaining > 0) {
    sum.update(reader.raw(ZXID_BYTES));
    checkSeal(bytes, reader, sum);
  }
  if (reader.remaining > 0)
    throw malformedRecordError(`${reader.remaining} bytes after the last seal`);
  return digest;
}

/**
 * The checksum in a snapshot's final seal, from its last {@link SEAL_BYTES}; null if they are not a
 * seal.
 */
export function readFinalSealChecksum(bytes: Uint8Array): number | null {
  if (bytes.length !== SEAL_BYTES) return null;
  const reader = new JuteReader(bytes);
  const checksum = Number(reader.long());
  return reader.int() === 1 && reader.raw(1)[0] === SEAL_PATH.charCodeAt(0) ? checksum : null;
}

function writeSeal(writer: JuteWriter, sum: Adler32): void {
  writer.long(BigInt(sum.value));
  writer.string(SEAL_PATH);
}

/** Checks the seal at the reader's offset and adds it to `sum`. */
function checkSeal(bytes: Uint8Array, reader: JuteReader, sum: Adler32): void {
  const from = reader.offset;
  const found = reader.long();
  if (found !== BigInt(sum.value)) {
    throw malformedRecordError(
      `a seal has the checksum ${found}, but the bytes before it have ${sum.value}`,
    );
  }
  if (reader.string() !== SEAL_PATH) throw malformedRecordError('a seal does not end with "/"');
  sum.update(bytes, from, reader.offset);
}
