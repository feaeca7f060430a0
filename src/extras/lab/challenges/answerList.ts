/**
 * Parses the answers that students submitted, from a CSV table or from lines of names and links. Every non-empty row is
 * returned as either an answer or a heading.
 */

import Papa from 'papaparse';

export interface SubmittedAnswer {
  readonly name: string;
  /** Null if the row has no link to a run. */
  readonly link: string | null;
}

export interface AnswerList {
  readonly answers: readonly SubmittedAnswer[];
  /** The text of the header row and of the titles above it. */
  readonly headings: readonly string[];
}

type Row = readonly string[];

export function readAnswers(text: string): AnswerList {
  const rows = rowsOf(text);
  const count = headingCount(rows);
  const nameColumns = (rows[count - 1] ?? []).flatMap((title, at) =>
    isNameTitle(title) ? at : [],
  );
  const answers = rows.slice(count).flatMap((row): readonly SubmittedAnswer[] => {
    const links = row.flatMap(linksIn);
    // A form's other columns, such as e-mail addresses, must not reach the projector.
    const name = nameIn(nameColumns.length === 0 ? row : nameColumns.map((at) => row[at] ?? ''));
    return links.length === 0 ? [{ name, link: null }] : links.map((link) => ({ name, link }));
  });
  return { answers, headings: rows.slice(0, count).map(nameIn) };
}

function rowsOf(text: string): readonly Row[] {
  const table = text
    .replaceAll(/\r\n|\r/g, '\n')
    // Remove the byte order mark and Excel's optional `sep=` line.
    .replace(/^\uFEFF?(?:"?sep=.?"?\n)?/i, '');
  const delimiter = delimiterIn(table);
  const parsed = Papa.parse<string[]>(table, { delimiter, skipEmptyLines: 'greedy' });
  // An unmatched quote in a name would swallow all rows after it.
  const hasUnmatchedQuote = parsed.errors.some(({ type }) => type === 'Quotes');
  return hasUnmatchedQuote
    ? Papa.parse<string[]>(table, { delimiter, skipEmptyLines: 'greedy', quoteChar: '\0' }).data
    : parsed.data;
}

/**
 * Returns the separator next to the first link. Guessing from the first rows would fail if the table has titles above
 * it.
 */
function delimiterIn(table: string): string {
  const line = table.split('\n').find(hasLink) ?? '';
  const [link = ''] = linksIn(line);
  const [before = '', after = ''] = unescaped(line).split(link);
  const separators = (text: string): readonly string[] => text.match(/[;,\t|]/g) ?? [];
  return separators(before).at(-1) ?? separators(after).at(0) ?? ',';
}

const COLUMN_TITLE =
  /^(?:(?:first|last|full|your|pupil|student) )?(?:name|surname|pupil|student|timestamp|link|url|answer)s?$/i;

const isNameTitle = (title: string): boolean =>
  /(?:name|\bpupil|\bstudent)s?\b/i.test(title) &&
  !/mail|user|\bid\b|number|link|url|answer/i.test(title);

/**
 * Counts the rows up to and including the header row. A row is the header only if it contains a known column title,
 * because any other row without a link may come from a student who submitted something else.
 */
function headingCount(rows: readonly Row[]): number {
  const firstAnswer = rows.findIndex((row) => row.some(hasLink));
  const isHeader = (row: Row): boolean =>
    row.some((cell) => COLUMN_TITLE.test(nameIn([cell]))) ||
    (row.some(isNameTitle) && row.some((cell) => /\b(?:link|url)\b/i.test(cell)));
  return rows.slice(0, Math.max(firstAnswer, 0)).findIndex(isHeader) + 1;
}

/** Undoes the escaping that email clients apply to links. */
const unescaped = (cell: string): string =>
  cell
    .replaceAll('&amp;', '&')
    .replaceAll('%23', '#')
    .replaceAll(/%3D/gi, '=')
    .replaceAll('%26', '&');

const WORD = /[^\s"'<>()[\];,|]+/g;

/** Extracts the run link from a word such as `Anna:https://...`. Returns an empty string if there is none. */
function linkIn(word: string): string {
  const hash = word.indexOf('#');
  if (hash < 0 || !/\brun=/.test(word.slice(hash))) return '';
  return word.slice(Math.max(word.search(/(?:https?|file):\/\//i), 0));
}

const linksIn = (cell: string): readonly string[] =>
  (unescaped(cell).match(WORD) ?? []).map(linkIn).filter((link) => link !== '');
const hasLink = (cell: string): boolean => linksIn(cell).length > 0;

/** Returns the text of the row with its links removed. */
const nameIn = (row: Row): string =>
  row
    .map((cell) => unescaped(cell).replaceAll(WORD, (word) => word.replace(linkIn(word), '')))
    .join(' ')
    .normalize('NFC')
    // Remove the quotes and brackets around links, and line breaks and other control characters.
    .replaceAll(/["<>()[\]]|\p{Cc}/gu, ' ')
    .replaceAll(/\s+/g, ' ')
    .replace(/^[\s:;,-]+|(?<![\s:;,-])[\s:;,-]+$/g, '');
