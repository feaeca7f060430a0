/**
 * Queries and requests persistent storage (`navigator.storage`), which the browser does not evict when space runs
 * short.
 */

/**
 * Whether the site's storage is persistent. It is `unknown` if the API is unavailable, as on a page loaded over plain
 * http from another machine.
 */
export type StoragePersistence = 'kept' | 'mayBeDropped' | 'unknown';

export async function queryStoragePersistence(): Promise<StoragePersistence> {
  const storage = storageManager();
  if (storage === null) return 'unknown';
  return (await storage.persisted()) ? 'kept' : 'mayBeDropped';
}

/** Requests persistent storage. Some browsers prompt the user, so call it only after a user action. */
export async function requestPersistentStorage(): Promise<StoragePersistence> {
  const storage = storageManager();
  if (storage === null) return 'unknown';
  return (await storage.persist()) ? 'kept' : 'mayBeDropped';
}

let hasRequested = false;

/** Requests it once for each page, except in Firefox, which would show a prompt. */
export function requestPersistenceQuietly(): void {
  if (hasRequested || 'mozInnerScreenX' in globalThis) return;
  hasRequested = true;
  requestPersistentStorage().catch((error: unknown) => reportError(error));
}

/**
 * Whether the browser deletes a site's data after seven days of use without a visit, as Safari does. WebKit is detected
 * by `GestureEvent`, which no other engine has.
 */
export const evictsUnvisitedSites = (): boolean => 'GestureEvent' in globalThis;

/** Returns null outside a secure context, where the API is missing although the DOM types declare it. */
function storageManager(): StorageManager | null {
  const { storage }: { storage?: StorageManager } = Object(globalThis.navigator);
  return storage !== undefined && 'persist' in storage ? storage : null;
}
