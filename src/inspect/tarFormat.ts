/**
 * Parses a tar stream in the v7, ustar, pax and GNU formats. The streaming libraries read no sparse files, and every
 * transaction log is one: bsdtar stores its holes without being asked.
 */

import { decodeUtf8 } from '../core/wire/utf8.ts';
import { type ArchiveEntry, MAX_PATH_BYTES, pathOf, readArchived } from './archive.ts';
import { lengthWithoutZeros } from './data/directoryFiles.ts';

/** The tar is invalid or cut short at this point. */
export class TarDamageError extends Error {
  override readonly name = 'TarDamageError';
}

/** `content` yields bytes, or the length of a hole. It must be read to its end before the next entry. */
export type TarEntry =
  | Exclude<ArchiveEntry, { kind: 'file' }>
  | {
      readonly kind: 'file';
      readonly path: string;
      readonly sizeBytes: number;
      readonly content: AsyncGenerator<Uint8Array | number, void>;
    };

const BLOCK_BYTES = 512;
/** Of a pax header, in which macOS also stores extended attributes. */
const MAX_EXTENSION_BYTES = 8 * 1024 ** 2;

/** Offsets and lengths in a header. */
const FIELDS = {
  name: [0, 100],
  size: [124, 12],
  checksum: [148, 8],
  type: [156, 1],
  linkName: [157, 100],
  magic: [257, 6],
  prefix: [345, 155],
  sparseSize: [483, 12],
} as const;
/** GNU's format lists the regions of a sparse file in its header, and then in further blocks. A flag follows each list. */
const GNU_MAPS = { header: { at: 386, count: 4 }, next: { at: 0, count: 21 } } as const;
const GNU_NUMBER_BYTES = 12;

/** What the pax and GNU headers before an entry say about it, as pax records. A key can repeat. */
type Records = (readonly [key: string, value: string])[];

export class TarParser {
  readonly #chunks: AsyncIterator<Uint8Array, void>;
  readonly #onOverhead: (sizeBytes: number) => void;
  #rest: Uint8Array = new Uint8Array(0);

  /** @param onOverhead receives the size of all that is not a file's content, and throws to stop */
  constructor(chunks: AsyncIterator<Uint8Array, void>, onOverhead: (sizeBytes: number) => void) {
    this.#chunks = chunks;
    this.#onOverhead = onOverhead;
  }

  /** Leaves out devices and other entries that are neither files nor links nor folders. @throws TarDamageError */
  async *entries(): AsyncGenerator<TarEntry, void> {
    for (let records: Records = []; ;) {
      const header = await this.#readOverhead(BLOCK_BYTES);
      if (lengthWithoutZeros(header) === 0) return await this.#readEnd();
      if (!isTarHeader(header)) throw new TarDamageError('a checksum is wrong');
      const type = textAt(header, FIELDS.type);
      const storedBytes = numberAt(header, FIELDS.size);
      if (/[xgLK]/.test(type)) {
        if (storedBytes > MAX_EXTENSION_BYTES) throw new TarDamageError('a header is too large');
        const body = await this.#readOverhead(storedBytes);
        if (type === 'x') records = parseRecords(body);
        else if (type !== 'g') records.push([type === 'L' ? 'path' : 'linkpath', textOf(body)]);
        continue;
      }
      const entry = await this.#readEntry(header, type, records);
      records = [];
      if (entry !== null) yield entry;
    }
  }

  async #readEntry(header: Uint8Array, type: string, records: Records): Promise<TarEntry | null> {
    const pax = new Map(records);
    // GNU's format has other fields in the place of the prefix.
    const prefix = textAt(header, FIELDS.magic) === 'ustar' ? textAt(header, FIELDS.prefix) : '';
    const name =
      pax.get('GNU.sparse.name') ?? pax.get('path') ?? `${prefix}/${textAt(header, FIELDS.name)}`;
    const target = pax.get('linkpath') ?? textAt(header, FIELDS.linkName);
    if (Math.max(name.length, target.length) > MAX_PATH_BYTES)
      throw new TarDamageError('a path is too long');
    const path = pathOf(name);
    if (type === '1') return { kind: 'hardLink', path, target: pathOf(target) };
    if (type === '2') return { kind: 'symlink', path, target };
    if (type === '5') return { kind: 'folder', path };
    if (/[346]/.test(type)) return null;

    const size = pax.get('size');
    let storedBytes = size === undefined ? numberAt(header, FIELDS.size) : parseDecimal(size);
    // GNU tar lists folders and names volumes in entries of its own.
    if (/[DMNV]/.test(type) || name.endsWith('/')) {
      await this.#readOverhead(storedBytes);
      return { kind: 'folder', path };
    }
    const sparseSize = pax.get('GNU.sparse.realsize') ?? pax.get('GNU.sparse.size');
    let [sizeBytes, map] = [storedBytes, [0, storedBytes]];
    if (type === 'S') {
      [sizeBytes, map] = [numberAt(header, FIELDS.sparseSize), await this.#readGnuMap(header)];
    } else if (sparseSize !== undefined) {
      sizeBytes = parseDecimal(sparseSize);
      if (pax.get('GNU.sparse.major') === '1') {
        const leading = await this.#readLeadingMap();
        [map, storedBytes] = [leading.map, storedBytes - leading.sizeBytes];
      } else map = this.#parseRecordedMap(records);
    }
    const regions = toRegions(map, sizeBytes, storedBytes);
    return {
      kind: 'file',
      path,
      sizeBytes,
      content: this.#content(regions, sizeBytes, storedBytes),
    };
  }

  async #readGnuMap(header: Uint8Array): Promise<number[]> {
    const map: number[] = [];
    for (let block = header; ; block = await this.#readOverhead(BLOCK_BYTES)) {
      const { at, count } = block === header ? GNU_MAPS.header : GNU_MAPS.next;
      const end = at + 2 * count * GNU_NUMBER_BYTES;
      for (let field = at; field < end && block[field] !== 0; field += GNU_NUMBER_BYTES)
        map.push(numberAt(block, [field, GNU_NUMBER_BYTES]));
      this.#countRegions(count);
      if (block[end] === 0) return map;
    }
  }

  /** In pax 1.0, which bsdtar writes, the content starts with lines: the number of regions, and then the map. */
  async #readLeadingMap(): Promise<{ readonly map: number[]; readonly sizeBytes: number }> {
    let [count, sizeBytes, unfinished] = [Infinity, 0, ''];
    const map: number[] = [];
    while (map.length < 2 * count) {
      const lines = (unfinished + textOf(await this.#readOverhead(BLOCK_BYTES))).split('\n');
      if (lines.length === 1) throw new TarDamageError('a sparse map has no numbers');
      unfinished = lines.pop() ?? '';
      if (sizeBytes === 0) this.#countRegions((count = parseDecimal(lines.shift() ?? '')));
      map.push(...lines.map(parseDecimal));
      sizeBytes += BLOCK_BYTES;
    }
    return { map, sizeBytes };
  }

  /** Pax 0.1 has the map in one record, and 0.0 has a record for each number. */
  #parseRecordedMap(records: Records): number[] {
    const map = records
      .filter(([key]) => /^GNU\.sparse\.(?:map|offset|numbytes)$/.test(key))
      .flatMap(([, value]) => value.split(','));
    this.#countRegions(map.length / 2);
    return map.map(parseDecimal);
  }

  /** A region takes about as much time and memory as a header, however few bytes describe it. */
  #countRegions(count: number): void {
    this.#onOverhead(count * BLOCK_BYTES);
  }

  async *#content(
    regions: readonly Region[],
    sizeBytes: number,
    storedBytes: number,
  ): AsyncGenerator<Uint8Array | number, void> {
    let end = 0;
    for (const { at, length } of regions) {
      if (at > end) yield at - end;
      yield* this.#stream(length);
      end = at + length;
    }
    if (sizeBytes > end) yield sizeBytes - end;
    await this.#read(paddingOf(storedBytes));
  }

  /** After a first block of zeros comes a second, and then only more zeros. */
  async #readEnd(): Promise<void> {
    let zeroBytes = 0;
    while (await this.#fill()) {
      this.#onOverhead(this.#rest.length);
      if (lengthWithoutZeros(this.#rest) > 0) throw new TarDamageError('data follows the end');
      zeroBytes += this.#rest.length;
      this.#rest = new Uint8Array(0);
    }
    if (zeroBytes < BLOCK_BYTES) throw new TarDamageError('the end is missing');
  }

  /** Reads whole blocks, and returns the first `sizeBytes` of them. */
  async #readOverhead(sizeBytes: number): Promise<Uint8Array> {
    const paddedBytes = sizeBytes + paddingOf(sizeBytes);
    this.#onOverhead(paddedBytes);
    return (await this.#read(paddedBytes)).subarray(0, sizeBytes);
  }

  #read(sizeBytes: number): Promise<Uint8Array> {
    return readArchived({ sizeBytes, chunks: () => this.#stream(sizeBytes) });
  }

  async *#stream(sizeBytes: number): AsyncGenerator<Uint8Array, void> {
    for (let leftBytes = sizeBytes; leftBytes > 0;) {
      if (!(await this.#fill())) throw new TarDamageError('it is cut short');
      const part = this.#rest.subarray(0, leftBytes);
      this.#rest = this.#rest.subarray(part.length);
      leftBytes -= part.length;
      yield part;
    }
  }

  /** False at the end of the stream. */
  async #fill(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#rest = next.value;
    }
    return true;
  }
}

/** A part of a file that the tar has stored. The rest is zeros. */
interface Region {
  readonly at: number;
  readonly length: number;
}

/** @param map has an offset and a length for each region */
function toRegions(
  map: readonly number[],
  sizeBytes: number,
  storedBytes: number,
): readonly Region[] {
  const regions: Region[] = [];
  let [end, totalBytes] = [0, 0];
  for (let index = 0; index < map.length; index += 2) {
    const [at = 0, length = Infinity] = [map[index], map[index + 1]];
    if (at < end || at + length > sizeBytes) throw new TarDamageError('a sparse map is invalid');
    regions.push({ at, length });
    [end, totalBytes] = [at + length, totalBytes + length];
  }
  if (totalBytes !== storedBytes) throw new TarDamageError('a sparse map has another size');
  return regions;
}

/** A record is `<its length> <key>=<value>\n`. */
function parseRecords(bytes: Uint8Array): Records {
  const records: Records = [];
  for (let at = 0; at < bytes.length && bytes[at] !== 0;) {
    const space = bytes.indexOf(0x20, at);
    const end = space < 0 ? 0 : at + parseDecimal(decodeUtf8(bytes.subarray(at, space)));
    if (end <= space + 1 || end > bytes.length) throw new TarDamageError('a pax header is invalid');
    const text = decodeUtf8(bytes.subarray(space + 1, end - 1));
    const equals = text.indexOf('=');
    records.push([text.slice(0, equals), text.slice(equals + 1)]);
    at = end;
  }
  return records;
}

/**
 * Goes by the checksum, since a label and the v7 format have no magic number. It is the sum of the header's bytes, with
 * spaces in its own place.
 */
export function isTarHeader(header: Uint8Array): boolean {
  const [at, length] = FIELDS.checksum;
  const sum = header
    .slice()
    .fill(0x20, at, at + length)
    .reduce((total, byte) => total + byte, 0);
  return header.length === BLOCK_BYTES && sum === octalAt(header, FIELDS.checksum);
}

type Field = readonly [at: number, length: number];

const paddingOf = (sizeBytes: number): number =>
  (BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES;

/** Up to the first zero byte. */
const textOf = (bytes: Uint8Array): string =>
  decodeUtf8(bytes.includes(0) ? bytes.subarray(0, bytes.indexOf(0)) : bytes);

const textAt = (header: Uint8Array, [at, length]: Field): string =>
  textOf(header.subarray(at, at + length));

/** Octal text or, for a number too large for that, big-endian bytes after the byte 0x80. */
function numberAt(header: Uint8Array, [at, length]: Field): number {
  if (header[at] === 0x80)
    return checked(header.subarray(at + 1, at + length).reduce((sum, byte) => 256 * sum + byte, 0));
  return checked(octalAt(header, [at, length]));
}

const octalAt = (header: Uint8Array, field: Field): number =>
  Number(`0o0${textAt(header, field).trim()}`);

const parseDecimal = (text: string): number => checked(/^\d+$/.test(text) ? Number(text) : NaN);

function checked(value: number): number {
  if (!Number.isSafeInteger(value)) throw new TarDamageError('a number is invalid');
  return value;
}
