/** Notices that this computer is too busy to run a room: a visible page's own timers keep running seconds late. */

import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';

const INTERVAL_MS = 1_000;
const LATE_MS = 2_000;
/**
 * A timer that is this late means that the computer was asleep. Sleep fires no event, and may not
 * even hide the page.
 */
const ASLEEP_MS = 30_000;
/** One late timer means nothing: a dialog, a debugger or a short sleep causes that too. */
const TOO_MANY_COUNT = 3;
const WINDOW_COUNT = 6;

/** Browsers hold back the timers of a page on purpose while it is hidden or frozen. */
const INTERRUPTIONS = ['visibilitychange', 'freeze', 'resume'];

type Page = Pick<Document, 'visibilityState' | 'addEventListener'>;

/**
 * Calls `report` about once a second while the page is visible, with whether the timers are late.
 * Returns a function that stops watching.
 */
export function watchLateTimers(page: Page, report: (areLate: boolean) => void): () => void {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;

  function measure(recent: readonly boolean[]): void {
    clearTimeout(timer);
    report(recent.filter(Boolean).length >= TOO_MANY_COUNT);
    if (page.visibilityState !== 'visible') return;
    const dueMs = performance.now() + INTERVAL_MS;
    timer = setTimeout(() => {
      const lateMs = performance.now() - dueMs;
      measure(lateMs >= ASLEEP_MS ? [] : [...recent, lateMs >= LATE_MS].slice(-WINDOW_COUNT));
    }, INTERVAL_MS);
  }

  for (const type of INTERRUPTIONS)
    page.addEventListener(type, () => measure([]), { signal: controller.signal });
  measure([]);
  return () => {
    controller.abort();
    clearTimeout(timer);
  };
}

/** Whether late timers would explain the room's state. */
export const lacksLeaderWithoutFault = ({
  leader,
  unreachedLeader,
  picture,
}: PageSnapshot): boolean => (leader ?? unreachedLeader) === null && picture.faults.length === 0;
