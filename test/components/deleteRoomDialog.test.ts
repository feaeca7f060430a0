/** Delete… while another page holds the room's lock, or is slow to give it up. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import DeleteRoomDialog from '../../src/entries/home/DeleteRoomDialog.svelte';
import {
  ifDatabaseLockFree,
  shareDatabaseLock,
} from '../../src/platform/browser/disk/databaseLock.ts';
import { ifRoomClosed, markRoomOpen } from '../../src/ui/base/rooms/openRooms.ts';
import { findVisit, rememberVisit } from '../../src/ui/base/rooms/recentRooms.ts';
import { show } from './harness/shown.svelte.ts';

function signal() {
  let resolve = (): void => {};
  const promise = new Promise<void>((done) => (resolve = done));
  return { promise, resolve };
}

test('Cancel stops a deletion that is waiting for the lock', async () => {
  rememberVisit({
    url: 'http://here/#room=a&servers=1&key=AAAAAAAAAAAAAAAAAAAAAA',
    lastVisitedMs: 1,
    hasJoined: true,
  });
  const request = navigator.locks.request.bind(navigator.locks);
  const [waiting, granted, done] = [signal(), signal(), signal()];
  show(DeleteRoomDialog, { entry: { room: 'a', visit: null }, onclose: () => {} });
  const remove = page.getByRole('button', { name: 'Delete', exact: true });
  await expect.element(remove).toBeVisible();
  const slow = vi.spyOn(navigator.locks, 'request').mockImplementation(async (...args) => {
    waiting.resolve();
    await granted.promise;
    return request(...args).finally(done.resolve);
  });
  await remove.click();
  await waiting.promise;
  await page.getByRole('button', { name: 'Cancel' }).click();
  granted.resolve();
  await done.promise;
  slow.mockRestore();
  expect(findVisit('a')).not.toBeNull();
});

const LOCKS = {
  'Web Locks': { ifFree: ifRoomClosed, share: markRoomOpen },
  IndexedDB: {
    ifFree: ifDatabaseLockFree,
    async share(name: string): Promise<() => void> {
      const released = new AbortController();
      await shareDatabaseLock(name, released.signal);
      return () => released.abort();
    },
  },
};

test.each(Object.entries(LOCKS))(
  'with %s, a room opens only after a deletion, and none starts until its last page has left',
  async (name, { ifFree, share }) => {
    const steps: string[] = [];
    let opening = Promise.resolve((): void => {});
    const state = await ifFree(name, async () => {
      opening = share(name).finally(() => steps.push('opened'));
      // Other requests of this page are answered meanwhile.
      for (const other of ['one', 'two']) await ifFree(name + other, () => Promise.resolve());
      steps.push('deleted');
    });
    const leaves = [await opening, await share(name)];
    expect([state, steps]).toEqual(['free', ['deleted', 'opened']]);

    const work = vi.fn(() => Promise.resolve());
    for (const leave of leaves) {
      expect([await ifFree(name, work), await ifFree(name, work)]).toEqual(['held', 'held']);
      leave();
    }
    expect(work).not.toHaveBeenCalled();
    await expect.poll(() => ifFree(name, work)).toBe('free');
  },
);
