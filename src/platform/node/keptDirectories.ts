/**
 * Old histories on files. Each is `<directory>/<name>/version-2` in `dataDir` and `dataLogDir`, so that it is a data
 * directory again. Nothing can be renamed or linked out of a mount point, so if `version-2` is one, `<name>` is inside it.
 */

import { existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { link, mkdir, open, readdir, rm, rmdir, stat, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { KeptChange, KeptFolder } from '../../core/ports/disk.ts';
import { isKeptFolderName } from '../../core/storage/dataDirectory.ts';
import { errorCodeOf } from './errorCode.ts';
import { renameFile } from './renameFile.ts';
import { syncFolder } from './syncFolder.ts';

const VERSION_FOLDER = 'version-2';
const COPY_BYTES = 1024 * 1024;
/** With less space than this for its logs, a disk counts as full. */
const MIN_FREE_BYTES = 1024 * 1024;
const PROBE_FILE = 'freeSpace.tmp';

export class KeptDirectories {
  readonly #dataFolder: string;
  readonly #logFolder: string;
  readonly #folders: readonly string[];

  /** Both are `version-2` folders that exist. */
  constructor(dataFolder: string, logFolder: string) {
    this.#dataFolder = resolve(dataFolder);
    const isShared = realpathSync(dataFolder) === realpathSync(logFolder);
    this.#logFolder = isShared ? this.#dataFolder : resolve(logFolder);
    this.#folders = [...new Set([this.#dataFolder, this.#logFolder])];
  }

  async list(): Promise<readonly KeptFolder[]> {
    const parents = this.#folders.flatMap((folder) => [folder, dirname(folder)]);
    const names = parents.flatMap((parent) => readdirSync(parent)).filter(isKeptFolderName);
    const folders = await Promise.all([...new Set(names)].map((name) => this.#describe(name)));
    return folders.filter(({ paths }) => paths.length > 0);
  }

  async change(change: KeptChange): Promise<void> {
    if (change.kind === 'remove') return this.#remove(change.folder);
    if (change.kind === 'create') {
      for (const folder of this.#folders) await create(folder, change.folder);
      return;
    }
    const folder = change.name.startsWith('log.') ? this.#logFolder : this.#dataFolder;
    const from = join(folder, change.name);
    const to = join(locate(folder, change.folder), VERSION_FOLDER, change.name);
    if (change.kind === 'copy') await copyStart(from, to, change.sizeBytes);
    else if (change.kind === 'link') await link(from, to);
    else await renameFile(from, to);
    await syncFolder(dirname(to));
    if (change.kind === 'move') await syncFolder(folder);
  }

  async hasRoom(snapshotBytes: number): Promise<boolean> {
    const { bavail, bsize } = await statfs(this.#dataFolder);
    if (bavail * bsize < snapshotBytes + MIN_FREE_BYTES) return false;
    for (const folder of this.#folders) if (!(await acceptsWrites(folder))) return false;
    return true;
  }

  #pathsOf(name: string): readonly string[] {
    return this.#folders.map((folder) => locate(folder, name)).filter(isFolder);
  }

  async #describe(name: string): Promise<KeptFolder> {
    const paths = this.#pathsOf(name);
    const files: string[] = [];
    let [sizeBytes, modifiedMs] = [0, 0];
    for (const path of paths) {
      modifiedMs = Math.max(modifiedMs, (await stat(path)).mtimeMs);
      for (const file of await listFiles(path)) {
        const { size, blocks } = await stat(join(path, VERSION_FOLDER, file));
        // A log's padding takes no space. Some file systems count no blocks.
        sizeBytes += blocks > 0 ? Math.min(size, blocks * 512) : size;
        files.push(file);
      }
    }
    return { name, paths, files, sizeBytes, modifiedMs };
  }

  /** Snapshots go first, so that what a crash leaves cannot open at an earlier zxid. */
  async #remove(name: string): Promise<void> {
    for (const path of this.#pathsOf(name)) {
      for (const file of await listFiles(path)) {
        if (file.startsWith('snapshot.')) await rm(join(path, VERSION_FOLDER, file));
      }
      await rm(path, { recursive: true });
      await syncFolder(dirname(path));
    }
  }
}

const isFolder = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

const locate = (folder: string, name: string): string =>
  isFolder(join(folder, name)) ? join(folder, name) : join(dirname(folder), name);

async function listFiles(path: string): Promise<readonly string[]> {
  const folder = join(path, VERSION_FOLDER);
  return isFolder(folder) ? readdir(folder) : [];
}

/** Makes the folder inside `version-2` and renames it out. Only that reveals a bind mount, whose device is the same. */
async function create(folder: string, name: string): Promise<void> {
  const [inside, beside] = [join(folder, name), join(dirname(folder), name)];
  if (isFolder(join(beside, VERSION_FOLDER))) {
    if ((await listFiles(beside)).length > 0) return;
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

async function copyStart(from: string, to: string, sizeBytes: number): Promise<void> {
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

/** Writes a file, because the free space of a file system does not show a quota. */
async function acceptsWrites(folder: string): Promise<boolean> {
  const path = join(folder, PROBE_FILE);
  try {
    const file = await open(path, 'w');
    try {
      await file.writeFile(new Uint8Array(MIN_FREE_BYTES));
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch (error) {
    if (errorCodeOf(error) === 'ENOSPC' || errorCodeOf(error) === 'EDQUOT') return false;
    throw error;
  } finally {
    await rm(path, { force: true });
  }
}
