/** Reads the zip of a run with initial data. `runs/runFile.ts` has the format. */

import { errorMessage } from '../core/base/errors.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import { decodeUtf8 } from '../core/wire/utf8.ts';
import type { NamedBytes } from './data/dataFiles.ts';
import { filesOf, type RunFile, TEXT_FILE } from './runs/runFile.ts';
import { MAX_DATA_BYTES, MAX_RUN_FILE_BYTES, MAX_SERVERS_COUNT } from './runs/runLimits.ts';
import { truncateDataDirectory, MAX_ZXID } from './runs/truncateDataDirectory.ts';
import { unzip } from './unzip.ts';

const DATA_FILE = /^server\.(\d+)\/version-2\/([^/]+)$/;
const MAX_FILES_COUNT = 1_000;

/** @throws Error with a user-facing message */
export async function readRunFile(bytes: Uint8Array): Promise<RunFile> {
  let text: string | null = null;
  const disks = new Map<ReturnType<typeof sidOf>, Map<string, Uint8Array>>();
  for (const file of await unpacked(bytes)) {
    const [, sid, name] = DATA_FILE.exec(file.path) ?? [];
    if (file.path === TEXT_FILE) text = decodeUtf8(file.bytes);
    if (sid === undefined || name === undefined) continue;
    if (Number(sid) < 1 || Number(sid) > 2 * MAX_SERVERS_COUNT) continue;
    const disk = disks.get(sidOf(Number(sid))) ?? new Map<string, Uint8Array>();
    disks.set(sidOf(Number(sid)), disk.set(name, file.bytes));
  }
  if (text === null) {
    throw new Error(
      `This zip is not a lab run: it has no ${TEXT_FILE}. If it is a data directory, open it in the inspector, which can import it into the lab.`,
    );
  }
  for (const files of disks.values()) truncateDataDirectory(filesOf(files), MAX_ZXID);
  return { text, disks };
}

async function unpacked(bytes: Uint8Array): Promise<readonly NamedBytes[]> {
  try {
    const limits = {
      entryCount: MAX_FILES_COUNT,
      entryBytes: MAX_DATA_BYTES,
      totalBytes: MAX_RUN_FILE_BYTES,
    };
    return await unzip(bytes, limits);
  } catch (cause) {
    const why = errorMessage(cause);
    throw new Error(`This file cannot be opened. ${why} Ask for a new copy.`, { cause });
  }
}
