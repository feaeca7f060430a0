/** Copies the data directories of running servers for the lab, without cutting off an acknowledged write that they had saved when the copy began. */

import type { FileEntry } from '../../core/ports/disk.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import type { NamedBytes } from '../data/dataFiles.ts';
import { checkDataSize, type ImportedData, importData, type ServerFiles } from './importData.ts';
import { listNeededFiles, majorityZxid, MAX_ZXID } from './truncateDataDirectory.ts';

export interface RunningDirectory {
  readonly sid: number;
  list(): Promise<readonly FileEntry[]>;
  read(names: readonly string[]): Promise<readonly NamedBytes[]>;
}

/**
 * `reported` is the last zxid that the servers have reported as committed. Reports lag behind the replies to clients, so
 * the disks are asked too. Returns null if a server no longer has the files for the chosen zxid.
 * @throws Error with a message for the user if the data is too large
 */
export async function copyRunningServers(
  directories: readonly RunningDirectory[],
  participantCount: number,
  reported: Zxid,
): Promise<ImportedData | null> {
  const newest = await readUntil(directories, MAX_ZXID);
  if (newest === null) return null;
  const stored = majorityZxid(
    newest.map(({ files }) => files),
    participantCount,
  );
  const until = stored > reported ? stored : reported;
  const servers = await readUntil(directories, until);
  return servers === null ? null : importData(servers, participantCount, until);
}

async function readUntil(
  directories: readonly RunningDirectory[],
  until: Zxid,
): Promise<readonly ServerFiles[] | null> {
  const listed = await Promise.all(
    directories.map(async (directory) => ({ directory, entries: await directory.list() })),
  );
  checkDataSize(
    listed.map(({ entries }) => entries),
    until,
  );
  const servers: ServerFiles[] = [];
  for (const { directory, entries } of listed) {
    const names = listNeededFiles(entries, until);
    if (names === null) return null;
    servers.push({ sid: directory.sid, files: await directory.read(names) });
  }
  return servers;
}
