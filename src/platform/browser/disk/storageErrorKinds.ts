/** Tells IndexedDB's failures apart. Browsers have error names for some causes, and only messages for the rest. */

/**
 * WebKit has no error names for these cases: it drops the connection of a background tab, and aborts the transactions
 * of a tab that it suspends.
 */
export const LOST = /connection .*(lost|clos)|in.progress/i;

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

export function namedError(error: unknown): { readonly name: string; readonly message: string } {
  const isNamed = error instanceof Error || error instanceof DOMException;
  return isNamed ? error : { name: 'unknown', message: '' };
}
