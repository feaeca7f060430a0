/** Classifies the files given to the inspector and groups them by server. */

import {
  isKeptFolderName,
  readDirectory,
  type DataFile,
} from '../../core/storage/dataDirectory.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { isLegacyFormatLog, isLegacyFormatSnapshot } from './firstFormat.ts';

export interface NamedBytes {
  /** The path with its folders, as in a zip or a dropped folder: `server.1/version-2/log.100000001`. */
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The file's full size, if `bytes` omits its trailing zeros. */
  readonly sizeBytes?: number;
}

/** A data file and its contents, possibly without trailing zeros. */
export interface LoadedFile extends DataFile {
  readonly bytes: Uint8Array;
}

/** One server's files. */
export interface FileSet {
  /** The folder that contains them; empty if unknown. */
  readonly folder: string;
  /** Sorted by zxid, oldest first. */
  readonly logs: readonly LoadedFile[];
  /** Newest first. */
  readonly snapshots: readonly LoadedFile[];
  /** Logs and snapshots in the pre-3.0 format, which current servers cannot read. */
  readonly old: readonly LoadedFile[];
  readonly epochs: readonly { readonly name: string; readonly text: string }[];
  /** Names of files that ZooKeeper did not write. */
  readonly unknown: readonly string[];
}

const EPOCH_FILES: ReadonlySet<string> = new Set([
  'acceptedEpoch',
  'currentEpoch',
  'currentEpoch.tmp',
  'acceptedEpoch.tmp',
  'myid',
]);
/** Maximum bytes shown of an epoch file, which should hold only a decimal number. */
const EPOCH_SHOWN_BYTES = 64;
/** One server can have these in each of its folders: Tabkeeper's lock, and hidden files. */
const PER_FOLDER_FILE = /^(?:lock$|\.)/;
/** ZooKeeper's name for the folder of a format version. */
const VERSION_FOLDER = /(?:^|\/)version-\d+$/;

/**
 * Groups the files by server, sorted by folder. One server's logs and snapshots can be in different
 * folders (`dataLogDir`), so folders are treated as separate servers only if a file name occurs
 * twice. The old histories that a server has kept are separate too, and come last.
 */
export function groupFilesByServer(files: readonly NamedBytes[]): readonly FileSet[] {
  const keptFolderOf = ({ path }: NamedBytes): string =>
    folderOf(path).split('/').findLast(isKeptFolderName) ?? '';
  const histories = [...new Set(files.map(keptFolderOf))].sort();
  if (histories.length <= 1) return groupHistory(files);
  return histories.flatMap((name) => {
    const sets = groupHistory(files.filter((file) => keptFolderOf(file) === name));
    // With a separate dataLogDir, the common folder is the same for all of them.
    return sets.map((set) =>
      set.folder.endsWith(name) || set.folder.includes(`${name}/`)
        ? set
        : { ...set, folder: [set.folder, name].filter((part) => part !== '').join('/') },
    );
  });
}

function groupHistory(files: readonly NamedBytes[]): readonly FileSet[] {
  const names = files.map(({ path }) => nameOf(path)).filter((name) => !PER_FOLDER_FILE.test(name));
  const isOneServer = new Set(names).size === names.length;
  if (isOneServer) return [fileSet(commonFolder(files.map(({ path }) => folderOf(path))), files)];
  const byFolder = new Map<string, NamedBytes[]>();
  for (const file of files) {
    const folder = serverFolder(file.path);
    byFolder.set(folder, [...(byFolder.get(folder) ?? []), file]);
  }
  return [...byFolder]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([folder, own]) => fileSet(folder, own));
}

function fileSet(folder: string, files: readonly NamedBytes[]): FileSet {
  const byName = new Map(files.map(({ path, bytes }) => [nameOf(path), bytes]));
  const found = readDirectory(
    files.map(({ path, bytes, sizeBytes = bytes.length }) => ({ name: nameOf(path), sizeBytes })),
  );
  const withBytes = (some: readonly DataFile[]): LoadedFile[] =>
    some.map((file) => ({ ...file, bytes: byName.get(file.name) ?? new Uint8Array() }));
  const logs = withBytes(found.logs);
  const snapshots = withBytes(found.snapshots);
  const old = [...snapshots.filter(isLegacyFormatSnapshot), ...logs.filter(isLegacyFormatLog)];
  const data = new Set([...logs, ...snapshots].map(({ name }) => name));
  const rest = [...byName].filter(([name]) => !data.has(name));
  return {
    folder,
    logs: logs.filter((file) => !old.includes(file)),
    snapshots: snapshots.filter((file) => !old.includes(file)),
    old,
    epochs: rest
      .filter(([name]) => EPOCH_FILES.has(name))
      .map(([name, bytes]) => ({ name, text: decodeUtf8(bytes.subarray(0, EPOCH_SHOWN_BYTES)) })),
    unknown: rest.filter(([name]) => !EPOCH_FILES.has(name)).map(([name]) => name),
  };
}

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const folderOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
/** Strips `version-2`, because `myid` is in its parent folder. */
const serverFolder = (path: string): string => folderOf(path).replace(VERSION_FOLDER, '');

function commonFolder(folders: readonly string[]): string {
  const [first = '', ...others] = folders;
  const parts = first.split('/');
  while (
    parts.length > 0 &&
    !others.every((other) => `${other}/`.startsWith(`${parts.join('/')}/`))
  )
    parts.pop();
  return parts.join('/');
}
