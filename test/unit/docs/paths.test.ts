/** The files and names that the docs mention exist. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DOC_PAGES, proseOf } from './docPages.ts';

const PAGES = [...DOC_PAGES, 'test/unit/apacheTests.md'];

test.each(PAGES)('%s names only files that exist', (page) => {
  const named = [
    ...proseOf(page).matchAll(/`((?:src|test|scripts|docs|bin|\.github)\/[\w./-]+)`/g),
  ];
  expect(named.map(([, path = '']) => path).filter((path) => !existsSync(path))).toEqual([]);
});

test.each(PAGES)('%s names functions and types with the files that define them', (page) => {
  const prose = proseOf(page).replace(/\s+/g, ' ');
  const before = [...prose.matchAll(/`(#?\w+)` in `(src\/[\w./]+\.ts)`/g)];
  const behind = [...prose.matchAll(/`(src\/[\w./]+\.ts)`((?:, `#?\w+`)+)/g)];
  const named = [
    ...before.map(([, name = '', path = '']) => ({ name, path })),
    ...behind.flatMap(([, path = '', names = '']) =>
      (names.match(/#?\w+/g) ?? []).map((name) => ({ name, path })),
    ),
  ];
  const missing = named.filter(({ name, path }) => !readFileSync(path, 'utf8').includes(name));
  expect(missing).toEqual([]);
});

/** All source text that could read a setting. */
const sources = ['src', 'scripts', 'test', 'docs/examples']
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  )
  .filter((file) => /\.(?:ts|mjs)$/.test(file) && !file.startsWith(join('test', 'unit', 'docs')))
  .map((file) => readFileSync(file, 'utf8'))
  .join('\n');

test.each(PAGES)('%s names only settings and constants that exist', (page) => {
  const named = readFileSync(page, 'utf8').match(/\b[A-Z]+_[A-Z_]+\b/g) ?? [];
  expect(named.filter((name) => !sources.includes(name))).toEqual([]);
});
