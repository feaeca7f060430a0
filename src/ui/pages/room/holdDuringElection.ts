/**
 * A follower's data channel to its new leader is opened by the main threads of both tabs. So when this tab's server loses
 * its leader, the diagram and the panels wait for the election. The header and the headline show the loss at once.
 */

import type { Clock, Timer } from '../../../core/ports/clock.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Admin } from '../../../room/membership/admin.ts';
import type { FrameBudget } from '../../base/scheduling/frameBudget.ts';

/** A longer election is drawn live. */
const MAX_HOLD_MS = 400;
/** The page's clients reconnect through the main thread too. */
const RECONNECT_MS = 50;

/**
 * Returns a function that stops it. `clock` must run in the Worker, since a hidden page's own timers would keep the
 * old role in the tab's title for a second.
 */
export function holdDuringElection(
  server: Pick<Admin, 'status' | 'onChange' | 'onEvents'>,
  clock: Pick<Clock, 'after'>,
  budget: Pick<FrameBudget, 'hold' | 'release'>,
): () => void {
  let wasServing = server.status().serving;
  /** `onEvents` first replays the stored events, which must not start a hold. */
  let isListening = false;
  /** Set while drawing is held. */
  let timer: Timer | null = null;

  function release(): void {
    timer?.cancel();
    timer = null;
    budget.release();
  }

  function hold(): void {
    if (timer !== null) return;
    budget.hold();
    timer = clock.after(MAX_HOLD_MS, release);
  }

  const isLeaderLinkLost = ({ event }: ProbeRecord): boolean =>
    event.type === 'link' && event.state === 'down' && event.peer === server.status().leader;

  const stops = [
    // The page knows this before its server does. A frame drawn in between would delay the news of the loss.
    server.onEvents((records) => {
      if (isListening && wasServing && records.some(isLeaderLinkLost)) hold();
    }),
    server.onChange(() => {
      const { serving } = server.status();
      if (wasServing && !serving) hold();
      else if (serving && !wasServing && timer !== null) {
        timer.cancel();
        timer = clock.after(RECONNECT_MS, release);
      }
      wasServing = serving;
    }),
  ];
  isListening = true;
  return () => {
    for (const stop of stops) stop();
    if (timer !== null) release();
  };
}
