/** The limits on all that the user gave. They count across archives and ignore names, or a few kilobytes could take hours. */

import { sizeText } from '../core/base/sizeText.ts';
import { excerpt } from '../core/base/userText.ts';
import { ArchiveError } from './archive.ts';

export const MAX_FILE_COUNT = 10_000;
export const MAX_FOLDER_COUNT = 100_000;
/** With the padding of logs: five servers may have a hundred logs of 64 MiB each. */
export const MAX_UNPACKED_BYTES = 32 * 1024 ** 3;
/** A tar must be read through, so this lets its header refuse a huge file. */
const MAX_ARCHIVED_FILE_BYTES = 4 * 1024 ** 3;
/** Headers and the padding at the end of tars: far more than `MAX_FILE_COUNT` files need. */
const MAX_OVERHEAD_BYTES = 128 * 1024 ** 2;

export const TOO_MANY_BYTES = `The files would unpack to more than ${sizeText(MAX_UNPACKED_BYTES)} in all.`;

/** Each method throws an `ArchiveError` at its limit. A negative amount takes back an earlier one. */
export class IntakeTotals {
  #fileCount = 0;
  #folderCount = 0;
  #unpackedBytes = 0;
  #overheadBytes = 0;

  addFiles(count: number): void {
    if ((this.#fileCount += count) > MAX_FILE_COUNT)
      throw new ArchiveError(
        `There are more than ${MAX_FILE_COUNT} files in all, which exceeds the limit.`,
      );
  }

  addFolder(): void {
    if (++this.#folderCount > MAX_FOLDER_COUNT)
      throw new ArchiveError(
        `There are more than ${MAX_FOLDER_COUNT} folders and linked files in all, which exceeds the limit.`,
      );
  }

  addUnpacked(path: string, sizeBytes: number): void {
    if (sizeBytes > MAX_ARCHIVED_FILE_BYTES)
      throw new ArchiveError(
        `“${excerpt(path)}” would unpack to ${sizeBytes} bytes, which exceeds the limit.`,
      );
    if ((this.#unpackedBytes += sizeBytes) > MAX_UNPACKED_BYTES)
      throw new ArchiveError(TOO_MANY_BYTES);
  }

  addOverhead(sizeBytes: number): void {
    if ((this.#overheadBytes += sizeBytes) > MAX_OVERHEAD_BYTES)
      throw new ArchiveError('It has too much data outside of its files. Unpack it first.');
  }
}
