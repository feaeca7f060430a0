/**
 * Pauses drawing during a quick election, so that drawing does not delay the election. The main
 * thread is needed to open a follower's data channel to its new leader, and to reconnect the page's
 * clients. So when this tab's server loses its leader, nothing is drawn until the clients have
 * resumed.
 */

import type { Clock, Timer } from '../../../core/ports/clock.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { RoomAdmin } from '../../../room/membership/admin.ts';
import type { FrameBudget } from '../../base/scheduling/frameBudget.ts';

/** A longer election is drawn live. */
const MAX_HOLD_MS = 400;
/** Extra time for a reconnected client to send the requests that were waiting. */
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
  server: Pick<RoomAdmin, 'status' | 'onChange' | 'onEvents'>,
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
    // Start holding as soon as the leader's link is lost. The page learns that before its server
    // does, and drawing a frame in between would delay telling the server.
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
