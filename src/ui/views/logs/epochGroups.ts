/** Groups the columns of the transaction log view by epoch, and leaves room for each epoch's label. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import { type LogColumn, rangeOf } from '../../../events/txns/logGrid.ts';

export interface EpochGroup {
  /** Null for a collapsed column that covers several epochs, and for columns without a label. */
  readonly epoch: bigint | null;
  readonly columnCount: number;
  /** The index of its last column. */
  readonly lastIndex: number;
  readonly width: number;
  /** What its columns lack of the width of a label. */
  readonly padding: number;
}

export function groupByEpoch(
  columns: readonly LogColumn[],
  widthOf: (column: LogColumn) => number,
  labelWidth: number,
): readonly EpochGroup[] {
  const groups: EpochGroup[] = [];
  for (const [lastIndex, column] of columns.entries()) {
    const [first, last] = rangeOf(column).map(epochOf);
    const epoch = first === last ? (last ?? null) : null;
    const same = epoch !== null && groups.at(-1)?.epoch === epoch ? groups.pop() : undefined;
    const width = (same?.width ?? 0) + widthOf(column);
    groups.push({
      epoch,
      columnCount: (same?.columnCount ?? 0) + 1,
      lastIndex,
      width,
      padding: epoch === null ? 0 : Math.max(0, labelWidth - width),
    });
  }
  return groups;
}
