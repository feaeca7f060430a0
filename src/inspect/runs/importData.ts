/** Imports the data of a real ensemble into the lab, as a run that starts with that data. Pure. */

import type { NamedBytes } from '../data/dataFiles.ts';
import type { FileEntry } from '../../core/ports/disk.ts';
import { sid as sidOf, type Zxid } from '../../core/wire/ids.ts';
import { createInitialRun } from './initialRun.ts';
import { formatRun } from './formatRun.ts';
import { MAX_DATA_BYTES, MAX_SERVERS_COUNT } from './runLimits.ts';
import {
  truncateDataDirectory,
  toFileEntries,
  listNeededFiles,
  MAX_ZXID,
} from './truncateDataDirectory.ts';
import { writeRunFile } from './runFile.ts';

/** One server's data directory. */
export interface ServerFiles {
  readonly sid: number;
  readonly files: readonly NamedBytes[];
}

export interface ImportedData {
  /** The run file, in chunks. */
  readonly pieces: readonly Uint8Array<ArrayBuffer>[];
  /** Servers that start with their data. */
  readonly sids: readonly number[];
  /** Servers whose data was unavailable. They start with empty disks. */
  readonly missing: readonly number[];
  /** The number of voters is a guess. */
  readonly isMembershipUnknown?: boolean;
  /** The logs were copied to their ends, whether or not those were committed. */
  readonly mayHaveUncommitted?: boolean;
}

/**
 * Imports the transactions up to `until`. Returns null if all of a server's snapshots are newer than `until`, in which
 * case the caller should choose a later zxid.
 * @throws Error with a user-facing message
 */
export function importData(
  servers: readonly ServerFiles[],
  participantCount: number,
  until: Zxid,
): ImportedData | null {
  if (participantCount > MAX_SERVERS_COUNT) {
    throw new Error(
      `This ensemble has ${participantCount} voting servers, and the lab has at most ${MAX_SERVERS_COUNT}.`,
    );
  }
  checkDataSize(
    servers.map(({ files }) => toFileEntries(files)),
    until,
  );
  const disks = new Map<ReturnType<typeof sidOf>, ReadonlyMap<string, Uint8Array>>();
  for (const { sid, files } of servers) {
    const cut = truncateDataDirectory(files, until);
    if (cut === null) return null;
    if (cut.length > 0) disks.set(sidOf(sid), new Map(cut.map(({ path, bytes }) => [path, bytes])));
  }
  if (disks.size === 0) throw new Error('These servers have no data yet. Write something first.');
  const run = createInitialRun({ participantCount }, disks);
  const sids = [...disks.keys()].map(Number);
  return {
    pieces: writeRunFile({ text: formatRun(run), disks }),
    sids,
    missing: Array.from({ length: participantCount }, (_, index) => index + 1).filter(
      (sid) => !sids.includes(sid),
    ),
  };
}

const MEBIBYTE = 1024 * 1024;

/**
 * Checks the total size of the files that would be imported, without reading them.
 * @throws Error with a user-facing message
 */
export function checkDataSize(
  directories: readonly (readonly FileEntry[])[],
  until = MAX_ZXID,
): void {
  const bytes = directories
    .flatMap((entries) => {
      const needed = listNeededFiles(entries, until);
      return entries.filter(({ name }) => needed?.includes(name));
    })
    .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (bytes <= MAX_DATA_BYTES) return;
  throw new Error(
    `The servers hold ${Math.ceil(bytes / MEBIBYTE).toLocaleString('en')} MiB, but the lab’s limit is ${MAX_DATA_BYTES / MEBIBYTE} MiB. Use the inspector, which can open more.`,
  );
}
