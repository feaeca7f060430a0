/** The texts of the transaction log view. Pure. */

import { pathText } from '../../events/text/pathText.ts';
import type { CellState } from '../../events/txns/logGrid.ts';
import type { TxnLabel } from '../../events/txns/txnLabels.ts';
import { textWidth } from '../util/textWidth.ts';

export const STATE_TEXTS: Readonly<Record<CellState, string>> = {
  committed: 'committed',
  logged: 'on disk, not committed yet',
  snapshot: 'from a snapshot',
  removed: 'removed',
  unknown: 'not reported to this page',
};

/**
 * The longest form of a label that fits in `maxWidth`, given in multiples of the font size. Drops the value and the
 * parent path first, and then the middle of the name, because sequential znodes differ at the end.
 */
export function fitLabel(label: TxnLabel, maxWidth: number): string {
  const { action, value, excerpt, laterCount = 0 } = label;
  if (label.path === null) return action;
  const path = pathText(label.path);
  const name = path.slice(path.lastIndexOf('/') + 1) || path;
  const characters = [...name];
  const shorten = (count: number, end: string): string =>
    `${characters.slice(0, count).join('')}…${end}`;
  // A sequence number needs all its digits, apart from the leading zeros.
  const end = /[1-9]\d{2,9}$/.exec(name)?.[0] ?? characters.slice(-2).join('');
  const shortened = [8, 6, 5, 4, 3, 2, 1, 0].map((count) => shorten(count, end));
  shortened.push(shorten(0, characters.slice(-2).join('')));
  const withValue = value === null ? [] : [`${path} ${value}`, `${name} ${value}`];
  // Successive writes to a counter differ only in their excerpts.
  const withExcerpt =
    excerpt === undefined ? [] : [`${action} ${name} ${excerpt}`, `${name} ${excerpt}`, excerpt];
  const later = laterCount === 0 ? '' : ` +${laterCount}`;
  return (
    [...withExcerpt, ...[...withValue, path, name, ...shortened].map((rest) => `${action} ${rest}`)]
      .map((text) => text + later)
      .find((text) => textWidth(text, 1) <= maxWidth) ?? action
  );
}
