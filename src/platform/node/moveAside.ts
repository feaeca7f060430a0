/**
 * Moves files from `<directory>/version-2` to `<directory>/replaced-<n>/version-2`, where no server reads or purges them.
 * That folder is a data directory again. Nothing is copied, so it needs no space.
 */

import { existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { renameFile } from './renameFile.ts';
import { syncFolder } from './syncFolder.ts';

const FOLDER_NAME = /^replaced-(\d{1,9})$/;

/** `directories` are `dataDir` and `dataLogDir`. Resolves with their `replaced-<n>` folders. */
export async function moveAside(
  directories: readonly string[],
  paths: readonly string[],
): Promise<readonly string[]> {
  const listings = await Promise.all(directories.map((directory) => readdir(directory)));
  const numbers = listings.flat().map((name) => Number(FOLDER_NAME.exec(name)?.[1] ?? 1));
  const last = numbers.reduce((one, other) => Math.max(one, other), 1);
  // A move that a crash interrupted continues in the last folder, which lacks the remaining files.
  const number = paths.some((path) => existsSync(targetOf(path, last))) ? last + 1 : last;
  for (const path of paths) {
    const target = targetOf(path, number);
    const folder = dirname(target);
    await mkdir(folder, { recursive: true });
    for (const parent of [dirname(folder), dirname(dirname(folder))]) await syncFolder(parent);
    await renameFile(path, target);
    for (const changed of [folder, dirname(path)]) await syncFolder(changed);
  }
  const folders = directories.map((directory) => join(directory, `replaced-${number}`));
  return [...new Set(folders)].filter((folder) => existsSync(folder));
}

function targetOf(path: string, number: number): string {
  const folder = dirname(path);
  return join(dirname(folder), `replaced-${number}`, basename(folder), basename(path));
}
