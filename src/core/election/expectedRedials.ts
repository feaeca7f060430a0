/**
 * Tracks the connections that a peer is about to replace at this server's own request. A dial to a higher sid is such
 * a request, and it cannot be cancelled once its TLS or SASL handshake has started. The close that follows must not be
 * taken for a crash, unless the peer then fails to dial back.
 */

import type { Clock, Timer } from '../ports/clock.ts';
import type { Sid } from '../wire/ids.ts';

/** The peer's dial has the same handshake as ours, so it should not take longer than this many of ours. */
const REDIAL_FACTOR = 2;

interface Request {
  readonly startedMs: number;
  /** Null during the handshake. */
  readonly sentMs: number | null;
}

export class ExpectedRedials {
  readonly #clock: Clock;
  readonly #requests = new Map<Sid, Request>();
  readonly #deadlines = new Map<Sid, Timer>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The dial that started at `startedMs` has reached the peer. */
  handshakeStarted(sid: Sid, startedMs: number): void {
    this.#requests.set(sid, { startedMs, sentMs: null });
  }

  dialSucceeded(sid: Sid): void {
    const request = this.#requests.get(sid);
    if (request?.sentMs !== null) return;
    this.#requests.set(sid, { ...request, sentMs: this.#clock.now() });
  }

  dialFailed(sid: Sid): void {
    this.#requests.delete(sid);
  }

  /**
   * Call when the peer has closed its connection. Returns whether a request accounts for that. If so, `missed` is
   * called unless the peer reconnects in time.
   */
  expect(sid: Sid, missed: () => void): boolean {
    const request = this.#requests.get(sid);
    if (request === undefined) return false;
    this.#requests.delete(sid);
    const nowMs = this.#clock.now();
    const sentMs = request.sentMs ?? nowMs;
    const tookMs = sentMs - request.startedMs;
    // The close comes within one round trip, and the dial took at least two. A peer may also keep its connection.
    if (nowMs - sentMs > tookMs) return false;
    const deadline = this.#clock.after(REDIAL_FACTOR * tookMs, () => {
      this.#deadlines.delete(sid);
      missed();
    });
    this.#deadlines.set(sid, deadline);
    return true;
  }

  isExpected(sid: Sid): boolean {
    return this.#deadlines.has(sid);
  }

  reconnected(sid: Sid): void {
    this.#deadlines.get(sid)?.cancel();
    this.#deadlines.delete(sid);
  }

  cancelAll(): void {
    for (const deadline of this.#deadlines.values()) deadline.cancel();
    this.#deadlines.clear();
    this.#requests.clear();
  }
}
