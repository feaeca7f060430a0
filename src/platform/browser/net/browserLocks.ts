/** Uses Web Locks, where available, to track which sids are in use in this browser and which of its tabs are alive. */

import { LOCK_WAIT_MS, type SeatLock } from '../../../room/membership/seats/claimSeat.ts';
import type { TabId } from '../../../room/membership/signalling/messages.ts';

export const hasLocks = (): boolean => 'locks' in navigator && navigator.locks !== undefined;

/** Locks the sid for this tab. Resolves with null if another tab of this browser holds the lock. */
export function lockSeat(room: string, sid: number, shouldWait: boolean): Promise<SeatLock | null> {
  if (!hasLocks()) return Promise.resolve({ real: false, release: () => {} });
  return acquire(`tabkeeper/${room}/sid/${sid}`, shouldWait);
}

/**
 * Holds a lock that shows the other tabs of this browser that this one is alive, until the page closes or crashes.
 * There is no timeout, because other tabs treat a tab without this lock as crashed.
 */
export function lockTab(room: string, tab: TabId): Promise<void> {
  if (!hasLocks()) return Promise.resolve();
  return new Promise((resolve, reject) => {
    navigator.locks
      .request(tabLockName(room, tab), () => {
        resolve();
        return new Promise(() => {});
      })
      .catch(reject);
  });
}

/** Calls `gone` when the other tab's page is closed, crashed or discarded. Returns a function that stops watching. */
export function watchTab(room: string, tab: TabId, gone: () => void): () => void {
  if (!hasLocks()) return () => {};
  const stopped = new AbortController();
  navigator.locks
    .request(tabLockName(room, tab), { signal: stopped.signal }, () => {
      if (!stopped.signal.aborted) gone();
    })
    .catch((error: unknown) => {
      if (!stopped.signal.aborted) throw error;
    });
  return () => stopped.abort();
}

function tabLockName(room: string, tab: TabId): string {
  return `tabkeeper/${room}/tab/${tab}`;
}

function acquire(name: string, shouldWait: boolean): Promise<SeatLock | null> {
  return new Promise((resolve, reject) => {
    const options: LockOptions = shouldWait
      ? { signal: AbortSignal.timeout(LOCK_WAIT_MS) }
      : { ifAvailable: true };
    navigator.locks
      .request(name, options, (lock) => {
        if (lock === null) {
          resolve(null);
          return undefined;
        }
        return new Promise<void>((release) => resolve({ real: true, release }));
      })
      .catch((error: unknown) => {
        if (error instanceof DOMException && error.name === 'TimeoutError') resolve(null);
        else reject(error);
      });
  });
}
