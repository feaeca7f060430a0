/** Tracks an ensemble's open sessions from its servers' events. Tabs report in batches, so only each server's own events are in order. */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';
import { findSession } from '../../faults/sessionNames.ts';

interface Attachment {
  readonly connection: number;
  readonly sinceMs: number;
}

export class OpenSessions {
  /** For each session, the servers that have a connection of its client. */
  readonly #attachments = new Map<SessionId, Map<number, Attachment>>();

  add({ sid, timeMs, event }: ProbeRecord): void {
    const server = Number(sid);
    // A server that crashed did not report the end of its connections.
    if (event.type === 'loaded') for (const each of this.#attachments.values()) each.delete(server);
    if (event.topic !== 'session') return;
    const { type, sessionId: id } = event;
    const servers = this.#attachments.get(id) ?? new Map<number, Attachment>();
    if (type === 'opened' || (type === 'reattached' && event.valid)) {
      servers.set(server, { connection: event.connection, sinceMs: timeMs });
      this.#attachments.set(id, servers);
    } else if (type === 'closed') this.#attachments.delete(id);
    else if (type === 'disconnected' && servers.get(server)?.connection === event.connection) {
      servers.delete(server);
    }
  }

  has(id: SessionId): boolean {
    return this.#attachments.has(id);
  }

  /** Returns the server that each client is connected to, or null, keyed by the session id in hex (`0x...`). */
  list(isUp: (server: number) => boolean): ReadonlyMap<string, number | null> {
    return new Map(
      [...this.#attachments].map(([id, servers]) => {
        const [latest] = [...servers]
          .filter(([server]) => isUp(server))
          .sort(([, one], [, other]) => other.sinceMs - one.sinceMs);
        return [sessionIdToString(id), latest?.[0] ?? null];
      }),
    );
  }

  /** @throws FaultError that lists the open sessions */
  find(id: string): SessionId {
    return findSession(id, this.#attachments.keys());
  }
}
