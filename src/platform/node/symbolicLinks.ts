/** Symbolic links in a data directory, as an operator leaves them after moving files to another disk. */

import { lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { logsFrom, readDirectory } from '../../core/storage/dataDirectory.ts';
import { errorCodeOf } from './errorCode.ts';

const SERVER_FILE = /^(?:(?:log|snapshot)\.[\da-f]+(?:\.gz|\.snappy)?|(?:accepted|current)Epoch)$/i;

export class DanglingLinkError extends Error {}

export const isLink = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

/**
 * Returns a warning for each dangling link that a load does not need. If the newest snapshot then proves unreadable,
 * the load fails on the link.
 *
 * @throws DanglingLinkError if any other log, snapshot or epoch file leads nowhere. The server would run without its contents.
 */
export function checkLinks(folders: readonly string[]): readonly string[] {
  const paths = folders.flatMap((folder) =>
    readdirSync(folder).flatMap((name) => (SERVER_FILE.test(name) ? [join(folder, name)] : [])),
  );
  const obsolete = findObsolete(paths.map((path) => basename(path)));
  return paths.filter(isLink).flatMap((path) => {
    const target = inspectTarget(path);
    if (target === 'file') return [];
    const problem = `${path} is a symbolic link to ${readlinkSync(path)}, where there is no file`;
    if (target === 'missing' && obsolete.has(basename(path)))
      return [`${problem}. A newer snapshot covers it, so you can remove the link`];
    throw new DanglingLinkError(
      `${problem}. Mount or restore that file, and start the server again`,
    );
  });
}

/** The names of the logs and snapshots that the newest snapshot makes unnecessary. */
function findObsolete(names: readonly string[]): ReadonlySet<string> {
  const { logs, snapshots } = readDirectory(names.map((name) => ({ name, sizeBytes: 0 })));
  const [newest] = snapshots;
  if (newest === undefined) return new Set();
  const needed = logsFrom(logs, newest.zxid);
  const obsolete = [
    ...snapshots.filter(({ zxid }) => zxid < newest.zxid),
    ...logs.filter((log) => !needed.includes(log)),
  ];
  return new Set(obsolete.map(({ name }) => name));
}

function inspectTarget(path: string): 'file' | 'missing' | 'unusable' {
  try {
    return statSync(path).isFile() ? 'file' : 'unusable';
  } catch (error) {
    return errorCodeOf(error) === 'ENOENT' ? 'missing' : 'unusable';
  }
}
