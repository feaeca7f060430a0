/** Decides how long a WebRTC attempt may take. */

import type { NamedLink } from './replacedLinks.ts';
import type { ConnectorWorld, LinkUser } from './connectorWorld.ts';

/** Timeout for a WebRTC attempt. In practice, ICE may never report a failure on its own. */
const WEBRTC_TIMEOUT_MS = 3_000;
/**
 * Timeout for the first WebRTC attempt between servers of one browser. Tabs that open together are
 * slow to answer. The long timeout costs nothing, because a BroadcastChannel carries the sockets
 * meanwhile.
 */
const STARTING_TIMEOUT_MS = 12_000;
/**
 * Extra time that the tab with the lower sid gives a WebRTC attempt while another link is in use.
 * The other tab may already be moving sockets to the new link. If that tab gives up instead, it
 * says so by signalling.
 */
const INITIATOR_GRACE_MS = 10_000;
/**
 * Tabs of one browser fall back to a BroadcastChannel if ICE has not started this long after the
 * answer to the offer. With a network, WebRTC connects in 200-350 ms, including mDNS. A delay of
 * four times that means that there is no network. The time counts from the answer, because a late
 * answer only means that a tab is busy.
 */
const BROADCAST_AFTER_MS = 1_200;

interface Attempting {
  /** Whether this is the first attempt of a link that started on a BroadcastChannel. */
  isStarting(): boolean;
  /** Sets or replaces the timeout of the current attempt. */
  limit(limitMs: number, over: () => void): void;
  failed(attempt: NamedLink, reason: string): void;
}

export class WebRtcDeadline {
  readonly #opens: boolean;
  readonly #world: ConnectorWorld;
  readonly #user: LinkUser;
  readonly #connector: Attempting;

  constructor(opens: boolean, world: ConnectorWorld, user: LinkUser, connector: Attempting) {
    this.#opens = opens;
    this.#world = world;
    this.#user = user;
    this.#connector = connector;
  }

  start(attempt: NamedLink): void {
    this.#limit(attempt, this.#timeoutMs);
  }

  /** Call when the other tab has answered the offer. */
  answered(attempt: NamedLink): void {
    if (!this.#world.sameBrowser() || this.#connector.isStarting()) return;
    this.#connector.limit(BROADCAST_AFTER_MS, () => {
      if (attempt.link.begun) this.#limit(attempt, WEBRTC_TIMEOUT_MS - BROADCAST_AFTER_MS);
      else this.#connector.failed(attempt, 'WebRTC found nobody to talk to');
    });
  }

  get #timeoutMs(): number {
    return this.#connector.isStarting() ? STARTING_TIMEOUT_MS : WEBRTC_TIMEOUT_MS;
  }

  #limit(attempt: NamedLink, limitMs: number): void {
    const giveUp = (): void =>
      this.#connector.failed(
        attempt,
        `WebRTC could not connect within ${this.#timeoutMs / 1000} s`,
      );
    this.#connector.limit(limitMs, () => {
      // On a busy machine, starting over would only repeat the work.
      if (this.#connector.isStarting() && this.#user.isBusy())
        this.#limit(attempt, WEBRTC_TIMEOUT_MS);
      else if (this.#opens || this.#user.active() === null) giveUp();
      else this.#connector.limit(INITIATOR_GRACE_MS, giveUp);
    });
  }
}
