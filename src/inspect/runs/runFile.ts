/**
 * The file format of a run with initial data: a zip with the run's text and one data directory per server, in Apache
 * ZooKeeper's layout. Pure.
 */

import { errorMessage } from '../../core/base/errors.ts';
import type { NamedBytes } from '../data/dataFiles.ts';
import { toApacheLayout } from '../data/directoryFiles.ts';
import { unzip, zip } from '../data/zipArchive.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { decodeUtf8, encodeUtf8 } from '../../core/wire/utf8.ts';
import type { Disks } from './run.ts';
import { MAX_DATA_BYTES, MAX_RUN_FILE_BYTES, MAX_SERVERS_COUNT } from './runLimits.ts';
import { truncateDataDirectory, MAX_ZXID } from './truncateDataDirectory.ts';

const TEXT_FILE = 'run.txt';
const DATA_FILE = /^server\.(\d+)\/version-2\/([^/]+)$/;
const MAX_FILES_COUNT = 1_000;

export interface RunFile {
  readonly text: string;
  readonly disks: Disks;
}

/** Returns the zip as a sequence of chunks. */
export function writeRunFile({ text, disks }: RunFile): readonly Uint8Array<ArrayBuffer>[] {
  const folders = [...disks].flatMap(([sid, files]) =>
    toApacheLayout(filesOf(files), Number(sid)).map(({ path, bytes }) => ({
      path: `server.${sid}/${path}`,
      bytes,
    })),
  );
  return zip([{ path: TEXT_FILE, bytes: encodeUtf8(text) }, ...folders]);
}

/** @throws Error with a user-facing message */
export function readRunFile(bytes: Uint8Array): RunFile {
  let text: string | null = null;
  const disks = new Map<ReturnType<typeof sidOf>, Map<string, Uint8Array>>();
  for (const file of unpacked(bytes)) {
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

function unpacked(bytes: Uint8Array): readonly NamedBytes[] {
  try {
    const limits = {
      entryCount: MAX_FILES_COUNT,
      entryBytes: MAX_DATA_BYTES,
      totalBytes: MAX_RUN_FILE_BYTES,
    };
    return [...unzip(bytes, limits)];
  } catch (cause) {
    const why = errorMessage(cause);
    throw new Error(`This file cannot be opened. ${why} Ask for a new copy.`, { cause });
  }
}

const filesOf = (files: ReadonlyMap<string, Uint8Array>): readonly NamedBytes[] =>
  [...files].map(([path, bytes]) => ({ path, bytes }));
