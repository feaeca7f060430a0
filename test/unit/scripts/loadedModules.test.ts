import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

// Neither the type check nor the import rules see these paths, and no suite runs the benchmarks.
test('every module that a script loads through Vite exists', () => {
  const paths = readdirSync('scripts', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.mjs'))
    .flatMap((name) => [
      ...readFileSync(join('scripts', name), 'utf8').matchAll(/runnerImport\(\s*'([^']+)'/g),
    ])
    .map(([, path = '']) => path);
  expect(paths).not.toEqual([]);
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});
