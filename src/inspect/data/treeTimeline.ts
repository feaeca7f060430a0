/**
 * Reconstructs the tree at any zxid from the preceding snapshot and the transactions since. It
 * keeps one tree and replays forward; seeking backward reloads a snapshot.
 */

import { DataTree } from '../../core/tree/dataTree.ts';
import type { DigestMismatch } from '../../core/tree/digestLog.ts';
import { type Zxid, zxid } from '../../core/wire/ids.ts';
import { JuteError } from '../../core/wire/jute.ts';
import type { LoadedFile } from './dataFiles.ts';
import { inspectSnapshot } from './snapshotInspection.ts';
import type { TxnLocation, TxnIndex } from './txnIndex.ts';
import { decodeTxnAt } from './txnRow.ts';

/** A snapshot that passed validation. */
export interface UsableSnapshot {
  readonly file: LoadedFile;
  /** The last transaction it may already contain, since ZooKeeper's snapshots are fuzzy. */
  readonly fuzzyUntil: Zxid;
}

export interface ReplayedTree {
  readonly tree: DataTree;
  /** The zxid of the last transaction applied to the tree. */
  readonly zxid: Zxid;
  /** The snapshot that the tree was built from; null if it was built from an empty tree. */
  readonly base: LoadedFile | null;
  /**
   * True if the first log does not start at the first transaction, so earlier changes are missing.
   */
  readonly lacksEarlyTxns: boolean;
}

const NO_ZXID = zxid(0n);
const FIRST_ZXID = zxid(0x1_0000_0001n);

export class TreeTimeline {
  readonly #snapshots: readonly UsableSnapshot[];
  readonly #txns: TxnIndex;
  readonly #mismatched: (mismatch: DigestMismatch) => void;
  #moment: ReplayedTree | null = null;
  /** The next transaction to apply to the current tree. */
  #next = 0;

  /** `snapshots` must be sorted newest first, and `txns` by zxid. */
  constructor(
    snapshots: readonly UsableSnapshot[],
    txns: TxnIndex,
    mismatched: (mismatch: DigestMismatch) => void = () => undefined,
  ) {
    this.#snapshots = snapshots;
    this.#txns = txns;
    this.#mismatched = mismatched;
  }

  /** The earliest zxid at which the tree can be shown. */
  get first(): Zxid {
    return this.#snapshots.at(-1)?.file.zxid ?? this.#txns.zxidAt(0) ?? NO_ZXID;
  }

  get last(): Zxid {
    const newest = this.#snapshots[0]?.file.zxid ?? NO_ZXID;
    const logged = this.#txns.zxidAt(this.#txns.length - 1) ?? NO_ZXID;
    return newest > logged ? newest : logged;
  }

  /** The tree after transaction `wanted`. The next call may mutate it. */
  at(wanted: Zxid): ReplayedTree {
    const current = this.#moment;
    const base = this.#baseFor(wanted);
    const canReuse =
      current !== null &&
      current.zxid <= wanted &&
      (base === null || current.zxid >= base.file.zxid);
    let moment = canReuse ? current : this.#begin(base);
    for (; this.#next < this.#txns.length; this.#next++) {
      const place = this.#txns.at(this.#next);
      if (place === null || place.zxid > wanted) break;
      this.#apply(moment.tree, place);
      moment = { ...moment, zxid: place.zxid };
    }
    this.#moment = moment;
    return moment;
  }

  /** Prefers a snapshot that cannot contain transactions after `wanted`. */
  #baseFor(wanted: Zxid): UsableSnapshot | null {
    const before = this.#snapshots.filter(({ file }) => file.zxid <= wanted);
    return before.find(({ fuzzyUntil }) => fuzzyUntil <= wanted) ?? before[0] ?? null;
  }

  #begin(base: UsableSnapshot | null): ReplayedTree {
    const from = base?.file.zxid ?? NO_ZXID;
    this.#next = this.#firstAfter(from);
    const loaded = base === null ? null : inspectSnapshot(base.file, this.#mismatched);
    if (loaded?.kind === 'whole') {
      return { tree: loaded.tree, zxid: from, base: loaded.file, lacksEarlyTxns: false };
    }
    const first = this.#txns.zxidAt(0);
    return {
      tree: new DataTree({ extendedTypesEnabled: true }),
      zxid: NO_ZXID,
      base: null,
      lacksEarlyTxns: first !== null && first !== FIRST_ZXID,
    };
  }

  #firstAfter(from: Zxid): number {
    let index = 0;
    while (index < this.#txns.length && (this.#txns.zxidAt(index) ?? from) <= from) index++;
    return index;
  }

  #apply(tree: DataTree, place: TxnLocation): void {
    const entry = decodeTxnAt(place);
    if (entry === null) return;
    try {
      tree.processTxn(entry.header, entry.txn, entry.digest);
    } catch (error) {
      // A malformed multi changes nothing. The transaction table shows it as unreadable.
      if (!(error instanceof JuteError)) throw error;
    }
  }
}
