/**
 * Checks the replies that a run's clients receive for violations of ZooKeeper's guarantees. Each
 * reply carries its server's zxid and must reflect every acknowledged write up to that zxid. Server
 * events are used only to track who leads, who is serving and when sessions end.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId, Zxid } from '../../../core/wire/ids.ts';
import { zxid as asZxid } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { LabClientEvent, RequestResult, LabClientRequest } from '../labClient.ts';
import type { Pace } from '../../../inspect/runs/run.ts';
import type { ClientViolation } from './clientViolation.ts';
import { isWrite, ZnodeWrites, type AcknowledgedWrite } from './znodeWrites.ts';

/**
 * A server that has lost its leader or its followers stops serving within this time. Until then,
 * stale reads and unanswered requests are allowed.
 */
const GRACE_MS: Readonly<Record<Pace, number>> = { quick: 2_000, real: 20_000 };

interface ClientState {
  isReadOnly: boolean;
  server: number;
  sessionId: SessionId | null;
  /** The highest zxid that the session has seen. Later replies must not be older. */
  lastZxidSeen: Zxid;
  /** Requests that await a reply, by id. */
  readonly pending: Map<number, { readonly sentMs: number; readonly request: LabClientRequest }>;
}

interface Reply {
  readonly client: string;
  readonly timeMs: number;
  readonly sentMs: number;
  readonly request: LabClientRequest;
  readonly zxid: Zxid;
  /** The znode's data on the server: null if it does not exist, undefined if it exists with unknown data. */
  readonly data: string | null | undefined;
}

export class ClientChecker {
  readonly #graceMs: number;
  readonly #clients = new Map<string, ClientState>();
  readonly #znodes = new Map<string, ZnodeWrites>();
  readonly #sessionEnds = new Map<SessionId, { readonly zxid: Zxid; readonly timeMs: number }>();
  /** At most one violation is kept per path, so that its consequences are not reported as new violations. */
  readonly #violations = new Map<string, ClientViolation>();
  /** For each serving server, the start of its uninterrupted service and the time of its last event. */
  readonly #serving = new Map<number, { sinceMs: number; lastMs: number }>();
  #leader: number | null = null;

  constructor(pace: Pace) {
    this.#graceMs = GRACE_MS[pace];
  }

  /** The first violation on each znode, in the order of detection. */
  get violations(): readonly ClientViolation[] {
    return [...this.#violations.values()];
  }

  record(timeMs: number, { sid, event }: ProbeRecord): void {
    const server = Number(sid);
    if (event.topic === 'zab' && event.type === 'established') this.#leader = server;
    if (event.topic === 'peer' && event.type === 'serving') {
      if (event.serving) this.#serving.set(server, { sinceMs: timeMs, lastMs: timeMs });
      else this.#serving.delete(server);
    }
    this.#checkPendingRequests(timeMs, server);
    if (event.topic !== 'txn' || event.type !== 'applied') return;
    if (event.txnType !== OpCode.closeSession || this.#sessionEnds.has(event.sessionId)) return;
    this.#sessionEnds.set(event.sessionId, { zxid: event.zxid, timeMs });
  }

  client(timeMs: number, client: string, event: LabClientEvent): void {
    const state = this.#stateOf(client);
    switch (event.type) {
      case 'connected':
        if (event.sessionId !== state.sessionId) state.lastZxidSeen = asZxid(0n);
        state.sessionId = event.sessionId;
        state.server = event.server;
        state.isReadOnly = event.readOnly === true;
        return;
      case 'asked':
        state.pending.set(event.id, { sentMs: timeMs, request: event.request });
        if (isWrite(event.request))
          this.#writesTo(event.request.path).requestSent(client, event.id, event.request);
        return;
      case 'answered':
        this.#handleReply(timeMs, client, event.id, event.outcome);
        return;
      case 'lost':
      case 'watchFired':
        return;
    }
  }

  /** Called for each server event. If the server is serving, reports its clients whose oldest request is overdue. */
  #checkPendingRequests(timeMs: number, server: number): void {
    const serving = this.#serving.get(server);
    if (serving === undefined) return;
    // A long gap between events means that the server was paused, which does not count as waiting.
    if (timeMs - serving.lastMs > this.#graceMs / 4) serving.sinceMs = timeMs;
    serving.lastMs = timeMs;
    if (timeMs - serving.sinceMs < this.#graceMs) return;
    for (const [client, state] of this.#clients) {
      const [oldest] = state.pending.values();
      if (oldest === undefined || state.server !== server) continue;
      const { sentMs, request } = oldest;
      if (timeMs - Math.max(sentMs, serving.sinceMs) < this.#graceMs) continue;
      this.#report({ kind: 'noReply', client, path: request.path, timeMs, sentMs, server });
    }
  }

  #handleReply(timeMs: number, client: string, id: number, outcome: RequestResult): void {
    const state = this.#stateOf(client);
    const pending = state.pending.get(id);
    state.pending.delete(id);
    if (pending === undefined || outcome.kind === 'unknown') return;
    const { sentMs, request } = pending;
    const { zxid } = outcome;
    const writes = this.#writesTo(request.path);
    writes.replyReceived(client, id);
    // A read-only server promises neither fresh nor committed data.
    if (state.isReadOnly) return;
    const revealed = revealedState(request, outcome);
    if (revealed !== null)
      this.#checkReply({ client, timeMs, sentMs, request, zxid, data: revealed.data }, writes);
    if (outcome.kind === 'done' && isWrite(request)) {
      const written = this.#writesTo(outcome.text ?? request.path);
      written.acknowledged({ client, timeMs }, zxid, request, state.sessionId);
    }
    if (zxid > state.lastZxidSeen) state.lastZxidSeen = zxid;
  }

  #checkReply(reply: Reply, writes: ZnodeWrites): void {
    const { client, timeMs, sentMs, request, zxid, data } = reply;
    const { lastZxidSeen } = this.#stateOf(client);
    // A write must see every write acknowledged before it was sent. A read may be stale for the grace period.
    const acknowledgedByMs = isWrite(request) ? sentMs : sentMs - this.#graceMs;
    const write = writes.latest(zxid > lastZxidSeen ? zxid : lastZxidSeen, acknowledgedByMs);
    if (write === undefined || writes.isExplainedByPendingWrite(data)) return;
    const end = write.owner === null ? undefined : this.#sessionEnds.get(write.owner);
    if (end !== undefined) {
      if (data === null || end.zxid > zxid) return;
      const owner = { client: write.client, timeMs: end.timeMs };
      this.#report({ kind: 'orphanedEphemeral', client, path: request.path, timeMs, owner });
    } else if (data === null && write.data !== null && request.op === 'create') {
      this.#report({ kind: 'duplicateCreate', client, path: request.path, timeMs, first: write });
    } else if (data !== undefined && data !== write.data) {
      this.#report(
        this.#missingWrite(reply, data, write, write.zxid > zxid && write.zxid > lastZxidSeen),
      );
    }
  }

  #missingWrite(
    { client, timeMs, request: { path } }: Reply,
    actual: string | null,
    write: AcknowledgedWrite,
    isStale: boolean,
  ): ClientViolation {
    const { server } = this.#stateOf(client);
    const kind = isStale ? 'staleRead' : 'lostWrite';
    const isLeader = server === this.#leader;
    return { kind, client, path, timeMs, write, expected: write.data, actual, server, isLeader };
  }

  #report(violation: ClientViolation): void {
    if (!this.#violations.has(violation.path)) this.#violations.set(violation.path, violation);
  }

  #stateOf(client: string): ClientState {
    const state = this.#clients.get(client) ?? {
      server: 0,
      isReadOnly: false,
      sessionId: null,
      lastZxidSeen: asZxid(0n),
      pending: new Map(),
    };
    this.#clients.set(client, state);
    return state;
  }

  #writesTo(path: string): ZnodeWrites {
    const writes = this.#znodes.get(path) ?? new ZnodeWrites();
    this.#znodes.set(path, writes);
    return writes;
  }
}

/** What a reply reveals about the znode's state before the request, or null if it reveals nothing. */
function revealedState(
  request: LabClientRequest,
  outcome: Exclude<RequestResult, { kind: 'unknown' }>,
): { readonly data: string | null | undefined } | null {
  if (request.op === 'sync' || (request.op === 'create' && request.kind === 'sequential'))
    return null;
  if (outcome.kind === 'done') {
    if (request.op === 'read') return { data: outcome.text ?? '' };
    return { data: request.op === 'create' ? null : undefined };
  }
  if (request.op === 'create') return outcome.error === 'NodeExists' ? { data: undefined } : null;
  return outcome.error === 'NoNode' ? { data: null } : null;
}
