/**
 * Describes the cells of the transaction log view. A cell's appearance shows the transaction's
 * state on one disk, and its tooltip says what happened to the write. Pure.
 */

import type { Zxid } from '../../../core/wire/ids.ts';
import {
  CAUSE_SENTENCES,
  counted,
  formatFate,
  formatTxnLabel,
  zxidText,
} from '../../../events/narration/index.ts';
import {
  type CellState,
  findLast,
  lastZxid,
  type LogCell,
  NO_ZXID,
  rangeOf,
  type ServerLog,
  sliceRuns,
  type TxnLabel,
  type WriteFate,
  type Writes,
} from '../../../events/model/index.ts';
import type { LogLayout, PlacedColumn } from './logLayout.ts';
import { findRowCell, listLogs, type LogRow } from './logRows.ts';
import { fitLabel, type LogMark, MARK_TEXTS } from './logText.ts';
import type { TxnKinds } from './txnKinds.ts';

export interface ShownCell {
  readonly state: CellState;
  /** How the cell is drawn. */
  readonly mark: CellState | 'lost' | 'unconfirmed';
  /** True if the write failed. The cell then shows a cross. */
  readonly isFailed: boolean;
  readonly text: string;
  readonly title: string;
}

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact' });

/** Sentences about the state on one server's disk, which the write's fate does not cover. */
const DISK_SENTENCES: Readonly<Partial<Record<ShownCell['mark'], string>>> = {
  logged: 'It is on this server’s disk',
  earlier: 'It is on this server’s disk from earlier',
  unconfirmed: 'This server has it on disk, and has not reported the commit',
  lost: 'A later epoch began without it, but it is still on this server’s disk',
  snapshot: 'This server got it in a snapshot',
  removed: 'This server no longer has it',
};

/** For each row, its cell in each column. Null where the server has nothing. */
export function describeCells(
  rows: readonly LogRow[],
  { columns, hidesCounts }: LogLayout,
  kinds: TxnKinds,
  writes: Writes,
): readonly (readonly (ShownCell | null)[])[] {
  const { nameWrite } = kinds.names;
  const logs = listLogs(rows);
  /** The paths of all columns. A shortened name must not be mistaken for any of them. */
  const paths = columns.flatMap(({ column }) =>
    column.kind === 'txn' ? (kinds.labelOf(column.zxid)?.path ?? []) : [],
  );

  function describe({ column, labelEm }: PlacedColumn, cell: LogCell, last: Zxid): ShownCell {
    const { state, count, writtenMs } = cell;
    const isBare = hidesCounts && column.kind === 'collapsed';
    if (state === 'unknown') {
      const text = column.kind === 'collapsed' && !isBare ? 'earlier' : '?';
      return { state, mark: state, isFailed: false, text, title: MARK_TEXTS.unknown };
    }
    const { label, fate } = writes.writeAt(last, writtenMs);
    const mark = chooseMark(state, fate);
    if (column.kind === 'txn') {
      const name = label === null ? undefined : nameWrite?.(label)?.text;
      const text = label === null ? 'transaction' : (name ?? fitLabel(label, labelEm, paths));
      const title = describeWrite(last, label, name, fate, mark);
      return { state, mark, isFailed: label?.isFailed === true, text, title };
    }
    const group = { state, mark, isFailed: false };
    if (column.kind === 'extraSessions') {
      const text = counted(count, 'session');
      return { ...group, text, title: `${text} opened or closed (${formatFate(fate, label)})` };
    }
    const countText = count.toLocaleString('en');
    const more = isBare ? '…' : `… ${count < 10_000 ? countText : COMPACT.format(count)} more`;
    return {
      ...group,
      text: column.kind === 'unlabelled' ? `${count} earlier` : more,
      title: `${countText} more ${count === 1 ? 'transaction' : 'transactions'} (the last: ${formatFate(fate, label)})`,
    };
  }

  return rows.map((row) => {
    const isHatched = row.log !== null && !hasWriteSinceSnapshot(row.log, kinds);
    return columns.map((placed) => {
      const cell = findRowCell(row, placed.column, logs);
      if (cell === null) return null;
      const state = cell.state === 'snapshot' && !isHatched ? 'committed' : cell.state;
      return describe(placed, { ...cell, state }, findLastInCell(row.log, placed));
    });
  });
}

/**
 * A snapshot is marked only until the next write. Otherwise every old cell of that server would
 * stay hatched forever.
 */
const hasWriteSinceSnapshot = ({ runs, snapshot }: ServerLog, kinds: TxnKinds): boolean =>
  snapshot !== NO_ZXID &&
  findLast(
    sliceRuns(runs, snapshot + 1n),
    (zxid) => kinds.of(zxid) === 'write' && kinds.labelOf(zxid) !== null,
    1,
  ).length > 0;

function findLastInCell(log: ServerLog | null, { column }: PlacedColumn): Zxid {
  const [first, last] = rangeOf(column);
  const ends = [log?.runs, log?.removed].map((runs = []) => lastZxid(sliceRuns(runs, first, last)));
  return ends.find((end) => end !== NO_ZXID) ?? last;
}

function chooseMark(state: CellState, { kind }: WriteFate): ShownCell['mark'] {
  if (state !== 'logged' && state !== 'earlier') return state;
  if (kind === 'open') return state;
  return kind === 'lost' ? 'lost' : 'unconfirmed';
}

function describeWrite(
  zxid: Zxid,
  label: TxnLabel | null,
  name: string | undefined,
  fate: WriteFate,
  mark: ShownCell['mark'],
): string {
  const asked = label === null ? 'transaction' : formatTxnLabel(label);
  const write = name === undefined ? asked : `${name}, ${asked}`;
  return [
    `${zxidText(zxid)}: ${write} (${formatFate(fate, label)})`,
    fate.kind === 'refused' ? 'Only the error is logged, and nothing changed' : undefined,
    label?.cause === undefined ? undefined : CAUSE_SENTENCES[label.cause].replace(/\.$/, ''),
    DISK_SENTENCES[mark],
  ]
    .filter((sentence) => sentence !== undefined)
    .join('. ');
}

/**
 * The unusual marks among the cells, for the legend. Every write is dashed for a moment, so the
 * dashed mark is listed only if `explainsDashed` is set.
 */
export function listMarks(
  cells: readonly (ShownCell | null)[],
  explainsDashed: boolean,
): readonly LogMark[] {
  const dashed = explainsDashed ? (['logged', 'unconfirmed'] as const) : [];
  const marks = [...dashed, ...(['lost', 'earlier', 'snapshot', 'removed'] as const)];
  return [
    ...marks.filter((mark) => cells.some((cell) => cell?.mark === mark)),
    ...(cells.some((cell) => cell?.isFailed === true) ? (['failed'] as const) : []),
  ];
}
