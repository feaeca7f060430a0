/**
 * The session tracker of a leader or standalone server (`SessionTrackerImpl`). It expires sessions
 * in buckets of one tick.
 */

import type { SessionExpiry } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import { ErrorCode, refusal } from '../wire/errorCodes.ts';
import { type SessionId, sessionId as asSessionId, sessionIdToString } from '../wire/ids.ts';
import { ExpiryQueue } from './expiryQueue.ts';
import type { SessionOwner } from './request.ts';
import type { SessionExpirer, SessionTracker } from './sessionTracker.ts';
import { formatJavaDate } from './textFormat.ts';

interface Session {
  readonly id: SessionId;
  /** The timeout the session was created with. Each touch supplies its own. */
  readonly timeoutMs: number;
  closing: boolean;
  owner: SessionOwner | null;
}

/** `EphemeralType.CONTAINER_EPHEMERAL_OWNER`, which must not be a session's id. */
const CONTAINER_OWNER = BigInt.asIntN(64, 1n << 63n);

/**
 * A server's first session id: the sid in the top byte, then 40 bits of milliseconds, then a 16-bit
 * counter. ZooKeeper uses a monotonic clock, but a tab's restarts on every page load, so this uses
 * wall time to keep ids unique.
 */
export function initializeNextSessionId(serverId: bigint, wallTimeMs: number): SessionId {
  const timePart = BigInt.asUintN(64, BigInt(wallTimeMs) << 24n) >> 8n;
  const id = BigInt.asIntN(64, timePart | (serverId << 56n));
  return asSessionId(id === CONTAINER_OWNER ? id + 1n : id);
}

export class SessionTrackerImpl implements SessionTracker {
  readonly #world: World;
  readonly #expirer: SessionExpirer;
  readonly #sessionsWithTimeouts: Map<SessionId, number>;
  readonly #sessions = new Map<SessionId, Session>();
  readonly #expiryQueue: ExpiryQueue<Session>;
  #nextSessionId: SessionId;

  /**
   * `sessionsWithTimeouts` is the database's own map of committed sessions. Each of them starts
   * with its full timeout; commitSession and removeSession update the map.
   */
  constructor(
    world: World,
    expirer: SessionExpirer,
    sessionsWithTimeouts: Map<SessionId, number>,
    tickTimeMs: number,
    serverId: bigint,
  ) {
    this.#world = world;
    this.#expirer = expirer;
    this.#sessionsWithTimeouts = sessionsWithTimeouts;
    this.#expiryQueue = new ExpiryQueue(world.clock, tickTimeMs, (sessions) => {
      this.#expire(sessions);
    });
    this.#nextSessionId = initializeNextSessionId(serverId, world.clock.wallTime());
    for (const [id, timeoutMs] of sessionsWithTimeouts) this.trackSession(id, timeoutMs);
  }

  start(): void {
    this.#expiryQueue.start();
  }

  shutdown(): void {
    this.#expiryQueue.stop();
  }

  createSession(timeoutMs: number): SessionId {
    while (this.#sessions.has(this.#nextSessionId)) this.#incrementSessionId();
    const id = this.#nextSessionId;
    this.#incrementSessionId();
    this.trackSession(id, timeoutMs);
    return id;
  }

  #incrementSessionId(): void {
    this.#nextSessionId = asSessionId(BigInt.asIntN(64, this.#nextSessionId + 1n));
  }

  trackSession(id: SessionId, timeoutMs: number): boolean {
    const known = this.#sessions.get(id);
    const session = known ?? { id, timeoutMs, closing: false, owner: null };
    if (known === undefined) this.#sessions.set(id, session);
    this.#expiryQueue.update(session, timeoutMs);
    return known === undefined;
  }

  commitSession(id: SessionId, timeoutMs: number): boolean {
    const isNew = !this.#sessionsWithTimeouts.has(id);
    this.#sessionsWithTimeouts.set(id, timeoutMs);
    return isNew;
  }

  touchSession(id: SessionId, timeoutMs: number): boolean {
    const session = this.#sessions.get(id);
    if (session === undefined || session.closing) return false;
    this.#expiryQueue.update(session, timeoutMs);
    return true;
  }

  isTrackingSession(id: SessionId): boolean {
    return this.#sessions.has(id);
  }

  setSessionClosing(id: SessionId): void {
    const session = this.#sessions.get(id);
    if (session === undefined || session.closing) return;
    session.closing = true;
    const { probe } = this.#world;
    if (probe.watches('session')) probe.emit({ topic: 'session', type: 'closing', sessionId: id });
  }

  removeSession(id: SessionId): void {
    this.#sessionsWithTimeouts.delete(id);
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#expiryQueue.remove(session);
  }

  checkSession(id: SessionId, owner: SessionOwner | null): void {
    const session = this.#sessions.get(id);
    if (session === undefined) throw refusal(ErrorCode.UnknownSession);
    if (session.closing) throw refusal(ErrorCode.SessionExpired);
    if (session.owner === null) session.owner = owner;
    else if (session.owner !== owner) throw refusal(ErrorCode.SessionMoved);
  }

  checkGlobalSession(id: SessionId, owner: SessionOwner | null): void {
    if (!this.#sessions.has(id)) throw refusal(ErrorCode.SessionExpired);
    this.checkSession(id, owner);
  }

  setOwner(id: SessionId, owner: SessionOwner | null): void {
    const session = this.#sessions.get(id);
    if (session === undefined || session.closing) throw refusal(ErrorCode.SessionExpired);
    session.owner = owner;
  }

  /** The sessions that expire at each `Clock.now()`. */
  expiries(): readonly (readonly [number, readonly SessionId[]])[] {
    return this.#expiryQueue
      .buckets()
      .map(([expiryMs, sessions]) => [expiryMs, [...sessions].map(({ id }) => id)]);
  }

  /** The `count` sessions that expire first, for events. */
  firstExpiries(count: number): readonly SessionExpiry[] {
    const first: SessionExpiry[] = [];
    for (const [expiryMs, sessions] of this.#expiryQueue.buckets()) {
      for (const { id, timeoutMs } of sessions) {
        if (first.length === count) return first;
        first.push({ sessionId: id, timeoutMs, leftMs: expiryMs - this.#world.clock.now() });
      }
    }
    return first;
  }

  dumpLines(): readonly string[] {
    const buckets = this.expiries();
    const lines = [`Session Sets (${buckets.length})/(${this.#expiryQueue.size}):`];
    for (const [expiryMs, ids] of buckets) {
      lines.push(`${ids.length} expire at ${formatJavaDate(this.#world.clock, expiryMs)}:`);
      for (const id of ids) lines.push(`\t${sessionIdToString(id)}`);
    }
    return lines;
  }

  #expire(sessions: ReadonlySet<Session>): void {
    for (const session of sessions) {
      this.setSessionClosing(session.id);
      this.#expirer.expire(session.id, session.timeoutMs);
    }
  }
}
