/** A plain model of the tree, for `replayReport.ts`. */

interface Znode {
  readonly version: number;
  readonly owner: string | null;
  /** The number of its next sequential child. */
  readonly createdCount: number;
}
export type Tree = Map<string, Znode>;

export interface Operation {
  readonly verb: string;
  readonly path: string;
  /** Such as `and watch` or `if version 2`. */
  readonly detail: string;
}

export interface Change {
  readonly event: string;
  readonly path: string;
}

export const newTree = (): Tree => new Map([['/', { version: 0, owner: null, createdCount: 0 }]]);

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

const childrenOf = (tree: Tree, path: string): string[] =>
  [...tree.keys()]
    .filter((each) => each !== '/' && parentOf(each) === path)
    .map((each) => each.slice(each.lastIndexOf('/') + 1))
    .sort();

export function canRead(tree: Tree, { verb, path }: Operation, result: string): boolean {
  const znode = tree.get(path);
  if (znode === undefined) return result === 'NoNode';
  if (verb !== 'getChildren') return result === `version ${znode.version}`;
  const children = childrenOf(tree, path);
  const count = `${children.length} ${children.length === 1 ? 'child' : 'children'}`;
  const isFew = children.length > 0 && children.length <= 5;
  return result === (isFew ? `${count} [${children.join(', ')}]` : count);
}

export function refusalOf(tree: Tree, { verb, path, detail }: Operation): string | null {
  const znode = tree.get(path);
  if (verb === 'create') {
    const parent = tree.get(parentOf(path));
    if (parent === undefined) return 'NoNode';
    if (znode !== undefined) return 'NodeExists';
    const number = /\d{10}$/.exec(path)?.[0];
    return number === undefined || Number(number) === parent.createdCount ? null : 'another number';
  }
  if (znode === undefined) return 'NoNode';
  if (detail !== '' && detail !== `if version ${znode.version}`) return 'BadVersion';
  return verb === 'delete' && childrenOf(tree, path).length > 0 ? 'NotEmpty' : null;
}

/** Returns the events that it causes. */
export function apply(tree: Tree, { verb, path, detail }: Operation, client: string): Change[] {
  const [znode, parent] = [tree.get(path), tree.get(parentOf(path))];
  const ofParent = { event: 'NodeChildrenChanged', path: parentOf(path) };
  if (verb === 'check') return [];
  if (verb === 'setData') {
    if (znode !== undefined) tree.set(path, { ...znode, version: znode.version + 1 });
    return [{ event: 'NodeDataChanged', path }];
  }
  if (verb === 'delete') {
    tree.delete(path);
    return [{ event: 'NodeDeleted', path }, ofParent];
  }
  // The line of a multi that was rolled back has no number for a sequential znode.
  const name = path.endsWith('-') ? path + String(parent?.createdCount).padStart(10, '0') : path;
  tree.set(name, { version: 0, owner: detail === '(ephemeral)' ? client : null, createdCount: 0 });
  if (parent !== undefined)
    tree.set(parentOf(path), { ...parent, createdCount: parent.createdCount + 1 });
  return [{ event: 'NodeCreated', path: name }, ofParent];
}
