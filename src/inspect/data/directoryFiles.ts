/**
 * Selects the files a server needs to start, arranges them in Apache ZooKeeper's directory layout,
 * and strips preallocated space from logs.
 */

import { readDirectory } from '../../core/storage/dataDirectory.ts';
import { LOG_HEADER_BYTES } from '../../core/storage/txnLogFormat.ts';
import { encodeUtf8 } from '../../core/wire/utf8.ts';
import type { FileSet, NamedBytes } from './dataFiles.ts';

export const EPOCH_NAMES: readonly string[] = ['acceptedEpoch', 'currentEpoch', 'currentEpoch.tmp'];

/**
 * Arranges the files like Apache ZooKeeper's `dataDir`: `myid` at the top, the rest in `version-2`.
 * Omits files that ZooKeeper does not use.
 */
export function toApacheLayout(files: readonly NamedBytes[], sid: number): readonly NamedBytes[] {
  const { logs, snapshots } = readDirectory(
    files.map(({ path: name, bytes }) => ({ name, sizeBytes: bytes.length })),
  );
  const names = [...EPOCH_NAMES, ...snapshots.map(nameOf), ...logs.map(nameOf)];
  return [
    { path: 'myid', bytes: encodeUtf8(`${sid}\n`) },
    ...names.flatMap((name) =>
      files
        .filter(({ path }) => path === name)
        .map(({ bytes }) => ({ path: `version-2/${name}`, bytes })),
    ),
  ];
}

/** The files a server reads at startup, with preallocated space stripped from the logs. */
export function selectStartupFiles(set: FileSet): readonly NamedBytes[] {
  return [
    ...set.epochs
      .filter(({ name }) => EPOCH_NAMES.includes(name))
      .map(({ name, text }) => ({ path: name, bytes: encodeUtf8(text) })),
    ...set.snapshots.map(({ name, bytes }) => ({ path: name, bytes })),
    ...set.logs.map(({ name, bytes }) => ({ path: name, bytes: withoutPadding(bytes) })),
  ];
}

const LOG_PATH = /(?:^|\/)log\.[0-9a-f]{1,16}$/i;

/** The header is never stripped, although it can end in zeros. */
export const SMALLEST_LOG_BYTES = LOG_HEADER_BYTES;

/** Whether `path` is a transaction log. Only logs may have their trailing zeros stripped. */
export const isLog = (path: string): boolean => LOG_PATH.test(path);

/** Strips trailing zeros. This is safe because a complete record ends with 'B'. */
export function withoutPadding(log: Uint8Array): Uint8Array {
  const end = Math.max(lengthWithoutZeros(log), Math.min(log.length, SMALLEST_LOG_BYTES));
  return end === log.length ? log : log.slice(0, end);
}

/**
 * Returns the length without trailing zeros. Compares aligned words for speed, since there can be
 * gigabytes of zeros.
 */
export function lengthWithoutZeros(bytes: Uint8Array): number {
  const wordBytes = Uint32Array.BYTES_PER_ELEMENT;
  let end = bytes.length;
  while (end > 0 && (bytes.byteOffset + end) % wordBytes !== 0) {
    if (bytes[end - 1] !== 0) return end;
    end -= 1;
  }
  const wordCount = Math.floor(end / wordBytes);
  const words = new Uint32Array(
    bytes.buffer,
    bytes.byteOffset + end - wordCount * wordBytes,
    wordCount,
  );
  let left = wordCount;
  while (left > 0 && words[left - 1] === 0) left -= 1;
  end -= (wordCount - left) * wordBytes;
  while (end > 0 && bytes[end - 1] === 0) end -= 1;
  return end;
}

const nameOf = ({ name }: { readonly name: string }): string => name;

/** Maximum total size of a directory's files in memory. It leaves room in a tab for the indexes built from them. */
export const MAX_HELD_BYTES = 2 * 1024 * 1024 * 1024;
