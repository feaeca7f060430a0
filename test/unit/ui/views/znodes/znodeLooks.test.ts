/** Different znodes never look the same. */

import { expect, test } from 'vitest';
import { pathText } from '../../../../../src/events/narration/words/pathText.ts';
import { printableOf, viewFor } from '../../../../../src/ui/views/znodes/contentViews.ts';
import { splitName } from '../../../../../src/ui/views/znodes/nameParts.ts';

test.each([
  ['/', '/'],
  ['/my app/Zürich/名前/a\\b', '/my app/Zürich/名前/a\\b'],
  ['/ a /b  c/ ', '/␣a␣/b␣␣c/␣'],
  [' a', '␣a'],
  ['/a\u200b\u00a0\u202e\u3164', '/a\\u200b\\u00a0\\u202e\\u3164'],
  ['/é/e\u0301', '/é/e\\u0301'],
  ['/a␣', '/a\\u2423'],
  ['/\\u200b', '/\\u005cu200b'],
])('%j is shown as %j', (path, shown) => {
  expect(pathText(path)).toBe(shown);
});

test('no two short names are shown alike', () => {
  const pieces = ['', 'a', ' ', '␣', '\\', 'u200b', '\u200b', '\u0301', 'á'];
  const extend = (names: string[]) => names.flatMap((name) => pieces.map((each) => name + each));
  const names = new Set(extend(extend(extend(pieces))));
  const drawn = [...names].map((name) => pathText(name).trim().replace(/\s+/g, ' ').normalize());
  expect(new Set(drawn).size).toBe(names.size);
});

test.each([
  [['short'], ['short']],
  [['_c_0f8fad5b-d9cb-lock-0000000012'], ['…-0000000012']],
  [
    ['solr-node-1.search.example.org:8983_solr', 'solr-node-2.search.example.org:8983_solr'],
    ['…1.s…g:8983_solr', '…2.s…g:8983_solr'],
  ],
  [
    ['a1.search.example.org', 'a2.search.example.org'],
    ['a1.s…example.org', 'a2.s…example.org'],
  ],
])('%j keep what tells them apart', (names, shortest) => {
  const split = names.map((name) => splitName(name, names));
  expect(split.map((parts) => parts.map(({ text }) => text).join(''))).toEqual(names);
  expect(
    split.map((parts) => parts.map(({ text, isKept }) => (isKept ? text : '…')).join('')),
  ).toEqual(shortest);
});

test('the printable column follows the lines of the digits, also while one is unfinished', () => {
  expect(printableOf('ff 68 2E 20\n6\n\n6f7f')).toBe('·h. \n\n\no·');
});

test('a protobuf message opens as hex even if it is valid UTF-8', () => {
  expect(viewFor(new TextEncoder().encode('\n\x05hostA\x10\x01'))).toBe('hex');
  expect(viewFor(new TextEncoder().encode('a\tb\r\n'))).toBe('text');
});
