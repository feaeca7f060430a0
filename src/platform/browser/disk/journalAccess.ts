/**
 * Opens a server's journal file in the origin private file system. Only one Worker at a time can have it open, so the
 * handle also excludes other writers.
 */

/** A subset of `FileSystemSyncAccessHandle`, which exists only in Workers and is missing from the DOM types. */
export interface JournalAccess {
  read(into: Uint8Array, from: { readonly at: number }): number;
  truncate(sizeBytes: number): void;
  getSize(): number;
  close(): void;
}

interface JournalFile extends FileSystemFileHandle {
  createSyncAccessHandle(): Promise<JournalAccess>;
}

/** Delay between attempts to open a file that is in use. A closed page releases it within 40 ms. */
const RETRY_MS = 20;

/** The fixed size of a journal, which is part of the storage format. */
export const JOURNAL_BYTES = 256 * 1024;

/**
 * Looks up the journal file. Returns `unsupported` if the page has no private file system, as on plain http and in old
 * browsers.
 *
 * @throws DOMException if the lookup fails, in which case the file may still exist
 */
export async function findJournal(
  databaseName: string,
): Promise<JournalFile | 'missing' | 'unsupported'> {
  // `navigator.storage` is undefined on plain http, although the DOM types say otherwise.
  const { storage } = navigator as { storage?: StorageManager };
  if (storage === undefined || !('getDirectory' in storage)) return 'unsupported';
  const folder = await storage.getDirectory();
  try {
    const file = await folder.getFileHandle(fileNameOf(databaseName));
    return 'createSyncAccessHandle' in file ? (file as JournalFile) : 'unsupported';
  } catch (error) {
    if (error instanceof DOMException && error.name === 'NotFoundError') return 'missing';
    throw error;
  }
}

export async function deleteJournal(databaseName: string): Promise<void> {
  const { storage } = navigator as { storage?: StorageManager };
  if (storage === undefined || !('getDirectory' in storage)) return;
  try {
    await (await storage.getDirectory()).removeEntry(fileNameOf(databaseName));
  } catch (error) {
    // The private windows of Firefox and Safari have no file system, and so no journal.
    const isAbsent = ['NotFoundError', 'SecurityError', 'UnknownError'];
    if (!(error instanceof DOMException && isAbsent.includes(error.name))) throw error;
  }
}

/** Returns null if the file is still in use after `timeoutMs`. */
export async function openJournal(
  file: JournalFile,
  timeoutMs: number,
): Promise<JournalAccess | null> {
  const until = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await file.createSyncAccessHandle();
    } catch (error) {
      if (!isInUse(error)) throw error;
    }
    if (performance.now() >= until) return null;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

/** WebKit reports a locked file as `InvalidStateError`. */
const isInUse = (error: unknown): boolean =>
  error instanceof DOMException &&
  (error.name === 'NoModificationAllowedError' || error.name === 'InvalidStateError');

/**
 * Escapes capitals because some file systems ignore case. Names cannot collide, since room names have no `.` or `$`.
 */
const fileNameOf = (databaseName: string): string =>
  `${databaseName.replaceAll('/', '.').replaceAll(/[A-Z]/g, (letter) => `$${letter.toLowerCase()}`)}.journal`;
