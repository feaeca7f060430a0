/**
 * Reads the write-ahead journal that earlier releases kept beside a data directory's database.
 *
 * A record holds a magic number, a CRC-32, its length, its sequence number, and the file name, offset and bytes of each
 * append. The database stores the number of the last record that it includes. After each commit, writing restarted at
 * the beginning of the file, so records count only while they are consecutively numbered. Each was flushed before the
 * next was written, so only the last can be torn, and that one was never acknowledged.
 */

import { CRC32_START, crc32Bytes, crc32Finish } from '../../../core/tree/crc32.ts';
import { JuteError, JuteReader, readVector } from '../../../core/wire/jute.ts';

/** Magic number: "TKJ" and the format version. */
const MAGIC = 0x544b4a01;
/** The magic number, the checksum and the length of the rest. */
const HEADER_BYTES = 12;

/** Bytes that were appended to a file of the directory. */
export interface JournalAppend {
  readonly name: string;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * The appends that are in the journal but not in the database, in order. `committedNumber` is the record number stored
 * in the database. Throws if records between the two are missing.
 */
export function readPendingAppends(journal: Uint8Array, committedNumber: number): JournalAppend[] {
  const found: JournalAppend[] = [];
  let last: number | null = null;
  for (let at = 0; ;) {
    const record = readRecord(journal, at);
    if (record === null || (last !== null && record.number !== last + 1)) return found;
    if (last === null && record.number > committedNumber + 1) {
      throw new Error(
        `The journal begins with record ${record.number}, but the database ends with ${committedNumber}: writes are missing.`,
      );
    }
    last = record.number;
    if (record.number > committedNumber) found.push(...record.appended);
    at = record.end;
  }
}

interface FoundRecord {
  readonly number: number;
  readonly appended: readonly JournalAppend[];
  readonly end: number;
}

/** Null if there is no intact record at this offset. */
function readRecord(journal: Uint8Array, at: number): FoundRecord | null {
  if (at + HEADER_BYTES > journal.length) return null;
  const head = new JuteReader(journal, at);
  if (head.int() !== MAGIC) return null;
  const checksum = head.int() >>> 0;
  const length = head.int();
  const end = at + HEADER_BYTES + length;
  if (length < 0 || end > journal.length || checksumOf(journal, at, end) !== checksum) return null;
  const reader = new JuteReader(journal, at + HEADER_BYTES, end);
  return { number: reader.time(), appended: readVector(reader, readAppended) ?? [], end };
}

/** Covers the length too, so that a damaged one is noticed. */
const checksumOf = (bytes: Uint8Array, from: number, end: number): number =>
  crc32Finish(crc32Bytes(CRC32_START, bytes, from + 8, end));

function readAppended(reader: JuteReader): JournalAppend {
  const name = reader.requiredString();
  const offset = reader.time();
  const bytes = reader.buffer();
  if (bytes === null) throw new JuteError('malformed', `an append to ${name} without bytes`);
  return { name, offset, bytes };
}
