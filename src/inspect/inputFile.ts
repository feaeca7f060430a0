/** A user's file, on disk or in an archive, and how to read it without holding all of it in memory. */

import { errorMessage } from '../core/base/errors.ts';
import { type ArchivedFile, ArchiveError, readArchived, streamOf } from './archive.ts';
import { chunksOf, gunzip, GzipError } from './gunzip.ts';

/** A gzip file ends with the size of its content, little-endian. */
const GZIP_SIZE_BYTES = 4;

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

/** A file that can be read more than once. */
export interface UnpackedInput {
  /** With the names of the archives around it: `all.zip/zk1/data/myid`. */
  readonly path: string;
  /** The path of the innermost archive around it. */
  readonly archive: string | null;
  readonly bytes: ByteSource;
  readonly isGzip: boolean;
  /** Its first bytes, after decompression. */
  readonly start: Uint8Array;
  /** Set for an archive whose files are missing from the list, or some of them, and for a link to no file. */
  readonly problem: {
    readonly kind: 'unsupported' | 'damaged' | 'link';
    readonly text: string;
  } | null;
}

/** Adds the path to an error of unpacking or of the browser, which do not name the file. */
export function withPath(path: string, cause: unknown): unknown {
  if (cause instanceof ArchiveError)
    return new Error(`${path} cannot be unpacked. ${cause.message}`, { cause });
  if (cause instanceof GzipError)
    return new Error(`${path} cannot be unpacked. It is damaged or cut short.`, { cause });
  if (cause instanceof DOMException)
    return new Error(`${path} cannot be read. The browser says: ${errorMessage(cause)}`, { cause });
  return cause;
}

/** A range of a file in an archive, which is unpacked each time it is read. */
export function archivedRange(
  archivePath: string,
  file: ArchivedFile,
  from = 0,
  to = file.sizeBytes,
): ByteSource {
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
      throw withPath(archivePath, error);
    }
  }
  return {
    size,
    slice: (start, end = size) =>
      archivedRange(archivePath, file, from + start, Math.min(to, from + end)),
    arrayBuffer: async () => (await readArchived({ sizeBytes: size, chunks: read })).buffer,
    stream: () => streamOf(read()),
  };
}

export const readBytes = async (source: ByteSource): Promise<Uint8Array<ArrayBuffer>> =>
  new Uint8Array(await source.arrayBuffer());

/** The size that a gzip file declares for its last member. In a truncated file, this is an arbitrary number. */
export async function readGzipSize(packed: ByteSource): Promise<number> {
  if (packed.size < GZIP_SIZE_BYTES) return 0;
  const trailer = await packed.slice(packed.size - GZIP_SIZE_BYTES).arrayBuffer();
  return new DataView(trailer).getUint32(0, true);
}

type Content = Pick<UnpackedInput, 'bytes' | 'isGzip'>;

/**
 * Streams the decompressed bytes, starting at `fromBytes`. `onRead` receives the size of each chunk
 * before decompression.
 * @throws GzipError after the last good chunk of a damaged gzip file
 */
export function streamContent(
  { bytes, isGzip }: Content,
  onRead: (sizeBytes: number) => void = () => {},
  fromBytes = 0,
): AsyncGenerator<Uint8Array> {
  const chunks = chunksOf(bytes.slice(fromBytes).stream(), ({ length }) => onRead(length));
  return isGzip ? gunzip(chunks) : chunks;
}

/** Returns up to `maxBytes` from the start of the file, after decompression. */
export async function readHead(
  content: Content,
  maxBytes: number,
): Promise<Uint8Array<ArrayBuffer>> {
  if (!content.isGzip) return readBytes(content.bytes.slice(0, maxBytes));
  const head = new Uint8Array(maxBytes);
  let sizeBytes = 0;
  for await (const chunk of intactChunks(content, 0)) {
    const part = chunk.subarray(0, head.length - sizeBytes);
    head.set(part, sizeBytes);
    sizeBytes += part.length;
    if (sizeBytes === head.length) break;
  }
  return head.subarray(0, sizeBytes);
}

/** Yields chunks up to the first damage in a gzip file, without throwing. Reading the whole file reports the damage. */
export async function* intactChunks(
  content: Content,
  fromBytes: number,
): AsyncGenerator<Uint8Array> {
  try {
    yield* streamContent(content, undefined, fromBytes);
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
  }
}
