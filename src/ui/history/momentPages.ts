/** Applies a page of the history to the shown tree. Pure. */

import type { ChildNamesUpdate } from '../../inspect/data/shownChildren.ts';
import type { ChangeRow } from '../../inspect/data/treeHistory.ts';
import { withChanges } from '../znodes/treeChanges.ts';
import type { RowMark } from '../znodes/treeRows.ts';

const MARKS = {
  created: 'added',
  deleted: 'removed',
  replaced: 'recreated',
  changed: 'changed',
  children: 'changed',
} as const satisfies Record<ChangeRow['kind'], RowMark>;

/** The mark of each changed node, by path. */
export const marksOf = (rows: readonly ChangeRow[]): ReadonlyMap<string, RowMark> =>
  new Map(rows.map(({ path, kind }) => [path, MARKS[kind]]));

/** A node's children after `update`. `shown` are the ones before it. */
export function namesAfter(shown: readonly string[], update: ChildNamesUpdate): readonly string[] {
  if (update.kind === 'all') return update.names;
  if (update.added.length + update.removed.length === 0) return shown;
  return withChanges(shown, { added: new Set(update.added), removed: new Set(update.removed) });
}
