/**
 * Writes the type declarations of the package's entry points and their imports. There are two copies, for ES
 * modules and for CommonJS, because TypeScript takes a declaration's module format from the nearest
 * package.json.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** TypeScript 7, by path: version 6, which ESLint needs, is much slower and also provides a `tsc`. */
const TYPESCRIPT = 'node_modules/@typescript/native/bin/tsc';
const MODULES = 'dist/types';
const COMMONJS = 'dist/commonjs/types';
const ENTRIES = [
  'client/recipes/recipes.d.ts',
  'platform/browser/client.d.ts',
  'platform/node/client.d.ts',
  'entries/testing.d.ts',
  'testing/playwright/fixtures.d.ts',
];
/** `'./tabs.ts'` after `from` or in `import(...)`. */
const RELATIVE_IMPORT = /((?:from |import\()'\.{1,2}\/[^']*)\.ts'/g;

/** Exits the process on failure. Type checking is left to `npm run check`. */
function emit(folder) {
  const project = 'scripts/config/tsconfig.types.json';
  const args = [TYPESCRIPT, '-p', project, '--noCheck', '--outDir', folder];
  const tsc = spawnSync(process.execPath, args, { stdio: 'inherit' });
  if (tsc.status !== 0) process.exit(tsc.status ?? 1);
}

/** Copies a declaration and everything it imports, rewriting `.ts` imports to `.js`. */
function publish(folder, file, to, done) {
  if (done.has(file)) return;
  done.add(file);
  const text = readFileSync(join(folder, file), 'utf8').replace(RELATIVE_IMPORT, "$1.js'");
  mkdirSync(dirname(join(to, file)), { recursive: true });
  writeFileSync(join(to, file), text);
  for (const [, path] of text.matchAll(/(?:from |import\()'(\.{1,2}\/[^']*)\.js'/g)) {
    publish(folder, join(dirname(file), `${path}.d.ts`), to, done);
  }
}

const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-types-'));
try {
  emit(folder);
  for (const to of [MODULES, COMMONJS]) {
    rmSync(to, { recursive: true, force: true });
    const done = new Set();
    for (const entry of ENTRIES) publish(folder, entry, to, done);
    console.log(`${to}: ${done.size} files`);
  }
  writeFileSync(join(COMMONJS, 'package.json'), '{ "type": "commonjs" }\n');
} finally {
  rmSync(folder, { recursive: true, force: true });
}
