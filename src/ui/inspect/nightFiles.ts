/**
 * Finds out what somebody dropped: only a data directory, whose transactions are looked into, or also what a server wrote
 * for people, such as its log. Those tell what happened.
 */

import { listZip } from '../../inspect/data/zipArchive.ts';
import { looksLikeLog } from '../../inspect/logs/fileScan.ts';
import type { FoundFile } from '../util/droppedFiles.ts';

const ARCHIVE = /\.(zip|jar)$/i;
/** In a zip: names of logs, transaction logs excepted, and of saved answers to four-letter words. */
const WRITTEN_NAME =
  /(^|\/)(?!(log|snapshot)\.[0-9a-f]+(\.|$))[^/]*\.(log|out|mntr|stat|srvr|cons)\b[^/]*$/i;

export async function tellsOfANight(files: readonly FoundFile[]): Promise<boolean> {
  for (const found of files) if (await isWritten(found)) return true;
  return false;
}

/** Leaves out what was given before. Different servers' logs often have one name. */
export const withMore = (
  known: readonly FoundFile[],
  more: readonly FoundFile[],
): readonly FoundFile[] => [
  ...known,
  ...more.filter((each) => !known.some((other) => isSame(each, other))),
];

const isSame = (one: FoundFile, other: FoundFile): boolean =>
  one.path === other.path &&
  one.file.size === other.file.size &&
  one.file.lastModified === other.file.lastModified;

async function isWritten({ path, file }: FoundFile): Promise<boolean> {
  try {
    if (!ARCHIVE.test(path)) return await looksLikeLog({ path, content: file });
    return listZip(new Uint8Array(await file.arrayBuffer())).some((name) =>
      WRITTEN_NAME.test(name),
    );
  } catch {
    // The view that reads the file as a whole says what is wrong with it.
    return false;
  }
}
