/** The build of the last release, for the tests of an upgrade. `recordRelease.mjs` recorded it. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

const BUILD = new URL('../../package/released/7500b523/build.json.br', import.meta.url);

export interface Release {
  readonly appFolder: string;
  /** The file of the `tabkeeper` command. */
  readonly program: string;
  /** An empty folder, which is removed with the release. */
  readonly scratch: string;
  remove(): void;
}

export function unpackLastRelease(): Release {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-release-'));
  const files: [string, string][] = JSON.parse(
    brotliDecompressSync(readFileSync(BUILD)).toString(),
  );
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'), 'junction');
  return {
    appFolder: join(folder, 'dist', 'app'),
    program: join(folder, 'dist', 'node', 'tabkeeper.js'),
    scratch: mkdtempSync(join(folder, 'scratch-')),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
