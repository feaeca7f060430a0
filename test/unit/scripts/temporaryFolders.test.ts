/**
 * Windows' TEMP can have a short name such as `RUNNER~1`. Only `realpathSync.native` expands it, as Vite does, so a folder
 * that is resolved without it does not equal the paths that Vite reports.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('tests and scripts resolve their temporary folders with the system’s realpath', () => {
  const offenders = ['scripts', 'test']
    .flatMap((root) =>
      readdirSync(root, { recursive: true, encoding: 'utf8' }).map((file) => join(root, file)),
    )
    .filter((file) => /\.(ts|mjs)$/.test(file))
    .filter((file) => /realpathSync\(\s*(mkdtempSync|tmpdir)/.test(readFileSync(file, 'utf8')));
  expect(offenders).toEqual([]);
});
