/** Formats a znode's path or name so that two different paths never look the same. Pure. */

import { unicodeEscape } from '../../../core/base/userText.ts';

/** Spaces that a page would collapse, or that cannot be seen at either end of a name. */
const HIDDEN_SPACES = /(^|\/) +| +(?=\/|$)| {2,}/g;
/**
 * Characters that are invisible or look like a space, and characters that could be mistaken for the marks added here.
 */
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
