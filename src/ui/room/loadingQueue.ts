/**
 * Tabs of one browser take turns at loading their live views. Each page relays its server's messages, and if more
 * pages load at once than there are cores, all their servers stall for seconds.
 */

import { hasLocks } from '../../platform/browser/net/browserLocks.ts';

/** Maximum wait for each tab ahead in the queue, which may be frozen during its turn. */
const TURN_TIMEOUT_MS = 8_000;
/** A page that animates continuously may never be idle. */
const IDLE_TIMEOUT_MS = 2_000;
/** One core for the views, and one for the servers and the browser itself. */
const CORES_PER_TAB = 2;

/** Resolves when the tab may load its views. Its turn ends when `load` has settled and the page is idle again. */
export function waitForLoadingTurn(sid: number, load: () => Promise<unknown>): Promise<void> {
  if (!hasLocks()) return Promise.resolve();
  const name = queueName(sid);
  return new Promise((start, fail) => {
    navigator.locks
      .request(name, async () => {
        start();
        await load();
        await idle();
      })
      .catch(fail);
    countAhead(name).then((count) => setTimeout(start, count * TURN_TIMEOUT_MS), fail);
  });
}

/** The pending requests include this tab but not the lock's holder, so their count is the number of tabs ahead. */
async function countAhead(name: string): Promise<number> {
  const { pending = [] } = await navigator.locks.query();
  return pending.filter((request) => request.name === name).length;
}

/** Hidden tabs have separate queues, so that the visible tab never waits for them. */
function queueName(sid: number): string {
  const queueCount = Math.ceil(navigator.hardwareConcurrency / CORES_PER_TAB);
  return `tabkeeper/views/${document.visibilityState}/${sid % queueCount}`;
}

/** Safari has no `requestIdleCallback`. */
const idle = (): Promise<unknown> =>
  new Promise((resolve) => {
    if (typeof requestIdleCallback === 'undefined') setTimeout(resolve);
    else requestIdleCallback(resolve, { timeout: IDLE_TIMEOUT_MS });
  });
