/** Shows a znode's path or name so that it differs from every other. Pure. */

import { unicodeEscape } from '../../../core/base/userText.ts';

/** Spaces that a page would collapse, or that cannot be seen at either end of a name. */
const HIDDEN_SPACES = /(^|\/) +| +(?=\/|$)| {2,}/g;
/** Characters that draw nothing or only a gap, and those that would be taken for our own marks. */
const AMBIGUOUS = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800␣]|\\(?=u[\da-f]{4})/gu;
const NOT_ASCII = /[^ -~]/g;

function escapeName(name: string): string {
  const escaped = name.replaceAll(AMBIGUOUS, unicodeEscape);
  // An `e` with a combining accent is drawn exactly like `é`.
  return name === name.normalize() ? escaped : escaped.replaceAll(NOT_ASCII, unicodeEscape);
}

/** Marks hidden spaces with `␣`, and writes invisible characters like `\u200b`. */
export const pathText = (path: string): string =>
  path
    .replaceAll(/[^/]+/g, escapeName)
    .replaceAll(HIDDEN_SPACES, (spaces) => spaces.replaceAll(' ', '␣'));
