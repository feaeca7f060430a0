/** Selects test files by what they, or the files that they import, use. */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';

const PROJECT = resolve(import.meta.dirname, '..');

/** Not `vi.spyOn` alone, which Vitest undoes after each file. */
const MOCKS =
  /\bvi\.(mock|doMock|stubGlobal|useFakeTimers)\(|syncBuiltinESMExports\(|fake-indexeddb\/auto/;

/** What the release tests vary. `seed.ts` gives fast-check its seed. */
const SEEDS =
  /TEST_(SEED|FULL)|sampleSize|'fast-check'|(KAZOO|CURATOR)_TESTS|TABKEEPER_DIFFERENTIAL_/;

/** What Node cannot run by only stripping the types: Vite's own features, and imports of components, styles or JSON. */
const VITE =
  /import\.meta\.(env|glob[(<])|^(?!import type).*(from |import |import\()'[^']*(\.svelte|\.css|\.json|\?\w+)'[;)]/m;

/** Relative imports of code. A type import is erased, and so loads nothing. */
const IMPORTS = /^(?:import|export)(?! type )[^;']*'(\.[^']+)'|import\('(\.[^']+)'\)/gm;

interface Source {
  readonly text: string;
  readonly imports: readonly string[];
}

const sources = new Map<string, Source>();

function readSource(path: string): Source {
  const known = sources.get(path);
  if (known !== undefined) return known;
  const file = `${PROJECT}/${path}`;
  // Some tests have imports in the text of a program that they write.
  const text = /\.(ts|mjs)$/.test(path) && existsSync(file) ? readFileSync(file, 'utf8') : '';
  const imports = [...text.matchAll(IMPORTS)].map(([, to, lazy]) =>
    posix.join(path, '..', to ?? lazy ?? ''),
  );
  sources.set(path, { text, imports });
  return { text, imports };
}

/** Splits the test files in `folder` by whether they match, themselves or through a file that they import from `scope`. */
function splitTests(
  folder: string,
  pattern: RegExp,
  scope: string,
): Record<'matching' | 'others', string[]> {
  const tests = globSync(`${folder}/**/*.test.ts`, { cwd: PROJECT }).map((path) =>
    path.replaceAll('\\', '/'),
  );
  const importers = new Map<string, string[]>(tests.map((path) => [path, []]));
  // Both loops also visit what they add.
  for (const path of importers.keys()) {
    for (const imported of readSource(path).imports.filter((each) => each.startsWith(scope))) {
      if (!importers.has(imported)) importers.set(imported, []);
      importers.get(imported)?.push(path);
    }
  }
  const found = new Set(
    [...importers.keys()].filter((path) => pattern.test(readSource(path).text)),
  );
  for (const path of found) for (const importer of importers.get(path) ?? []) found.add(importer);
  return {
    matching: tests.filter((path) => found.has(path)),
    others: tests.filter((path) => !found.has(path)),
  };
}

/** The files that need a process of their own, because a module that they load could keep one of their mocks. */
export const findMockingTests = (folder: string): string[] =>
  splitTests(folder, MOCKS, folder).matching;

/** The files that need Vite's module runner for what they load. */
export const findViteTests = (folder: string): string[] => splitTests(folder, VITE, '').matching;

/** The files that would do the same in the release tests as in any other run. */
export const findUnseededTests = (folder: string): string[] =>
  splitTests(folder, SEEDS, folder).others;
