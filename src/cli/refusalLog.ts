/** Logs the connections that a server refuses, so that users who cannot connect can find the reason. */

import type { Clock } from '../core/ports/clock.ts';
import type { ConnectionEvent } from '../core/ports/probe.ts';

type ClosedEvent = Extract<ConnectionEvent, { type: 'closed' }>;

/** Each line is logged once per period, since refused clients retry immediately. */
const PERIOD_MS = 60_000;
/**
 * Maximum number of lines per period and reason. Further refusals are only counted. With one limit for all reasons, the
 * clients that dial during an election would hide the warning about lost data that follows it.
 */
const MAX_LINES_COUNT = 10;
/** A reason can quote what a peer has sent. Beyond this many in a period, a port's new reasons share one limit. */
const MAX_REASON_COUNT = 30;

/** The client-port close reasons that users can act on. Others are normal or reported elsewhere, unless they have a detail. */
const CLIENT_REASONS: ReadonlyMap<string, string> = new Map([
  ['not_serving', 'this server is not serving, because it is starting or is not part of a quorum'],
  ['too_many_connections', 'it has too many connections'],
  ['malformed_frame', 'it sent a malformed request'],
  [
    'client_zxid_ahead',
    'it has seen newer data than this server has. It will try the other servers; if none accepts it, data was lost and the client has to be restarted',
  ],
  ['not_read_only_client', 'this server is read-only, and the client does not accept that'],
  [
    'renew_global_session_in_ro_mode',
    'this server is read-only, and only a server with a leader can resume its session',
  ],
  ['slow_reader', 'it does not read its replies'],
  ['failed_handshake', 'the TLS handshake failed'],
  ['auth_failed', 'authentication failed'],
]);

export class RefusalLog {
  readonly #clock: Pick<Clock, 'now'>;
  /** This period's lines, by reason. */
  readonly #logged = new Map<string, Set<string>>();
  #suppressedCount = 0;
  #periodStartMs = -Infinity;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Returns the lines to log. A normal close, or a refusal already logged in this period, adds none. */
  linesFor(event: ConnectionEvent): readonly string[] {
    if (event.type !== 'closed') return [];
    const line = formatRefusal(event);
    if (line === null) return [];
    const lines = this.#startPeriod();
    const key = this.#findKey(event);
    const logged = this.#logged.get(key) ?? new Set<string>();
    if (logged.has(line) || logged.size >= MAX_LINES_COUNT) {
      this.#suppressedCount++;
      return lines;
    }
    this.#logged.set(key, logged.add(line));
    return [...lines, line];
  }

  /** The client port's reasons are codes. Those of the other ports are sentences, whose numbers vary. */
  #findKey({ port, reason }: ClosedEvent): string {
    if (port === 'client') return reason;
    const key = `${port} ${reason.replaceAll(/-?\d\w*/g, '')}`;
    return this.#logged.has(key) || this.#logged.size < MAX_REASON_COUNT ? key : port;
  }

  /** Starts a new period if the current one is over, and returns a summary of the refusals that it suppressed. */
  #startPeriod(): readonly string[] {
    const nowMs = this.#clock.now();
    if (nowMs - this.#periodStartMs < PERIOD_MS) return [];
    const count = this.#suppressedCount;
    this.#periodStartMs = nowMs;
    this.#logged.clear();
    this.#suppressedCount = 0;
    if (count === 0) return [];
    return [`Refused ${count} more connections for similar reasons`];
  }
}

function formatRefusal({ port, reason, by, remote, detail }: ClosedEvent): string | null {
  const host = (remote ?? 'an unknown address').replace(/:\d+$/, '');
  if (port !== 'client') {
    return by === 'fault' ? `Refused ${host} at the ${port} port: ${reason}` : null;
  }
  const cause = by === 'us' ? (detail ?? CLIENT_REASONS.get(reason)) : undefined;
  return cause === undefined ? null : `Refused a client at ${host}: ${cause}`;
}
