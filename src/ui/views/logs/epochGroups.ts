/** Groups the columns of the transaction log view by epoch, and leaves room for each epoch's bracket. Lengths are in rem. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import { type LogColumn, rangeOf } from '../../../events/model/index.ts';

export interface EpochGroup {
  /**
   * Null if the group gets no bracket, because its column covers several epochs or it shows no
   * transaction.
   */
  readonly epoch: bigint | null;
  readonly columnCount: number;
  /** The index of the group's last column. */
  readonly lastIndex: number;
  readonly width: number;
  /** How much narrower the group's columns are than its bracket. */
  readonly padding: number;
}

export interface GroupOptions {
  readonly widthOf: (column: LogColumn) => number;
  /** The least width of a bracket. */
  readonly labelWidth: number;
  /** The current epoch gets a bracket even if all its writes are collapsed. */
  readonly currentEpoch?: bigint;
}

export function groupByEpoch(
  columns: readonly LogColumn[],
  { widthOf, labelWidth, currentEpoch }: GroupOptions,
): readonly EpochGroup[] {
  const shown = columns.filter(({ kind }) => kind !== 'collapsed').map(findEpoch);
  const groups: EpochGroup[] = [];
  for (const [lastIndex, column] of columns.entries()) {
    const epoch = [...shown, currentEpoch].find((each) => each === findEpoch(column)) ?? null;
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

/** The column's epoch. Null if the column covers several epochs. */
function findEpoch(column: LogColumn): bigint | null {
  const [first, last] = rangeOf(column);
  return epochOf(first) === epochOf(last) ? epochOf(last) : null;
}

export const measureGroups = (groups: readonly EpochGroup[]): number =>
  groups.reduce((sum, { width, padding }) => sum + width + padding, 0);
