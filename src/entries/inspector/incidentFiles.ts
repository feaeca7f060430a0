/** Recognises files that belong to an incident, such as server logs, as opposed to a data directory alone. */

import { listZip } from '../../inspect/unzip.ts';
import { looksLikeLog } from '../../extras/diagnose/fileScan.ts';
import type { FoundFile } from '../../ui/base/util/droppedFiles.ts';

const ARCHIVE = /\.(zip|jar)$/i;
/** Matches text logs and saved output of four-letter words in a zip, but not transaction logs. */
const LOG_NAME =
  /(^|\/)(?!(log|snapshot)\.[0-9a-f]+(\.|$))[^/]*\.(log|out|mntr|stat|srvr|cons)\b[^/]*$/i;

export async function containsServerLogs(files: readonly FoundFile[]): Promise<boolean> {
  for (const found of files) if (await isServerLog(found)) return true;
  return false;
}

/** Skips files that were already added. The name is not enough, because servers often use the same one. */
export const mergeFiles = (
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

async function isServerLog({ path, file }: FoundFile): Promise<boolean> {
  try {
    if (!ARCHIVE.test(path)) return await looksLikeLog({ path, content: file });
    return (await listZip(file)).some((name) => LOG_NAME.test(name));
  } catch {
    // The view that reads the whole file reports the error.
    return false;
  }
}
