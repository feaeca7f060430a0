/**
 * The attempt to link two tabs through the room server's relay, in parallel with WebRTC. It starts after a short delay,
 * because WebRTC usually connects by then.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { RefusedLink } from './peerLink.ts';
import type { NamedLink } from './replacedLinks.ts';
import { TimedState } from './timedState.ts';

/**
 * WebRTC's head start. On a LAN it connects in half this time. Two relayed round trips and an election still finish
 * within a second or two.
 */
const START_AFTER_MS = 700;
/** Interval between the offers of one attempt, since signals can be lost. */
const OFFER_AGAIN_MS = 10_000;
/** A busy tab reads the offer late, and opens its WebSockets one by one. Starting over would put it at the end of that queue. */
const OFFER_COUNT = 3;

type State =
  | { readonly kind: 'none' }
  /** Waiting for WebRTC's head start to pass. */
  | { readonly kind: 'later' }
  | { readonly kind: 'trying'; readonly link: NamedLink };

export class RelayAttempt {
  readonly #state: TimedState<State>;
  readonly #drop: (link: NamedLink) => void;

  /** `drop` closes an abandoned link. */
  constructor(clock: Clock, drop: (link: NamedLink) => void) {
    this.#state = new TimedState<State>(clock, { kind: 'none' });
    this.#drop = drop;
  }

  get link(): NamedLink | null {
    const state = this.#state.current;
    return state.kind === 'trying' ? state.link : null;
  }

  /** Calls `start` after WebRTC's head start, unless an attempt is already scheduled or running. */
  startLater(start: () => void): void {
    if (this.#state.current.kind !== 'none') return;
    this.#state.become({ kind: 'later' });
    this.#state.limit(START_AFTER_MS, () => {
      this.#state.become({ kind: 'none' });
      start();
    });
  }

  /** Does nothing if an attempt is already running or there is no room server. */
  start(make: () => NamedLink | RefusedLink, offer: () => void): void {
    if (this.link !== null) return;
    const link = make();
    if ('refused' in link) return;
    this.#state.become({ kind: 'trying', link });
    this.#offerAgain(offer, OFFER_COUNT);
  }

  #offerAgain(offer: () => void, count: number): void {
    if (count === 0) return this.end();
    this.#state.limit(OFFER_AGAIN_MS, () => this.#offerAgain(offer, count - 1));
    offer();
  }

  /** Cancels the scheduled or running attempt. */
  end(): void {
    const link = this.take();
    if (link !== null) this.#drop(link);
  }

  /** Ends the scheduled or running attempt, and returns its link without closing it. */
  take(): NamedLink | null {
    const { link } = this;
    this.#state.become({ kind: 'none' });
    return link;
  }
}
