/**
 * Follows the symbolic links within one archive. Only a data file gets a link's path, because its path says which server
 * it belongs to. Any other file is read where it is, or it would be read twice. Pure.
 */

import type { ArchivedFile, ArchivedLink, ArchiveEntry } from './archive.ts';
import { dataDirOf, roleOf } from './data/serverFolders.ts';

/** As on Linux. */
const MAX_LINK_DEPTH = 40;
const MAX_FOLDER_DEPTH = 200;

interface FollowedLinks {
  /** The data files that links lead to, under the links' paths. */
  readonly linked: readonly ArchivedFile[];
  /** The files that are only a link's target, and no data directory of their own: those moved to another disk. */
  readonly moved: readonly ArchivedFile[];
  /** The links whose target is not in the archive. */
  readonly broken: readonly ArchivedLink[];
}

/** A path that leads to a file. */
interface Find {
  readonly path: string;
  readonly file: ArchivedFile;
  /** The first link in the path. */
  readonly link: Place | null;
}

class Place {
  readonly parent: Place | null;
  readonly children = new Map<string, Place>();
  entry: ArchiveEntry | null = null;
  /** For a link, once it has been followed. Null if it leads nowhere, or back to itself. */
  target: Place | null | undefined;
  /** Another link's target leads through it. */
  isPassed = false;

  constructor(parent: Place | null) {
    this.parent = parent;
  }
}

/**
 * @param entries no two have the same path
 * @param onStep is called for each folder and each file behind a link, and throws to stop
 */
export function followLinks(entries: readonly ArchiveEntry[], onStep: () => void): FollowedLinks {
  const links = entries.flatMap((entry) =>
    entry.kind === 'symlink' || entry.kind === 'hardLink' ? entry : [],
  );
  if (links.length === 0) return { linked: [], moved: [], broken: [] };
  const root = new Place(null);
  const places = new Map(entries.map((entry) => [entry, addPlace(root, entry, onStep)]));
  const finds: Find[] = [];

  /** @param open the folders around `path`. A link to one of them is a loop. */
  function visit(link: Place, path: string, place: Place | null, open: ReadonlySet<Place>): void {
    onStep();
    if (place === null || open.has(place) || open.size > MAX_FOLDER_DEPTH) return;
    if (place.entry?.kind === 'file' && roleOf(path) !== null)
      finds.push({ path, file: place.entry, link });
    const inner = new Set(open).add(place);
    for (const [name, child] of place.children)
      visit(link, `${path}/${name}`, resolve(child, root), inner);
  }

  const broken = links.filter((link) => {
    const place = places.get(link) ?? root;
    const target = resolve(place, root);
    if (target !== null) visit(place, link.path, target, new Set(ancestorsOf(place)));
    return target === null;
  });
  const own = entries.flatMap((file): Find | [] =>
    file.kind === 'file' ? { path: file.path, file, link: null } : [],
  );
  const all = [...own, ...finds];
  const reached = new Set(finds.filter(({ link }) => !link?.isPassed).map(({ file }) => file));
  const isOnTheWay = ({ file, link }: Find): boolean =>
    reached.has(file) && (link?.isPassed ?? true);
  const dataDirs = new Set(
    all
      .filter((each) => roleOf(each.path) !== null && !isOnTheWay(each))
      .map(({ path }) => dataDirOf(path)),
  );
  const isLeft = (find: Find): boolean => isOnTheWay(find) && !dataDirs.has(dataDirOf(find.path));
  return {
    linked: finds.filter((find) => !isLeft(find)).map(({ file, path }) => ({ ...file, path })),
    moved: own.filter(isLeft).map(({ file }) => file),
    broken,
  };
}

function addPlace(root: Place, entry: ArchiveEntry, onStep: () => void): Place {
  let place = root;
  for (const name of entry.path.split('/').filter((each) => each !== '' && each !== '.')) {
    if (!place.children.has(name)) onStep();
    const child = place.children.get(name) ?? new Place(place);
    place.children.set(name, child);
    place = child;
  }
  place.entry = entry;
  return place;
}

function* ancestorsOf(place: Place): Generator<Place> {
  for (let above = place.parent; above !== null; above = above.parent) yield above;
}

/** The file or folder at `place`. Archivers remove the leading slash of a path, so an absolute target starts at `root`. */
function resolve(place: Place, root: Place, depth = 0): Place | null {
  const { entry } = place;
  // A hard link is left only if the archive had no file for it.
  if (entry?.kind === 'hardLink' || depth > MAX_LINK_DEPTH) return null;
  if (entry?.kind !== 'symlink') return place;
  if (place.target !== undefined) return place.target;
  place.target = null;
  let at = entry.target.startsWith('/') ? root : place.parent;
  for (const name of entry.target.split('/')) {
    const next =
      name === '..' ? at?.parent : name === '' || name === '.' ? at : at?.children.get(name);
    if (next) next.isPassed = true;
    at = next ? resolve(next, root, depth + 1) : null;
  }
  return (place.target = at);
}
