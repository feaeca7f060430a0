/** Splits a list of answers into rows and cells, and finds the links to runs in them. Pure. */

import Papa from 'papaparse';

export type Row = readonly string[];

const SEPARATORS = [';', '\t', ',', '|'];
const WORD = /[^\s"'<>()[\];,|]+/g;

/** Keeps blank rows, so that a row has the same number as in a spreadsheet. */
export function readRows(text: string): readonly Row[] {
  const table = unescaped(text)
    .replaceAll(/\r\n|\r/g, '\n')
    // Remove the byte order mark and Excel's optional `sep=` line.
    .replace(/^\uFEFF?(?:"?sep=.?"?\n)?/i, '');
  const candidates = SEPARATORS.map((delimiter) => {
    const parsed = Papa.parse<string[]>(table, { delimiter });
    // An unmatched quote in a name would swallow all rows after it.
    const rows = parsed.errors.some(({ type }) => type === 'Quotes')
      ? Papa.parse<string[]>(table, { delimiter, quoteChar: '\0' }).data
      : parsed.data;
    return { rows, score: scoreOf(rows) };
  });
  return candidates.reduce((best, each) => (each.score > best.score ? each : best)).rows;
}

/**
 * Rates how well a separator has split the rows. The right separator gives the header as many columns as a typical
 * row with a link, and leaves the link alone in its cell. Commas inside a student's comment also produce many
 * columns, so the number of columns only breaks a tie.
 */
function scoreOf(rows: readonly Row[]): number {
  const linked = rows.filter(hasLinks);
  const widths = linked.map(({ length }) => length).sort((a, b) => a - b);
  const width = widths[Math.floor((widths.length - 1) / 2)] ?? 0;
  const above = rows.slice(0, Math.max(0, rows.findIndex(hasLinks)));
  const headerWidth = above.findLast((row) => !row.every(isBlank))?.length ?? 0;
  const aloneCount = linked.filter((row) =>
    row.some((cell) => hasLink(cell) && textIn([cell]) === ''),
  ).length;
  const columnCount = width + headerWidth;
  return (
    (width > 1 && width === headerWidth ? 2 : 0) +
    (2 * aloneCount > linked.length ? 1 : 0) +
    columnCount / (columnCount + 1)
  );
}

/** Undoes the escaping that email clients apply to links. */
const unescaped = (text: string): string =>
  text
    .replaceAll('&amp;', '&')
    .replaceAll('%23', '#')
    .replaceAll(/%3D/gi, '=')
    .replaceAll('%26', '&');

/** Extracts the run link from a word such as `Anna:https://...`. Returns an empty string if there is none. */
function linkIn(word: string): string {
  const hash = word.indexOf('#');
  if (hash < 0 || !/\brun=/.test(word.slice(hash))) return '';
  return word.slice(Math.max(word.search(/(?:https?|file):\/\//i), 0));
}

export const linksIn = (cell: string): readonly string[] =>
  (cell.match(WORD) ?? []).map(linkIn).filter((link) => link !== '');
export const hasLink = (cell: string): boolean => linksIn(cell).length > 0;
export const hasLinks = (row: Row): boolean => row.some(hasLink);
export const isBlank = (cell: string): boolean => cell.trim() === '';

/** Returns the text of the cells with their links removed. */
export const textIn = (cells: Row): string =>
  cells
    .map((cell) => cell.replaceAll(WORD, (word) => word.replace(linkIn(word), '')))
    .join(' ')
    .normalize('NFC')
    // Remove the quotes and brackets around links, and ASCII control characters. Other control characters stay,
    // because they reveal a wrong encoding.
    .replaceAll(/["<>()[\]\0-\x1f\x7f]/g, ' ')
    .replaceAll(/\s+/g, ' ')
    .replace(/^[\s:;,-]+|(?<![\s:;,-])[\s:;,-]+$/g, '');
