/** A plain model of the tree, for `replayReport.ts`. */

interface Znode {
  readonly version: number;
  readonly aclVersion: number;
  /** As printed, such as ` = "red"`. Empty in a report without values. */
  readonly value: string;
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
  readonly value?: string;
}

export interface Change {
  readonly event: string;
  readonly path: string;
}

const NEW: Znode = { version: 0, aclVersion: 0, value: '', owner: null, createdCount: 0 };

export const newTree = (): Tree => new Map([['/', NEW]]);

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

const childrenOf = (tree: Tree, path: string): string[] =>
  [...tree.keys()]
    .filter((each) => each !== '/' && parentOf(each) === path)
    .map((each) => each.slice(each.lastIndexOf('/') + 1))
    .sort();

/** The order of the names is checked against the clients' own replies. */
function isListOf(all: readonly string[], result: string): boolean {
  const [, count, names, more = 0] =
    /^(\d+) \w+(?: \[(.*?)(?: and (\d+) more)?\])?$/.exec(result) ?? [];
  const named = new Set(names?.split(', '));
  const isComplete = Number(count) === all.length && named.size + Number(more) === all.length;
  return isComplete && [...named].every((name) => all.includes(name));
}

export function canRead(tree: Tree, read: Operation, result: string, client: string): boolean {
  const { verb, path } = read;
  const paths = [...tree.keys()];
  if (verb === 'getEphemerals')
    return isListOf(
      paths.filter((each) => each.startsWith(path) && tree.get(each)?.owner === client),
      result,
    );
  const znode = tree.get(path);
  if (znode === undefined) return result === 'NoNode';
  if (verb === 'getChildren') return isListOf(childrenOf(tree, path), result);
  if (verb === 'getACL') return result === `ACL version ${znode.aclVersion}, 1 entry`;
  if (verb === 'getAllChildrenNumber')
    return parseInt(result) === paths.filter((each) => each.startsWith(`${path}/`)).length;
  return result === `version ${znode.version}${verb === 'getData' ? znode.value : ''}`;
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
export function apply(tree: Tree, operation: Operation, client: string): Change[] {
  const { verb, path, detail, value = '' } = operation;
  const [znode, parent] = [tree.get(path), tree.get(parentOf(path))];
  const ofParent = { event: 'NodeChildrenChanged', path: parentOf(path) };
  if (verb === 'setACL' && znode !== undefined)
    tree.set(path, { ...znode, aclVersion: znode.aclVersion + 1 });
  if (verb === 'check' || verb === 'setACL') return [];
  if (verb === 'setData') {
    if (znode !== undefined) tree.set(path, { ...znode, value, version: znode.version + 1 });
    return [{ event: 'NodeDataChanged', path }];
  }
  if (verb === 'delete') {
    tree.delete(path);
    return [{ event: 'NodeDeleted', path }, ofParent];
  }
  // The line of a multi that was rolled back has no number for a sequential znode.
  const name = path.endsWith('-') ? path + String(parent?.createdCount).padStart(10, '0') : path;
  tree.set(name, { ...NEW, value, owner: detail === '(ephemeral)' ? client : null });
  if (parent !== undefined)
    tree.set(parentOf(path), { ...parent, createdCount: parent.createdCount + 1 });
  return [{ event: 'NodeCreated', path: name }, ofParent];
}
