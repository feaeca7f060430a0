/** Everything that names the version agrees with package.json. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RELEASE } from '../../../src/core/quorum/startMember.ts';
import { DOC_PAGES } from './docPages.ts';

const read = (file: string): string => readFileSync(file, 'utf8');
const { version } = JSON.parse(read('package.json'));

test('servers report the version of the package', () => {
  expect(RELEASE).toContain(`-tabkeeper-${version},`);
});

test('the newest release in the changelog is the version of the package', () => {
  expect(/^## (\d\S+)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version);
});

test('the docs install the tarball that npm pack writes', () => {
  const names = DOC_PAGES.flatMap((page) => read(page).match(/tabkeeper-\S+\.tgz/g) ?? []);
  expect(new Set(names)).toEqual(new Set([`tabkeeper-${version}.tgz`]));
});
