/** What the readers of zip and tar archives have in common. */

/** An invalid or unsupported archive. The message is shown to the user, after the archive's name. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
}

/** Whether a file with these first bytes is a zip. An empty zip has only its end record. */
export const isZip = (start: Uint8Array): boolean =>
  ['PK\x03\x04', 'PK\x05\x06'].includes(String.fromCharCode(...start.subarray(0, 4)));

export interface ArchivedFile {
  readonly path: string;
  /** As declared. `chunks` never yields more. */
  readonly sizeBytes: number;
  /** Unpacks the file in steps, and then verifies any checksum. Each call starts again. @throws ArchiveError */
  readonly chunks: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

export interface ArchivedLink {
  /** A hard link's target is a path in the archive. A symbolic link's is as the file system had it. */
  readonly kind: 'hardLink' | 'symlink';
  readonly path: string;
  readonly target: string;
}

export type ArchiveEntry =
  | ({ readonly kind: 'file' } & ArchivedFile)
  | ArchivedLink
  | { readonly kind: 'folder'; readonly path: string };

/** As on Linux. It also limits the target of a link. */
export const MAX_PATH_BYTES = 4_096;

/**
 * Nothing is extracted to disk, so a path is only a label, and may be absolute or contain `..`.
 * Windows PowerShell's Compress-Archive separates folders with backslashes.
 */
export const pathOf = (filename: string): string =>
  filename
    .replaceAll('\\', '/')
    .replace(/^(?:\.?\/)+/, '')
    .replace(/\/$/, '');

/** @throws ArchiveError */
export async function readArchived({
  sizeBytes,
  chunks,
}: Omit<ArchivedFile, 'path'>): Promise<Uint8Array<ArrayBuffer>> {
  const bytes = new Uint8Array(sizeBytes);
  let at = 0;
  for await (const chunk of chunks()) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** Pulls each chunk only when it is read. Safari has no `ReadableStream.from`. */
export const streamOf = (chunks: AsyncGenerator<Uint8Array, void>): ReadableStream<Uint8Array> =>
  new ReadableStream(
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
