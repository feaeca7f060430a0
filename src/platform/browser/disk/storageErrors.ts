/** Explains why IndexedDB failed. Browsers have error names for some causes, and only messages for the rest. */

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

/**
 * WebKit has no error names for these cases: it drops the connection of a background tab, and aborts the transactions
 * of a tab that it suspends.
 */
const LOST = /connection .*(lost|clos)|in.progress/i;

/**
 * Whether the browser closed the database connection or aborted the transaction on its own, so that a retry may
 * succeed. A transaction that we abort has no error.
 */
export function isConnectionLost(error: unknown): boolean {
  const { name, message } = namedError(error);
  if (name === 'InvalidStateError' || name === 'AbortError') return true;
  return name === 'UnknownError' && LOST.test(message);
}

/** Chromium keeps each large value in a file of its own, which a disk cleaner may remove. Retrying never helps. */
export const isUnreadable = (error: unknown): boolean =>
  namedError(error).name === 'NotReadableError';

/** WebKit's error once its storage process has gone. */
export const needsReload = (error: unknown): boolean =>
  /Database server lost/i.test(namedError(error).message);

function namedError(error: unknown): { readonly name: string; readonly message: string } {
  const isNamed = error instanceof Error || error instanceof DOMException;
  return isNamed ? error : { name: 'unknown', message: '' };
}
