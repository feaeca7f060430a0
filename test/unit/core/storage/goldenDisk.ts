/** Data directories of Apache ZooKeeper 3.8.0, in test/golden/disk. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const captures = fileURLToPath(new URL('../../../golden/disk', import.meta.url));

export interface GoldenDirectory {
  readonly name: string;
  readonly path: string;
}

/** Every `version-2` folder, with its path below the captures. */
export const goldenDirectories = (): readonly GoldenDirectory[] =>
  readdirSync(captures, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('version-2'))
    .map((name) => name.replaceAll('\\', '/'))
    .sort()
    .map(selected);

export const selected = (name: string): GoldenDirectory => ({ name, path: join(captures, name) });

/** The names of the data files, without those of their decoded forms. */
export function filesOf({ path }: GoldenDirectory): ReadonlyMap<string, Uint8Array> {
  const names = readdirSync(path).filter((name) => !name.endsWith('.json'));
  return new Map(names.map((name) => [name, new Uint8Array(readFileSync(join(path, name)))]));
}

/** The decoded form of a file; null if there is none. The test knows its type. */
export function decodedOf({ path }: GoldenDirectory, name: string): unknown {
  const file = join(path, `${name}.json`);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as unknown) : null;
}
