/**
 * The tree as a flat list of rows. Each row is computed only when it is needed, so a znode with hundreds of thousands of
 * children costs no more than one with ten.
 */

import { nameOf, lowerBound } from './znodeNames.ts';
import { childPath, parentPath } from '../../../core/tree/paths.ts';
import type { Timeout } from '../../../events/model/index.ts';

export interface TreeRow {
  readonly path: string;
  readonly name: string;
  /** 1 for the root. */
  readonly level: number;
  readonly expanded: boolean;
  /** Null until its children have been read. */
  readonly childCount: number | null;
  readonly positionInSet: number;
  readonly setSize: number;
}

/** What a transaction did to a znode. */
export type RowMark = 'added' | 'changed' | 'removed' | 'recreated';

/** What a row shows beside the znode's name. */
export interface RowSummary {
  /** The start of the znode's data: see `previewText`. */
  readonly preview: string;
  /** Such as "ephemeral". */
  readonly tag?: string | undefined;
  /** Names the servers that lack this version. */
  readonly lag?: string | undefined;
  /** When the session of an ephemeral znode expires, if its owner is away. */
  readonly expiry?: (Timeout & { readonly now: () => number }) | 'unknown' | undefined;
}

/** What `TreeList` shows: the live tree of a room, or a tree at a past zxid. */
export interface ShownTree {
  readonly rows: TreeRows;
  readonly selectedPath: string;
  /** Znodes that have just changed. Their rows flash. */
  readonly changed: ReadonlySet<string>;
  /** A new znode to scroll to. */
  readonly newestPath?: string | null;
  markOf?(path: string): RowMark | null;
  summaryOf?(path: string): RowSummary | null;
  /** Called once scrolling has settled, so that the tree reads only what is rendered. */
  setVisibleRows?(rows: readonly TreeRow[]): void;
  /**
   * Returns whether the row was expanded automatically. From then on, the row counts as expanded by
   * the user.
   */
  keepOpen?(path: string): boolean;
  select(path: string): Promise<void>;
  toggle(path: string): Promise<void>;
}

/** A znode whose children are shown. */
interface ExpandedZnode {
  readonly path: string;
  readonly level: number;
  readonly names: readonly string[];
  /** Its expanded children, in order. */
  readonly expandedChildren: readonly { readonly at: number; readonly znode: ExpandedZnode }[];
  /** The number of rows below this znode. */
  readonly rowCount: number;
}

/** `children` has the sorted child names of each path. */
export class TreeRows {
  readonly #children: ReadonlyMap<string, readonly string[]>;
  readonly #root: ExpandedZnode | null;

  constructor(children: ReadonlyMap<string, readonly string[]>, expanded: ReadonlySet<string>) {
    this.#children = children;
    const expandedByParent = new Map<string, string[]>();
    for (const path of expanded) {
      if (path === '/') continue;
      const siblings = expandedByParent.get(parentPath(path));
      if (siblings === undefined) expandedByParent.set(parentPath(path), [path]);
      else siblings.push(path);
    }
    this.#root = expanded.has('/') ? expandZnode('/', 1, children, expandedByParent) : null;
  }

  get length(): number {
    return 1 + (this.#root?.rowCount ?? 0);
  }

  /** Null for an index outside the list. */
  at(index: number): TreeRow | null {
    if (index < 0 || index >= this.length) return null;
    if (index === 0 || this.#root === null) {
      return this.#row('/', 1, this.#root !== null, 1, 1);
    }
    return this.#below(this.#root, index - 1);
  }

  slice(from: number, to: number): readonly TreeRow[] {
    const rows: TreeRow[] = [];
    for (let index = Math.max(0, from); index < Math.min(to, this.length); index++) {
      const row = this.at(index);
      if (row !== null) rows.push(row);
    }
    return rows;
  }

  /** -1 for a path that is not visible. */
  indexOf(path: string): number {
    if (path === '/') return 0;
    let znode = this.#root;
    let index = 1;
    const parts = path.slice(1).split('/');
    for (const [depth, name] of parts.entries()) {
      if (znode === null) return -1;
      const at = lowerBound(znode.names, name);
      if (znode.names[at] !== name) return -1;
      const before = znode.expandedChildren.filter((child) => child.at < at);
      index += at + before.reduce((sum, child) => sum + child.znode.rowCount, 0);
      if (depth === parts.length - 1) return index;
      znode = znode.expandedChildren.find((child) => child.at === at)?.znode ?? null;
      index += 1;
    }
    return -1;
  }

  /** The row at `offset` among the descendants of an expanded znode. */
  #below(znode: ExpandedZnode, offset: number): TreeRow | null {
    let rest = offset;
    for (const child of znode.expandedChildren) {
      if (rest < child.at) break;
      if (rest === child.at) return this.#childRow(znode, child.at, true);
      if (rest <= child.at + child.znode.rowCount) {
        return this.#below(child.znode, rest - child.at - 1);
      }
      rest -= child.znode.rowCount;
    }
    return this.#childRow(znode, rest, false);
  }

  #childRow(parent: ExpandedZnode, at: number, expanded: boolean): TreeRow | null {
    const name = parent.names[at];
    if (name === undefined) return null;
    const path = childPath(parent.path, name);
    return this.#row(path, parent.level + 1, expanded, at + 1, parent.names.length);
  }

  #row(
    path: string,
    level: number,
    expanded: boolean,
    positionInSet: number,
    setSize: number,
  ): TreeRow {
    const childCount = this.#children.get(path)?.length ?? null;
    return { path, name: nameOf(path), level, expanded, childCount, positionInSet, setSize };
  }
}

function expandZnode(
  path: string,
  level: number,
  children: ReadonlyMap<string, readonly string[]>,
  expandedByParent: ReadonlyMap<string, readonly string[]>,
): ExpandedZnode | null {
  const names = children.get(path);
  if (names === undefined) return null;
  const expandedChildren = (expandedByParent.get(path) ?? [])
    .flatMap((child) => {
      const at = lowerBound(names, nameOf(child));
      if (names[at] !== nameOf(child)) return [];
      const znode = expandZnode(child, level + 1, children, expandedByParent);
      return znode === null ? [] : [{ at, znode }];
    })
    .sort((left, right) => left.at - right.at);
  const rowCount = expandedChildren.reduce(
    (sum, child) => sum + child.znode.rowCount,
    names.length,
  );
  return { path, level, names, expandedChildren, rowCount };
}

/** The space that a tree has on screen, in pixels. */
export interface TreeSpace {
  readonly height: number;
  readonly rowHeight: number;
  /** Negative if the selected row is cut off. */
  readonly belowSelection: number;
}
