/**
 * A lock for each room. Pages that run the room share the lock, and a page that deletes the room
 * holds the lock exclusively.
 */

import {
  ifDatabaseLockFree,
  type LockState,
  shareDatabaseLock,
} from '../../../platform/browser/disk/databaseLock.ts';

const nameOf = (room: string): string => `tabkeeper/open/${room}`;
/** Web Locks exist only on HTTPS and localhost. */
const findLocks = (): LockManager | undefined => navigator.locks;

/**
 * Waits for any deletion to end. The room then counts as open until this page is left or the
 * returned function is called.
 */
export async function markRoomOpen(room: string): Promise<() => void> {
  const closed = new AbortController();
  const markClosed = (): void => closed.abort();
  // A page in the back-forward cache still exists, but has left its room.
  addEventListener('pagehide', markClosed, { signal: closed.signal });
  const locks = findLocks();
  if (locks === undefined) await shareDatabaseLock(nameOf(room), closed.signal);
  else await shareWebLock(locks, nameOf(room), closed.signal);
  return markClosed;
}

/**
 * Runs `work` only if no page of this browser has the room open. No page can open the room while
 * `work` runs.
 */
export function ifRoomClosed(room: string, work: () => Promise<void>): Promise<LockState> {
  const locks = findLocks();
  // Without IndexedDB no page can be running the room, so no lock is needed. The room's link may
  // still be in the list.
  if (typeof indexedDB !== 'object') return work().then(() => 'free');
  if (locks === undefined) return ifDatabaseLockFree(nameOf(room), work);
  return locks.request(nameOf(room), { ifAvailable: true }, async (lock) => {
    if (lock === null) return 'held';
    await work();
    return 'free';
  });
}

export const readRoomLock = (room: string): Promise<LockState> =>
  ifRoomClosed(room, () => Promise.resolve());

function shareWebLock(locks: LockManager, name: string, released: AbortSignal): Promise<void> {
  const whenReleased = new Promise((resolve) => released.addEventListener('abort', resolve));
  return new Promise((resolve) => {
    const hold = (): Promise<unknown> => {
      resolve();
      return whenReleased;
    };
    // If this request fails, go on. The locks for the seats will fail too, and the page then
    // explains why.
    locks.request(name, { mode: 'shared' }, hold).catch(reportError).finally(resolve);
  });
}
