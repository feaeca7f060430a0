/** Finds the old histories of a data directory, what they hold, and which of them must be left alone. It changes nothing. */

import { existsSync, lstatSync, readdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import type { KeptFolder } from '../../core/ports/disk.ts';
import { isKeptFolderName } from '../../core/storage/dataDirectory.ts';
import { describeRemovable } from '../../core/storage/keptFolders.ts';
import { isLink } from './symbolicLinks.ts';

export const VERSION_FOLDER = 'version-2';

interface SurveyedFolder extends KeptFolder {
  /** The file systems on which removing it frees space. */
  readonly devices: ReadonlySet<number>;
}

/** A clean-up job may remove a file at any time. */
const entryAt = (path: string): Stats | undefined => lstatSync(path, { throwIfNoEntry: false });

export const isFolder = (path: string): boolean => entryAt(path)?.isDirectory() === true;

const isFolderOrLink = (path: string): boolean => isFolder(path) || isLink(path);

/** Where the old history `name` of this `version-2` folder is, or would be. */
export const locate = (folder: string, name: string): string =>
  isFolderOrLink(join(folder, name)) ? join(folder, name) : join(dirname(folder), name);

export const isLinkedHistory = (path: string): boolean =>
  isLink(path) || (isFolder(path) && isLink(join(path, VERSION_FOLDER)));

/** The files of the old history at `path`. None if it is behind a link. */
export function listFiles(path: string): readonly string[] {
  const folder = join(path, VERSION_FOLDER);
  return isFolder(path) && isFolder(folder) ? readdirSync(folder) : [];
}

const listPaths = (path: string): readonly string[] =>
  listFiles(path).map((file) => join(path, VERSION_FOLDER, file));

/** A log's padding takes no space. Some file systems count no blocks. */
const usedBytes = ({ size, blocks }: Stats): number =>
  blocks > 0 ? Math.min(size, blocks * 512) : size;

const identify = ({ dev, ino }: Stats): string => `${dev} ${ino}`;

/** `folders` are the server's distinct `version-2` folders. */
export function surveyKept(folders: readonly string[]): readonly SurveyedFolder[] {
  const parents = folders.flatMap((folder) => [folder, dirname(folder)]);
  const names = new Set(parents.flatMap((parent) => readdirSync(parent)).filter(isKeptFolderName));
  const histories = [...names]
    .map((name) => ({
      name,
      paths: folders.map((each) => locate(each, name)).filter(isFolderOrLink),
    }))
    .filter(({ paths }) => paths.length > 0);
  if (histories.length === 0) return [];
  const live = folders.flatMap((folder) => readdirSync(folder).map((file) => join(folder, file)));
  const liveFiles = new Set(live.flatMap((path) => entryAt(path) ?? []).map(identify));
  const linkTargets = [
    ...folders,
    ...live,
    ...histories.flatMap(({ paths }) => paths.flatMap(listPaths)),
  ]
    .filter((path) => isLink(path) && existsSync(path))
    .map((path) => realpathSync(path));
  const isLinked = (path: string): boolean =>
    isLinkedHistory(path) ||
    linkTargets.some((target) => target.startsWith(realpathSync(path) + sep));
  return histories.map(({ name, paths }) => {
    const files = paths.flatMap(listPaths).flatMap((path) => entryAt(path) ?? []);
    const freed = files.filter(
      (file) => file.isFile() && (file.nlink === 1 || !liveFiles.has(identify(file))),
    );
    return {
      name,
      paths,
      files: paths.flatMap(listFiles),
      sizeBytes: files.reduce((sum, file) => sum + usedBytes(file), 0),
      isLinked: paths.some(isLinked),
      devices: new Set(freed.map(({ dev }) => dev)),
    };
  });
}

export const deviceOf = (folder: string): number => statSync(folder).dev;

/** Advice for a full disk, as a sentence without its full stop. `directories` are `dataDir` and `dataLogDir`. */
export function adviseOnSpace(directories: readonly string[]): string {
  try {
    const existing = directories.map((each) => resolve(each, VERSION_FOLDER)).filter(existsSync);
    const folders = new Map(existing.map((folder) => [realpathSync(folder), folder]));
    return describeRemovable(
      surveyKept([...folders.values()]).filter(({ devices }) => devices.size > 0),
    );
  } catch (error) {
    return `${describeRemovable([])}. The old histories cannot be listed: ${errorMessage(error)}`;
  }
}
