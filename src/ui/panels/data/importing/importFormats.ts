/** Parses the files that can be imported: exports of Tabkeeper, ZooNavigator and zkui. */

import { errorMessage } from '../../../../core/base/errors.ts';
import { abridge } from '../../../../core/base/userText.ts';
import { fromBase64 } from '../../../../room/membership/invites/encoding.ts';
import { childPath } from '../../../../core/tree/paths.ts';
import { type ACL, OPEN_ACL_UNSAFE, Perms } from '../../../../core/wire/dataRecords.ts';
import { fileText } from '../../../base/util/fileText.ts';
import {
  checkPath,
  objectOf,
  parseJson,
  parseSubtree,
  stringOf,
  type Subtree,
  type SubtreeZnode,
  withParents,
} from '../subtree/subtreeFile.ts';

/** @throws Error if the file has none of these formats or is invalid */
export async function parseImport(bytes: Uint8Array): Promise<Subtree> {
  const text = await fileText(bytes);
  try {
    return parseText(text);
  } catch (cause) {
    throw new Error(abridge(errorMessage(cause)), { cause });
  }
}

function parseText(text: string): Subtree {
  const [first = ''] = text.trimStart();
  if (first === '{') return parseSubtree(text);
  if (first === '[') return parseZooNavigator(text);
  if (isZkui(text)) return parseZkui(text);
  throw new Error(
    'Unknown file format. Choose a JSON export from Tabkeeper or ZooNavigator, optionally gzipped, or a zkui export with lines of /path=name=value.',
  );
}

/** What zkui exports in place of a password, unless the user is its administrator. */
const HIDDEN_VALUE = 'SOPA/PIPA BLACKLISTED VALUE';

const encoder = new TextEncoder();

/** Checks the first line that is not a comment. */
const isZkui = (text: string): boolean =>
  /^-?\/.*=/.test(linesOf(text).find((line) => !isComment(line)) ?? '');

const linesOf = (text: string): readonly string[] => text.split(/\r\n|\r|\n/);

const isComment = (line: string): boolean => /^\s*(?:#|$)/.test(line);

/** zkui writes a line `/path=name=value` for each leaf, with `\n` for a line break. It has no ACLs or parents. */
function parseZkui(text: string): Subtree {
  const znodes: SubtreeZnode[] = [];
  for (const [index, line] of linesOf(text).entries()) {
    if (!isComment(line)) znodes.push(parseLine(line, index + 1));
  }
  return withParents(znodes);
}

function parseLine(line: string, number: number): SubtreeZnode {
  if (line.startsWith('-')) {
    throw new Error(`Line ${number} deletes a znode, which an import cannot do. Remove the line.`);
  }
  const [, parent, name = '', value = ''] = /^(\/[^=]*)=([^=]+)=(.*)$/s.exec(line) ?? [];
  if (parent === undefined) throw new Error(`Line ${number} is not /path=name=value: ${line}`);
  const path = childPath(parent, name);
  checkPath(path);
  if (value === HIDDEN_VALUE) {
    throw new Error(
      `Line ${number}: zkui has hidden the value of ${path}. Export again as its administrator, or remove the line.`,
    );
  }
  return {
    path,
    data: encoder.encode(value.replaceAll(String.raw`\n`, '\n')),
    acl: OPEN_ACL_UNSAFE,
    ephemeral: false,
    unspecified: 'acl',
  };
}

const PERMISSIONS: Readonly<Record<string, number>> = {
  create: Perms.CREATE,
  read: Perms.READ,
  write: Perms.WRITE,
  delete: Perms.DELETE,
  admin: Perms.ADMIN,
};

/**
 * ZooNavigator writes a list of trees, each with a znode `h` and its subtrees `t`. A root's path has only its own
 * name, so the trees are imported under the target.
 */
function parseZooNavigator(text: string): Subtree {
  const trees = parseJson(text);
  const znodes: SubtreeZnode[] = [];
  const pending: unknown[] = Array.isArray(trees) ? trees : [trees];
  for (let tree = pending.pop(); tree !== undefined; tree = pending.pop()) {
    const { h: znode, t: children } = objectOf(tree, 'A list entry');
    znodes.push(parseZnode(objectOf(znode, 'A list entry')));
    if (!Array.isArray(children)) throw new Error('A list entry has no list of children.');
    for (const each of children as readonly unknown[]) pending.push(each);
  }
  return withParents(znodes);
}

function parseZnode(znode: Readonly<Record<string, unknown>>): SubtreeZnode {
  const path = stringOf(znode['path'], 'path');
  checkPath(path);
  if (!Array.isArray(znode['acl'])) throw new Error(`${path} has no ACL.`);
  return {
    path,
    data: dataOf(znode['data'], path),
    acl: znode['acl'].map((entry) => parseAclEntry(objectOf(entry, `The ACL of ${path}`), path)),
    ephemeral: false,
  };
}

function dataOf(data: unknown, path: string): Uint8Array {
  try {
    return fromBase64(stringOf(data, `data of ${path}`));
  } catch (error) {
    throw new Error(`The data of ${path} is not base64.`, { cause: error });
  }
}

function parseAclEntry(entry: Readonly<Record<string, unknown>>, path: string): ACL {
  const { scheme, id, permissions } = entry;
  if (!Array.isArray(permissions)) throw new Error(`${path} has no permissions in its ACL.`);
  let perms = 0;
  for (const name of permissions as readonly unknown[]) {
    const bit = typeof name === 'string' ? PERMISSIONS[name] : undefined;
    if (bit === undefined) throw new Error(`${path}: ${JSON.stringify(name)} is not a permission.`);
    perms |= bit;
  }
  return { perms, id: { scheme: stringOf(scheme, 'scheme'), id: stringOf(id, 'id') } };
}
