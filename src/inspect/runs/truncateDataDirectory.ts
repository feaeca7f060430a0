/**
 * Truncates copies of data directories to a common zxid. The directories are copied one at a time while the servers
 * run, so the first copy can lack transactions that were committed later. Those transactions are removed from all
 * copies. Pure.
 */

import type { NamedBytes } from '../data/dataFiles.ts';
import { EPOCH_NAMES } from '../data/directoryFiles.ts';
import { inspectSnapshot } from '../data/snapshotInspection.ts';
import type { FileEntry } from '../../core/ports/disk.ts';
import { logsFrom, readDirectory } from '../../core/storage/dataDirectory.ts';
import { TxnLogParser } from '../../core/storage/txnLogFormat.ts';
import { type Zxid, zxid as asZxid } from '../../core/wire/ids.ts';

/** The largest zxid. Pass it as `until` to keep every transaction. */
export const MAX_ZXID = asZxid(2n ** 63n - 1n);

export const toFileEntries = (files: readonly NamedBytes[]): readonly FileEntry[] =>
  files.map(({ path: name, bytes }) => ({ name, sizeBytes: bytes.length }));

/**
 * Lists the files that a server needs to restore its state at `until`: the epoch files, the newest snapshot at or
 * before that zxid, and the logs that follow it. Returns null if every snapshot is newer than `until`.
 */
export function listNeededFiles(
  entries: readonly FileEntry[],
  until: Zxid,
): readonly string[] | null {
  const { logs, snapshots } = readDirectory(entries);
  const snapshot = snapshots.find(({ zxid }) => zxid <= until);
  if (snapshot === undefined && snapshots.length > 0) return null;
  const data = logsFrom(logs, snapshot?.zxid ?? asZxid(0n)).filter(({ zxid }) => zxid <= until);
  const epochs = entries.filter(({ name }) => EPOCH_NAMES.includes(name));
  return [...epochs, ...(snapshot === undefined ? [] : [snapshot]), ...data].map(
    ({ name }) => name,
  );
}

/**
 * Returns the {@link listNeededFiles} with the transactions after `until` removed, or null if every snapshot is newer than
 * `until`.
 * @throws Error with a user-facing message if a file is damaged
 */
export function truncateDataDirectory(
  files: readonly NamedBytes[],
  until: Zxid,
): readonly NamedBytes[] | null {
  const entries = toFileEntries(files);
  const needed = listNeededFiles(entries, until);
  if (needed === null) return null;
  const { logs, snapshots } = readDirectory(entries);
  return files.flatMap((file) => {
    if (!needed.includes(file.path)) return [];
    const snapshot = snapshots.find(({ name }) => name === file.path);
    if (snapshot !== undefined) {
      const found = inspectSnapshot({ ...snapshot, bytes: file.bytes });
      if (found.kind === 'damaged') throw damaged(file, found);
      return [file];
    }
    if (!logs.some(({ name }) => name === file.path)) return [file];
    const { endOffset } = endOfLog(file, until);
    return endOffset === 0 ? [] : [{ ...file, bytes: file.bytes.slice(0, endOffset) }];
  });
}

/**
 * Returns the last zxid in a directory, or 0 if the directory has no data.
 * @throws Error with a user-facing message if a file is damaged
 */
export function lastZxid(files: readonly NamedBytes[]): Zxid {
  const { logs, snapshots } = readDirectory(toFileEntries(files));
  const log = files.find(({ path }) => path === logs.at(-1)?.name);
  const logged = log === undefined ? asZxid(0n) : endOfLog(log, MAX_ZXID).zxid;
  const snapped = snapshots[0]?.zxid ?? asZxid(0n);
  return logged > snapped ? logged : snapped;
}

/**
 * Returns the highest zxid that a majority of the voters may have logged. Later transactions exist only in the directories
 * that were copied last. A voter whose directory is missing or empty may have acknowledged any of them.
 */
export function majorityZxid(
  directories: readonly (readonly NamedBytes[])[],
  voterCount: number,
): Zxid {
  const ends = directories
    .map(lastZxid)
    .filter((end) => end > 0n)
    .sort((a, b) => (a > b ? -1 : a < b ? 1 : 0));
  const unknownCount = Math.max(0, voterCount - ends.length);
  return ends[Math.max(0, Math.floor(voterCount / 2) - unknownCount)] ?? asZxid(0n);
}

/**
 * Returns the zxid and end offset of the last record at or before `until`, or zeros if there is none. An incomplete
 * final record is ignored.
 */
function endOfLog(
  file: NamedBytes,
  until: Zxid,
): { readonly zxid: Zxid; readonly endOffset: number } {
  const parser = new TxnLogParser();
  parser.push(file.bytes);
  parser.end();
  let end = { zxid: asZxid(0n), endOffset: 0 };
  for (let item = parser.next(); item.kind !== 'end'; item = parser.next()) {
    if (item.kind === 'corrupt') throw damaged(file, item);
    if (item.kind !== 'record' || item.record.zxid > until) break;
    end = item.record;
  }
  return end;
}

const damaged = (
  { path }: NamedBytes,
  { offset, reason }: { readonly offset: number; readonly reason: string },
): Error =>
  new Error(
    `${path} is damaged at byte ${offset}: ${reason}. Take another copy of the directory, or look at this one in the inspector.`,
  );
