/** Reads one file of a data directory within a memory limit. The zeros at the end of a log are never held. */

import { readArchived } from './archive.ts';
import type { NamedBytes } from './data/dataFiles.ts';
import { lengthWithoutZeros, SMALLEST_LOG_BYTES } from './data/directoryFiles.ts';
import { roleOf } from './data/serverFolders.ts';
import { chunksOf, gunzip } from './gunzip.ts';
import { type ByteSource, readBytes, type UnpackedInput } from './inputFile.ts';
import { ZIP_LIMITS } from './unzip.ts';

/** Bytes read at a time. Browsers refuse much more than 2 GiB, with an error that blames permissions. */
const CHUNK_BYTES = 64 * 1024 ** 2;

/** Returns null as soon as the file is known to need more than `maxBytes`. A gzip file loses its suffix. */
export async function readDataFile(
  input: UnpackedInput,
  maxBytes: number,
): Promise<NamedBytes | null> {
  const { bytes: source, isGzip } = input;
  const path = isGzip ? input.path.replace(/\.gz$/i, '') : input.path;
  const isLog = roleOf(path) === 'log';
  if (canSeek(input) || (!isGzip && !isLog)) {
    const usedBytes = isLog ? await findUsedBytes(source) : source.size;
    if (usedBytes > maxBytes) return null;
    const chunks = canSeek(input) ? slicesOf(source, usedBytes) : contentOf(input);
    const bytes = await readArchived({ sizeBytes: usedBytes, chunks: () => chunks });
    return { path, bytes, sizeBytes: source.size };
  }
  const parts: (readonly [at: number, part: Uint8Array])[] = [];
  const sizes = await scan(input, maxBytes, (at, part) => parts.push([at, part]));
  if (sizes === null) return null;
  const heldBytes = isLog ? sizes.usedBytes : sizes.sizeBytes;
  if (heldBytes > maxBytes) return null;
  const bytes = new Uint8Array(heldBytes);
  for (const [at, part] of parts) bytes.set(part, at);
  return { path, bytes, sizeBytes: sizes.sizeBytes };
}

interface Sizes {
  /** Without the zeros at the end. */
  readonly usedBytes: number;
  readonly sizeBytes: number;
}

/** Returns null if it stopped reading at `maxBytes`. */
export async function measureLog(log: UnpackedInput, maxBytes: number): Promise<Sizes | null> {
  if (!canSeek(log)) return scan(log, maxBytes, () => {});
  return { usedBytes: await findUsedBytes(log.bytes), sizeBytes: log.bytes.size };
}

const canSeek = ({ archive, isGzip }: UnpackedInput): boolean => archive === null && !isGzip;

/** The header of a log is never stripped, although it can end in zeros. */
const withHeader = (usedBytes: number, sizeBytes: number): number =>
  Math.max(usedBytes, Math.min(sizeBytes, SMALLEST_LOG_BYTES));

/** Reads from the end, so that the used part is read only once more. */
async function findUsedBytes(log: ByteSource): Promise<number> {
  for (let end = log.size; end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES);
    const usedBytes = lengthWithoutZeros(await readBytes(log.slice(start, end)));
    if (usedBytes > 0) return withHeader(start + usedBytes, log.size);
  }
  return withHeader(0, log.size);
}

async function* slicesOf(source: ByteSource, sizeBytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < sizeBytes; at += CHUNK_BYTES)
    yield await readBytes(source.slice(at, Math.min(sizeBytes, at + CHUNK_BYTES)));
}

/** Unpacks a file, and passes on all but its runs of zeros. Returns null if it stopped at a limit. */
async function scan(
  input: UnpackedInput,
  maxBytes: number,
  onPart: (at: number, part: Uint8Array) => void,
): Promise<Sizes | null> {
  let [usedBytes, sizeBytes] = [0, 0];
  for await (const chunk of contentOf(input)) {
    const length = lengthWithoutZeros(chunk);
    if (length > 0) {
      usedBytes = sizeBytes + length;
      if (usedBytes > maxBytes) return null;
      onPart(sizeBytes, length === chunk.length ? chunk : chunk.slice(0, length));
    }
    sizeBytes += chunk.length;
    // A gzip file can be larger than it declares.
    if (sizeBytes > ZIP_LIMITS.entryBytes) {
      throw new Error(
        `${input.path} cannot be unpacked. It has more than ${ZIP_LIMITS.entryBytes} bytes, which exceeds the limit.`,
      );
    }
  }
  return { usedBytes: withHeader(usedBytes, sizeBytes), sizeBytes };
}

/** The gzip trailer is not verified, so that the inspector can show where a snapshot is damaged. */
function contentOf({ bytes, isGzip }: UnpackedInput): AsyncGenerator<Uint8Array> {
  const chunks = chunksOf(bytes.stream());
  return isGzip ? gunzip(chunks, { isVerified: false }) : chunks;
}
