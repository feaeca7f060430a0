/** Finds the server that holds each session, from the events of the room's servers. */

import { SvelteMap } from 'svelte/reactivity';
import type { SessionEvent } from '../../core/ports/probe.ts';
import type { EventBatch, Member } from '../../room/membership/admin.ts';

export type Holder =
  | { readonly kind: 'held'; readonly sid: bigint }
  /** Without a connection. Its client may return to any server. */
  | { readonly kind: 'away'; readonly sid: bigint }
  | { readonly kind: 'ended' };

/** A server's connection for a session. */
interface Hold {
  readonly sid: bigint;
  readonly connection: number;
}

/** Maximum number of stored sessions. Programs can open new ones for as long as the page is open. */
const MAX_SESSION_COUNT = 10_000;

export class SessionHolders {
  /**
   * The reported connections of each session, the last reported one at the end. There can be several, if a server has
   * not noticed yet that its client has moved on, or if its events arrive late.
   */
  readonly #holds = new Map<bigint, readonly Hold[]>();
  readonly #holders = new SvelteMap<bigint, Holder>();

  read({ sid, records }: EventBatch): void {
    for (const { event } of records) {
      if (event.topic === 'session') this.#readSession(sid, event);
      // A server that looks for a leader serves nobody. This also covers a crash, which it could not report.
      else if (event.topic === 'peer' && event.type === 'state' && event.state === 'LOOKING') {
        this.#detachAll(sid);
      }
    }
  }

  /** Null if no event has reported the session. */
  of(session: bigint): Holder | null {
    return this.#holders.get(session) ?? null;
  }

  #readSession(sid: bigint, event: SessionEvent): void {
    const { sessionId } = event;
    if (this.#holders.get(sessionId)?.kind === 'ended') return;
    switch (event.type) {
      case 'opened':
        this.#attached(sessionId, { sid, connection: event.connection });
        return;
      case 'reattached':
        if (event.valid) this.#attached(sessionId, { sid, connection: event.connection });
        return;
      case 'disconnected':
        this.#detached(sessionId, { sid, connection: event.connection });
        return;
      case 'closed':
        this.#holds.delete(sessionId);
        this.#set(sessionId, { kind: 'ended' });
        return;
      // One of the events above follows each of these, unless the leader fails before a quorum has agreed.
      case 'expired':
      case 'closing':
      case 'moved':
        return;
    }
  }

  #attached(session: bigint, hold: Hold): void {
    const others = this.#holdsOf(session).filter(({ sid }) => sid !== hold.sid);
    this.#holds.set(session, [...others, hold]);
    this.#set(session, { kind: 'held', sid: hold.sid });
  }

  #detached(session: bigint, { sid, connection }: Hold): void {
    const left = this.#holdsOf(session).filter(
      (hold) => hold.sid !== sid || hold.connection !== connection,
    );
    this.#holds.set(session, left);
    const last = left.at(-1);
    this.#set(
      session,
      last === undefined ? { kind: 'away', sid } : { kind: 'held', sid: last.sid },
    );
  }

  #detachAll(sid: bigint): void {
    for (const [session, holds] of this.#holds) {
      const hold = holds.find((each) => each.sid === sid);
      if (hold !== undefined) this.#detached(session, hold);
    }
  }

  #holdsOf(session: bigint): readonly Hold[] {
    return this.#holds.get(session) ?? [];
  }

  /** Ignores an equal holder, so that views are not updated for nothing. */
  #set(session: bigint, holder: Holder): void {
    const known = this.#holders.get(session);
    if (known?.kind === holder.kind && sidOf(known) === sidOf(holder)) return;
    this.#holders.set(session, holder);
    if (this.#holders.size <= MAX_SESSION_COUNT) return;
    const [oldest] = this.#holders.keys();
    if (oldest === undefined) return;
    this.#holders.delete(oldest);
    this.#holds.delete(oldest);
  }
}

const sidOf = (holder: Holder): bigint | null => (holder.kind === 'ended' ? null : holder.sid);

/** `server 2, in another tab`: the server, and where its tab is. */
export function serverText(sid: bigint, members: readonly Member[]): string {
  const member = members.find((each) => each.sid === sid);
  if (member === undefined) return `server ${sid}`;
  if (member.isSelf) return `server ${sid}, this tab’s`;
  return member.presence === 'here'
    ? `server ${sid}, in another tab`
    : `server ${sid}, not here now`;
}

export function holderText(holder: Holder | null, members: readonly Member[]): string {
  if (holder === null) return 'no server here has told who holds it';
  if (holder.kind === 'ended') return 'it has ended';
  const server = serverText(holder.sid, members);
  return holder.kind === 'held' ? `held by ${server}` : `last held by ${server}`;
}
