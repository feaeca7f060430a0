/**
 * Recognizes a page that is shown again after its device has slept. iOS closes such a page's connections without telling
 * it, so its peer links look healthy until their deadlines.
 *
 * A link is given up early only if the page has slept, has lost its connection to the room server too, and hears nothing
 * on the link. Switching between tabs does none of that.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import { MAX_TIMEOUT_MS } from '../transport/adaptiveTimeout.ts';
import type { LinkKind } from '../transport/peerLink.ts';

/** A gap between two ticks that counts as sleep. A shorter gap is attributed to a busy page. */
const SLEEP_MS = 2_000;
/**
 * How long a page takes to read the messages that arrived before its connections died. Those
 * messages do not prove that the connections still work.
 */
const BACKLOG_MS = 150;
/** A little more than one keep-alive interval. */
const KEEP_ALIVE_WAIT_MS = 550;
/** Long enough for a phone to rejoin its Wi-Fi, and for its peer links to come back. */
const WAKING_MS = 10_000;

export interface WakingHandler {
  /** Gives up the links to other browsers that have not been heard after this time. With `via`, only those of that kind. */
  dropUnheardLinks(sinceMs: number, via?: LinkKind): void;
  /** `isWaking` has changed. */
  changed(): void;
}

export class Waking {
  readonly #clock: Clock;
  readonly #handler: WakingHandler;
  /**
   * The time of the last tick. Uses the wall clock, because the monotonic clock may stop while the
   * device sleeps.
   */
  #tickedAtMs: number;
  #resumedMs = -Infinity;
  #sleptMs = 0;
  #hasReconnected = false;
  #end: Timer | null = null;

  constructor(clock: Clock, handler: WakingHandler) {
    this.#clock = clock;
    this.#handler = handler;
    this.#tickedAtMs = clock.wallTime();
  }

  /** Whether the page has only just woken, and so cannot tell yet who is gone. */
  get isWaking(): boolean {
    return this.#end !== null;
  }

  /** Call at least once a second. */
  tick(): void {
    const wallTimeMs = this.#clock.wallTime();
    if (wallTimeMs - this.#tickedAtMs >= SLEEP_MS) {
      this.#sleptMs = wallTimeMs - this.#tickedAtMs;
      this.#resumedMs = this.#clock.now();
      this.#hasReconnected = false;
    }
    this.#tickedAtMs = wallTimeMs;
  }

  /**
   * Call when the page becomes visible. This can happen before the page's first tick after waking,
   * or seconds later, when the phone is unlocked.
   */
  shown(): void {
    this.tick();
    if (this.#clock.now() - this.#resumedMs >= WAKING_MS) return;
    this.#end?.cancel();
    this.#end = this.#clock.after(WAKING_MS, () => {
      this.#end = null;
      this.#handler.changed();
    });
    this.#handler.changed();
    this.#checkLinks();
  }

  /** A new connection to the room server is up. */
  reconnected(): void {
    this.#hasReconnected = true;
    this.#checkLinks();
  }

  #checkLinks(): void {
    if (!this.isWaking || !this.#hasReconnected) return;
    const sinceMs = this.#resumedMs + BACKLOG_MS;
    const dropAt = (dueMs: number, via?: LinkKind): void => {
      const waitMs = Math.max(0, dueMs - this.#clock.now());
      this.#clock.after(waitMs, () => this.#handler.dropUnheardLinks(sinceMs, via));
    };
    // The sleep was long, and it has closed our signalling WebSocket. So the WebSockets of the
    // relayed links are closed too, and there is no need to wait for a keep-alive.
    if (this.#sleptMs >= MAX_TIMEOUT_MS) dropAt(sinceMs, 'relay');
    // A WebRTC link can survive any sleep if its other end has slept too, as with two browsers on one laptop.
    dropAt(sinceMs + KEEP_ALIVE_WAIT_MS);
  }
}
