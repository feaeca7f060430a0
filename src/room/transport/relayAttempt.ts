/**
 * The attempt to link two tabs through the room server's relay, in parallel with WebRTC. It starts after a short delay,
 * because WebRTC usually connects by then.
 */

import type { ConnectorWorld, LinkUser } from './connectorWorld.ts';
import type { NamedLink } from './replacedLinks.ts';
import { TimedState } from './timedState.ts';

/**
 * How long WebRTC is tried alone before the relay is tried too. On a LAN, WebRTC connects in half
 * this time. The delay is short enough that a relayed link and an election still finish within a
 * second or two.
 */
const START_AFTER_MS = 700;
/** Interval between the offers of one attempt, since signals can be lost. */
const OFFER_AGAIN_MS = 10_000;
/**
 * How often one attempt is offered. A busy tab reads the offer late, and opens its WebSockets one
 * at a time. Starting a new attempt would put this link at the end of that queue.
 */
const OFFER_COUNT = 3;

type State =
  | { readonly kind: 'none' }
  /** Waiting for WebRTC's head start to pass. */
  | { readonly kind: 'later' }
  | { readonly kind: 'trying'; readonly link: NamedLink };

export class RelayAttempt {
  readonly #state: TimedState<State>;
  readonly #opens: boolean;
  readonly #world: ConnectorWorld;
  readonly #user: LinkUser;
  readonly #drop: (link: NamedLink) => void;

  /** `opens`: this tab initiates the link. `drop` closes an abandoned link. */
  constructor(
    opens: boolean,
    world: ConnectorWorld,
    user: LinkUser,
    drop: (link: NamedLink) => void,
  ) {
    this.#state = new TimedState<State>(world.clock, { kind: 'none' });
    this.#opens = opens;
    this.#world = world;
    this.#user = user;
    this.#drop = drop;
  }

  get link(): NamedLink | null {
    const state = this.#state.current;
    return state.kind === 'trying' ? state.link : null;
  }

  /** Schedules the initiator's attempt, in case no link is up after WebRTC's head start. */
  startLater(): void {
    if (this.#user.active() !== null) return;
    const start = (): void => {
      if (!this.#world.sameBrowser()) this.start();
    };
    if (this.#world.wasRelayed?.() === true) return start();
    if (this.#state.current.kind !== 'none') return;
    this.#state.become({ kind: 'later' });
    this.#state.limit(START_AFTER_MS, () => {
      this.#state.become({ kind: 'none' });
      start();
    });
  }

  /** Does nothing if a link is in use, an attempt is already running or there is no room server. */
  start(id = this.#world.newLinkId()): void {
    if (this.#user.active() !== null || this.link !== null) return;
    const link = this.#user.make('relay', id);
    if ('refused' in link) return;
    this.#state.become({ kind: 'trying', link });
    this.#offerAgain(id, OFFER_COUNT);
  }

  #offerAgain(id: string, count: number): void {
    if (count === 0) return this.end();
    this.#state.limit(OFFER_AGAIN_MS, () => this.#offerAgain(id, count - 1));
    if (this.#opens) this.#world.signal({ kind: 'relay', link: id });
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
