/**
 * Queries over a tree's history: its state at any moment, each transaction's changes, the diff
 * between two moments, and the history of one znode. It is read-only and can be extended as the log
 * grows. Results are plain values, so this can run in a Worker.
 *
 * A moment is the number of transactions applied so far; moment 0 is the start of the history.
 */

import {
  epochOf,
  zxidFromString,
  longToHex,
  sidOfSession,
  type Zxid,
  zxid,
  zxidToString,
} from '../../core/wire/ids.ts';
import { LOG_RECORD_HEAD_BYTES } from '../../core/storage/txnLogFormat.ts';
import { follows } from '../../core/storage/zxidOrder.ts';
import { opName } from '../../core/wire/opCodes.ts';
import type { FileSet, LoadedFile } from './dataFiles.ts';
import {
  type HistoryBase,
  findContiguousHistory,
  type ContiguousHistory,
} from './contiguousHistory.ts';
import { type TxnLogFinding, LogScanner } from './logInspection.ts';
import { NearbyTxns } from './nearbyTxns.ts';
import { type ChangeKind, changeKind } from './nodeChange.ts';
import { type NodeReport, nodeReport } from './nodeReport.ts';
import { buildNodeHistory, type NodeHistory } from './nodeHistory.ts';
import { ShownChildren, type ChildNamesUpdate } from './shownChildren.ts';
import { TreeVersions } from './treeVersions.ts';
import { txnSentence, type TxnSummary } from './txnSentence.ts';
import { type FoundTxn, type TxnIndex } from './txnIndex.ts';
import { decodeTxnAt } from './txnRow.ts';

export interface HistoryReport {
  readonly floor: HistoryBase;
  readonly txnCount: number;
  /** Null if there is no transaction. */
  readonly firstZxid: string | null;
  readonly lastZxid: string | null;
  /** The epochs in order, each with its number of transactions in this history. */
  readonly epochs: readonly { readonly epoch: number; readonly count: number }[];
  readonly olderCount: number;
  readonly findings: readonly TxnLogFinding[];
}

/** A node that differs between two moments. */
export interface ChangeRow {
  readonly path: string;
  readonly kind: ChangeKind;
}

export interface ZnodeDiff {
  readonly path: string;
  readonly kind: ChangeKind | null;
  readonly before: NodeReport | null;
  readonly after: NodeReport | null;
}

/** The data that the UI displays for one moment. */
export interface TreeHistoryView {
  readonly moment: number;
  /** The zxid of the last applied transaction, or of the history's starting point at moment 0. */
  readonly zxid: string;
  readonly nodeCount: number;
  /** Null at moment 0. */
  readonly txn: TxnSummary | null;
  /** This transaction and its neighbours, oldest first. */
  readonly around: readonly TxnSummary[];
  /** The nodes that the transaction itself changed, at most `MAX_MARKS`. */
  readonly marks: readonly ChangeRow[];
  /** How many nodes the transaction itself changed. */
  readonly markCount: number;
  /**
   * The children of each requested path, in full or as a diff from `since`. Null if the znode does
   * not exist.
   */
  readonly children: readonly (readonly [path: string, names: ChildNamesUpdate | null])[];
  /**
   * The selected znode. If the last transaction deleted it, this is its state before the deletion.
   */
  readonly node: NodeReport | null;
  readonly nodeIsGone: boolean;
}

export interface TreeViewRequest {
  readonly moment: number;
  /** The moment at which the UI last received the children of the paths in `known`. */
  readonly since: number;
  readonly known: readonly string[];
  /** Paths whose children the UI has not received yet. */
  readonly unknown: readonly string[];
  /** Paths of collapsed znodes. The result lists only those that have no children. */
  readonly closed?: readonly string[];
  readonly selected: string;
  /** Leaves the session transactions that changed no znode out of `around`. */
  readonly foldsSessions?: boolean;
}

interface GrownLog {
  readonly file: LoadedFile;
  readonly reading: LogScanner;
  /** The new transactions. */
  readonly txns: readonly FoundTxn[];
}

interface Continuation {
  readonly logs: readonly GrownLog[];
  readonly newest: ContiguousHistory['newest'];
}

export type HistoryProgress = (doneCount: number, totalCount: number) => void;

/** Limits the number of rows highlighted on a page. */
const MAX_MARKS = 500;
const PROGRESS_EVERY = 500;

export class TreeHistory {
  readonly #floor: HistoryBase;
  readonly #olderCount: number;
  readonly #findings: readonly TxnLogFinding[];
  readonly #txns: TxnIndex;
  readonly #versions: TreeVersions;
  readonly #children: ShownChildren;
  readonly #nearby: NearbyTxns;
  #newest: ContiguousHistory['newest'];
  #compared: readonly ChangeRow[] = [];

  constructor(files: FileSet, progress: HistoryProgress = () => undefined) {
    const stretch = findContiguousHistory(files);
    this.#floor = stretch.floor;
    this.#olderCount = stretch.olderCount;
    this.#findings = stretch.findings;
    this.#newest = stretch.newest;
    this.#txns = stretch.txns;
    this.#versions = new TreeVersions(stretch.tree, (moment) => this.#txns.payloadAt(moment - 1));
    this.#children = new ShownChildren(this.#versions);
    this.#nearby = new NearbyTxns(this.#txns, this.#versions);
    this.#catchUp(progress);
  }

  report(): HistoryReport {
    const first = this.#txns.zxidAt(0);
    const last = this.#txns.zxidAt(this.#txns.length - 1);
    return {
      floor: this.#floor,
      txnCount: this.#txns.length,
      firstZxid: first === null ? null : zxidToString(first),
      lastZxid: last === null ? null : zxidToString(last),
      epochs: this.#epochs(),
      olderCount: this.#olderCount,
      findings: this.#findings,
    };
  }

  /**
   * Extends the history from the directory's current files. Returns false if the log was truncated
   * or replaced, in which case this object must be discarded.
   */
  extend(files: FileSet): boolean {
    const more = this.#continuation(files);
    if (more === null) return false;
    this.#newest = more.newest;
    for (const { file, txns } of more.logs) {
      this.#txns.open(file);
      for (const txn of txns) this.#txns.add(txn);
    }
    this.#catchUp(() => undefined);
    return true;
  }

  /** Returns the number of transactions up to and including the zxid `wanted`. */
  momentOf(wanted: string): number {
    return this.#txns.momentOf(zxidFromString(wanted));
  }

  zxidAt(moment: number): string {
    const at = this.#txns.zxidAt(moment - 1);
    if (at !== null) return zxidToString(at);
    return this.#floor.kind === 'snapshot' ? this.#floor.zxid : '0x0';
  }

  /** The moment at which a log file opens. */
  findNewestWrite(file: string): number | null {
    return this.#nearby.findNewestWrite(file);
  }

  page(request: TreeViewRequest): TreeHistoryView {
    const { moment, since, known, unknown, closed = [], selected, foldsSessions = false } = request;
    const changed =
      moment === 0 ? [] : this.#rows(this.#versions.changedAfter(moment - 1), moment - 1, moment);
    const now = this.#versions.nodeAt(moment, selected);
    const before = now === null && moment > 0 ? this.#versions.nodeAt(moment - 1, selected) : null;
    const shown = now ?? before;
    return {
      moment,
      zxid: this.zxidAt(moment),
      nodeCount: this.#versions.nodeCountAt(moment),
      txn: this.#summarize(moment),
      around: this.#nearby.around(moment, foldsSessions).flatMap((at) => this.#summarize(at) ?? []),
      marks: changed.slice(0, MAX_MARKS),
      markCount: changed.length,
      children: [
        ...this.#children.changes(known, since, moment),
        ...unknown.map((path) => [path, this.#children.all(path, moment)] as const),
        ...this.#children.childless(closed, moment).map((path) => [path, NO_CHILDREN] as const),
      ],
      node: shown === null ? null : nodeReport(selected, shown),
      nodeIsGone: now === null && before !== null,
    };
  }

  /** The history of one znode, newest first, limited to `count` entries. */
  nodeHistory(path: string, count: number): NodeHistory {
    const steps = this.#versions.stepsOf(path);
    const before = this.#versions.nodeAt(0, path);
    return buildNodeHistory(path, steps, before, count, (moment) => this.#summarize(moment));
  }

  /**
   * Computes the diff between two moments, for {@link compared}. `text` filters by path substring.
   */
  compare(from: number, to: number, text: string): readonly { kind: ChangeKind; count: number }[] {
    const wanted = text.trim().toLowerCase();
    const paths = this.#versions
      .changedBetween(from, to)
      .filter((path) => path.toLowerCase().includes(wanted));
    this.#compared = this.#rows([...paths].sort(), from, to);
    return KINDS.map((kind) => ({
      kind,
      count: this.#compared.filter((row) => row.kind === kind).length,
    }));
  }

  /** Returns rows from the last {@link compare} call, sorted by path. */
  compared(from: number, count: number): readonly ChangeRow[] {
    return this.#compared.slice(from, from + count);
  }

  difference(from: number, to: number, path: string): ZnodeDiff {
    const before = this.#versions.nodeAt(from, path);
    const after = this.#versions.nodeAt(to, path);
    return {
      path,
      kind: changeKind(before, after),
      before: before === null ? null : nodeReport(path, before),
      after: after === null ? null : nodeReport(path, after),
    };
  }

  /** Applies the indexed transactions that have not been applied yet. */
  #catchUp(progress: HistoryProgress): void {
    const { length } = this.#txns;
    for (let index = this.#versions.last; index < length; index++) {
      if (index % PROGRESS_EVERY === 0) progress(index, length);
      const place = this.#txns.at(index);
      this.#versions.apply(place === null ? null : decodeTxnAt(place));
    }
    progress(length, length);
  }

  #continuation(files: FileSet): Continuation | null {
    const known = this.#newest;
    const from = files.logs.findIndex(({ name }) => name === known?.name);
    const [grown, ...others] = from < 0 ? [] : files.logs.slice(from);
    if (known === null || grown === undefined || known.reading.damaged) return null;
    const { reading } = known;
    if (grown.bytes.length < reading.pushedBytes || !this.#containsLastTxn(grown.bytes))
      return null;
    // Copies only the new bytes. A view would keep the whole file in memory.
    const logs = [
      grow(grown, reading, grown.bytes.slice(reading.pushedBytes)),
      ...others.map((file) => grow(file, new LogScanner(file), file.bytes)),
    ];
    const isGood = logs.every(({ reading: { damaged } }) => !damaged);
    if (!isGood || !this.#isContinuedBy(logs.flatMap(({ txns }) => txns))) return null;
    const last = logs.at(-1);
    return {
      logs,
      newest: { name: last?.file.name ?? known.name, reading: last?.reading ?? reading },
    };
  }

  /**
   * Whether the last known transaction is still at the same offset. If so, the history before it is
   * unchanged too.
   */
  #containsLastTxn(bytes: Uint8Array): boolean {
    const last = this.#txns.at(this.#txns.length - 1);
    if (last === null || last.file !== this.#newest?.name) return true;
    const at = last.offset + LOG_RECORD_HEAD_BYTES;
    return last.payload.every((byte, index) => bytes[at + index] === byte);
  }

  #isContinuedBy(txns: readonly FoundTxn[]): boolean {
    let before = this.#txns.zxidAt(this.#txns.length - 1) ?? this.#floorZxid;
    return txns.every(({ zxid: next }) => {
      const isNext = follows(before, next);
      before = next;
      return isNext;
    });
  }

  get #floorZxid(): Zxid {
    return zxid(this.#floor.kind === 'snapshot' ? BigInt(this.#floor.zxid) : 0n);
  }

  #summarize(moment: number): TxnSummary | null {
    const place = this.#txns.at(moment - 1);
    if (place === null) return null;
    const entry = decodeTxnAt(place);
    const paths = this.#versions.changedAfter(moment - 1);
    const steps = paths.map((path) => ({
      path,
      before: this.#versions.nodeAt(moment - 1, path),
      after: this.#versions.nodeAt(moment, path),
    }));
    const session = entry?.header.clientId ?? 0n;
    return {
      moment,
      zxid: zxidToString(place.zxid),
      time: entry?.header.time ?? null,
      type: entry === null ? 'unreadable' : opName(entry.header.type),
      sentence: txnSentence(entry, steps),
      session: longToHex(session),
      sid: session === 0n ? null : Number(sidOfSession(session)),
      cxid: entry?.header.cxid ?? 0,
      file: place.file,
      offset: place.offset,
      sizeBytes: place.payload.length,
    };
  }

  /** Nodes that were created, deleted, or changed in their own data or ACL. */
  #rows(paths: readonly string[], from: number, to: number): readonly ChangeRow[] {
    return paths.flatMap((path) => {
      const kind = this.#versions.kindBetween(from, to, path);
      return kind === null || kind === 'children' ? [] : [{ path, kind }];
    });
  }

  #epochs(): HistoryReport['epochs'] {
    const epochs: { epoch: number; count: number }[] = [];
    for (let index = 0; index < this.#txns.length; index++) {
      const epoch = Number(epochOf(this.#txns.zxidAt(index) ?? this.#floorZxid));
      const last = epochs.at(-1);
      if (last?.epoch === epoch) last.count += 1;
      else epochs.push({ epoch, count: 1 });
    }
    return epochs;
  }
}

const NO_CHILDREN: ChildNamesUpdate = { kind: 'all', names: [] };

const KINDS: readonly ChangeKind[] = ['created', 'deleted', 'replaced', 'changed'];

function grow(file: LoadedFile, reading: LogScanner, fresh: Uint8Array): GrownLog {
  const txns: FoundTxn[] = [];
  reading.push(fresh, (found) => txns.push(found));
  return { file, reading, txns };
}
