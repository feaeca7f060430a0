/** Explains to users why IndexedDB failed. */

import { isUnreadable, LOST, namedError } from './storageErrorKinds.ts';

export interface StorageFailure {
  /** There is no space left, for this site or on the whole disk. */
  readonly isFull: boolean;
  /** The cause and the remedy, for users. */
  readonly message: string;
}

const WHAT_HELPS =
  'Most often the disk is full: free some disk space. If that is not it, restart the browser.';

export function explainStorageError(error: unknown): StorageFailure {
  const { name, message } = namedError(error);
  // Chromium has no error name for a full disk.
  if (name === 'QuotaExceededError' || /NO_SPACE|disk (is )?full/i.test(message)) {
    return {
      isFull: true,
      message: "The browser has no room left for this server's data: free some disk space.",
    };
  }
  if (
    name === 'SecurityError' ||
    name === 'NotAllowedError' ||
    /mutation operation/.test(message)
  ) {
    return {
      isFull: false,
      message:
        'The browser does not let this page keep data, which a server needs. Allow site data (cookies) for this address, or open the link in a window that is not private.',
    };
  }
  if (name === 'UnknownError' && LOST.test(message)) {
    return {
      isFull: false,
      message:
        'The browser has lost the connection to its storage. To continue with the stored data, reload the page once its address can be reached.',
    };
  }
  if (isUnreadable(error)) {
    return {
      isFull: false,
      message: 'The browser has lost a file with a part of this server’s data.',
    };
  }
  const failed = `The browser's storage failed: ${name} ${message}`.trim();
  // Chromium reports only `UnknownError` if the disk is too full to open a database.
  return name === 'UnknownError'
    ? { isFull: false, message: `${failed} ${WHAT_HELPS}` }
    : { isFull: false, message: failed };
}
