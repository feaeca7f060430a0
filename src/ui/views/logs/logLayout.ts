/** Divides the width of the transaction log view among its columns, the epochs' brackets and the last zxids. Lengths are in rem. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';
import { chooseColumns, type LogColumn, type ServerLog } from '../../../events/model/index.ts';
import { type EpochGroup, groupByEpoch, measureGroups } from './epochGroups.ts';
import type { LabelWidths } from './labelWidths.ts';
import type { TxnKinds } from './txnKinds.ts';

/** Column widths, each including the gap after it. */
const ELLIPSIS_REM = 1.375;
const COLUMN_REM = { collapsed: 5.25, extraSessions: 6.25, unlabelled: 5.25 } as const;
/**
 * The minimum widths of a transaction's column. A narrow panel needs the narrow column to show two
 * writes.
 */
const TXN_COLUMN = { narrow: { rem: 6.25, labelEm: 7.7 }, wide: { rem: 7.125, labelEm: 9 } };
const LABEL_FONT_REM = 0.75;
/** In a narrower row, the last zxid gives way to the newest write. */
const ONE_WRITE_REM = COLUMN_REM.collapsed + TXN_COLUMN.narrow.rem;
const WIDE_REM = 30;
const EPOCH_LABEL_REM = 4;

export interface LayoutOptions {
  readonly logs: readonly ServerLog[];
  readonly kinds: TxnKinds;
  readonly labelWidths: LabelWidths;
  readonly pinned: readonly Zxid[];
  readonly showsHidden: boolean;
  readonly widthRem: number;
  /** The columns of the servers' names, and of their last zxids. */
  readonly nameRem: number;
  readonly endRem: number;
  /** Whether the columns are headed by their zxids, by their epochs, or by both. */
  readonly hasZxids: boolean;
  readonly hasEpochs: boolean;
  /** 0 if no epoch is known, or the headings are not shown. */
  readonly currentEpoch: bigint;
}

export interface PlacedColumn {
  readonly column: LogColumn;
  readonly widthRem: number;
  /** The space for the column's label, in multiples of the font size. */
  readonly labelEm: number;
}

interface Bracket {
  /** Null for a gap between brackets. */
  readonly epoch: bigint | null;
  readonly columnCount: number;
  readonly widthRem: number;
}

export interface LogLayout {
  readonly columns: readonly PlacedColumn[];
  /** The brackets also cover the gap after the last column. */
  readonly brackets: readonly Bracket[];
  /** Whether the last zxids fit. */
  readonly hasEnds: boolean;
  /** A collapsed column is a bare ellipsis. */
  readonly hidesCounts: boolean;
}

export function layOutLogs(options: LayoutOptions): LogLayout {
  const layout = new Layout(options, !options.hasZxids);
  const columns = layout.choose();
  if (layout.fits(columns) || !options.hasZxids) return layout.place(columns);
  // Even the most important column may not fit, because it can need a collapsed column on both
  // sides. Try again with collapsed columns as bare ellipses.
  const compact = new Layout(options, true);
  return compact.place(compact.choose());
}

export const layOutEmptyLogs = (options: LayoutOptions): LogLayout =>
  new Layout(options, true).place([]);

class Layout {
  readonly #options: LayoutOptions;
  readonly #hidesCounts: boolean;
  readonly #rowRem: number;
  readonly #txnColumn: { readonly rem: number; readonly labelEm: number };
  readonly #labelEms = new Map<Zxid, number>();

  constructor(options: LayoutOptions, hidesCounts: boolean) {
    this.#options = options;
    this.#hidesCounts = hidesCounts;
    this.#rowRem = options.widthRem - options.nameRem;
    this.#txnColumn =
      TXN_COLUMN[options.hasZxids && options.widthRem >= WIDE_REM ? 'wide' : 'narrow'];
  }

  choose(): readonly LogColumn[] {
    const widest = this.#chooseLeaving(0);
    // If the current epoch has no column yet, reserve one column's width for its heading.
    return !this.#options.hasZxids && this.#lacksCurrentEpoch(this.#group(widest))
      ? this.#chooseLeaving(this.#txnColumn.rem)
      : widest;
  }

  fits(columns: readonly LogColumn[]): boolean {
    return measureGroups(this.#group(columns)) <= this.#rowRem;
  }

  place(columns: readonly LogColumn[]): LogLayout {
    const { endRem, currentEpoch } = this.#options;
    const groups = this.#group(columns);
    const unusedRem = this.#rowRem - measureGroups(groups);
    const hasEnds = endRem > 0 && columns.length > 0 && endRem <= unusedRem;
    const brackets = groups.map(({ epoch, columnCount, width, padding }) => ({
      epoch,
      columnCount,
      widthRem: width + padding,
    }));
    // The current epoch also takes the gap before the last zxids, where its next writes will go.
    const current = brackets.at(-1)?.epoch === currentEpoch ? brackets.pop() : undefined;
    const last = {
      epoch: current !== undefined || this.#lacksCurrentEpoch(groups) ? currentEpoch : null,
      columnCount: (current?.columnCount ?? 0) + 1,
      widthRem: (current?.widthRem ?? 0) + unusedRem - (hasEnds ? endRem : 0),
    };
    return {
      columns: columns.map((column, index) => ({
        column,
        widthRem:
          this.#widthOf(column) +
          (groups.find(({ lastIndex }) => lastIndex === index)?.padding ?? 0),
        labelEm: column.kind === 'txn' ? this.#labelEmOf(column.zxid) : this.#txnColumn.labelEm,
      })),
      brackets: [...brackets, last].map((bracket) =>
        bracket.widthRem < (bracket.epoch === 0n ? EPOCH_LABEL_REM : ELLIPSIS_REM)
          ? { ...bracket, epoch: null }
          : bracket,
      ),
      hasEnds,
      hidesCounts: this.#hidesCounts,
    };
  }

  #chooseLeaving(reservedRem: number): readonly LogColumn[] {
    const { logs, kinds, pinned, showsHidden, endRem } = this.#options;
    const availableRem = Math.max(
      this.#rowRem - endRem - reservedRem,
      Math.min(this.#rowRem, ONE_WRITE_REM),
    );
    // An epoch's bracket can be wider than its columns. Choose the columns again with less width
    // until the brackets fit too.
    for (let paddingRem = 0; ;) {
      const chosen = chooseColumns(logs, {
        availableWidth: availableRem - paddingRem,
        widthOf: this.#widthOf,
        kindOf: (zxid) => kinds.of(zxid),
        isSession: (zxid) => kinds.names.labels.isSession(zxid),
        pinned,
        showsHidden,
      });
      const groups = this.#group(chosen);
      const padding = groups.reduce((sum, group) => sum + group.padding, 0);
      if (measureGroups(groups) <= availableRem || padding <= paddingRem) return chosen;
      paddingRem = padding;
    }
  }

  #group(columns: readonly LogColumn[]): readonly EpochGroup[] {
    const { hasEpochs, hasZxids, currentEpoch } = this.#options;
    const labelWidth = hasEpochs && hasZxids ? EPOCH_LABEL_REM : 0;
    return groupByEpoch(columns, { widthOf: this.#widthOf, labelWidth, currentEpoch });
  }

  #lacksCurrentEpoch(groups: readonly EpochGroup[]): boolean {
    const { currentEpoch } = this.#options;
    return currentEpoch > 0n && !groups.some(({ epoch }) => (epoch ?? 0n) >= currentEpoch);
  }

  readonly #widthOf = (column: LogColumn): number => {
    if (this.#hidesCounts && column.kind === 'collapsed') return ELLIPSIS_REM;
    if (column.kind !== 'txn') return COLUMN_REM[column.kind];
    const { rem, labelEm } = this.#txnColumn;
    return rem + LABEL_FONT_REM * (this.#labelEmOf(column.zxid) - labelEm);
  };

  #labelEmOf(zxid: Zxid): number {
    const known = this.#labelEms.get(zxid);
    if (known !== undefined) return known;
    const { kinds, labelWidths, widthRem } = this.#options;
    const { rem, labelEm } = this.#txnColumn;
    const label = kinds.labelOf(zxid);
    // A phone has no tooltips, so even a narrow cell needs room for its error.
    const wantedEm =
      label !== null && (widthRem >= WIDE_REM || label.isFailed === true)
        ? labelWidths.find(zxid, label, kinds.names.nameWrite?.(label)?.text)
        : 0;
    const maxEm = labelEm + (this.#rowRem - 2 * ELLIPSIS_REM - rem) / LABEL_FONT_REM;
    const em = Math.max(labelEm, Math.min(wantedEm, maxEm));
    this.#labelEms.set(zxid, em);
    return em;
  }
}
