/** The type of a subtree, and the JSON file into which one is exported. */

import { errorMessage } from '../../core/base/errors.ts';
import { childPath, parentPath, describeInvalidPath } from '../../core/tree/paths.ts';
import { aclText } from '../../inspect/data/aclText.ts';
import { type ACL, OPEN_ACL_UNSAFE } from '../../core/wire/dataRecords.ts';
import { parseAcl } from '../util/acl.ts';
import { TextFile } from '../util/textFile.ts';
import { textOf } from '../znodes/contentViews.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import type { LongWork } from '../scheduling/longWork.ts';

export interface SubtreeNode {
  /** Relative to the subtree's root, which is `/`. */
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[];
  /** Ephemeral nodes belong to a session, so they are neither restored nor imported. */
  readonly ephemeral: boolean;
  /** What the file of another program does not contain. An import leaves that unchanged if the node exists. */
  readonly unspecified?: 'access' | 'all';
}

export interface Subtree {
  /** The path in the tree from which it was read. */
  readonly root: string;
  /** Parents before their children. */
  readonly nodes: readonly SubtreeNode[];
}

const FORMAT = 'tabkeeper-subtree-1';
/** JavaScript limits the number of arguments in a call. */
const BYTES_PER_CALL = 8 * 1024;

/** Writes the format of `JSON.stringify` node by node, since a single call would block the page for seconds. */
export async function formatSubtree({ root, nodes }: Subtree, work: LongWork): Promise<Blob> {
  const file = new TextFile();
  file.add(`{\n  "format": ${JSON.stringify(FORMAT)},\n  "root": ${JSON.stringify(root)},\n`);
  let before = '  "nodes": [';
  await inTurns(nodes, work, (node) => {
    file.add(`${before}\n    ${formatNode(node).replaceAll('\n', '\n    ')}`);
    before = ',';
  });
  file.add('\n  ]\n}\n');
  return file.blob('application/json');
}

function formatNode({ path, data, acl, ephemeral }: SubtreeNode): string {
  const written = { path, ...contentOf(data), acl: acl.map(aclText) };
  return JSON.stringify(ephemeral ? { ...written, ephemeral } : written, null, 2);
}

/** @throws Error for people if it is not an exported subtree */
export function parseSubtree(text: string): Subtree {
  const file = objectOf(parseJson(text), 'The file');
  if (file['format'] !== FORMAT) {
    throw new Error(`This is no exported subtree: its "format" is not "${FORMAT}".`);
  }
  if (!Array.isArray(file['nodes'])) throw new Error('The file has no list of nodes.');
  const lists: AccessLists = new Map();
  const nodes = inOrder(file['nodes'].map((node) => parseNode(node, lists)));
  const seen = new Set<string>();
  for (const { path } of nodes) {
    if (path !== '/' && !seen.has(parentPath(path))) {
      throw new Error(`The file has ${path} but not the node above it.`);
    }
    seen.add(path);
  }
  if (!seen.has('/')) throw new Error('The file lacks the root of its subtree.');
  return { root: stringOf(file['root'], 'root'), nodes };
}

/** Makes a subtree from the nodes of a file without a root, by adding their missing parents. */
export function withParents(nodes: readonly SubtreeNode[]): Subtree {
  const all = new Map(inOrder(nodes).map((node) => [node.path, node]));
  for (const { path } of nodes) {
    for (let above = path; above !== '/' || !all.has('/');) {
      above = parentPath(above);
      if (all.has(above)) break;
      const parent = {
        data: null,
        acl: OPEN_ACL_UNSAFE,
        ephemeral: false,
        unspecified: 'all',
      } as const;
      all.set(above, { path: above, ...parent });
    }
  }
  return { root: '/', nodes: inOrder([...all.values()]) };
}

/** Sorts parents before their children. @throws Error for people if a path occurs twice */
function inOrder(nodes: readonly SubtreeNode[]): readonly SubtreeNode[] {
  const sorted = [...nodes].sort((left, right) => byPath(left.path, right.path));
  for (const [at, { path }] of sorted.entries()) {
    if (path === sorted[at - 1]?.path) throw new Error(`The file names ${path} twice.`);
  }
  return sorted;
}

/** Converts a subtree's path to one in the tree. */
export const absolute = (root: string, path: string): string =>
  path === '/' ? root : childPath(root, path.slice(1));

/** Whether the node is one of ZooKeeper's own, such as quotas and the configuration. */
export const isServersOwn = (path: string): boolean =>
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
  if (text !== null) return { text };
  let characters = '';
  for (let at = 0; at < data.length; at += BYTES_PER_CALL) {
    characters += String.fromCharCode(...data.subarray(at, at + BYTES_PER_CALL));
  }
  return { base64: btoa(characters) };
}

/** Parsed access lists by their text in the file. Most nodes share a few lists, so each is parsed only once. */
type AccessLists = Map<string, readonly ACL[]>;

function parseNode(value: unknown, lists: AccessLists): SubtreeNode {
  const node = objectOf(value, 'A node');
  const path = stringOf(node['path'], 'path');
  checkPath(path);
  if (!Array.isArray(node['acl'])) throw new Error(`${path} has no access list.`);
  const lines = node['acl'].map((entry) => stringOf(entry, `access list of ${path}`));
  const key = lines.join('\n');
  const acl = lists.get(key) ?? lines.map((line) => parseAccess(line, path));
  lists.set(key, acl);
  return { path, data: parseData(node, path), acl, ephemeral: node['ephemeral'] === true };
}

/** @throws Error for people if no server would accept the path */
export function checkPath(path: string): void {
  const problem = describeInvalidPath(path);
  if (problem !== null) throw new Error(`${path} in the file is no path of a node: ${problem}.`);
}

function parseAccess(line: string, path: string): ACL {
  const parsed = parseAcl(line, (letter) => {
    throw new Error(`${path}: "${letter}" in ${line} is no permission.`);
  });
  if (parsed === null) throw new Error(`${path}: ${line} is not scheme:id:permissions.`);
  return parsed;
}

function parseData(node: Readonly<Record<string, unknown>>, path: string): Uint8Array | null {
  if (node['text'] === null) return null;
  if (typeof node['text'] === 'string') return new TextEncoder().encode(node['text']);
  try {
    return bytesOfBase64(stringOf(node['base64'], `data of ${path}`));
  } catch (error) {
    throw new Error(`${path} has neither text nor base64 for its data.`, { cause: error });
  }
}

export const bytesOfBase64 = (text: string): Uint8Array =>
  Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(`The file is no JSON: ${why}`, { cause: error });
  }
}

export function objectOf(value: unknown, what: string): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error(`${what} is not what an exported subtree holds.`);
  }
  return Object.fromEntries(Object.entries(value));
}

export function stringOf(value: unknown, what: string): string {
  if (typeof value !== 'string') throw new Error(`The ${what} in the file is no text.`);
  return value;
}

export function sameBytes(left: Uint8Array | null, right: Uint8Array | null): boolean {
  if (left === null || right === null) return left === right;
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}
