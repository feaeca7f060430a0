/** The bytes captured from Apache ZooKeeper, in test/golden. The largest captures are compressed. */

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

type Family = 'client' | 'quorum' | 'election' | 'disk';

export interface GoldenFile {
  readonly name: string;
  // The captures are JSON whose shape each test states for itself.
  readonly content: unknown;
}

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const golden = join(root, 'test/golden');

/** A selection with every record in it comes first, where the family has one; then the captured files. */
export function goldenFiles(family: Family): GoldenFile[] {
  const selection = join(golden, `${family}.json`);
  const files = [...(existsSync(selection) ? [selection] : []), ...jsonFiles(join(golden, family))];
  return files.map(load);
}

function load(file: string): GoldenFile {
  const bytes = readFileSync(file);
  return {
    name: relative(golden, file).replaceAll('\\', '/'),
    content: JSON.parse(String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes)) as unknown,
  };
}

function jsonFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.json(\.gz)?$/.test(name))
    .sort()
    .map((name) => join(folder, name));
}

export const fromHex = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'));
export const toHex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Values as the captures' JSON has them, with every number as a string: longs and ints need no telling apart. */
export function plain(value: unknown): unknown {
  if (typeof value === 'bigint' || typeof value === 'number') return String(value);
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map(plain);
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .map(([key, field]) => [key, plain(field)]),
  );
}
