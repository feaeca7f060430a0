/** Offers a BroadcastChannel to a tab of this browser until it answers. */

import type { ConnectorWorld } from './connectorWorld.ts';
import type { TimedState } from './timedState.ts';

/**
 * How many times a BroadcastChannel is offered before WebRTC is retried. A busy or frozen tab reads the offers late.
 */
const BROADCAST_OFFER_COUNT = 5;
const OFFER_AGAIN_MS = 3_000;
/** Total time spent offering a BroadcastChannel. */
export const BROADCAST_OFFERS_MS = BROADCAST_OFFER_COUNT * OFFER_AGAIN_MS;

/**
 * Repeats the offer until the connector changes state. Calls `giveUp` if the last offer times out.
 */
export function repeatBroadcastOffer(
  link: string,
  world: ConnectorWorld,
  state: Pick<TimedState<unknown>, 'limit'>,
  giveUp: () => void,
): void {
  const offer = (count: number): void => {
    if (count === 0) return giveUp();
    world.signal({ kind: 'broadcast', link });
    state.limit(OFFER_AGAIN_MS, () => offer(count - 1));
  };
  offer(BROADCAST_OFFER_COUNT);
}
