/** Formats a program's values as short text, the same in every JavaScript engine. */

const MAX_DEPTH = 3;
const MAX_ITEM_COUNT = 20;
const MAX_NAME_COUNT = 5;
const MAX_DATA_BYTES = 200;

const CONJUNCTION = new Intl.ListFormat('en-GB');
const decoder = new TextDecoder();

export const shorten = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;

/** The start of a znode's data, as text. */
export const formatData = (data: Uint8Array | null): string =>
  data === null ? '' : decoder.decode(data.subarray(0, MAX_DATA_BYTES));

/** Formats a number with separators, as in `1,000`. */
export const formatNumber = (count: number): string => count.toLocaleString('en-US');

/** Lists names, as in `Alice, Bob and Carol` or `Alice, Bob, Carol, Dave and 6 more`. */
export function formatNames(names: readonly string[]): string {
  if (names.length <= MAX_NAME_COUNT) return CONJUNCTION.format(names);
  const shown = names.slice(0, MAX_NAME_COUNT - 1);
  return CONJUNCTION.format([...shown, `${names.length - shown.length} more`]);
}

/** Formats a duration, as in `200 ms` or `2.5 s`. */
export const formatDuration = (ms: number): string =>
  ms < 1_000 ? `${Math.round(ms)} ms` : `${formatNumber(Math.round(ms / 100) / 10)} s`;

/** Duck-typed, because errors from another realm, such as Jest's, fail `instanceof`. */
export const isError = (value: unknown): value is Error =>
  typeof value === 'object' && value !== null && 'message' in value && 'stack' in value;

export function formatValue(value: unknown, depth = 0): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return '[function]';
  if (typeof value !== 'object' || value === null) return String(value);
  if (isError(value)) return `${value.name}: ${value.message}`;
  if (value instanceof Uint8Array) return JSON.stringify(formatData(value));
  if (value instanceof Date) return String(value.toJSON());
  if (depth >= MAX_DEPTH) return '…';
  const list = <T>(items: readonly T[], format: (item: T) => string): string =>
    items.slice(0, MAX_ITEM_COUNT).map(format).join(', ') +
    (items.length > MAX_ITEM_COUNT ? ', …' : '');
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
    return `[${list<unknown>([...value], (item) => formatValue(item, depth + 1))}]`;
  }
  const entries = Object.entries(value);
  if (entries.length === 0) return '{}';
  return `{ ${list(entries, ([key, item]) => `${key}: ${formatValue(item, depth + 1)}`)} }`;
}
