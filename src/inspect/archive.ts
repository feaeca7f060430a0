/** What the readers of zip and tar archives have in common. */

/** An invalid or unsupported archive. The message is shown to the user, after the archive's name. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
}

/** The most files in one archive. */
export const MAX_ENTRY_COUNT = 10_000;

export interface ArchivedFile {
  readonly path: string;
  /** As declared. `chunks` never yields more. */
  readonly sizeBytes: number;
  /** Unpacks the file in steps, and then verifies any checksum. Each call starts again. @throws ArchiveError */
  readonly chunks: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/**
 * Nothing is extracted to disk, so a path is only a label, and may be absolute or contain `..`.
 * Windows PowerShell's Compress-Archive separates folders with backslashes.
 */
export const pathOf = (filename: string): string =>
  filename.replaceAll('\\', '/').replace(/^(?:\.?\/)+/, '');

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
