/**
 * Reads text files and detects their encoding. A byte order mark selects UTF-8 or UTF-16. Without one, a file is read
 * as UTF-8 if it is valid, and otherwise as Latin-1, which ZooKeeper assumes for every file.
 */

import { readFileSync } from 'node:fs';
import { ConfigError } from '../../core/config/configError.ts';

/** Byte order marks and their encodings. */
const MARKS: readonly (readonly [mark: readonly number[], encoding: string])[] = [
  [[0xef, 0xbb, 0xbf], 'utf-8'],
  [[0xff, 0xfe], 'utf-16le'],
  [[0xfe, 0xff], 'utf-16be'],
];

/** Throws the system's error if the file cannot be read, and a `ConfigError` if it is not text. */
export const readTextFile = (file: string): string => decodeTextFile(file, readFileSync(file));

/** Throws a `ConfigError` if the bytes are not text. */
export function decodeTextFile(file: string, bytes: Buffer): string {
  const text = decode(bytes);
  if (text.includes('\0')) {
    throw new ConfigError(null, `${file} is not plain text: save it again as UTF-8`);
  }
  return text;
}

function decode(bytes: Buffer): string {
  const marked = MARKS.find(([mark]) => mark.every((byte, at) => bytes[at] === byte));
  if (marked !== undefined) return new TextDecoder(marked[1]).decode(bytes);
  const text = bytes.toString('utf8');
  return Buffer.from(text).equals(bytes) ? text : bytes.toString('latin1');
}

/** Returns null if the file does not exist. */
export function readTextFileIfExists(file: string): string | null {
  try {
    return readTextFile(file);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null;
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw error;
  }
}
