/**
 * The file format of a run with initial data: a zip with the run's text and one data directory per server, in Apache
 * ZooKeeper's layout. Pure.
 */

import type { NamedBytes } from '../data/dataFiles.ts';
import { toApacheLayout } from '../data/directoryFiles.ts';
import { zip } from '../data/zipArchive.ts';
import { encodeUtf8 } from '../../core/wire/utf8.ts';
import type { Disks } from './run.ts';

export const TEXT_FILE = 'run.txt';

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

export const filesOf = (files: ReadonlyMap<string, Uint8Array>): readonly NamedBytes[] =>
  [...files].map(([path, bytes]) => ({ path, bytes }));
