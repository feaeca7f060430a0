/** Links in the docs have targets. Those of packaged pages also work in `node_modules`, where most of the repository is absent. */

import { existsSync, readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { brokenLinksOf, DOC_PAGES } from './docPages.ts';

const { files }: { readonly files: readonly string[] } = JSON.parse(
  readFileSync('package.json', 'utf8'),
);

/** npm packs these even if `files` omits them. */
const ALWAYS_PACKED = ['README.md', 'LICENSE', 'package.json'];

/** The last entry that matches the file, or a directory above it, decides. */
function isPackaged(file: string): boolean {
  const entry = [...files, ...ALWAYS_PACKED].findLast((pattern) => {
    const glob = pattern.replace(/^!/, '');
    return matchesGlob(file, glob) || matchesGlob(file, `${glob}/**`);
  });
  return entry !== undefined && !entry.startsWith('!') && existsSync(file);
}

test('the package contains the manual but not the whole repository', () => {
  expect(['README.md', 'docs/api.md', 'vite.config.ts'].filter(isPackaged)).toEqual([
    'README.md',
    'docs/api.md',
  ]);
});

test.each([...DOC_PAGES, 'CHANGELOG.md', 'test/unit/apacheTests.md'])(
  '%s has no broken links',
  (page) => {
    expect(brokenLinksOf(page, isPackaged(page) ? isPackaged : existsSync)).toEqual([]);
  },
);
