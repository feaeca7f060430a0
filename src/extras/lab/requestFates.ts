/**
 * The fate of each request of a run's clients: answered or not, logged, committed, dropped or stale.
 * Challenges and "Break a rule" take their verdicts from here. This file links each request to its
 * transaction. What became of that transaction comes from the model behind the logs view. Pure.
 */

import type { ProbeRecord, TxnEvent } from '../../core/ports/probe.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { epochOf, type SessionId, type Zxid } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import {
  findRun,
  type ServerLog,
  TxnLabels,
  TxnLogs,
  type WriteFate,
  Writes,
} from '../../events/model/index.ts';
import type { LabClientEvent, LabClientRequest, RequestResult } from './labClient.ts';

export interface ClientRequest {
  readonly client: string;
  readonly request: LabClientRequest;
  readonly sessionId: SessionId | null;
  /** The server that the client was last connected to. */
  readonly server: number;
  readonly isReadOnly: boolean;
  readonly sentMs: number;
  /** Null while the client waits. */
  answer: { readonly outcome: RequestResult; readonly timeMs: number } | null;
  /** Null for a read, and for a write that no leader has proposed. */
  txn: Transaction | null;
}

interface Transaction {
  readonly zxid: Zxid;
  readonly proposedMs: number;
  /** The znode that it writes, which for a sequential create is not the request's path. Null if it was refused. */
  readonly path: string | null;
}

export type ProposedWrite = ClientRequest & { readonly txn: Transaction };

interface Connection {
  readonly server: number;
  readonly sessionId: SessionId | null;
  readonly isReadOnly: boolean;
  isOpen: boolean;
  /** The writes that were sent on this connection and have not been proposed, oldest first. */
  readonly sent: ClientRequest[];
}

const TXN_TYPES: Readonly<Partial<Record<LabClientRequest['op'], number>>> = {
  create: OpCode.create,
  set: OpCode.setData,
  delete: OpCode.delete,
};

export const isWrite = ({ request }: ClientRequest): boolean => request.op in TXN_TYPES;

export const isAcknowledged = ({ answer }: ClientRequest): boolean =>
  answer?.outcome.kind === 'done';

/** The most writes that are kept for each znode. No reply lags this far behind. */
const MAX_WRITE_COUNT = 1_000;

export class RequestFates {
  /** The writes that were proposed, although their clients gave up waiting for the reply. */
  readonly unansweredWrites: ProposedWrite[] = [];
  /** Also counts the writes that reached no leader. */
  readonly unansweredCounts = new Map<string, number>();
  /** A write that a server had logged, and then removed to follow its leader. */
  droppedWrite: ProposedWrite | null = null;
  /** A read that missed a write to its znode, which had been acknowledged before the read was sent. */
  staleRead: ClientRequest | null = null;
  /** The server that established its epoch most recently. */
  newestLeader: number | null = null;
  /** The last write that any leader proposed, and the time of the last commit. */
  lastProposed: ProposedWrite | null = null;
  lastCommitMs = 0;
  /** When each client last got a reply that reported success. */
  readonly lastSuccessMs = new Map<string, number>();
  /** The sessions whose clients have been told that they expired. */
  readonly expiredSessions = new Set<SessionId | null>();

  readonly #logs = new TxnLogs();
  readonly #labels = new TxnLabels();
  /** What the model derives from `#logs`, until the next event. */
  #view: { readonly logs: ReadonlyMap<number, ServerLog>; readonly writes: Writes } | null = null;
  readonly #connections = new Map<string, Connection>();
  readonly #pending = new Map<string, ClientRequest>();
  readonly #writesByPath = new Map<string, ProposedWrite[]>();
  readonly #lastAcknowledged = new Map<string, ProposedWrite>();

  /** The requests that await a reply, oldest first. */
  get pending(): Iterable<ClientRequest> {
    return this.#pending.values();
  }

  /** The last acknowledged write of each leadership. A log that has it also has that leader's earlier writes. */
  get lastAcknowledged(): readonly ProposedWrite[] {
    return [...this.#lastAcknowledged.values()];
  }

  /** The writes to a znode that a leader has accepted, in the order of their proposals. */
  writesTo(path: string): readonly ProposedWrite[] {
    return this.#writesByPath.get(path) ?? [];
  }

  fateOf({ txn }: ProposedWrite): WriteFate {
    return this.#current.writes.writeAt(txn.zxid, txn.proposedMs).fate;
  }

  /** Whether the server's history includes the write: on its disk, or committed and on the way there. */
  has(server: number, write: ProposedWrite): boolean {
    const log = this.#current.logs.get(server);
    const { zxid, proposedMs } = write.txn;
    const isBeingLogged =
      log !== undefined &&
      epochOf(log.committed) === epochOf(zxid) &&
      zxid <= log.committed &&
      zxid > log.hasUpTo &&
      this.#labels.countEarlierUses(zxid, proposedMs) ===
        this.#labels.countEarlierUses(zxid, Infinity);
    return isBeingLogged || this.#isIn(write, log);
  }

  record(record: ProbeRecord): void {
    const { sid, event, timeMs } = record;
    // A wipe also empties a log, but that is the user's doing and not the server's.
    const mayDrop = event.topic === 'storage' && this.droppedWrite === null;
    const before = mayDrop ? this.#current.logs.get(Number(sid)) : undefined;
    this.#logs.read(record);
    if (event.topic !== 'packet' && event.topic !== 'request') this.#view = null;
    if (before !== undefined) this.#findDropped(Number(sid), before);
    if (event.type === 'established') this.newestLeader = Number(sid);
    if (event.type === 'committed') this.lastCommitMs = timeMs;
    if (event.type !== 'proposed') return;
    this.#labels.read(record);
    this.#link(event, timeMs);
  }

  /** Returns the request if the event is its answer. */
  client(timeMs: number, client: string, event: LabClientEvent): ClientRequest | null {
    const connection = this.#connections.get(client);
    if (event.type === 'connected') {
      // From now on, the leader refuses whatever is left of the previous connection.
      const { server, sessionId, readOnly: isReadOnly = false } = event;
      this.#connections.set(client, { server, sessionId, isReadOnly, isOpen: true, sent: [] });
    } else if (event.type === 'lost' && connection !== undefined) {
      connection.isOpen = false;
      if (event.expired) this.expiredSessions.add(connection.sessionId);
    } else if (event.type === 'asked') {
      const { server = 0, sessionId = null, isReadOnly = false } = connection ?? {};
      const where = { client, sessionId, server, isReadOnly };
      const asked = { ...where, request: event.request, sentMs: timeMs, answer: null, txn: null };
      this.#pending.set(`${event.id} ${client}`, asked);
      if (isWrite(asked) && connection?.isOpen === true && !isReadOnly) connection.sent.push(asked);
    } else if (event.type === 'answered') {
      return this.#answer(`${event.id} ${client}`, event.outcome, timeMs);
    }
    return null;
  }

  get #current(): { readonly logs: ReadonlyMap<number, ServerLog>; readonly writes: Writes } {
    return (this.#view ??= { logs: this.#logs.logs, writes: new Writes(this.#labels, this.#logs) });
  }

  /** An ensemble that has lost its disks uses the same zxids again, so compare the use too. */
  #isIn({ txn }: ProposedWrite, log: ServerLog | undefined): boolean {
    const run = log && findRun(log.runs, txn.zxid);
    const useAt = (atMs: number): number => this.#labels.countEarlierUses(txn.zxid, atMs);
    return run !== undefined && useAt(run.writtenMs) === useAt(txn.proposedMs);
  }

  #findDropped(server: number, before: ServerLog): void {
    const after = this.#current.logs.get(server);
    if (after?.runs === before.runs) return;
    const isDropped = (write: ProposedWrite): boolean =>
      this.#isIn(write, before) && !this.#isIn(write, after);
    this.droppedWrite = [...this.#writesByPath.values()].flat().find(isDropped) ?? null;
  }

  /** A leader proposes the writes of one connection in the order in which they were sent. */
  #link(event: Extract<TxnEvent, { type: 'proposed' }>, proposedMs: number): void {
    const { zxid, sessionId, txnType, paths, errorCode, refused } = event;
    if (errorCode === ErrorCode.SessionMoved) return;
    const { sent = [] } =
      [...this.#connections.values()].find((each) => each.sessionId === sessionId) ?? {};
    const [first] = sent;
    if (first === undefined || TXN_TYPES[first.request.op] !== (refused?.op ?? txnType)) return;
    sent.shift();
    const path = errorCode === undefined ? (paths?.[0] ?? null) : null;
    const write = Object.assign(first, { txn: { zxid, proposedMs, path } });
    this.lastProposed = write;
    if (write.answer?.outcome.kind === 'unknown') this.unansweredWrites.push(write);
    for (const each of path === null ? [] : new Set([path, write.request.path])) {
      const writes = this.#writesByPath.get(each) ?? [];
      this.#writesByPath.set(each, writes);
      if (writes.push(write) > MAX_WRITE_COUNT) writes.shift();
    }
  }

  #answer(key: string, outcome: RequestResult, timeMs: number): ClientRequest | null {
    const asked = this.#pending.get(key);
    if (asked === undefined) return null;
    this.#pending.delete(key);
    asked.answer = { outcome, timeMs };
    if (outcome.kind === 'done') this.lastSuccessMs.set(asked.client, timeMs);
    if (outcome.kind === 'unknown' && isWrite(asked)) {
      const { client } = asked;
      this.unansweredCounts.set(client, (this.unansweredCounts.get(client) ?? 0) + 1);
      if (isProposed(asked)) this.unansweredWrites.push(asked);
    } else if (outcome.kind === 'done' && isProposed(asked)) {
      this.#acknowledge(asked);
    } else if (outcome.kind !== 'unknown' && asked.request.op === 'read') {
      const isMissed = (write: ProposedWrite): boolean =>
        isAcknowledged(write) &&
        (write.answer?.timeMs ?? Infinity) <= asked.sentMs &&
        outcome.zxid < write.txn.zxid;
      if (this.writesTo(asked.request.path).some(isMissed)) this.staleRead ??= asked;
    }
    return asked;
  }

  #acknowledge(write: ProposedWrite): void {
    const { zxid, proposedMs } = write.txn;
    const leadership = `${epochOf(zxid)} ${this.#labels.countEarlierUses(zxid, proposedMs)}`;
    const last = this.#lastAcknowledged.get(leadership);
    // Replies to different clients can arrive out of order.
    if (last === undefined || last.txn.zxid < zxid) this.#lastAcknowledged.set(leadership, write);
  }
}

const isProposed = (asked: ClientRequest): asked is ProposedWrite => asked.txn !== null;
