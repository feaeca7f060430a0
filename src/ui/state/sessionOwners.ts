/** Who owns each session of a room, and whether a client's session is connected, from the servers' statuses. */

import { SvelteMap } from 'svelte/reactivity';
import { MAX_LISTED_SESSION_COUNT } from '../../core/ports/serverStatus.ts';
import { longToHex, type SessionId, sidOfSession } from '../../core/wire/ids.ts';
import type { Member } from '../../room/membership/admin.ts';
import type { Holder } from './sessionHolders.ts';

/** `sid` is the seat of a page's tab, or the server to which a client was last connected. */
export interface Owner {
  readonly kind: 'page' | 'client';
  readonly sid: number;
}

type Server = Pick<Member, 'sid' | 'presence' | 'serving' | 'readOnly' | 'sessions'>;

/**
 * Limits the stored owners, because programs can open new sessions for as long as the page is open.
 */
const MAX_SESSION_COUNT = 10_000;

/**
 * Whether a server's list of clients can be trusted. The clients of a silent tab move to other
 * servers, and the silent tab cannot report that.
 */
export const hasClients = ({ presence, serving, readOnly }: Server): boolean =>
  presence === 'here' && (serving || readOnly === true);

/** `0x1…002a`: the server that opened the session, and the end of its counter. */
export const shortSessionText = (id: bigint): string =>
  `0x${sidOfSession(id).toString(16)}…${longToHex(id).slice(-4)}`;

export class SessionOwners {
  /**
   * Owners are remembered after they disappear from the statuses, since a closed tab reports
   * nothing.
   */
  readonly #owners = new SvelteMap<bigint, Owner>();

  read(servers: readonly Server[]): void {
    for (const server of servers) {
      const { connected = [], dropped = [], pages = [] } = server.sessions ?? {};
      const client = { kind: 'client', sid: Number(server.sid) } as const;
      for (const id of [...dropped, ...connected]) if (!this.#owners.has(id)) this.#set(id, client);
      if (hasClients(server)) for (const id of connected) this.#set(id, client);
      for (const { id, tab } of pages) this.#set(id, { kind: 'page', sid: tab });
    }
  }

  /** Null if no server has listed the session. */
  of(id: bigint): Owner | null {
    return this.#owners.get(id) ?? null;
  }

  /**
   * If a client's session has no connection, returns the server that it was last connected to;
   * otherwise null. `holder` comes from the servers' events, and decides the result when a server
   * does not list its sessions.
   */
  findLostServer(id: SessionId, servers: readonly Server[], holder: Holder | null): number | null {
    const owner = this.of(id);
    if (owner?.kind === 'page' || holder?.kind === 'ended') return null;
    const open = servers.filter(hasClients);
    if (open.some(({ sessions }) => sessions?.connected?.includes(id))) return null;
    const unlisted = open.filter(({ sessions }) => !sessions?.connected && sessions?.count !== 0);
    if (unlisted.length === 0) return owner?.sid ?? null;
    if (holder === null) return null;
    if (holder.kind === 'held' && open.some(({ sid }) => sid === holder.sid)) return null;
    const isCrowded = unlisted.some(
      ({ sessions }) => (sessions?.count ?? 0) > MAX_LISTED_SESSION_COUNT,
    );
    return owner !== null || isCrowded ? Number(holder.sid) : null;
  }

  /** Ignores an equal owner, so that views are not updated for nothing. */
  #set(id: bigint, owner: Owner): void {
    const known = this.#owners.get(id);
    if (known?.kind === owner.kind && known.sid === owner.sid) return;
    this.#owners.set(id, owner);
    const [oldest = id] = this.#owners.keys();
    if (this.#owners.size > MAX_SESSION_COUNT) this.#owners.delete(oldest);
  }
}
