/** Symbolic links in a data directory, as an operator leaves them after moving files to another disk. */

import { existsSync, lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';

const SERVER_FILE = /^(?:(?:log|snapshot)\.[\da-f]+(?:\.gz|\.snappy)?|(?:accepted|current)Epoch)$/i;

export class DanglingLinkError extends Error {}

export const isLink = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

/** @throws DanglingLinkError if a log, snapshot or epoch file leads nowhere. The server would run without its contents. */
export function checkLinks(folder: string): void {
  for (const name of readdirSync(folder).filter((each) => SERVER_FILE.test(each))) {
    const path = join(folder, name);
    if (!isLink(path) || (existsSync(path) && statSync(path).isFile())) continue;
    throw new DanglingLinkError(
      `${path} is a symbolic link to ${readlinkSync(path)}, where there is no file. Mount or restore that file, and start the server again`,
    );
  }
}
