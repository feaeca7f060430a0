/**
 * Converts a znode's text for a textarea and back. A textarea normalises line endings, and one-line JSON is
 * pretty-printed for it. Unedited parts get their original form back.
 */

import { alignTokens } from './alignTokens.ts';

const BYTE_ORDER_MARK = '\ufeff';
const LINE_END = /(\r\n|\r|\n)/;

/** Words, and the text between them: `gaps[n]` follows `words[n]`. */
interface Pieces {
  readonly words: readonly string[];
  readonly gaps: readonly string[];
}

/** Strips the byte order mark and normalises line endings. */
export const toEditorText = (text: string): string => stripBom(text).replaceAll(/\r\n?/g, '\n');

/** The edited text with the byte order mark and the line endings of `source`. */
export function fromEditorText(typed: string, source: string): string {
  if (typed === '') return '';
  const old = piecesOf(stripBom(source), LINE_END);
  const now = piecesOf(typed, LINE_END);
  const indexes = alignTokens(old.words, now.words);
  let lineEnd = old.gaps[0] === '' ? '\n' : (old.gaps[0] ?? '\n');
  let text = bomOf(source);
  for (const [at, line] of now.words.entries()) {
    text += line;
    if (at === now.words.length - 1) break;
    // A new line gets the line ending of the previous line.
    lineEnd = gapAfter(old, indexes[at]) || gapBefore(old, indexes[at + 1]) || lineEnd;
    // After a bare \r, a \n would make both a single line end.
    if (line === '' && lineEnd === '\n' && text.endsWith('\r')) lineEnd = '\r';
    text += lineEnd;
  }
  return text;
}

/** The gap after a word; empty for a new word. */
const gapAfter = ({ gaps }: Pieces, index: number | null = null): string =>
  index === null ? '' : (gaps[index] ?? '');

const gapBefore = (pieces: Pieces, index: number | null = null): string =>
  index === null ? '' : gapAfter(pieces, index - 1);

/** Splits at `separator`, whose only group is the whole match. */
function piecesOf(text: string, separator: RegExp): Pieces {
  const parts = text.split(separator);
  return {
    words: parts.filter((_, at) => at % 2 === 0),
    gaps: [...parts.filter((_, at) => at % 2 === 1), ''],
  };
}

/**
 * Prepares valid JSON for the editor. JSON on a single line is pretty-printed, and other JSON keeps
 * its own line breaks.
 */
export const toEditorJson = (json: string): string =>
  toEditorText(isOnOneLine(json) ? prettyPrint(stripBom(json)) : json);

/**
 * The edited JSON with the spacing of the valid JSON in `source`, so JSON on a single line stays on one. `typed` may be
 * unfinished.
 */
export function fromEditorJson(typed: string, source: string): string {
  if (!isOnOneLine(source)) return fromEditorText(typed, source);
  const old = tokensOf(stripBom(source));
  const now = tokensOf(typed);
  const indexes = alignTokens(old.words, now.words);
  const spacing = spacingOf(old);
  const gaps = now.gaps.map((gap, at) => {
    const index = indexes[at] ?? null;
    const isUntouched = index !== null && indexes[at + 1] === index + 1;
    if (isUntouched && isInside(old, index)) return old.gaps[index] ?? '';
    if (isInside(now, at)) return spacing(now.words[at], now.words[at + 1]) ?? gap;
    // The gaps before the first and after the last token are shown in the field, so they count as typed.
    return isUntouched && toEditorText(old.gaps[index] ?? '') === gap
      ? (old.gaps[index] ?? '')
      : gap;
  });
  return bomOf(source) + now.words.map((token, at) => token + (gaps[at] ?? '')).join('');
}

/** Whether the gap is between two tokens, not before the first or after the last. */
const isInside = ({ words }: Pieces, at: number): boolean => at > 0 && at < words.length - 2;

const TOKEN = /("(?:[^"\\\n\r]|\\.)*"?|[[\]{},:]|[^\s[\]{},:"]+)/;

/** The tokens of finished or unfinished JSON, with an empty word before the first and after the last. */
function tokensOf(json: string): Pieces {
  const { words: gaps, gaps: tokens } = piecesOf(json, TOKEN);
  return { words: ['', ...tokens], gaps: [...gaps, ''] };
}

/** Tokens of valid JSON contain no line endings, so any line end is formatting. */
const isOnOneLine = (json: string): boolean => !LINE_END.test(json.trim());

/** Works on the tokens, since `JSON.parse` would round large numbers. */
export function prettyPrint(json: string): string {
  let text = '';
  let depth = 0;
  let before = '';
  for (const token of json.match(new RegExp(TOKEN, 'g')) ?? []) {
    const closes = token === ']' || token === '}';
    if (closes) depth -= 1;
    const opened = before === '[' || before === '{' || before === ',';
    if (opened !== closes) text += `\n${'  '.repeat(depth)}`;
    text += token === ':' ? ': ' : token;
    if (token === '[' || token === '{') depth += 1;
    before = token;
  }
  const start = json.slice(0, json.length - json.trimStart().length);
  return start + text + json.slice(json.trimEnd().length);
}

/**
 * Returns a lookup for the first spacing that `json` has between two kinds of tokens. The lookup
 * returns null for tokens that cannot follow each other.
 */
function spacingOf(json: Pieces): (before?: string, after?: string) => string | null {
  const { words, gaps } = json;
  const spaces = new Map<string, string>();
  for (let at = words.length - 3; at > 0; at--) {
    spaces.set(kindOf(words[at], words[at + 1]), gaps[at] ?? '');
  }
  const afterComma = spaces.get(',_') ?? spaces.get(':_') ?? '';
  return (before, after) => {
    const kind = kindOf(before, after);
    if (kind === '__') return null;
    return spaces.get(kind) ?? (kind === ',_' || kind === ':_' ? afterComma : '');
  };
}

const kindOf = (before = '', after = ''): string =>
  `${'[{,:'.includes(before) ? before : '_'}${']},:'.includes(after) ? after : '_'}`;

const bomOf = (text: string): string => (text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '');

export const stripBom = (text: string): string => text.slice(bomOf(text).length);
