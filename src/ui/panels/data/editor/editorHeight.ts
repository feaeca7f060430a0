/** Measures how high the editor should be where it is below the tree. Lengths are in pixels. */

import type { TreeSpace } from '../../../views/znodes/treeRows.ts';

/**
 * Why the editor is resized. Both causes are actions of the user: a write by another client never
 * changes the editor's height.
 */
export type FitCause = 'selected' | 'typed';

const MIN_LINE_COUNT = 5;
const MIN_TREE_ROW_COUNT = 3;
/** The browser reports heights as whole numbers. */
const ROUNDING = 1;

/** How much height a scrolling field lacks for its text. Negative if it has some to spare. */
export function measureShortage(field: HTMLElement): number {
  const { clientHeight, scrollHeight, style } = field;
  const { lineHeight, paddingTop } = getComputedStyle(field);
  const min = MIN_LINE_COUNT * parseFloat(lineHeight) + 2 * parseFloat(paddingTop);
  let text = scrollHeight;
  // If the text fits, collapse the field to measure it, because `scrollHeight` is never less than
  // the field's own height.
  if (scrollHeight <= clientHeight) {
    const before = style.cssText;
    style.cssText = 'flex: none; height: 0; overflow: hidden';
    text = field.scrollHeight;
    style.cssText = before;
  }
  return Math.max(min, text) - clientHeight + ROUNDING;
}

/**
 * Returns how many pixels the editor may take from the tree. `shortage` is how many it needs to
 * show all of its text.
 */
export function limitGrowth(
  shortage: number,
  cause: FitCause,
  { height, rowHeight, belowSelection }: TreeSpace,
): number {
  const growth = Math.min(shortage, height - MIN_TREE_ROW_COUNT * rowHeight);
  // While the user types, the tree may scroll, because the user is not about to click one of its
  // rows.
  if (cause === 'typed') return growth > 2 * ROUNDING ? growth : 0;
  // Keep the row below the selected row visible too, because a notice can take up that space.
  return Math.min(growth, belowSelection, Math.max(0, belowSelection - rowHeight));
}
