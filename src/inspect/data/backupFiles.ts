/** Chooses what a download of a data directory contains, so that Restore accepts it. */

import type { FileEntry } from '../../core/ports/disk.ts';
import { logName, logsFrom, readDirectory } from '../../core/storage/dataDirectory.ts';
import { LOG_HEADER_BYTES, logHeader, TxnLogParser } from '../../core/storage/txnLogFormat.ts';
import { type Zxid, zxid as asZxid } from '../../core/wire/ids.ts';
import type { NamedBytes } from './dataFiles.ts';

/** The largest unpacked directory that Restore accepts. It needs about twice this memory. */
export const MAX_RESTORE_BYTES = 512 * 1024 * 1024;
/** The zip adds the file `myid`. */
const MYID_BYTES = 4;

/** `newest` and `tooLarge` have only the newest snapshot and the transactions after it, and `snapshot` has no log. */
export type BackupContents = 'everything' | 'newest' | 'tooLarge' | 'snapshot';

type Progress = (doneBytes: number, totalBytes: number) => void;

interface Directory {
  list(): Promise<{ readonly files: readonly FileEntry[] }>;
  read(progress: Progress, isWanted?: (name: string) => boolean): Promise<readonly NamedBytes[]>;
}

interface Backup {
  readonly files: readonly NamedBytes[];
  readonly contents: BackupContents;
}

const sumOf = (files: readonly NamedBytes[]): number =>
  files.reduce((sum, { bytes }) => sum + bytes.length, MYID_BYTES);

/** Reads the newest snapshot and the epochs. Tabkeeper's snapshots are exact, so they need no log. */
export async function readSnapshotBackup(
  directory: Directory,
  maxBytes: number,
  progress: Progress,
): Promise<Backup> {
  const { snapshots } = readDirectory((await directory.list()).files);
  const files = await directory.read(
    progress,
    (name) => name === snapshots[0]?.name || !/^(?:log|snapshot)\./.test(name),
  );
  return { files, contents: sumOf(files) <= maxBytes ? 'snapshot' : 'tooLarge' };
}

export async function readBackup(
  directory: Directory,
  maxBytes: number,
  progress: Progress,
): Promise<Backup> {
  const { files: entries } = await directory.list();
  const { logs, snapshots } = readDirectory(entries);
  const [snapshot] = snapshots;
  // The server keeps writing, so only the files that were read tell whether they fit.
  const fits = (files: readonly NamedBytes[]): boolean => sumOf(files) <= maxBytes;
  if (
    snapshot === undefined ||
    entries.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) < maxBytes
  ) {
    const files = await directory.read(progress);
    if (fits(files)) return { files, contents: 'everything' };
    if (snapshot === undefined) return { files, contents: 'tooLarge' };
  }
  const needed = [snapshot, ...logsFrom(logs, snapshot.zxid)];
  const older = [...snapshots, ...logs].filter((file) => !needed.includes(file));
  const read = await directory.read(progress, (name) => !older.some((file) => file.name === name));
  const open = logs.findLast(({ zxid }) => zxid <= snapshot.zxid);
  const files = read.flatMap((file) =>
    file.path === open?.name ? cutLog(file, snapshot.zxid) : file,
  );
  return { files, contents: fits(files) ? 'newest' : 'tooLarge' };
}

/**
 * Adds an empty log to a backup that has none. Restore can then tell it from a `dataDir` whose `dataLogDir` was forgotten.
 * Both Tabkeeper and ZooKeeper start on it.
 */
export function withLog(files: readonly NamedBytes[]): readonly NamedBytes[] {
  const { logs, snapshots } = readDirectory(
    files.map(({ path }) => ({ name: path, sizeBytes: 0 })),
  );
  const last = snapshots[0]?.zxid ?? 0n;
  if (logs.length > 0 || last === 0n) return files;
  return [...files, { path: logName(asZxid(last + 1n)), bytes: logHeader() }];
}

/** The log that was open when a snapshot was taken can be much larger than the tree. It is named after its first transaction. */
function cutLog(log: NamedBytes, after: Zxid): readonly NamedBytes[] {
  const parser = new TxnLogParser();
  parser.push(log.bytes);
  parser.end();
  for (let item = parser.next(); item.kind !== 'end'; item = parser.next()) {
    // Only the whole file can show what a damaged log has lost.
    if (item.kind !== 'record') return [log];
    if (item.record.zxid <= after) continue;
    const bytes = log.bytes.slice(item.record.offset - LOG_HEADER_BYTES);
    bytes.set(logHeader());
    return [{ path: logName(item.record.zxid), bytes }];
  }
  return [];
}
