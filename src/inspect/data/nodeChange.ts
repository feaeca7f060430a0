/** Classifies and describes the change to one znode between two moments. */

import { escapeControls } from '../../core/base/userText.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { pathText } from '../../events/narration/index.ts';
import { aclText } from './aclText.ts';
import { formatCount } from '../../core/base/formatCount.ts';
import { nodeKind, type NodeState } from './nodeReport.ts';
import { isSameData } from './nodeVersions.ts';

/**
 * `children` means that only the znode's children changed. `replaced` means that it was deleted and
 * created again.
 */
export type ChangeKind = 'created' | 'deleted' | 'replaced' | 'changed' | 'children';

const SHOWN_CHARACTERS = 40;
/** How much of the text before a difference is shown. */
const CONTEXT_CHARACTERS = 16;
/** The decoder's replacement character, which indicates invalid UTF-8. */
const REPLACEMENT_CHARACTER = '\ufffd';

/** Classifies the change between two states. Returns null if they are equal. */
export function changeKind(before: NodeState | null, after: NodeState | null): ChangeKind | null {
  if (before === null) return after === null ? null : 'created';
  if (after === null) return 'deleted';
  if (before.stat.czxid !== after.stat.czxid) return 'replaced';
  const { mzxid, version, aversion } = before.stat;
  const isOwnStateSame =
    mzxid === after.stat.mzxid &&
    version === after.stat.version &&
    aversion === after.stat.aversion &&
    isSameData(before.data, after.data);
  if (!isOwnStateSame) return 'changed';
  const { pzxid, cversion, numChildren } = before.stat;
  const children =
    pzxid === after.stat.pzxid &&
    cversion === after.stat.cversion &&
    numChildren === after.stat.numChildren;
  return children ? null : 'children';
}

/** Describes the change as a verb phrase, such as `created /a with “blue”`. */
export function changeText(
  rawPath: string,
  before: NodeState | null,
  after: NodeState | null,
): string {
  const path = pathText(rawPath);
  switch (changeKind(before, after)) {
    case 'created':
      return `created ${path} ${withData(after)}${kindText(after)}`;
    case 'deleted':
      return `deleted ${path}, which held ${dataText(before?.data ?? null)}`;
    case 'replaced':
      return `deleted and recreated ${path} ${withData(after)}${kindText(after)}`;
    case 'changed':
      return ownChangeText(path, before, after);
    case 'children':
      return `changed the children of ${path}`;
    case null:
      return `left ${path} as it was`;
  }
}

/** Formats data as quoted text, as `no data` if it is empty, or as a byte count if it is binary. */
function dataText(data: Uint8Array | null): string {
  if (data === null || data.length === 0) return 'no data';
  const line = toLine(data);
  return line === null ? formatCount(data.length, 'byte') : quote(line, 0);
}

/** Null for binary data. */
function toLine(data: Uint8Array): string | null {
  const text = decodeUtf8(data);
  return text.includes(REPLACEMENT_CHARACTER) ? null : text.replace(/\s+/g, ' ');
}

function quote(line: string, from: number): string {
  const to = from + SHOWN_CHARACTERS;
  // Either cut can split a surrogate pair.
  const part = line.slice(from, to).replace(/\p{Surrogate}/gu, '');
  return `“${from > 0 ? '…' : ''}${escapeControls(part)}${to < line.length ? '…' : ''}”`;
}

function findDifference<Item>(one: ArrayLike<Item>, other: ArrayLike<Item>): number {
  let index = 0;
  while (index < one.length && one[index] === other[index]) index++;
  return index;
}

/** Shortens both values around their first difference, so that they never read the same. */
function differenceText(path: string, before: Uint8Array | null, after: Uint8Array | null): string {
  const change = (from: string, to: string): string => `changed ${path} from ${from} to ${to}`;
  if (before === null && after?.length === 0) return change('null', 'empty data');
  if (after === null && before?.length === 0) return change('empty data', 'null');
  if (before === null || after === null) return change(dataText(before), dataText(after));
  const [old, next] = [toLine(before), toLine(after)];
  if (old === null && next === null && before.length === after.length) {
    return `changed the ${dataText(after)} of ${path}, starting at offset ${findDifference(before, after)}`;
  }
  if (!old || !next) return change(dataText(before), dataText(after));
  if (old === next) return `changed only the whitespace in ${path}`;
  const isShort = Math.max(old.length, next.length) <= SHOWN_CHARACTERS;
  const from = isShort ? 0 : Math.max(0, findDifference(old, next) - CONTEXT_CHARACTERS);
  return change(quote(old, from), quote(next, from));
}

const withData = (after: NodeState | null): string => `with ${dataText(after?.data ?? null)}`;

function kindText(after: NodeState | null): string {
  switch (nodeKind(after?.ephemeralOwner ?? 0n)) {
    case 'persistent':
      return '';
    case 'ephemeral':
      return ', ephemeral: it is deleted when the session ends';
    case 'container':
      return ', a container: it is deleted some time after its last child';
    case 'ttl':
      return ', with a TTL: it is deleted if it stays unmodified for that long';
  }
}

function ownChangeText(path: string, before: NodeState | null, after: NodeState | null): string {
  if (before === null || after === null) return '';
  const parts: string[] = [];
  if (before.stat.mzxid !== after.stat.mzxid || !isSameData(before.data, after.data)) {
    const version = `version ${before.stat.version} → ${after.stat.version}`;
    parts.push(
      isSameData(before.data, after.data)
        ? `set ${path} to ${dataText(after.data)}, which it already held (${version})`
        : `${differenceText(path, before.data, after.data)} (${version})`,
    );
  }
  if (before.stat.aversion !== after.stat.aversion) {
    const list = after.acl.map(aclText).join(', ');
    parts.push(
      `set the ACL of ${path} to ${escapeControls(list)} (aversion ${after.stat.aversion})`,
    );
  }
  return parts.join(' and ');
}
