/**
 * Checks the replies that a run's clients receive for violations of ZooKeeper's guarantees. Each
 * reply carries its server's zxid and must reflect every acknowledged write up to that zxid. The
 * fate of a write that a reply lacks decides whether it was lost, or the server is only behind.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId, Zxid } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { maxZxid, NO_ZXID } from '../../../events/model/index.ts';
import type { Pace } from '../../../inspect/runs/run.ts';
import type { LabClientEvent, LabClientRequest, RequestResult } from '../labClient.ts';
import {
  type ClientRequest,
  isAcknowledged,
  isWrite,
  type ProposedWrite,
  RequestFates,
} from '../requestFates.ts';
import type { ClientTimestamp, ClientViolation } from './clientViolation.ts';

/**
 * A server that has lost its leader or its followers stops serving within this time. Until then,
 * stale reads and unanswered requests are allowed.
 */
const GRACE_MS: Readonly<Record<Pace, number>> = { quick: 2_000, real: 20_000 };

interface Reply {
  readonly asked: ClientRequest;
  readonly timeMs: number;
  readonly zxid: Zxid;
  /** The znode's data on the server: null if it does not exist, undefined if it exists with unknown data. */
  readonly data: string | null | undefined;
}

export class ClientChecker {
  readonly #graceMs: number;
  readonly #fates = new RequestFates();
  /** The highest zxid that each session has seen. Later replies must not be older. */
  readonly #seenZxids = new Map<SessionId | null, Zxid>();
  readonly #sessionEnds = new Map<SessionId, { readonly zxid: Zxid; readonly timeMs: number }>();
  /** At most one violation is kept per path, so that its consequences are not reported as new violations. */
  readonly #violations = new Map<string, ClientViolation>();
  /** For each serving server, the start of its uninterrupted service and the time of its last event. */
  readonly #serving = new Map<number, { sinceMs: number; lastMs: number }>();

  constructor(pace: Pace) {
    this.#graceMs = GRACE_MS[pace];
  }

  /** The first violation on each znode, in the order of detection. */
  get violations(): readonly ClientViolation[] {
    return [...this.#violations.values()];
  }

  record(timeMs: number, record: ProbeRecord): void {
    const { sid, event } = record;
    this.#fates.record(record);
    const server = Number(sid);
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
    const asked = this.#fates.client(timeMs, client, event);
    const outcome = asked?.answer?.outcome;
    // A read-only server promises neither fresh nor committed data.
    if (asked === null || outcome === undefined || outcome.kind === 'unknown' || asked.isReadOnly)
      return;
    const seenZxid = this.#seenZxids.get(asked.sessionId) ?? NO_ZXID;
    const revealed = revealedState(asked.request, outcome);
    if (revealed !== null)
      this.#checkReply({ asked, timeMs, zxid: outcome.zxid, data: revealed.data }, seenZxid);
    this.#seenZxids.set(asked.sessionId, maxZxid(seenZxid, outcome.zxid));
  }

  /** Called for each server event. If the server is serving, reports its clients whose oldest request is overdue. */
  #checkPendingRequests(timeMs: number, server: number): void {
    const serving = this.#serving.get(server);
    if (serving === undefined) return;
    // A long gap between events means that the server was paused, which does not count as waiting.
    if (timeMs - serving.lastMs > this.#graceMs / 4) serving.sinceMs = timeMs;
    serving.lastMs = timeMs;
    if (timeMs - serving.sinceMs < this.#graceMs) return;
    const checked = new Set<string>();
    for (const { client, request, sentMs, server: connected } of this.#fates.pending) {
      const isOverdue = timeMs - Math.max(sentMs, serving.sinceMs) >= this.#graceMs;
      if (!isOverdue) return;
      if (connected === server && !checked.has(client))
        this.#report({ kind: 'noReply', client, path: request.path, timeMs, sentMs, server });
      checked.add(client);
    }
  }

  #checkReply(reply: Reply, seenZxid: Zxid): void {
    const { asked, timeMs, zxid, data } = reply;
    const { client, server, request, sentMs } = asked;
    const { path } = request;
    const writes = this.#fates
      .writesTo(path)
      .filter((each) => each !== asked && each.txn.path === path);
    // A write must see every write acknowledged before it was sent. A read may be stale for the grace period.
    const acknowledgedByMs = isWrite(asked) ? sentMs : sentMs - this.#graceMs;
    const at = writes.findLastIndex(
      (each) =>
        isAcknowledged(each) &&
        (each.txn.zxid <= maxZxid(zxid, seenZxid) || stampOf(each).timeMs <= acknowledgedByMs),
    );
    const write = writes[at];
    if (write === undefined) return;
    // The server may have applied later writes whose clients have had no reply.
    const explains = (later: ProposedWrite): boolean =>
      later.txn.zxid <= zxid && isSameData(data, dataOf(later));
    if (writes.slice(at + 1).some(explains)) return;
    const owner = writes.slice(0, at + 1).findLast((each) => each.request.op !== 'set');
    const isEphemeral = owner?.request.op === 'create' && owner.request.kind === 'ephemeral';
    const end =
      isEphemeral && owner.sessionId !== null ? this.#sessionEnds.get(owner.sessionId) : undefined;
    const expected = dataOf(write);
    if (end !== undefined && owner !== undefined) {
      if (data === null || end.zxid > zxid) return;
      const ended = { client: owner.client, timeMs: end.timeMs };
      this.#report({ kind: 'orphanedEphemeral', client, path, timeMs, owner: ended });
    } else if (data === null && expected !== null && request.op === 'create') {
      this.#report({ kind: 'duplicateCreate', client, path, timeMs, first: stampOf(write) });
    } else if (data !== undefined && data !== expected) {
      const found = { write: stampOf(write), expected, actual: data, server };
      const isLeader = server === this.#fates.newestLeader;
      const kind = this.#classify(write, isLeader, zxid < seenZxid && write.txn.zxid <= seenZxid);
      this.#report({ kind, client, path, timeMs, ...found, isLeader });
    }
  }

  /** Why a reply lacks an acknowledged write. The write is not lost while the newest leader has it. */
  #classify(write: ProposedWrite, isFromLeader: boolean, wasSeen: boolean) {
    const leader = this.#fates.newestLeader;
    if (leader === null || isFromLeader || !this.#fates.has(leader, write)) return 'lostWrite';
    return wasSeen ? 'wentBack' : 'staleRead';
  }

  #report(violation: ClientViolation): void {
    if (!this.#violations.has(violation.path)) this.#violations.set(violation.path, violation);
  }
}

const stampOf = ({ client, answer }: ClientRequest): ClientTimestamp => ({
  client,
  timeMs: answer?.timeMs ?? Infinity,
});

/** Null for a delete. */
const dataOf = ({ request }: ClientRequest): string | null =>
  'data' in request ? request.data : null;

const isSameData = (revealed: Reply['data'], written: string | null): boolean =>
  revealed === undefined ? written !== null : revealed === written;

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
