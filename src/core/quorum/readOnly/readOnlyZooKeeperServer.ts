/**
 * The server of a member that has no leader (`ReadOnlyZooKeeperServer`). It answers reads from the
 * tree that the member votes with, which may be stale and may include uncommitted transactions. It
 * never changes the database: its sessions are local, and end when it does.
 */

import { FinalRequestProcessor } from '../../server/finalRequestProcessor.ts';
import type { ServerCnxn } from '../../server/serverCnxn.ts';
import type { SessionTracker } from '../../server/sessionTracker.ts';
import { SessionTrackerImpl } from '../../server/sessionTrackerImpl.ts';
import { ZooKeeperServer, type MonitorValue } from '../../server/zooKeeperServer.ts';
import type { SessionId } from '../../wire/ids.ts';
import { globalSessionLines } from '../learner/learnerSessionTracker.ts';
import { quorumConfLines } from '../quorumInfo.ts';
import { ReadOnlyRequestProcessor } from './readOnlyRequestProcessor.ts';
import type { RolePeer } from '../role.ts';

export class ReadOnlyZooKeeperServer extends ZooKeeperServer {
  readonly mode = 'read-only';
  readonly #peer: RolePeer;
  /** The timeout of each open local session. */
  readonly #localSessions = new Map<SessionId, number>();

  constructor(peer: RolePeer) {
    super(peer.world, peer.db, peer.serverOptions, peer, peer.cnxnFactory);
    this.#peer = peer;
  }

  /** Without local sessions, no client can connect. */
  get hasLocalSessions(): boolean {
    return this.#peer.config.localSessionsEnabled;
  }

  override monitorValues(): readonly MonitorValue[] {
    return [['local_sessions', this.#localSessions.size]];
  }

  /** ZooKeeper prints no membership in read-only mode. */
  override confLines(): readonly string[] {
    const lines = quorumConfLines(this.#peer);
    return [...lines.slice(0, lines.indexOf('membership: ')), ''];
  }

  /** Only a leader can keep a global session alive, so its client must look for another server. */
  protected override mayResume(sessionId: SessionId): boolean {
    return this.hasLocalSessions && !this.db.sessionsWithTimeouts.has(sessionId);
  }

  override finishSessionInit(cnxn: ServerCnxn, valid: boolean): void {
    if (valid) this.sessionTracker.commitSession(cnxn.sessionId, cnxn.sessionTimeoutMs);
    super.finishSessionInit(cnxn, valid);
  }

  override expireNow(sessionId: SessionId): boolean {
    const isLocal = this.#localSessions.has(sessionId);
    if (isLocal) this.expire(sessionId);
    return isLocal;
  }

  override expire(sessionId: SessionId): void {
    this.counters.stale_sessions_expired += 1;
    this.endSession(sessionId, true);
    this.cnxnFactory?.closeSession(sessionId, 'client_closed_session');
  }

  /**
   * Forgets a local session. It owns no znodes, so no transaction is needed. `expired` is omitted if
   * the session ends with the server.
   */
  endSession(sessionId: SessionId, expired?: boolean): void {
    const timeoutMs = this.#localSessions.get(sessionId) ?? null;
    this.sessionTracker.removeSession(sessionId);
    const { probe } = this.world;
    if (!probe.watches('session')) return;
    const cause = expired === undefined ? {} : { expired, timeoutMs };
    probe.emit({ topic: 'session', type: 'closed', sessionId, ...cause, ephemerals: [] });
  }

  override shutdown(stopped: () => void): void {
    for (const sessionId of [...this.#localSessions.keys()]) this.endSession(sessionId);
    super.shutdown(stopped);
  }

  protected override setupRequestProcessors(): void {
    this.firstProcessor = new ReadOnlyRequestProcessor(this, new FinalRequestProcessor(this));
  }

  protected override createSessionTracker(): SessionTracker {
    return new LocalSessionTracker(this, this.#localSessions);
  }
}

/** Expires local sessions as a leader expires global ones (`LocalSessionTracker`). */
class LocalSessionTracker extends SessionTrackerImpl {
  readonly #server: ReadOnlyZooKeeperServer;

  constructor(server: ReadOnlyZooKeeperServer, sessions: Map<SessionId, number>) {
    super(server.world, server, sessions, server.options.tickTimeMs, server.options.serverId);
    this.#server = server;
  }

  override dumpLines(): readonly string[] {
    const global = globalSessionLines(this.#server.db.sessionsWithTimeouts);
    if (!this.#server.hasLocalSessions) return global;
    const [title, ...buckets] = super.dumpLines();
    return [`Local ${title}`, ...buckets, ...global];
  }
}
