/**
 * A follower's data channel to its new leader is opened by the main threads of both tabs. So when this tab's server loses
 * its leader, the animation and the panels wait for the election. The header, headline and cards show the loss at once.
 */

import type { Admin } from '../../room/membership/admin.ts';
import type { FrameBudget } from '../scheduling/frameBudget.ts';

/** A longer election is drawn live. */
const MAX_HOLD_MS = 400;
/** The page's clients reconnect through the main thread too. */
const RECONNECT_MS = 60;

/** Returns a function that stops it. */
export function holdDuringElection(
  server: Pick<Admin, 'status' | 'onChange'>,
  budget: FrameBudget,
): () => void {
  let wasServing = server.status().serving;
  let hasServed = wasServing;
  return server.onChange(() => {
    const { serving } = server.status();
    if (wasServing && !serving) budget.hold(MAX_HOLD_MS);
    else if (serving && !wasServing && hasServed) budget.hold(RECONNECT_MS);
    wasServing = serving;
    hasServed ||= serving;
  });
}
