/** Lets a page ask whether another tab of this browser runs a room. */

import { parseRoomId } from './recentRooms.ts';

/** A tab answers within milliseconds, unless it is busy. */
const ANSWER_MS = 500;

const nameOf = (url: string): string => `tabkeeper/open/${parseRoomId(url)}`;
/** A lock needs no answer from a busy or frozen tab, but exists only on HTTPS and localhost. */
const findLocks = (): LockManager | undefined => navigator.locks;

/** Marks the room as open for as long as this page exists. */
export function markRoomOpen(url: string): void {
  const locks = findLocks();
  if (locks !== undefined) {
    locks.request(nameOf(url), { mode: 'shared' }, () => new Promise(() => {})).catch(reportError);
    return;
  }
  const channel = new BroadcastChannel(nameOf(url));
  channel.addEventListener('message', ({ data }) => {
    if (data === 'ask') channel.postMessage('open');
  });
}

export async function isRoomOpen(url: string): Promise<boolean> {
  const locks = findLocks();
  if (locks !== undefined) {
    const { held = [] } = await locks.query();
    return held.some(({ name }) => name === nameOf(url));
  }
  const channel = new BroadcastChannel(nameOf(url));
  return new Promise<boolean>((resolve) => {
    channel.addEventListener('message', ({ data }) => {
      if (data === 'open') resolve(true);
    });
    channel.postMessage('ask');
    setTimeout(resolve, ANSWER_MS, false);
  }).finally(() => channel.close());
}
