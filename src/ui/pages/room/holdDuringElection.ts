/**
 * Holds back drawing during a quick election. A follower's data channel to its new leader is opened
 * on the main threads of both tabs, and the page's clients reconnect on the main thread too. So
 * when this tab's server loses its leader, nothing is drawn until the clients have resumed.
 */

import type { Clock, Timer } from '../../../core/ports/clock.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Admin } from '../../../room/membership/admin.ts';
import type { FrameBudget } from '../../base/scheduling/frameBudget.ts';

/** A longer election is drawn live. */
const MAX_HOLD_MS = 400;
/** A client that has reconnected sends the requests that were waiting. */
const REQUESTS_MS = 50;

interface Page {
  /**
   * False if no election can succeed, or if the election runs in slow motion. There is then nothing
   * to wait for.
   */
  isQuick(): boolean;
  /** Settles when the page's client has reconnected, or has lost its session. */
  resumed(): Promise<unknown>;
}

/**
 * Returns a function that stops holding. `clock` must run in the Worker, since a hidden page's own
 * timers would keep the old role in the tab's title for a second.
 */
export function holdDuringElection(
  server: Pick<Admin, 'status' | 'onChange' | 'onEvents'>,
  clock: Pick<Clock, 'after'>,
  budget: Pick<FrameBudget, 'hold' | 'release'>,
  page: Page,
): () => void {
  let wasServing = server.status().serving;
  /** `onEvents` first replays the stored events, which must not start a hold. */
  let isListening = false;
  /** Set while drawing is held. */
  let limit: Timer | null = null;

  function release(): void {
    if (limit === null) return;
    limit.cancel();
    limit = null;
    budget.release();
  }

  function hold(): void {
    if (limit !== null) return;
    budget.hold();
    limit = clock.after(MAX_HOLD_MS, release);
  }

  function releaseWhenResumed(held: Timer): void {
    const end = (): void => void clock.after(REQUESTS_MS, () => limit === held && release());
    page.resumed().then(end, end);
  }

  const isLeaderLinkLost = ({ event }: ProbeRecord): boolean =>
    event.type === 'link' && event.state === 'down' && event.peer === server.status().leader;

  const stops = [
    // The page learns that the leader's link is lost before its server does. A frame drawn in
    // between would delay the server's notification.
    server.onEvents((records) => {
      if (isListening && wasServing && records.some(isLeaderLinkLost)) hold();
    }),
    server.onChange(() => {
      const { serving, stopped } = server.status();
      if (wasServing && !serving) hold();
      else if (serving && !wasServing && limit !== null) releaseWhenResumed(limit);
      wasServing = serving;
      if (limit !== null && !serving && (stopped !== null || !page.isQuick())) release();
    }),
  ];
  isListening = true;
  return () => {
    for (const stop of stops) stop();
    release();
  };
}
