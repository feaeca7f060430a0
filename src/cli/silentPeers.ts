/**
 * Detects election connections that open and then close without a vote, as they do if the peer refuses this server or
 * a proxy is misdirected. No dial fails in that case, so nothing else in this log would show why there is no leader.
 */

import type { Clock } from '../core/ports/clock.ts';
import type { ProbeEvent } from '../core/ports/probe.ts';
import type { Sid } from '../core/wire/ids.ts';

/** Servers that start together replace their connections, and one that restarts behind a proxy closes a few. */
const MIN_CLOSE_COUNT = 5;
const MIN_DURATION_MS = 20_000;
const WARNING_PERIOD_MS = 60_000;

interface Streak {
  count: number;
  nextWarningMs: number;
}

export class SilentPeers {
  readonly #clock: Pick<Clock, 'now'>;
  /** The latest connection that this server has opened to each peer, until that peer votes. */
  readonly #dialled = new Map<Sid, { readonly connection: number; readonly address: string }>();
  readonly #streaks = new Map<Sid, Streak>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Returns a warning if this event is one close too many, otherwise null. */
  warningFor(event: ProbeEvent): string | null {
    if (event.type === 'decided') this.#streaks.clear();
    if (event.type === 'notificationReceived') {
      this.#dialled.delete(event.peer);
      this.#streaks.delete(event.peer);
    }
    if (event.topic !== 'connection' || event.port !== 'election') return null;
    const { peer, connection } = event;
    if (peer === undefined) return null;
    if (event.type === 'opened') {
      if (event.direction === 'dialled')
        this.#dialled.set(peer, { connection, address: event.remote });
      return null;
    }
    const dialled = this.#dialled.get(peer);
    if (dialled?.connection !== connection || event.by !== 'them') return null;
    return this.#closed(peer, dialled.address);
  }

  #closed(peer: Sid, address: string): string | null {
    const nowMs = this.#clock.now();
    const streak = this.#streaks.get(peer) ?? { count: 0, nextWarningMs: nowMs + MIN_DURATION_MS };
    this.#streaks.set(peer, streak);
    streak.count++;
    if (streak.count < MIN_CLOSE_COUNT || nowMs < streak.nextWarningMs) return null;
    streak.nextWarningMs = nowMs + WARNING_PERIOD_MS;
    return `Election connections to server ${peer} at ${address} keep closing without a vote (${streak.count} in a row); its log may say why it refuses them, as with other TLS or SASL settings or swapped ports, or a proxy may be accepting them with no server behind it`;
  }
}
