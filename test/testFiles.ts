/** Selects test files by what they or their helpers use. */

import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';

/** Not `vi.spyOn` alone, which Vitest undoes after each file. */
const MOCKS =
  /\bvi\.(mock|doMock|stubGlobal|useFakeTimers)\(|syncBuiltinESMExports\(|fake-indexeddb\/auto/;

/** What the release tests vary. `seed.ts` gives fast-check its seed. */
const SEEDS =
  /TEST_(SEED|FULL)|sampleSize|'fast-check'|(KAZOO|CURATOR)_TESTS|TABKEEPER_DIFFERENTIAL_/;

/** The files that need a process of their own, because a module that they load could keep one of their mocks. */
export const findMockingTests = (folder: string): string[] => splitTests(folder, MOCKS).matching;

/** The files that would do the same in the release tests as in any other run. */
export const findUnseededTests = (folder: string): string[] => splitTests(folder, SEEDS).others;

/** Splits the test files in `folder` by whether they match, themselves or through a helper in that folder. */
function splitTests(folder: string, pattern: RegExp): Record<'matching' | 'others', string[]> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => {
      const path = name.replaceAll('\\', '/');
      const text = readFileSync(`${folder}/${path}`, 'utf8');
      const imports = text.match(/(?<=(?:from|import) ')\.[^']+/g) ?? [];
      return { path, text, imports: imports.map((to) => posix.join(path, '..', to)) };
    });
  const found = new Set(files.filter(({ text }) => pattern.test(text)).map(({ path }) => path));
  for (const helper of found) {
    for (const { path, imports } of files) if (imports.includes(helper)) found.add(path);
  }
  const tests = files.map(({ path }) => path).filter((path) => path.endsWith('.test.ts'));
  return {
    matching: tests.filter((path) => found.has(path)),
    others: tests.filter((path) => !found.has(path)),
  };
}
