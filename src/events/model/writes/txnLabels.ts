/** Remembers what each recent transaction does, from whichever event reveals it. Pure. */

import type {
  ProbeRecord,
  RefusedOp,
  TxnEvent,
  TxnSummary,
  PacketEvent,
} from '../../../core/ports/probe.ts';
import { errorName } from '../../../core/wire/errorCodes.ts';
import type { SessionId, Zxid } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import {
  decodeTxn,
  findTxnError,
  peekTxnType,
  type Txn,
  txnPaths,
  TXN_HEADER_BYTES,
} from '../../../core/wire/txns.ts';
import { readRequestId } from '../../recording/index.ts';
import { type FirstWrite, peekDeletion, peekFirstWrite } from './multiWrites.ts';
import { type MemberChange, Reconfigs } from './reconfigs.ts';
import { type TxnFacts, unlessTruncated } from '../../recording/codecs/requestFacts.ts';
import { forgetOldTxns } from './oldTxns.ts';
import type { UndoLog } from '../timeline/undoLog.ts';
import { MAX_PATHS_COUNT } from '../../recording/codecs/eventCodec.ts';

/** `cleanup`: the leader has found an empty container or an expired TTL znode. The transaction does not say which. */
export type DeletionCause = 'sessionEnd' | 'cleanup';

/** Describes a write by its request. A `multi` has the label of its first write, or of the operation that failed. */
export interface TxnLabel {
  /** An `OpCode`. Every kind of creation is `create`, and every deletion `delete`. */
  readonly op: number;
  readonly path: string | null;
  /** The new value of a `set`, if it is short text. */
  readonly value: string | null;
  /**
   * A short summary of the JSON that a multi's first write stores. For `{"done":42,...}` it is
   * `done=42`. Set only if the object's first property is an integer.
   */
  readonly excerpt?: string;
  /**
   * For a multi, the number of operations after its first write. For a closed session, the number
   * of ephemeral znodes that it deletes besides `path`.
   */
  readonly laterCount?: number;
  /** Set if closing the session may delete more znodes than the label counts, because this page lacks the full list. */
  readonly mayHaveMore?: true;
  /** The leader refused the write. It is logged and committed like any other, but changes nothing. */
  readonly isFailed?: true;
  /** The name of the error, such as `NoNode`. Only the leader's event says which operation and path were refused. */
  readonly error?: string;
  /** Set if the operation is part of a multi that was refused, or of a multi whose payload is missing. */
  readonly isInMulti?: true;
  /** Set if the transaction deletes a znode that no client asked to delete. */
  readonly cause?: DeletionCause;
  /** Set for a `reconfig`. Null if what it changes is not known. */
  readonly change?: MemberChange | null;
  /**
   * Set for a `reconfig` that the leader refused, if the room then made the same change in several
   * steps (see `Detour`).
   */
  readonly isAttempt?: true;
  /** `open` or `close` for a session transaction. */
  readonly session: 'open' | 'close' | null;
}

/** What a whole transaction does to the tree. */
export interface TxnEffect {
  /** The type of the transaction's operations, or `OpCode.multi` if they may differ. */
  readonly txnType: number;
  /**
   * The znode written, or the root of the deleted subtree. Null if the transaction writes several
   * znodes and is not the deletion of one subtree.
   */
  readonly path: string | null;
}

/** What is known about one use of a zxid. The payload is decoded only when its label is shown. */
interface Version {
  readonly proposedMs: number;
  readonly txnType: number;
  readonly sessionId?: SessionId | undefined;
  readonly path: string | null;
  readonly payload: Uint8Array | null;
  /** The type of a multi's write to `path`. */
  readonly writeType?: number | undefined;
  readonly errorCode?: number | undefined;
  readonly refused?: RefusedOp | undefined;
  /** The paths that the leader's `proposed` event lists. Absent if this page lacks that event. */
  readonly proposedPaths?: readonly string[];
}

export const MAX_LABEL_COUNT = 20_000;
const MAX_VERSION_COUNT = 4;
const MAX_VALUE_BYTES = 40;

/** The operations that a label does not tell apart. */
const PLAIN_OPS: ReadonlyMap<number, number> = new Map([
  [OpCode.create2, OpCode.create],
  [OpCode.createContainer, OpCode.create],
  [OpCode.createTTL, OpCode.create],
  [OpCode.deleteContainer, OpCode.delete],
]);

const CAUSES: ReadonlyMap<number, DeletionCause> = new Map([
  [OpCode.closeSession, 'sessionEnd'],
  [OpCode.deleteContainer, 'cleanup'],
]);
/** The label of a reconfiguration. It omits the path, which is always `/zookeeper/config`. */
const RECONFIG: TxnLabel = { op: OpCode.reconfig, path: null, value: null, session: null };
const SESSION_TYPES: ReadonlyMap<number, TxnLabel['session']> = new Map([
  [OpCode.createSession, 'open'],
  [OpCode.closeSession, 'close'],
]);

export class TxnLabels {
  readonly reconfigs: Reconfigs;
  /** A zxid has several versions only if the ensemble has reused an epoch, for example after losing its disks. */
  readonly #versions = new Map<Zxid, readonly Version[]>();
  /**
   * Caches the labels. Views ask for the same labels in every render, and decoding a truncated payload throws, which is
   * slow.
   */
  readonly #labels = new WeakMap<Version, TxnLabel>();
  readonly #facts = new WeakMap<Version, TxnFacts | null>();
  readonly #undoLog: UndoLog | null;
  /** The zxid of each request whose PROPOSAL has only its header, as in a viewer's events. */
  readonly #requestZxids = new Map<string | undefined, Zxid>();
  /** The newest transaction in any server's report. An older transaction that has no label yet will never get one. */
  reportedZxid = 0n;

  constructor(undoLog: UndoLog | null = null) {
    this.#undoLog = undoLog;
    this.reconfigs = new Reconfigs(undoLog);
  }

  get size(): number {
    return this.#versions.size;
  }

  /** The label of the transaction that had this zxid at `atMs`, or null if no event has revealed it. */
  find(zxid: Zxid, atMs: number): TxnLabel | null {
    const version = this.#findVersion(zxid, atMs);
    if (version === undefined) return null;
    // Do not cache what a reconfiguration changes, or whether it was an attempt, because both can become known later.
    if (version.txnType === OpCode.reconfig)
      return { ...RECONFIG, change: this.reconfigs.findChange(zxid) };
    const label = this.#labels.get(version) ?? labelVersion(version);
    this.#labels.set(version, label);
    return version.txnType === OpCode.error && this.reconfigs.findDetour(zxid) !== null
      ? { ...label, ...RECONFIG, isAttempt: true }
      : label;
  }

  /**
   * Returns the transaction's effect on the tree. Returns null if it writes no znode, or if no event has revealed
   * which.
   */
  findEffect(zxid: Zxid, atMs: number): TxnEffect | null {
    const version = this.#findVersion(zxid, atMs);
    const { path = null, laterCount, isFailed, cause } = this.find(zxid, atMs) ?? {};
    if (version === undefined || path === null || isFailed === true) return null;
    if (cause !== undefined) return { txnType: OpCode.delete, path: laterCount ? null : path };
    const { txnType, payload } = version;
    if (txnType !== OpCode.multi) return { txnType, path };
    if (payload === null) return { txnType, path: null };
    if (laterCount === 0) return { txnType: peekFirstWrite(payload)?.txnType ?? txnType, path };
    const deletion = peekDeletion(payload);
    return { txnType: deletion === null ? txnType : OpCode.delete, path: deletion?.top ?? null };
  }

  findSession(zxid: Zxid, atMs: number): SessionId | null {
    return this.#findVersion(zxid, atMs)?.sessionId ?? null;
  }

  /** The session and every path that events have revealed, for searches. Null if the session is unknown. */
  findFacts(zxid: Zxid, atMs: number): TxnFacts | null {
    const version = this.#findVersion(zxid, atMs);
    if (version === undefined) return null;
    if (!this.#facts.has(version)) this.#facts.set(version, readFacts(version));
    return this.#facts.get(version) ?? null;
  }

  /**
   * The facts of a forwarded request that has lost its path. A follower cannot tell whether a viewer may see that path,
   * but the leader's event says so.
   */
  findRequestFacts(request: PacketEvent, atMs: number): TxnFacts | null {
    const zxid =
      this.#requestZxids.size === 0 ? undefined : this.#requestZxids.get(readRequestId(request));
    return zxid === undefined ? null : this.findFacts(zxid, atMs);
  }

  /** Whether this page has received the leader's own `proposed` event for the transaction. */
  hasProposal(zxid: Zxid, atMs: number): boolean {
    return this.#findVersion(zxid, atMs)?.proposedPaths !== undefined;
  }

  /** Counts how often the zxid had been used before its use at `atMs`. */
  countEarlierUses(zxid: Zxid, atMs: number): number {
    return Math.max(
      0,
      this.#versions.get(zxid)?.findLastIndex(({ proposedMs }) => proposedMs <= atMs) ?? 0,
    );
  }

  /** Whether the transaction is known to open or close a session. Cheaper than `find`. */
  isSession(zxid: Zxid): boolean {
    return SESSION_TYPES.has(this.#versions.get(zxid)?.at(-1)?.txnType ?? OpCode.error);
  }

  forgetBefore(oldest: Zxid): void {
    forgetOldTxns(this.#versions, oldest);
    this.reconfigs.forgetBefore(oldest);
  }

  forgetAfter(atMs: number): void {
    for (const [zxid, versions] of this.#versions) {
      const kept = versions.filter(({ proposedMs }) => proposedMs <= atMs);
      if (kept.length === 0) this.#versions.delete(zxid);
      else this.#versions.set(zxid, kept);
    }
  }

  read(record: ProbeRecord): void {
    const { event } = record;
    this.reconfigs.read(record);
    if (event.type === 'proposed') this.#propose(record, event);
    else if (event.type === 'applied') this.#summarize(record, event);
    else if (event.type === 'pingCheck' || event.type === 'syncChosen') {
      for (const summary of event.recentTxns ?? []) this.#summarize(record, summary);
    } else if (event.type === 'seat') {
      for (const summary of event.seat?.outline?.recentTxns ?? []) {
        this.#summarize(record, summary);
        if (summary.zxid > this.reportedZxid) this.reportedZxid = summary.zxid;
      }
    } else if (event.topic === 'packet' && event.data !== null) {
      const { packetType, zxid, data } = event;
      if (packetType !== PacketType.PROPOSAL && packetType !== PacketType.INFORM) return;
      if (this.#requestZxids.size >= MAX_LABEL_COUNT) this.#requestZxids.clear();
      if (data.length === TXN_HEADER_BYTES) this.#requestZxids.set(readRequestId(event), zxid);
      const txnType = peekTxnType(data);
      if (txnType !== null) this.#complete(record, zxid, { txnType, path: null, payload: data });
    }
  }

  #findVersion(zxid: Zxid, atMs: number): Version | undefined {
    return this.#versions.get(zxid)?.[this.countEarlierUses(zxid, atMs)];
  }

  #propose(
    record: ProbeRecord,
    {
      zxid,
      sessionId,
      txnType,
      paths,
      errorCode,
      refused,
    }: Extract<TxnEvent, { type: 'proposed' }>,
  ): void {
    // A `Version` may already exist for this transaction, because a follower's events can arrive
    // before the leader's. So only a second proposal of the same zxid starts a new `Version`.
    const versions = this.#versions.get(zxid) ?? [];
    const [last, path] = [versions.at(-1), paths?.[0] ?? null];
    if (last?.proposedMs === -Infinity) {
      const fuller = {
        ...last,
        sessionId,
        path: last.path ?? path,
        errorCode,
        refused,
        proposedPaths: paths ?? [],
      };
      return this.#store(record, zxid, versions.with(-1, fuller));
    }
    const version = {
      proposedMs: record.timeMs,
      txnType,
      sessionId,
      path,
      payload: null,
      errorCode,
      refused,
      proposedPaths: paths ?? [],
    };
    this.#store(record, zxid, [...versions, version].slice(-MAX_VERSION_COUNT));
  }

  #summarize(
    record: ProbeRecord,
    { zxid, txnType, path, writeType, sessionId }: TxnSummary & { readonly sessionId?: SessionId },
  ): void {
    // An applied multi reports the path of one of its operations, which may be a check.
    const isUnclear = txnType === OpCode.multi && writeType === undefined;
    this.#complete(record, zxid, {
      txnType,
      path: isUnclear ? null : path,
      payload: null,
      writeType,
      sessionId,
    });
  }

  /** Adds the fields of `known` that the zxid's latest `Version` still lacks. */
  #complete(record: ProbeRecord, zxid: Zxid, known: Omit<Version, 'proposedMs'>): void {
    const versions = this.#versions.get(zxid) ?? [];
    const last = versions.at(-1);
    if (last === undefined) return this.#store(record, zxid, [{ proposedMs: -Infinity, ...known }]);
    const path = last.path ?? known.path;
    // Prefer a longer payload for a multi. Other tabs send only the start of a payload, which may
    // not show all of its operations.
    const isFuller =
      last.txnType === OpCode.multi && (known.payload?.length ?? 0) > (last.payload?.length ?? 0);
    const payload = isFuller ? known.payload : (last.payload ?? known.payload);
    const writeType = last.writeType ?? known.writeType;
    const sessionId = last.sessionId ?? known.sessionId;
    if (
      path === last.path &&
      payload === last.payload &&
      writeType === last.writeType &&
      sessionId === last.sessionId
    )
      return;
    this.#store(record, zxid, versions.with(-1, { ...last, path, payload, writeType, sessionId }));
  }

  #store(record: ProbeRecord, zxid: Zxid, versions: readonly Version[]): void {
    this.#undoLog?.saveEntry(record, this.#versions, zxid);
    this.#versions.set(zxid, versions);
    if (this.#versions.size <= MAX_LABEL_COUNT) return;
    // Evicting many at once keeps this cheap: a Map is slow to find its first key after many deletions.
    for (const old of [...this.#versions.keys()].slice(0, MAX_LABEL_COUNT / 4)) {
      this.#versions.delete(old);
    }
  }
}

const toPlainOp = (txnType: number): number => PLAIN_OPS.get(txnType) ?? txnType;

function readFacts(version: Version): TxnFacts | null {
  const { sessionId, path, payload, refused, proposedPaths = [] } = version;
  const decoded = payload && unlessTruncated(() => decodeTxn(payload));
  const session = sessionId ?? decoded?.header.clientId;
  const paths = [
    path ?? refused?.path ?? [],
    proposedPaths,
    decoded === null ? [] : txnPaths(decoded.txn),
  ].flat();
  return session === undefined ? null : { sessionId: session, paths: [...new Set(paths)] };
}

function labelVersion(version: Version): TxnLabel {
  const { txnType, payload, writeType, errorCode } = version;
  const write = txnType === OpCode.multi && payload !== null ? peekFirstWrite(payload) : null;
  if (errorCode !== undefined || [txnType, writeType, write?.txnType].includes(OpCode.error))
    return labelRefusal(version);
  if (write !== null) return labelFirstWrite(write);
  if (txnType === OpCode.multi) {
    const count = version.proposedPaths?.length ?? 0;
    return {
      op: toPlainOp(writeType ?? txnType),
      path: version.path,
      value: null,
      session: null,
      ...(count > 0 && writeType !== undefined && { isInMulti: true }),
      ...(count > 1 && { laterCount: count - 1 }),
      ...(count === MAX_PATHS_COUNT && { mayHaveMore: true }),
    };
  }
  const txn = decodePayload(payload);
  const decoded = txn?.type === OpCode.closeSession ? (txn.paths2Delete ?? []) : [];
  // When a guest copies earlier events from another tab, the paths are removed from each
  // `closeSession` payload. The payload still decodes, but lists nothing, so fall back to the paths
  // of the `proposed` event.
  const listed = txnType === OpCode.closeSession ? (version.proposedPaths ?? []) : [];
  const deleted = decoded.length > 0 ? decoded : listed;
  const isWhole = decoded.length > 0 || (listed.length > 0 && listed.length !== MAX_PATHS_COUNT);
  const path = (txn !== null && 'path' in txn ? txn.path : deleted[0]) ?? version.path;
  const cause = path === null ? undefined : CAUSES.get(txnType);
  return {
    op: toPlainOp(cause === undefined ? txnType : OpCode.delete),
    path,
    value: txn?.type === OpCode.setData ? decodeShortText(txn.data) : null,
    session: SESSION_TYPES.get(txnType) ?? null,
    ...(cause !== undefined && { cause }),
    ...(cause === 'sessionEnd' && !isWhole && { mayHaveMore: true }),
    ...(deleted.length > 1 && { laterCount: deleted.length - 1 }),
  };
}

function labelRefusal({ txnType, payload, errorCode, refused }: Version): TxnLabel {
  const txn = errorCode === undefined ? decodePayload(payload) : null;
  const code = errorCode ?? (txn && unlessTruncated(() => findTxnError(txn)));
  return {
    op: toPlainOp(refused?.op ?? txnType),
    path: refused?.path ?? null,
    value: null,
    session: null,
    isFailed: true,
    ...(code !== null && { error: errorName(code) }),
    ...(txnType === OpCode.multi && refused !== undefined && { isInMulti: true }),
  };
}

function labelFirstWrite(write: FirstWrite): TxnLabel {
  const excerpt = findExcerpt(write.data);
  return {
    op: toPlainOp(write.txnType),
    path: write.path,
    value: write.isDataComplete ? decodeShortText(write.data) : null,
    session: null,
    ...(excerpt !== null && { excerpt }),
    laterCount: write.laterCount,
  };
}

function findExcerpt(data: Uint8Array | null): string | null {
  const start = String.fromCharCode(...(data?.subarray(0, MAX_VALUE_BYTES) ?? []));
  const match = /^\{"(\w+)":(\d+)[,}]/.exec(start);
  return match === null ? null : `${match[1]}=${match[2]}`;
}

/** Null if the payload was truncated on its way to this page. */
const decodePayload = (payload: Uint8Array | null): Txn | null =>
  payload && unlessTruncated(() => decodeTxn(payload).txn);

/**
 * Returns the data as text if it is short and printable ASCII. Otherwise returns null, since the data may be binary.
 */
function decodeShortText(data: Uint8Array | null): string | null {
  if (data === null || data.length === 0 || data.length > MAX_VALUE_BYTES) return null;
  const text = String.fromCharCode(...data);
  return /^[ -~]+$/.test(text) ? text : null;
}
