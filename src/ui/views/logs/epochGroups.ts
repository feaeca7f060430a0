/** Groups the columns of the transaction log view by epoch, and leaves room for each epoch's bracket. Lengths are in rem. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import { type LogColumn, rangeOf } from '../../../events/txns/logGrid.ts';

/** The bracket of one epoch that has no column of its own, or of several in a row. */
export interface EmptyEpochs {
  readonly first: bigint;
  readonly last: bigint;
  readonly width: number;
}

export interface EpochGroup {
  /** Null for a collapsed column that covers several epochs, and for a spacer. */
  readonly epoch: bigint | null;
  /** Zero for a spacer, which only carries `empty`. */
  readonly columnCount: number;
  /** The index of its last column. For a spacer, that of the column before it. */
  readonly lastIndex: number;
  readonly width: number;
  /** What its columns lack of the width of its brackets. */
  readonly padding: number;
  readonly empty: readonly EmptyEpochs[];
}

export interface GroupOptions {
  readonly widthOf: (column: LogColumn) => number;
  /** The least width of an epoch that has columns. */
  readonly labelWidth: number;
  /** The epochs that need a bracket even without a column. */
  readonly epochs: readonly bigint[];
  /** Whether their brackets have room for the word "Epoch". */
  readonly isNamed?: boolean;
}

/** More empty epochs in a row than this share a bracket. */
const MAX_EMPTY_COUNT = 3;
const WIDTH = { bracket: 1, digit: 0.5, word: 3 };

export function groupByEpoch(
  columns: readonly LogColumn[],
  options: GroupOptions,
): readonly EpochGroup[] {
  const groups = groupColumns(columns, options);
  const epochs = [...new Set(options.epochs)].sort((a, b) => Number(a - b));
  const result: EpochGroup[] = [];
  /** The groups without an epoch since the last one that has one. */
  let unlabelled: EpochGroup[] = [];
  let previous = 0n;
  for (const group of [...groups, null]) {
    if (group?.epoch === null) {
      unlabelled.push(group);
      continue;
    }
    const next = group?.epoch ?? null;
    const between = epochs.filter((each) => each > previous && (next === null || each < next));
    const empty = listBrackets(between, options.isNamed === true);
    if (empty.length > 0) {
      // A collapsed column contains the writes of these epochs, if they have any.
      const [carrier = createSpacer(result.at(-1)?.lastIndex ?? -1), ...rest] = unlabelled;
      const width = empty.reduce((sum, each) => sum + each.width, 0);
      unlabelled = [{ ...carrier, empty, padding: Math.max(0, width - carrier.width) }, ...rest];
    }
    result.push(...unlabelled, ...(group === null ? [] : [group]));
    unlabelled = [];
    previous = next ?? previous;
  }
  return result;
}

export const measureGroups = (groups: readonly EpochGroup[]): number =>
  groups.reduce((sum, { width, padding }) => sum + width + padding, 0);

const createSpacer = (lastIndex: number): EpochGroup => ({
  epoch: null,
  columnCount: 0,
  lastIndex,
  width: 0,
  padding: 0,
  empty: [],
});

function listBrackets(epochs: readonly bigint[], isNamed: boolean): readonly EmptyEpochs[] {
  const create = (first = 0n, last = first): EmptyEpochs => {
    const { length } = first === last ? `${first}` : `${first}–${last}`;
    return {
      first,
      last,
      width: WIDTH.bracket + WIDTH.digit * length + (isNamed ? WIDTH.word : 0),
    };
  };
  return epochs.length > MAX_EMPTY_COUNT
    ? [create(epochs[0], epochs.at(-1))]
    : epochs.map((epoch) => create(epoch));
}

function groupColumns(
  columns: readonly LogColumn[],
  { widthOf, labelWidth }: GroupOptions,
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
      empty: [],
    });
  }
  return groups;
}
