/** Lets a page ask whether another tab of this browser runs a room. */

/** A tab answers within milliseconds, unless it is busy. */
const ANSWER_MS = 500;

const nameOf = (room: string): string => `tabkeeper/open/${room}`;
/** A lock needs no answer from a busy or frozen tab, but exists only on HTTPS and localhost. */
const findLocks = (): LockManager | undefined => navigator.locks;

/** Marks the room as open for as long as this page exists, or until the returned function is called. */
export function markRoomOpen(room: string): () => void {
  const locks = findLocks();
  if (locks !== undefined) {
    let release = (): void => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    locks.request(nameOf(room), { mode: 'shared' }, () => released).catch(reportError);
    return release;
  }
  const channel = new BroadcastChannel(nameOf(room));
  channel.addEventListener('message', ({ data }) => {
    if (data === 'ask') channel.postMessage('open');
  });
  return () => channel.close();
}

export async function isRoomOpen(room: string): Promise<boolean> {
  const locks = findLocks();
  if (locks !== undefined) {
    const { held = [] } = await locks.query();
    return held.some(({ name }) => name === nameOf(room));
  }
  const channel = new BroadcastChannel(nameOf(room));
  return new Promise<boolean>((resolve) => {
    channel.addEventListener('message', ({ data }) => {
      if (data === 'open') resolve(true);
    });
    channel.postMessage('ask');
    setTimeout(resolve, ANSWER_MS, false);
  }).finally(() => channel.close());
}
