/**
 * `tar -h` follows links, so a linked folder and its target are both in the archive. This finds such copies, which are not
 * servers of their own.
 */

import { dataDirOf, findServerFolders, keptNameOf, nameOf, roleOf } from './data/serverFolders.ts';
import { readBytes, type UnpackedInput } from './inputFile.ts';

const COMPARED_BYTES = 4 * 1024 ** 2;
/** Each folder is compared with each. No ensemble has more. */
const MAX_FOLDER_COUNT = 400;

type Folder = readonly UnpackedInput[];

/** @param originals maps the path of each hard link to that of its file. GNU tar stores a copy that way, and bsdtar does not. */
export async function withoutLinkedCopies(
  files: readonly UnpackedInput[],
  originals: ReadonlyMap<string, string>,
): Promise<readonly UnpackedInput[]> {
  const isLinked = (one: UnpackedInput, other: UnpackedInput): boolean =>
    (originals.get(one.path) ?? one.path) === (originals.get(other.path) ?? other.path);

  /** Two servers can have equal files. So without hard links, only a `myid` shows that `whole` is the server. */
  async function isCopy(part: Folder, whole: Folder): Promise<boolean> {
    const byName = new Map(whole.map((file) => [nameOf(file.path), file]));
    const pairs = part.flatMap((file) => {
      const twin = byName.get(nameOf(file.path));
      const isAlike =
        twin?.bytes.size === file.bytes.size && keptNameOf(twin.path) === keptNameOf(file.path);
      return isAlike ? [[file, twin] as const] : [];
    });
    if (pairs.length < part.length) return false;
    if (pairs.every((pair) => isLinked(...pair))) return true;
    if (!byName.has('myid')) return false;
    for (const pair of pairs.sort(([one], [other]) => one.bytes.size - other.bytes.size))
      if (!(await haveSameBytes(...pair))) return false;
    return true;
  }

  const copies = new Set<UnpackedInput>();
  async function addCopies(folders: readonly Folder[]): Promise<void> {
    const kept: Folder[] = [];
    for (const folder of folders.toSorted((one, other) => other.length - one.length)) {
      let isFound = false;
      for (const whole of kept) isFound ||= await isCopy(folder, whole);
      if (isFound) for (const file of folder) copies.add(file);
      else kept.push(folder);
    }
  }

  // First the copies of a `dataDir`, which could draw its `dataLogDir` away. Then those of a `dataLogDir`, which are left over.
  const data = files.filter(({ path, problem }) => roleOf(path) !== null && problem === null);
  const byFolder = new Map<string, UnpackedInput[]>();
  for (const file of data) {
    const folder = byFolder.get(dataDirOf(file.path)) ?? [];
    folder.push(file);
    byFolder.set(dataDirOf(file.path), folder);
  }
  if (byFolder.size > MAX_FOLDER_COUNT) return files;
  const hasSnapshot = (folder: Folder) => folder.some(({ path }) => roleOf(path) === 'snapshot');
  await addCopies([...byFolder.values()].filter(hasSnapshot));
  const servers = findServerFolders(data.filter((file) => !copies.has(file)));
  await addCopies(servers.map((server) => server.files));
  return files.filter((file) => !copies.has(file));
}

async function haveSameBytes(one: UnpackedInput, other: UnpackedInput): Promise<boolean> {
  for (let at = 0; at < one.bytes.size; at += COMPARED_BYTES) {
    const end = Math.min(at + COMPARED_BYTES, one.bytes.size);
    const [own, others] = [
      await readBytes(one.bytes.slice(at, end)),
      await readBytes(other.bytes.slice(at, end)),
    ];
    for (let index = 0; index < own.length; index++) if (own[index] !== others[index]) return false;
  }
  return true;
}
