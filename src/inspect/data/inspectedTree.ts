/**
 * Provides the tree of an inspected directory at any transaction. Moments within the contiguous
 * history are looked up in `TreeHistory`; others are replayed from the preceding snapshot.
 *
 * Moments here count all of the directory's transactions, not just those in the history.
 */

import type { Inspection } from './inspection.ts';
import type { TreeHistoryView, TreeViewRequest, TreeHistory } from './treeHistory.ts';

export interface InspectedTreeView extends TreeHistoryView {
  /** The snapshot that the tree was built from; null if it was built from an empty tree. */
  readonly base: string | null;
  /**
   * True if the first log does not start at the first transaction, so earlier changes are missing.
   */
  readonly lacksEarlyTxns: boolean;
}

export class InspectedTree {
  readonly #inspection: Inspection;
  readonly #history: TreeHistory;
  readonly #floor: Pick<InspectedTreeView, 'base' | 'lacksEarlyTxns'>;
  /** Subtract this from a directory moment to get the corresponding history moment. */
  readonly #momentOffset: number;
  readonly #last: number;

  constructor(inspection: Inspection, history: TreeHistory) {
    this.#inspection = inspection;
    this.#history = history;
    const { floor, olderCount, txnCount } = history.report();
    this.#momentOffset = olderCount;
    this.#last = olderCount + txnCount;
    const base = floor.kind === 'snapshot' ? floor.file : null;
    this.#floor = { base, lacksEarlyTxns: floor.kind === 'lost' };
  }

  page(request: TreeViewRequest): InspectedTreeView {
    return this.#isInHistory(request.moment)
      ? this.#pageFromHistory(request)
      : this.#pageFromReplay(request);
  }

  #isInHistory(moment: number): boolean {
    return moment >= this.#momentOffset && moment <= this.#last;
  }

  #pageFromHistory({
    moment,
    since,
    known,
    unknown,
    closed = [],
    selected,
  }: TreeViewRequest): InspectedTreeView {
    const canDiff = this.#isInHistory(since);
    const page = this.#history.page({
      moment: moment - this.#momentOffset,
      since: canDiff ? since - this.#momentOffset : 0,
      known: canDiff ? known : [],
      unknown: canDiff ? unknown : [...known, ...unknown],
      closed,
      selected,
    });
    return { ...page, moment, ...this.#floor };
  }

  #pageFromReplay({
    moment,
    known,
    unknown,
    closed = [],
    selected,
  }: TreeViewRequest): InspectedTreeView {
    const wanted = this.#inspection.zxidAt(moment - 1);
    const { zxid, base, lacksEarlyTxns, nodeCount } = this.#inspection.treeAt(wanted);
    return {
      moment,
      zxid,
      base,
      lacksEarlyTxns,
      nodeCount,
      txn: null,
      around: [],
      marks: [],
      markCount: 0,
      children: [
        ...[...known, ...unknown].map((path) => {
          const names = this.#inspection.childrenAt(wanted, path);
          return [path, names === null ? null : ({ kind: 'all', names } as const)] as const;
        }),
        ...closed
          .filter((path) => this.#inspection.childrenAt(wanted, path)?.length === 0)
          .map((path) => [path, { kind: 'all', names: [] }] as const),
      ],
      node: this.#inspection.nodeAt(wanted, selected),
      nodeIsGone: false,
    };
  }
}
