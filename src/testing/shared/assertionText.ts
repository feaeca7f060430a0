/** The text of a test's error for its recording, with what the assertion expected and received. Pure. */

import { inspect, stripVTControlCharacters } from 'node:util';

const MAX_LENGTH = 2_000;
const VALUE_LINE = /^(Expected|Received)\b[\w ]*:/;
/** The first line of a diff in Playwright and in `node:assert`. */
const DIFF_HEAD = /^(- Expected|\+ actual - expected)/;
const AFTER_DIFF = /^(Call log:|The clients' steps are in)/;
/** The matchers that read znode data themselves, so that the test's author may not know what they print. */
const COMPARES_DATA = /\.toBeConsistent\(|\.toHaveZnode\([^]*^Expected: .* with /m;

const shorten = (text: string): string =>
  text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text;

/** Keeps the first line and the compared values. The other lines describe the room, and can contain znode data. */
export function describePlaywrightError(message: string, withData: boolean): string {
  const plain = stripVTControlCharacters(message);
  const [first = '', ...rest] = plain.split('\n');
  if (!withData && COMPARES_DATA.test(plain))
    return `${first}\nThe znode data that it compared is recorded only with filmData.`;
  const endAt = rest.findIndex((line) => AFTER_DIFF.test(line));
  const lines = endAt < 0 ? rest : rest.slice(0, endAt);
  const diffAt = lines.findIndex((line) => DIFF_HEAD.test(line));
  const values = diffAt < 0 ? lines.filter((line) => VALUE_LINE.test(line)) : lines.slice(diffAt);
  return shorten([first, ...values].join('\n').trimEnd());
}

/** An error of Vitest or `node:assert`, whose message may be the test's own, or may abbreviate the values. */
export interface AssertionFailure {
  readonly message: string;
  readonly expected?: unknown;
  readonly actual?: unknown;
}

export function describeAssertion({ message, expected, actual }: AssertionFailure): string {
  const plain = stripVTControlCharacters(message).trimEnd();
  const values = [expected, actual].map((value) =>
    typeof value === 'string' ? value : inspect(value),
  );
  const hasValues = values.some((value) => value !== 'undefined');
  if (!hasValues || values.every((value) => plain.includes(value))) return shorten(plain);
  const [wanted = '', got = ''] = values.map(shorten);
  return `${shorten(plain)}\nExpected: ${wanted}\nReceived: ${got}`;
}
