/** Unpacks the input files without holding large ones in memory, and sets the size limits. */

import { errorMessage } from '../../core/base/errors.ts';
import { chunksOf, gunzip, GzipError, isGzip } from '../../inspect/gunzip.ts';
import { isLog } from '../../inspect/data/directoryFiles.ts';
import { openZip, readZipped, ZIP_LIMITS, type ZippedFile } from '../../inspect/unzip.ts';

/** Maximum unpacked size of all files together. Reading that much takes a few minutes. */
export const MAX_READ_BYTES = 4 * 1024 ** 3;
/** Maximum compressed size of a zip, which has to be loaded into memory. */
const MAX_ZIP_BYTES = 512 * 1024 ** 2;
/** Zips within zips are loaded too. Together, they may exceed the size of the input by this much. */
const MAX_NESTED_GROWTH_BYTES = 128 * 1024 ** 2;
/** Maximum nesting depth of zips. Some archives contain themselves. */
const MAX_DEPTH = 3;

const ZIP_MAGIC = [0x50, 0x4b, 0x03, 0x04] as const;
const MAGIC_BYTES = 4;
/** A gzip file ends with the size of its content. */
const GZIP_SIZE_BYTES = 4;
const GZIP_SAMPLE_BYTES = 16 * 1024;

/**
 * The subset of `Blob` that the reader needs. It can also be implemented for a file on disk that a
 * server is still appending to.
 */
export interface ByteSource {
  readonly size: number;
  slice(start: number, end?: number): ByteSource;
  stream(): ReadableStream<Uint8Array>;
  arrayBuffer(): Promise<ArrayBuffer>;
}

export interface InputFile {
  readonly path: string;
  readonly content: ByteSource;
}

/** A file that is not a zip. It can be read more than once. */
export interface UnpackedInput {
  readonly path: string;
  readonly bytes: ByteSource;
  readonly isGzip: boolean;
}

/** @throws Error with a message for the user if a file is too large or cannot be unpacked */
export async function unpackInputFiles(
  files: readonly InputFile[],
): Promise<readonly UnpackedInput[]> {
  let nestedBytes = 0;
  let totalBytes = sizeOf(files);
  const maxNestedBytes =
    files.reduce((sum, { content }) => sum + content.size, 0) + MAX_NESTED_GROWTH_BYTES;
  const all: UnpackedInput[] = [];
  async function add(inputs: readonly InputFile[], depth: number): Promise<void> {
    if (totalBytes > MAX_READ_BYTES) throw tooLargeError();
    for (const { path, content } of inputs) {
      const start = new Uint8Array(await content.slice(0, MAGIC_BYTES).arrayBuffer());
      if (!ZIP_MAGIC.every((byte, at) => start[at] === byte)) {
        all.push({ path, bytes: content, isGzip: isGzip(start) });
        continue;
      }
      if (depth > MAX_DEPTH) throw new Error(`${path} is nested in too many zips.`);
      if (depth > 1) nestedBytes += content.size;
      if (nestedBytes > maxNestedBytes)
        throw new Error(
          `${path} exceeds the limit for zips within zips. Unpack the outer one first.`,
        );
      const entries = await entriesOf({ path, content });
      totalBytes += sizeOf(entries) - sizeOf([{ path, content }]);
      await add(entries, depth + 1);
    }
  }
  await add(files, 1);
  for (const input of all) {
    if (input.isGzip && !mayBePadded(input))
      totalBytes += (await estimateGunzippedBytes(input.bytes)) - input.bytes.size;
    if (totalBytes > MAX_READ_BYTES) throw tooLargeError();
  }
  return all;
}

/** A transaction log is mostly padding, so only reading it shows how much of it counts. */
const mayBePadded = ({ path }: { readonly path: string }): boolean =>
  isLog(path.replace(/\.gz$/i, ''));

const sizeOf = (files: readonly InputFile[]): number =>
  files.reduce((sum, file) => sum + (mayBePadded(file) ? 0 : file.content.size), 0);

export const tooLargeError = (): Error =>
  new Error(
    `These are more than ${MAX_READ_BYTES / 1024 ** 3} GB of logs. Leave out those of other days.`,
  );

/**
 * The size that a gzip file declares. A truncated file ends in arbitrary bytes, so the size counts only if the start
 * of the file expands at a similar rate. Reading enforces the limit for the others.
 */
async function estimateGunzippedBytes(packed: ByteSource): Promise<number> {
  let sampleBytes = 0;
  try {
    for await (const chunk of gunzip(chunksOf(packed.slice(0, GZIP_SAMPLE_BYTES).stream())))
      sampleBytes += chunk.length;
  } catch (error) {
    // The sample of a longer file is cut off.
    if (!(error instanceof GzipError)) throw error;
  }
  if (packed.size <= GZIP_SAMPLE_BYTES) return sampleBytes;
  const declaredBytes = new DataView(
    await packed.slice(packed.size - GZIP_SIZE_BYTES).arrayBuffer(),
  ).getUint32(0, true);
  return declaredBytes / packed.size <= (2 * sampleBytes) / GZIP_SAMPLE_BYTES
    ? declaredBytes
    : packed.size;
}

async function entriesOf({ path, content }: InputFile): Promise<readonly InputFile[]> {
  if (content.size > MAX_ZIP_BYTES) {
    throw new Error(`${path} is larger than ${MAX_ZIP_BYTES / 1024 ** 2} MB. Unpack it first.`);
  }
  const archive = new Uint8Array(await content.arrayBuffer());
  try {
    // Entries are streamed, and the caller limits their total size.
    const entries = await openZip(archive, {
      ...ZIP_LIMITS,
      entryBytes: Infinity,
      totalBytes: Infinity,
    });
    return entries.map((entry) => ({
      path: `${path}/${entry.path}`,
      content: zippedRange(path, entry, 0, entry.sizeBytes),
    }));
  } catch (error) {
    throw unpackError(path, error);
  }
}

const unpackError = (path: string, cause: unknown): Error =>
  new Error(`${path} cannot be unpacked. ${errorMessage(cause)}`, { cause });

/** A range of a file in a zip, which is unpacked each time it is read. */
function zippedRange(zipPath: string, file: ZippedFile, from: number, to: number): ByteSource {
  const size = Math.max(0, to - from);
  async function* read(): AsyncGenerator<Uint8Array, void> {
    let at = 0;
    try {
      for await (const chunk of file.chunks()) {
        const part = chunk.subarray(Math.max(0, from - at), to - at);
        if (part.length > 0) yield part;
        at += chunk.length;
        // The checksum is verified after the last chunk.
        if (at >= to && to < file.sizeBytes) return;
      }
    } catch (error) {
      throw unpackError(zipPath, error);
    }
  }
  function stream(): ReadableStream<Uint8Array> {
    const chunks = read();
    return new ReadableStream(
      {
        async pull(controller) {
          const next = await chunks.next();
          if (next.done === true) controller.close();
          else controller.enqueue(next.value);
        },
        cancel: async () => void (await chunks.return()),
      },
      { highWaterMark: 0 },
    );
  }
  return {
    size,
    slice: (start, end = size) =>
      zippedRange(zipPath, file, from + start, Math.min(to, from + end)),
    arrayBuffer: async () => (await readZipped({ sizeBytes: size, chunks: read })).buffer,
    stream,
  };
}

/**
 * Streams the decompressed bytes, starting at `fromBytes`. `onRead` receives the size of each chunk
 * before decompression.
 * @throws GzipError after the last good chunk of a damaged gzip file
 */
export function streamContent(
  input: UnpackedInput,
  onRead: (sizeBytes: number) => void = () => {},
  fromBytes = 0,
): AsyncGenerator<Uint8Array> {
  const chunks = chunksOf(input.bytes.slice(fromBytes).stream(), onRead);
  return input.isGzip ? gunzip(chunks) : chunks;
}
