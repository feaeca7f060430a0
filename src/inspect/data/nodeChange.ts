/** Classifies and describes the change to one znode between two moments. */

import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { pathText } from '../../events/text/pathText.ts';
import { aclText } from './aclText.ts';
import { formatCount } from './formatCount.ts';
import { nodeKind, type NodeState } from './nodeReport.ts';
import { isSameData } from './nodeVersions.ts';

/**
 * `children` means that only the znode's children changed. `replaced` means that it was deleted and
 * created again.
 */
export type ChangeKind = 'created' | 'deleted' | 'replaced' | 'changed' | 'children';

const SHOWN_CHARACTERS = 40;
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
  const text = decodeUtf8(data);
  if (text.includes(REPLACEMENT_CHARACTER)) return formatCount(data.length, 'byte');
  const line = text.replace(/\s+/g, ' ');
  return line.length > SHOWN_CHARACTERS ? `“${line.slice(0, SHOWN_CHARACTERS)}…”` : `“${line}”`;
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
        : `changed ${path} from ${dataText(before.data)} to ${dataText(after.data)} (${version})`,
    );
  }
  if (before.stat.aversion !== after.stat.aversion) {
    const list = after.acl.map(aclText).join(', ');
    parts.push(`set the ACL of ${path} to ${list} (aversion ${after.stat.aversion})`);
  }
  return parts.join(' and ');
}
