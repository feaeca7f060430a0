/** Validation and manipulation of znode paths, and the paths that ZooKeeper reserves. */

import { ErrorCode, refusal } from '../wire/errorCodes.ts';

export const ROOT = '/';
/** The parent of ZooKeeper's own nodes (`Quotas.procZookeeper`). */
export const PROC_ZOOKEEPER = '/zookeeper';
/** Everything below this is left out of the tree's digest (`ZooDefs.ZOOKEEPER_NODE_SUBTREE`). */
export const ZOOKEEPER_NODE_SUBTREE = '/zookeeper/';
export const QUOTA_ZOOKEEPER = '/zookeeper/quota';
export const CONFIG_NODE = '/zookeeper/config';

/** Width of a sequence number (`%010d`), including the sign if it is negative. */
const SEQUENCE_DIGITS = 10;

const specialPaths: ReadonlySet<string> = new Set([
  ROOT,
  PROC_ZOOKEEPER,
  QUOTA_ZOOKEEPER,
  CONFIG_NODE,
]);

/** Subtracts the root from a node count. ZooKeeper counts it twice, as "" and "/". */
export const countWithoutRoot = (nodeCount: number): number => nodeCount - 2;

/** Whether the node may never be deleted (`DataTree.isSpecialPath`). */
export const isSpecialPath = (path: string): boolean => specialPaths.has(path);

/** `/a` for `/a/b`; `/` for `/a` and for `/`. `path` must be valid. */
export function parentPath(path: string): string {
  const slash = path.lastIndexOf('/');
  return slash <= 0 ? ROOT : path.slice(0, slash);
}

/** `b` for `/a/b`. `path` must be valid. */
export const childName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** `/a/b` for `/a` and `b`; `/b` for `/` and `b`. */
export const childPath = (parent: string, child: string): string =>
  parent === ROOT ? `/${child}` : `${parent}/${child}`;

/**
 * The path of a sequential node: `prefix` and the parent's stored cversion as ten digits (`%010d`).
 */
export function sequentialPath(prefix: string, parentCVersion: number): string {
  const digits = Math.abs(parentCVersion).toString();
  if (parentCVersion < 0) return `${prefix}-${digits.padStart(SEQUENCE_DIGITS - 1, '0')}`;
  return prefix + digits.padStart(SEQUENCE_DIGITS, '0');
}

/**
 * Throws `KeeperError` BadArguments if `path` is invalid (`PathUtils.validatePath`). A sequential
 * path may end with a slash, because a number will be appended.
 */
export function validatePath(path: string, sequential = false): void {
  if (describeInvalidPath(sequential ? `${path}1` : path) !== null)
    throw refusal(ErrorCode.BadArguments, path);
}

/** A human-readable reason why `path` is invalid, or null if it is valid. */
export function describeInvalidPath(path: string): string | null {
  if (path === '') return 'a path cannot be empty';
  if (!path.startsWith('/')) return 'a path must start with /';
  if (path === ROOT) return null;
  if (path.endsWith('/')) return 'a path must not end with /';
  return characterProblem(path) ?? nameProblem(path);
}

function characterProblem(path: string): string | null {
  const at = findForbiddenCharIndex(path);
  if (at === null) return null;
  return `character U+${path.charCodeAt(at).toString(16).padStart(4, '0')} at ${at} is not allowed`;
}

/** The index of the first forbidden character; null if there is none. */
export function findForbiddenCharIndex(path: string): number | null {
  for (let i = 1; i < path.length; i++) if (isForbidden(path.charCodeAt(i))) return i;
  return null;
}

/** Control characters, surrogates and the private use area, and the Unicode specials. */
const isForbidden = (unit: number): boolean =>
  unit <= 0x1f ||
  (unit >= 0x7f && unit <= 0x9f) ||
  (unit >= 0xd800 && unit <= 0xf8ff) ||
  unit >= 0xfff0;

/** An empty name, `.` or `..`. */
const FORBIDDEN_NAME = /\/(\.{0,2})(?:\/|$)/;

function nameProblem(path: string): string | null {
  const name = FORBIDDEN_NAME.exec(path)?.[1];
  if (name === undefined) return null;
  if (name === '') return 'a path must not contain an empty name (//)';
  return `a path must not contain the name ${name}`;
}
