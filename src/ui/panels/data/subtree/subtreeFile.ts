/** A subtree in memory, and the JSON file it is exported to. */

import { equalBytes } from '@noble/ciphers/utils.js';
import { excerpt } from '../../../../core/base/userText.ts';
import { fromBase64, toBase64 } from '../../../../room/membership/invites/encoding.ts';
import { errorMessage } from '../../../../core/base/errors.ts';
import { childPath, parentPath, describeInvalidPath } from '../../../../core/tree/paths.ts';
import { aclText } from '../../../../inspect/data/aclText.ts';
import { type ACL, OPEN_ACL_UNSAFE } from '../../../../core/wire/dataRecords.ts';
import { parseAcl } from '../../../base/util/acl.ts';
import { TextFile } from '../../../base/util/textFile.ts';
import { textOf } from '../../../views/znodes/contentViews.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';

export interface SubtreeZnode {
  /** Relative to the subtree's root, which is `/`. */
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[];
  /** Ephemeral znodes belong to a session, so they are neither restored nor imported. */
  readonly ephemeral: boolean;
  /**
   * The fields that another program's export does not contain. An import leaves them unchanged on
   * an existing znode.
   */
  readonly unspecified?: 'acl' | 'all';
}

export interface Subtree {
  /** The path in the tree from which the subtree was read. */
  readonly root: string;
  /** Parents before their children. */
  readonly znodes: readonly SubtreeZnode[];
}

const FORMAT = 'tabkeeper-subtree-1';
/**
 * Limit the total length of the parent paths that are added to a file: this many characters, plus
 * `MAX_PARENTS_FACTOR` times the length of the file's own paths.
 */
const FREE_PARENTS_LENGTH = 4 * 1024 * 1024;
const MAX_PARENTS_FACTOR = 16;

/** Writes the format of `JSON.stringify` znode by znode, since a single call would block the page for seconds. */
export async function formatSubtree({ root, znodes }: Subtree, work: LongWork): Promise<Blob> {
  const file = new TextFile();
  file.add(`{\n  "format": ${JSON.stringify(FORMAT)},\n  "root": ${JSON.stringify(root)},\n`);
  let before = '  "nodes": [';
  await inSlices(znodes, work, (znode) => {
    file.add(`${before}\n    ${formatZnode(znode).replaceAll('\n', '\n    ')}`);
    before = ',';
  });
  file.add('\n  ]\n}\n');
  return file.blob('application/json');
}

function formatZnode({ path, data, acl, ephemeral }: SubtreeZnode): string {
  const written = { path, ...contentOf(data), acl: acl.map(aclText) };
  return JSON.stringify(ephemeral ? { ...written, ephemeral } : written, null, 2);
}

/** @throws Error if it is not an exported subtree */
export function parseSubtree(text: string): Subtree {
  const file = objectOf(parseJson(text), 'The file');
  if (file['format'] !== FORMAT) {
    throw new Error(`This is not a Tabkeeper export: its "format" is not "${FORMAT}".`);
  }
  if (!Array.isArray(file['nodes'])) throw new Error('The file has no "nodes" list.');
  const lists: AclCache = new Map();
  const znodes = sortParentsFirst(file['nodes'].map((znode) => parseZnode(znode, lists)));
  const seen = new Set<string>();
  for (const { path } of znodes) {
    if (path !== '/' && !seen.has(parentPath(path))) {
      throw new Error(`The file has ${path} but not its parent.`);
    }
    seen.add(path);
  }
  if (!seen.has('/')) throw new Error('The file lacks the root of its subtree.');
  return { root: stringOf(file['root'], 'root'), znodes };
}

/**
 * Builds a subtree by adding the missing ancestors of `znodes`.
 * @throws Error if their paths, which grow with the square of the depth, would be out of proportion
 */
export function withParents(znodes: readonly SubtreeZnode[]): Subtree {
  const all = new Map(sortParentsFirst(znodes).map((znode) => [znode.path, znode]));
  let leftLength = znodes.reduce(
    (sum, { path }) => sum + MAX_PARENTS_FACTOR * path.length,
    FREE_PARENTS_LENGTH,
  );
  for (const { path } of znodes) {
    for (let above = path; above !== '/' || !all.has('/');) {
      above = parentPath(above);
      if (all.has(above)) break;
      leftLength -= above.length;
      if (leftLength < 0)
        throw new Error(`The paths are nested too deeply, such as ${excerpt(path)}`);
      const parent = {
        data: null,
        acl: OPEN_ACL_UNSAFE,
        ephemeral: false,
        unspecified: 'all',
      } as const;
      all.set(above, { path: above, ...parent });
    }
  }
  return { root: '/', znodes: sortParentsFirst([...all.values()]) };
}

/** Sorts parents before their children. @throws Error if a path occurs twice */
function sortParentsFirst(znodes: readonly SubtreeZnode[]): readonly SubtreeZnode[] {
  const sorted = [...znodes].sort((left, right) => byPath(left.path, right.path));
  for (const [at, { path }] of sorted.entries()) {
    if (path === sorted[at - 1]?.path) throw new Error(`The file contains ${path} twice.`);
  }
  return sorted;
}

/** Converts a subtree's path to one in the tree. */
export const absolutePath = (root: string, path: string): string =>
  path === '/' ? root : childPath(root, path.slice(1));

/** ZooKeeper keeps quotas and its configuration here. */
export const isReservedPath = (path: string): boolean =>
  path === '/zookeeper' || path.startsWith('/zookeeper/');

/** Compares depths first, so that parents come before their children whatever characters the names contain. */
function byPath(left: string, right: string): number {
  const depth = (path: string): number => (path === '/' ? 0 : path.split('/').length);
  if (depth(left) !== depth(right)) return depth(left) - depth(right);
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

function contentOf(data: Uint8Array | null): Record<string, string | null> {
  if (data === null) return { text: null };
  const text = textOf(data);
  return text === null ? { base64: toBase64(data) } : { text };
}

/** Parsed ACLs by their text in the file. Most znodes share a few lists, so each is parsed only once. */
type AclCache = Map<string, readonly ACL[]>;

function parseZnode(value: unknown, lists: AclCache): SubtreeZnode {
  const znode = objectOf(value, 'A znode');
  const path = stringOf(znode['path'], 'path');
  checkPath(path);
  if (!Array.isArray(znode['acl'])) throw new Error(`${path} has no ACL.`);
  const lines = znode['acl'].map((entry) => stringOf(entry, `ACL of ${path}`));
  const key = lines.join('\n');
  const acl = lists.get(key) ?? lines.map((line) => parseAclEntry(line, path));
  lists.set(key, acl);
  return { path, data: parseData(znode, path), acl, ephemeral: znode['ephemeral'] === true };
}

/** @throws Error if no server would accept the path */
export function checkPath(path: string): void {
  const problem = describeInvalidPath(path);
  if (problem !== null) throw new Error(`The file has an invalid path, ${path}: ${problem}.`);
}

function parseAclEntry(line: string, path: string): ACL {
  const parsed = parseAcl(line, (letter) => {
    throw new Error(`${path}: "${letter}" in ${line} is not a permission.`);
  });
  if (parsed === null) throw new Error(`${path}: ${line} is not scheme:id:permissions.`);
  return parsed;
}

function parseData(znode: Readonly<Record<string, unknown>>, path: string): Uint8Array | null {
  if (znode['text'] === null) return null;
  if (typeof znode['text'] === 'string') return new TextEncoder().encode(znode['text']);
  try {
    return fromBase64(stringOf(znode['base64'], `data of ${path}`));
  } catch (error) {
    throw new Error(`${path} has neither text nor base64 for its data.`, { cause: error });
  }
}

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(`The file is not valid JSON: ${why}`, { cause: error });
  }
}

export function objectOf(value: unknown, what: string): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error(`${what} is not a JSON object.`);
  }
  return Object.fromEntries(Object.entries(value));
}

export function stringOf(value: unknown, what: string): string {
  if (typeof value !== 'string') throw new Error(`The ${what} in the file is not a string.`);
  return value;
}

export function sameBytes(left: Uint8Array | null, right: Uint8Array | null): boolean {
  if (left === null || right === null) return left === right;
  return equalBytes(left, right);
}
