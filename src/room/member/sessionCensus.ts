/**
 * Counts the sessions of a room's server for its status, and distinguishes the sessions of pages
 * from those of clients.
 */

import type { Connection } from '../../core/ports/network.ts';
import type { SessionEvent } from '../../core/ports/probe.ts';
import { MAX_LISTED_SESSION_COUNT, type ServerSessions } from '../../core/ports/serverStatus.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { parseSeatAddress } from '../membership/seats/seats.ts';
import { remoteOf } from '../transport/pipeNetwork.ts';

/**
 * A connection to the client port. Its session id is 0 until the client has requested a session.
 */
interface Cnxn {
  readonly sessionId: SessionId;
  readonly connection: Pick<Connection, 'remoteAddress'>;
}

export class SessionCensus {
  readonly #sid: number;
  readonly #cnxns: () => Iterable<Cnxn>;
  readonly #hasEphemerals: (id: SessionId) => boolean;
  /**
   * The ids of the client sessions that have connected to this server and have not ended. The most
   * recent is last.
   */
  readonly #seen = new Set<SessionId>();

  constructor(sid: number, cnxns: () => Iterable<Cnxn>, hasEphemerals: (id: SessionId) => boolean) {
    this.#hasEphemerals = hasEphemerals;
    this.#sid = sid;
    this.#cnxns = cnxns;
  }

  /**
   * Tracks sessions from events, because a short-lived program can connect and exit between two
   * calls of `count`.
   */
  observe(event: SessionEvent): void {
    const id = event.sessionId;
    if (event.type === 'closed') this.#seen.delete(id);
    if (event.type !== 'opened' && !(event.type === 'reattached' && event.valid)) return;
    this.#seen.delete(id);
    for (const cnxn of this.#cnxns()) {
      if (cnxn.sessionId === id && this.#tabOf(cnxn) === null) this.#seen.add(id);
    }
  }

  count(): ServerSessions {
    const connected = new Set<SessionId>();
    const pages: { id: SessionId; tab: number }[] = [];
    for (const cnxn of this.#cnxns()) {
      if (cnxn.sessionId === 0n) continue;
      const tab = this.#tabOf(cnxn);
      if (tab === null) connected.add(cnxn.sessionId);
      // Pages use this list to name the owners of ephemeral znodes. Every keep-alive to every viewer has it, so
      // listing all viewers' sessions would make the traffic grow with the square of their number.
      else if (tab !== VIEWER_ID || this.#hasEphemerals(cnxn.sessionId))
        pages.push({ id: cnxn.sessionId, tab });
    }
    const dropped = [...this.#seen].filter((id) => !connected.has(id));
    for (const id of dropped.splice(0, dropped.length - MAX_LISTED_SESSION_COUNT)) {
      this.#seen.delete(id);
    }
    return {
      count: connected.size,
      connected: connected.size > MAX_LISTED_SESSION_COUNT ? undefined : [...connected],
      dropped,
      pages: pages.slice(0, MAX_LISTED_SESSION_COUNT),
    };
  }

  /**
   * If one of the room's own pages opened the connection, returns the sid of that page's tab, or
   * `VIEWER_ID`. Returns null for any other client.
   */
  #tabOf({ connection: { remoteAddress } }: Cnxn): number | null {
    if (remoteAddress === remoteOf(VIEWER_ID)) return VIEWER_ID;
    return remoteAddress === remoteOf(0) ? this.#sid : parseSeatAddress(remoteAddress);
  }
}
