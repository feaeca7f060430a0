/** A comparison of the tree at two zxids: the znodes that differ, and the diff of the selected one. */

import type { Remote } from 'comlink';
import type { ChangeKind } from '../../../inspect/data/nodeChange.ts';
import type { ChangeRow, ZnodeDiff, TreeHistory } from '../../../inspect/data/treeHistory.ts';

const PAGE_ROW_COUNT = 100;

/** `from` and `to` are positions in the log, in ascending order. */
interface ComparisonResult {
  readonly from: number;
  readonly to: number;
  readonly fromZxid: string;
  readonly toZxid: string;
  readonly counts: readonly { readonly kind: ChangeKind; readonly count: number }[];
  readonly rowCount: number;
}

export class Comparison {
  result: ComparisonResult | null = $state.raw(null);
  rows: readonly ChangeRow[] = $state.raw([]);
  selected: ZnodeDiff | null = $state.raw(null);
  /** Counts comparisons, so that late replies to an earlier one are dropped. */
  #generation = 0;

  /** The zxids may be in either order. Only paths that contain `pathFilter` are compared. */
  async compare(
    history: Remote<TreeHistory>,
    one: string,
    other: string,
    pathFilter: string,
  ): Promise<void> {
    const generation = ++this.#generation;
    const positions = await Promise.all([history.momentOf(one), history.momentOf(other)]);
    const from = Math.min(...positions);
    const to = Math.max(...positions);
    const counts = await history.compare(from, to, pathFilter);
    const rows = await history.compared(0, PAGE_ROW_COUNT);
    const [fromZxid, toZxid] = await Promise.all([history.zxidAt(from), history.zxidAt(to)]);
    if (generation !== this.#generation) return;
    const rowCount = counts.reduce((sum, { count }) => sum + count, 0);
    this.result = { from, to, fromZxid, toZxid, counts, rowCount };
    this.rows = rows;
    this.selected = null;
  }

  async loadMore(history: Remote<TreeHistory>): Promise<void> {
    const generation = this.#generation;
    const next = await history.compared(this.rows.length, PAGE_ROW_COUNT);
    if (generation === this.#generation) this.rows = [...this.rows, ...next];
  }

  async select(history: Remote<TreeHistory>, path: string): Promise<void> {
    const { result } = this;
    if (result === null) return;
    const generation = this.#generation;
    const difference = await history.difference(result.from, result.to, path);
    if (generation === this.#generation) this.selected = difference;
  }
}
