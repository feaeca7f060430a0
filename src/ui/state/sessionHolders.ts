/** Finds the server that holds each session, from the events of the room's servers. */

import { SvelteMap } from 'svelte/reactivity';
import type { SessionEvent } from '../../core/ports/probe.ts';
import type { EventBatch, Member } from '../../room/membership/admin.ts';

export type Holder =
  | { readonly kind: 'held'; readonly sid: bigint }
  /** The session has no connection. Its client may reconnect to any server. */
  | { readonly kind: 'away'; readonly sid: bigint }
  | { readonly kind: 'ended' };

/** A server's connection for a session. */
interface Connection {
  readonly sid: bigint;
  readonly connection: number;
}

/** Maximum number of stored sessions. Programs can open new ones for as long as the page is open. */
const MAX_SESSION_COUNT = 10_000;

export class SessionHolders {
  /**
   * The reported connections of each session, in the order of reporting. A session can have several
   * if a server has not yet noticed that the client has moved, or if that server's events arrive
   * late.
   */
  readonly #connections = new Map<bigint, readonly Connection[]>();
  readonly #holders = new SvelteMap<bigint, Holder>();

  read({ sid, records }: EventBatch): void {
    for (const { event } of records) {
      if (event.topic === 'session') this.#readSession(sid, event);
      // A LOOKING server has no clients. This case also covers a restart after a crash, where the
      // server could not report that its connections closed.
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
        this.#connections.delete(sessionId);
        this.#set(sessionId, { kind: 'ended' });
        return;
      // These events can be ignored: each is followed by an event handled above, unless the leader
      // fails before a quorum has agreed.
      case 'expired':
      case 'closing':
      case 'moved':
        return;
    }
  }

  #attached(session: bigint, attachment: Connection): void {
    const others = this.#connectionsOf(session).filter(({ sid }) => sid !== attachment.sid);
    this.#connections.set(session, [...others, attachment]);
    this.#set(session, { kind: 'held', sid: attachment.sid });
  }

  #detached(session: bigint, { sid, connection }: Connection): void {
    const left = this.#connectionsOf(session).filter(
      (attachment) => attachment.sid !== sid || attachment.connection !== connection,
    );
    this.#connections.set(session, left);
    const last = left.at(-1);
    this.#set(
      session,
      last === undefined ? { kind: 'away', sid } : { kind: 'held', sid: last.sid },
    );
  }

  #detachAll(sid: bigint): void {
    for (const [session, connections] of this.#connections) {
      const attachment = connections.find((each) => each.sid === sid);
      if (attachment !== undefined) this.#detached(session, attachment);
    }
  }

  #connectionsOf(session: bigint): readonly Connection[] {
    return this.#connections.get(session) ?? [];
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
    this.#connections.delete(oldest);
  }
}

const sidOf = (holder: Holder): bigint | null => (holder.kind === 'ended' ? null : holder.sid);

/** Whether a frame of this window runs that server. */
export type IsInFrame = (sid: number) => boolean;

/** `server 2 (another tab)` */
export function serverText(sid: bigint, members: readonly Member[], isInFrame: IsInFrame): string {
  const member = members.find((each) => each.sid === sid);
  if (member === undefined) return `server ${sid}`;
  if (member.isSelf) return `server ${sid} (this tab)`;
  if (member.presence !== 'here') return `server ${sid} (offline)`;
  return isInFrame(Number(sid)) ? `server ${sid} (this window)` : `server ${sid} (another tab)`;
}

export function holderText(
  holder: Holder | null,
  members: readonly Member[],
  isInFrame: IsInFrame,
): string {
  if (holder === null) return 'unknown';
  if (holder.kind === 'ended') return 'ended';
  const server = serverText(holder.sid, members, isInFrame);
  return holder.kind === 'held' ? `connected to ${server}` : `last connected to ${server}`;
}
