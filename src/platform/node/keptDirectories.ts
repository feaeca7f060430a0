/**
 * Old histories on files. Each is `<directory>/<name>/version-2` in `dataDir` and `dataLogDir`, so that it is a data
 * directory again. Nothing can be renamed or linked out of a mount point, so if `version-2` is one, `<name>` is inside it.
 */

import { existsSync } from 'node:fs';
import {
  link,
  mkdir,
  open,
  readdir,
  readlink,
  realpath,
  rm,
  rmdir,
  symlink,
} from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { KeptChange, KeptFolder, NeededSpace } from '../../core/ports/disk.ts';
import { errorCodeOf } from './errorCode.ts';
import { hasRoom } from './freeSpace.ts';
import {
  deviceOf,
  isFolder,
  isLinkedHistory,
  listFiles,
  locate,
  surveyKept,
  VERSION_FOLDER,
} from './keptSurvey.ts';
import { renameFile } from './renameFile.ts';
import { isLink } from './symbolicLinks.ts';
import { syncFolder } from './syncFolder.ts';

const COPY_BYTES = 1024 * 1024;

export class KeptDirectories {
  readonly #dataFolder: string;
  readonly #logFolder: string;
  readonly #folders: readonly string[];

  /** Both are `version-2` folders that exist. If they are one folder, they have the same path. */
  constructor(dataFolder: string, logFolder: string) {
    this.#dataFolder = resolve(dataFolder);
    this.#logFolder = resolve(logFolder);
    this.#folders = [...new Set([this.#dataFolder, this.#logFolder])];
  }

  async list(): Promise<readonly KeptFolder[]> {
    return surveyKept(this.#folders);
  }

  async change(change: KeptChange): Promise<void> {
    const linked = this.#folders.map((each) => locate(each, change.folder)).find(isLinkedHistory);
    if (linked !== undefined) throw new Error(`${linked} is behind a symbolic link`);
    if (change.kind === 'remove') return this.#remove(change.folder);
    if (change.kind === 'create') {
      for (const folder of this.#folders) await create(folder, change.folder);
      return;
    }
    const folder = change.name.startsWith('log.') ? this.#logFolder : this.#dataFolder;
    const from = join(folder, change.name);
    const to = join(locate(folder, change.folder), VERSION_FOLDER, change.name);
    if (change.kind === 'copy') await copyStart(from, to, change.sizeBytes);
    else if (isLink(from)) await keepLink(from, to, change.kind);
    else if (change.kind === 'link') await link(from, to);
    else await renameFile(from, to);
    await syncFolder(dirname(to));
    if (change.kind === 'move') await syncFolder(folder);
  }

  async listInTheWay({ snapshotBytes, logBytes }: NeededSpace): Promise<readonly string[]> {
    const full: number[] = [];
    for (const folder of this.#folders) {
      const device = deviceOf(folder);
      const sizeBytes =
        (device === deviceOf(this.#dataFolder) ? snapshotBytes : 0) +
        (device === deviceOf(this.#logFolder) ? logBytes : 0);
      if (!(await hasRoom(folder, sizeBytes))) full.push(device);
    }
    if (full.length === 0) return [];
    return surveyKept(this.#folders)
      .filter(({ devices }) => full.some((device) => devices.has(device)))
      .map(({ name }) => name);
  }

  /** Snapshots go first, so that what a crash leaves cannot open at an earlier zxid. */
  async #remove(name: string): Promise<void> {
    for (const path of this.#folders.map((folder) => locate(folder, name)).filter(isFolder)) {
      for (const file of listFiles(path)) {
        if (file.startsWith('snapshot.')) await rm(join(path, VERSION_FOLDER, file));
      }
      await rm(path, { recursive: true });
      await syncFolder(dirname(path));
    }
  }
}

/** The new link is absolute, because a relative one would lead elsewhere from its new folder. */
async function keepLink(from: string, to: string, kind: 'move' | 'link'): Promise<void> {
  // An obsolete file's link may dangle.
  const target = existsSync(from)
    ? await realpath(from)
    : resolve(await realpath(dirname(from)), await readlink(from));
  // A crash may have left it.
  if (isLink(to)) await rm(to);
  await symlink(target, to);
  if (kind === 'link') return;
  await syncFolder(dirname(to));
  await rm(from);
}

/** Makes the folder inside `version-2` and renames it out. Only that reveals a bind mount, whose device is the same. */
async function create(folder: string, name: string): Promise<void> {
  const [inside, beside] = [join(folder, name), join(dirname(folder), name)];
  if (isFolder(join(beside, VERSION_FOLDER))) {
    if (listFiles(beside).length > 0) return;
    // It may be out of reach: version 1.2.0 made it also beside a mount point.
    await rmdir(join(beside, VERSION_FOLDER));
    if ((await readdir(beside)).length === 0) await rmdir(beside);
  }
  await mkdir(join(inside, VERSION_FOLDER), { recursive: true });
  await syncFolder(inside);
  try {
    if (!existsSync(beside)) await renameFile(inside, beside);
  } catch (error) {
    if (errorCodeOf(error) !== 'EXDEV') throw error;
  }
  for (const changed of [dirname(folder), folder]) await syncFolder(changed);
}

export async function copyStart(from: string, to: string, sizeBytes: number): Promise<void> {
  const source = await open(from, 'r');
  try {
    const target = await open(to, 'wx');
    try {
      const buffer = new Uint8Array(Math.min(COPY_BYTES, sizeBytes));
      for (let offset = 0; offset < sizeBytes;) {
        const length = Math.min(buffer.length, sizeBytes - offset);
        const { bytesRead } = await source.read(buffer, 0, length, offset);
        if (bytesRead === 0) throw new Error(`${from} ends before byte ${sizeBytes}`);
        offset += (await target.write(buffer, 0, bytesRead, offset)).bytesWritten;
      }
      await target.sync();
    } finally {
      await target.close();
    }
  } finally {
    await source.close();
  }
}
