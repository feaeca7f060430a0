/** Notices snapshots and logs under a name or in a folder from which they are not loaded. */

import { closeSync, type Dirent, openSync, readdirSync, readSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import { isKeptFolderName, readDirectory } from '../core/storage/dataDirectory.ts';

const SNAPSHOT_MAGIC = 'ZKSN';
/** A data directory may be a large folder such as a home directory. */
const MAX_SEARCHED_COUNT = 1_000;

interface Misplaced {
  /** The snapshot lies beside `version-2`, where a restore by hand may leave it. One further down may be a stored backup. */
  readonly isFatal: boolean;
  readonly message: string;
}

/** Reports a snapshot in or below the folders of a server that has no transactions. */
export function checkMisplacedSnapshots({
  dataDir,
  dataLogDir,
}: Pick<PeerConfig, 'dataDir' | 'dataLogDir'>): Misplaced | null {
  const folder = join(dataDir, 'version-2');
  const { snapshots } = dataFilesIn(folder);
  // An earlier empty start has left `snapshot.0`.
  const hasData =
    snapshots.some(({ zxid }) => zxid > 0n) ||
    dataFilesIn(join(dataLogDir, 'version-2')).logs.length > 0;
  if (hasData) return null;
  const loaded = snapshots.map(({ name }) => join(folder, name));
  const roots = [dataDir, dataLogDir].map((root) => resolve(root));
  const all = filesBelow([dataDir, dataLogDir]).filter(
    (file) => !loaded.includes(file) && isSnapshot(file),
  );
  const beside = all.findLast((file) => roots.includes(resolve(dirname(file))));
  const found = beside ?? all.at(-1);
  if (found === undefined) return null;
  const restore = `make it the only file in ${folder}, named snapshot.<zxid in hex, without 0x>`;
  const message =
    beside === undefined
      ? `Starting with an empty tree, although ${found} looks like a snapshot. To restore it, stop the server and ${restore}`
      : `Cannot start: the tree would be empty, although ${found} looks like a snapshot. To restore it, ${restore}. To start empty, move it out of ${dirname(found)}`;
  return { isFatal: beside !== undefined, message };
}

/** Returns an error if `dataDir` and `dataLogDir` differ, and one holds the other's files. */
export function checkSwappedDirectories({
  dataDir,
  dataLogDir,
}: Pick<PeerConfig, 'dataDir' | 'dataLogDir'>): string | null {
  const [data, logs] = [join(dataDir, 'version-2'), join(dataLogDir, 'version-2')];
  const identify = (folder: string): string =>
    ifAccessible(() => realpathSync.native(folder)) ?? folder;
  if (identify(data) === identify(logs)) return null;
  const advice = 'Check if dataLogDir and dataDir configuration is correct';
  if (dataFilesIn(data).logs.length > 0) {
    return `dataDir has transaction logs. ${advice}, or move log.* from ${data} to ${logs}`;
  }
  return dataFilesIn(logs).snapshots.length > 0
    ? `dataLogDir has snapshots. ${advice}, or move snapshot.* from ${logs} to ${data}`
    : null;
}

const dataFilesIn = (folder: string): ReturnType<typeof readDirectory> =>
  readDirectory(list(folder).map(({ name }) => ({ name, sizeBytes: 0 })));

function filesBelow(roots: readonly string[]): readonly string[] {
  const folders = new Set(roots);
  const files: string[] = [];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    for (const entry of list(folder)) {
      if (folders.size + files.length > MAX_SEARCHED_COUNT) return files;
      // An old history is where it belongs, and needs its logs too.
      if (isKeptFolderName(entry.name)) continue;
      if (entry.isDirectory()) folders.add(join(folder, entry.name));
      else if (entry.isFile()) files.push(join(folder, entry.name));
    }
  }
  return files;
}

function isSnapshot(file: string): boolean {
  if (/^snapshot(\.(0x)?[0-9a-f]+)?(\.gz|\.snappy)?$/i.test(basename(file))) return true;
  const descriptor = ifAccessible(() => openSync(file, 'r'));
  if (descriptor === null) return false;
  try {
    const start = Buffer.alloc(SNAPSHOT_MAGIC.length);
    readSync(descriptor, start);
    return start.toString() === SNAPSHOT_MAGIC;
  } finally {
    closeSync(descriptor);
  }
}

const list = (folder: string): readonly Dirent[] =>
  ifAccessible(() => readdirSync(folder, { withFileTypes: true })) ?? [];

/** Files that are not the server's, such as those in `lost+found`, must not keep it from starting. */
function ifAccessible<T>(open: () => T): T | null {
  try {
    return open();
  } catch (error) {
    if (error instanceof Error && 'code' in error) return null;
    throw error;
  }
}
