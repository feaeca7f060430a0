/** Compares the data of two znodes line by line, as JSON, text or hex. Pure. */

import { equalBytes } from '@noble/ciphers/utils.js';
import { diffArrays } from 'diff/lib/diff/array.js';
import { escapeLines } from '../../../core/base/userText.ts';
import { hexOf, printableOf, readableTextOf, textOf } from '../../views/znodes/contentViews.ts';
import { prettyPrint } from '../../views/znodes/editorText.ts';

export interface DiffLine {
  readonly mark: 'same' | 'added' | 'removed';
  readonly text: string;
}

export interface DataDiff {
  /** The form in which the bytes are shown. */
  readonly as: 'text' | 'json' | 'hex';
  readonly lines: readonly DiffLine[];
  /** The number of equal lines that `lines` leaves out. */
  readonly hiddenCount: number;
  /** The number of bytes compared on each side. Null if all bytes were compared. */
  readonly comparedBytes: number | null;
}

/** Data with more added and removed lines than this is shown as completely replaced. */
const MAX_EDIT_COUNT = 600;
/** Equal lines shown around each difference. */
const CONTEXT_LINES = 3;
const MAX_SHOWN_BYTES = 64 * 1024;

const HEX_LINE_LENGTH = 47;

const NO_BYTES = new Uint8Array(0);

/** Null means no data or no znode. */
export function dataDiff(before: Uint8Array | null, after: Uint8Array | null): DataDiff {
  const left = (before ?? NO_BYTES).subarray(0, MAX_SHOWN_BYTES);
  const right = (after ?? NO_BYTES).subarray(0, MAX_SHOWN_BYTES);
  const as = kindOf(left, right);
  const lines = diffLines(linesOf(left, as), linesOf(right, as));
  const shown = withoutEqualLines(lines);
  const isCut = Math.max(before?.length ?? 0, after?.length ?? 0) > MAX_SHOWN_BYTES;
  return {
    as,
    lines: shown,
    hiddenCount: lines.length - shown.length,
    comparedBytes: isCut ? MAX_SHOWN_BYTES : null,
  };
}

/** Whether the data of two znodes is equal from `offset` on. */
export function isSameAfter({ before, after }: Sides, offset: number): boolean {
  const left = (before?.data ?? NO_BYTES).subarray(offset);
  const right = (after?.data ?? NO_BYTES).subarray(offset);
  return equalBytes(left, right);
}

interface Sides {
  readonly before: { readonly data: Uint8Array | null } | null;
  readonly after: { readonly data: Uint8Array | null } | null;
}

function kindOf(left: Uint8Array, right: Uint8Array): DataDiff['as'] {
  const texts = [readableTextOf(left), readableTextOf(right)];
  if (texts.includes(null)) return 'hex';
  const isJson = texts.some((text) => prettyJson(text ?? '') !== null);
  const isAllJson = texts.every((text) => text === '' || prettyJson(text ?? '') !== null);
  // If the texts differ only in spacing, compare them as text. Formatting them as JSON would hide
  // the change.
  const [one, other] = texts;
  const isOnlySpacing = one !== other && prettyJson(one ?? '') === prettyJson(other ?? '');
  return isJson && isAllJson && !isOnlySpacing ? 'json' : 'text';
}

function linesOf(data: Uint8Array, as: DataDiff['as']): readonly string[] {
  if (data.length === 0) return [];
  if (as === 'hex') {
    const lines = hexOf(data).split('\n');
    return lines.map((line) => `${line.padEnd(HEX_LINE_LENGTH)}  ${printableOf(line)}`);
  }
  const text = textOf(data) ?? '';
  return (as === 'json' ? (prettyJson(text) ?? text) : text).split('\n');
}

/**
 * Formats JSON without commas at line ends. With commas, a line would count as changed whenever
 * another line is added after it. Returns null for anything but an object or an array.
 */
function prettyJson(text: string): string | null {
  if (!/^\s*[[{]/.test(text)) return null;
  try {
    // Parse only to validate. The parsed value is not used, because it has rounded numbers and has
    // lost repeated keys.
    JSON.parse(text);
    return prettyPrint(text.trim()).replace(/,$/gm, '');
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function diffLines(left: readonly string[], right: readonly string[]): readonly DiffLine[] {
  const parts = diffArrays([...left], [...right], { maxEditLength: MAX_EDIT_COUNT });
  if (parts === undefined) return [...marked('removed', left), ...marked('added', right)];
  return parts.flatMap(({ added, removed, value }) =>
    marked(added ? 'added' : removed ? 'removed' : 'same', value),
  );
}

const marked = (mark: DiffLine['mark'], lines: readonly string[]): DiffLine[] =>
  lines.map((text) => ({ mark, text: escapeLines(text) }));

function withoutEqualLines(lines: readonly DiffLine[]): readonly DiffLine[] {
  const near = new Set<number>();
  for (const [index, { mark }] of lines.entries()) {
    if (mark === 'same') continue;
    for (let at = index - CONTEXT_LINES; at <= index + CONTEXT_LINES; at++) near.add(at);
  }
  return lines.filter((_, index) => near.has(index));
}
