/** A znode's bytes as text, JSON, hex and gzip, read and written back. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { gunzipSync, gzipSync } from 'node:zlib';
import {
  type ContentView,
  problemWith,
  readContent,
  convertContent,
  viewFor,
  writeContent,
} from '../../../../../src/ui/views/znodes/contentViews.ts';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

test('the bytes of a znode decide which view opens', () => {
  expect(viewFor(utf8('plain'))).toBe('text');
  expect(viewFor(utf8(''))).toBe('text');
  expect(viewFor(utf8('12'))).toBe('text');
  expect(viewFor(utf8('{"a": [1]}'))).toBe('json');
  expect(viewFor(utf8('{not json'))).toBe('text');
  expect(viewFor(new Uint8Array([0xff, 0xfe]))).toBe('hex');
  expect(viewFor(new Uint8Array(gzipSync('packed')))).toBe('gzip');
});

test('each view writes back the bytes that it read', async () => {
  const wholes = [
    ['text', utf8('a\u00e9\n')],
    ['hex', Uint8Array.from({ length: 40 }, (_, index) => index * 6)],
  ] as const;
  for (const [view, bytes] of wholes) {
    const read = await readContent(view, bytes);
    if (!read.ok) throw new Error(read.reason);
    expect(await writeContent(view, read.text)).toEqual({ ok: true, bytes });
  }
});

test('the JSON view indents JSON for reading, and refuses to save invalid JSON', async () => {
  expect(await readContent('json', utf8('{"a":1}'))).toEqual({ ok: true, text: '{\n  "a": 1\n}' });
  expect(problemWith('json', '{"a":')).toMatch(/JSON/);
  expect(await writeContent('json', '{"a":')).toMatchObject({ ok: false });
  expect(problemWith('json', '[1, 2]')).toBeNull();
});

test('indenting JSON changes no value, even where JavaScript would write it differently', async () => {
  const data = utf8(
    String.raw`{"id":12345678901234567890,"a":[ ],"a":{},"b":[1.0,{"é":"\u00e9 \" ,}"}]}`,
  );
  expect(await readContent('json', data)).toEqual({
    ok: true,
    text: String.raw`{
  "id": 12345678901234567890,
  "a": [],
  "a": {},
  "b": [
    1.0,
    {
      "é": "\u00e9 \" ,}"
    }
  ]
}`,
  });
});

test('the hex view takes hex with or without spaces, and nothing else', async () => {
  expect(await writeContent('hex', 'DE ad\nbeef')).toEqual({
    ok: true,
    bytes: new Uint8Array([0xde, 0xad, 0xbe, 0xef]),
  });
  expect(problemWith('hex', 'abc')).toMatch(/pairs/);
  expect(problemWith('hex', 'zz')).toMatch(/pairs/);
});

test('the gzip view decompresses data for reading and compresses it again for saving', async () => {
  const packed = new Uint8Array(gzipSync('inside'));
  expect(await readContent('gzip', packed)).toEqual({ ok: true, text: 'inside' });
  const written = await writeContent('gzip', 'other');
  if (!written.ok) throw new Error(written.reason);
  expect(await readContent('gzip', written.bytes)).toEqual({ ok: true, text: 'other' });
  expect(await readContent('gzip', packed.slice(0, 12))).toMatchObject({ ok: false });
  expect(await readContent('gzip', utf8('plain'))).toMatchObject({ ok: false });
});

/** The bytes after `edit` has changed the text of the view. */
async function edited(
  view: ContentView,
  before: Uint8Array,
  edit: (shown: string) => string,
): Promise<string> {
  const read = await readContent(view, before);
  if (!read.ok) throw new Error(read.reason);
  const written = await writeContent(view, edit(read.text), before);
  if (!written.ok) throw new Error(written.reason);
  const bytes = view === 'gzip' ? gunzipSync(written.bytes) : written.bytes;
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

test('typing a letter into a text keeps its byte order mark and all line endings', async () => {
  const text = '\ufefffirst\r\nsecond\nthird\rfourth\r\n';
  for (const [view, bytes] of [
    ['text', utf8(text)],
    ['json', utf8(text)],
    ['gzip', new Uint8Array(gzipSync(text))],
  ] as const) {
    expect(await readContent(view, bytes)).toEqual({
      ok: true,
      text: 'first\nsecond\nthird\nfourth\n',
    });
    const write = edited(view, bytes, (shown) => shown.replace('third', 'third!'));
    if (view === 'json') await expect(write).rejects.toThrow('JSON');
    else expect(await write).toBe(text.replace('third', 'third!'));
  }
});

test('a new line gets the same line ending as the line before it', async () => {
  const insert = (shown: string): string => shown.replace('a\n', 'a\nnew\n');
  expect(await edited('text', utf8('a\r\nb'), insert)).toBe('a\r\nnew\r\nb');
  expect(await edited('text', utf8('a\nb\r\n'), insert)).toBe('a\nnew\nb\r\n');
  expect(await edited('text', utf8('one\r\ntwo'), (shown) => `${shown}\n`)).toBe('one\r\ntwo\r\n');
  expect(await edited('text', utf8('one'), (shown) => `${shown}\n`)).toBe('one\n');
});

test('editing two places at once keeps the text between them', async () => {
  const lines = Array.from({ length: 40 }, (_, at) => `line ${at}${at % 3 === 0 ? '\r\n' : '\n'}`);
  const text = lines.join('');
  const change = (shown: string): string =>
    shown.replace('line 3\n', 'line 3\nand more\n').replace('line 30\n', '');
  expect(await edited('text', utf8(text), change)).toBe(
    text.replace('line 3\r\n', 'line 3\r\nand more\r\n').replace('line 30\r\n', ''),
  );
});

test('changing one value in the JSON view changes only that value', async () => {
  const json = String.raw`{"a":1.0, "b":[1e3,12345678901234567890 ],"a" : "\u00e9\/","c":{}}`;
  for (const around of [json, `\ufeff${json}\r\n`, ` ${json}`]) {
    const change = (shown: string): string => shown.replace('1e3', '2e3');
    expect(await edited('json', utf8(around), change)).toBe(around.replace('1e3', '2e3'));
  }
  const byHand = '{\r\n\t"a": 1.0,\r\n\t"b": [1, 2]\r\n}';
  expect(await readContent('json', utf8(byHand))).toEqual({
    ok: true,
    text: byHand.replaceAll('\r', ''),
  });
  const change = (shown: string): string => shown.replace('2', '3');
  expect(await edited('json', utf8(byHand), change)).toBe(byHand.replace('2', '3'));
});

test('additions to JSON on one line stay on that line, with the same spacing', async () => {
  const add = (shown: string): string => shown.replace(/1(?=\n)/, '1,\n  "b": [\n    2, 3\n  ]');
  expect(await edited('json', utf8('{"a":1}'), add)).toBe('{"a":1,"b":[2,3]}');
  expect(await edited('json', utf8('{"a": 1}'), add)).toBe('{"a": 1, "b": [2, 3]}');
  expect(await edited('json', utf8('{ "a": 1 }'), add)).toBe('{ "a": 1, "b": [2, 3] }');
});

test('incomplete JSON goes to the text view on one line', async () => {
  const typed = '{\n  "a": "two words",\n  "b": "and more';
  expect(await convertContent('text', 'json', typed, utf8('{"a":"two words"}'))).toEqual({
    ok: true,
    text: '{"a":"two words","b":"and more',
  });
});

const lineEnds = fc.constantFrom('\n', '\r\n', '\r');
/** Every line is different, so that the test can tell which one changed. */
const texts = fc
  .tuple(
    fc.constantFrom('', '\ufeff'),
    fc.array(fc.tuple(fc.stringMatching(/^[a-cé ]{0,4}$/), lineEnds), { maxLength: 12 }),
    fc.stringMatching(/^[a-c]{0,3}$/),
  )
  .map(([mark, lines, last]) =>
    [mark, ...lines.map(([line, lineEnd], at) => `${at}${line}${lineEnd}`), last].join(''),
  );

test('property: editing one place of a text changes only that place', async () => {
  await fc.assert(
    fc.property(
      texts,
      fc.nat(),
      fc.nat({ max: 6 }),
      fc.stringMatching(/^[x-z\n]{0,4}$/),
      async (text, where, length, typed) => {
        let shown = '';
        let removed = '';
        const now = await edited('text', utf8(text), (all) => {
          const from = where % (all.length + 1);
          removed = all.slice(from, from + length);
          return (shown = all.slice(0, from) + typed + all.slice(from + length));
        });
        expect(await readContent('text', utf8(now))).toEqual({ ok: true, text: shown });
        if (shown === '') return;
        // Both share a prefix and a suffix, and the part between is no longer than what was removed
        // and typed.
        const most = (edit: string): number => edit.length + edit.split('\n').length;
        const alike = alikeAtEnds(text, now);
        expect(text.length - alike).toBeLessThanOrEqual(most(removed));
        expect(now.length - alike).toBeLessThanOrEqual(most(typed));
      },
    ),
    { numRuns: 1_000 },
  );
});

function alikeAtEnds(left: string, right: string): number {
  const shorter = Math.min(left.length, right.length);
  let start = 0;
  while (start < shorter && left[start] === right[start]) start += 1;
  let end = 0;
  while (end < shorter - start && left.at(-1 - end) === right.at(-1 - end)) end += 1;
  return start + end;
}

const blank = fc.constantFrom('', '', ' ', '  ', '\t');
const scalars = fc.constantFrom('1.0', '1e3', '-0', '9007199254740993', String.raw`"\u00e9\n"`);
/** JSON text with random spacing, on one line or several, with duplicate keys. */
const jsons = fc.constantFrom('', '\n', '\r\n').chain((lineEnd) => {
  const gap = fc.tuple(fc.constantFrom('', lineEnd), blank).map((parts) => parts.join(''));
  const listOf = (open: string, close: string, item: fc.Arbitrary<string>): fc.Arbitrary<string> =>
    fc
      .array(fc.tuple(gap, item, gap), { maxLength: 4 })
      .chain((items) =>
        gap.map((inner) =>
          items.length === 0
            ? `${open}${inner}${close}`
            : `${open}${items.map((each) => each.join('')).join(',')}${close}`,
        ),
      );
  const { value } = fc.letrec<{ value: string; entry: string }>((tie) => ({
    value: fc.oneof(
      { depthSize: 'small' },
      scalars,
      listOf('[', ']', tie('value')),
      listOf('{', '}', tie('entry')),
    ),
    entry: fc
      .tuple(fc.constantFrom('"a"', '"b"'), gap, gap, tie('value'))
      .map(([key, before, after, of]) => `${key}${before}:${after}${of}`),
  }));
  return fc.tuple(gap, value, gap).map((parts) => parts.join(''));
});

test('property: changing a value in the JSON view changes no other byte', async () => {
  const VALUES = /(?<=^|[[:,]\s*|^\s+)(?:"(?:[^"\\]|\\.)*"|[-\d.e]+)(?=\s*(?:[\]},]|$))/g;
  await fc.assert(
    fc.property(jsons, fc.nat(), async (json, which) => {
      expect(await edited('json', utf8(json), (shown) => shown)).toBe(json);
      const count = json.match(VALUES)?.length ?? 0;
      if (count === 0) return;
      const replace = (text: string): string => {
        let at = 0;
        return text.replace(VALUES, (value) => (at++ === which % count ? '"new"' : value));
      };
      expect(await edited('json', utf8(json), replace)).toBe(replace(json));
    }),
    { numRuns: 500 },
  );
});
