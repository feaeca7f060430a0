/** The build of the last release, for the tests of an upgrade. `recordRelease.mjs` recorded it. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

const BUILD = new URL('../../package/released/3.1.0/build.json.br', import.meta.url);

export interface Release {
  readonly appFolder: string;
  /** The file of the `tabkeeper` command. */
  readonly program: string;
  /** An empty folder, which is removed with the release. */
  readonly scratch: string;
  remove(): void;
}

/** Finds the name of the constant `PROTOCOL`, which is minified in the page's code. */
const ENVELOPE = /\.\.\.\w+,\s*protocol: ?([\w$]+)\s*\}/;

/** Gives the code a protocol number that no release has. */
function changeProtocol(code: string): string {
  const name = ENVELOPE.exec(code)?.[1];
  if (name === undefined) return code;
  const definition = new RegExp(`(?<=[ ,]${name.replaceAll('$', '\\$')} ?= ?)\\d+(?=[,;])`);
  if (!definition.test(code)) throw new Error(`The recorded build does not define ${name}.`);
  return code.replace(definition, '0');
}

/** With `hasOtherProtocol`, its members cannot talk to those of this build, even if the real release can. */
export function unpackLastRelease({ hasOtherProtocol = false } = {}): Release {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-release-'));
  const files: [string, string][] = JSON.parse(
    brotliDecompressSync(readFileSync(BUILD)).toString(),
  );
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), hasOtherProtocol ? changeProtocol(text) : text);
  }
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'), 'junction');
  return {
    appFolder: join(folder, 'dist', 'app'),
    program: join(folder, 'dist', 'node', 'tabkeeper.js'),
    scratch: mkdtempSync(join(folder, 'scratch-')),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
