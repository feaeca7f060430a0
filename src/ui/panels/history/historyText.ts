/** Text for the history views, and the parsing of zxids that users type. Pure. */

import { formatCount } from '../../../core/base/formatCount.ts';
import type { ChangeKind } from '../../../inspect/data/nodeChange.ts';
import type { HistoryReport } from '../../../inspect/data/treeHistory.ts';

export const CHANGE_LABELS: Readonly<Record<ChangeKind, string>> = {
  created: 'created',
  deleted: 'deleted',
  replaced: 'recreated',
  changed: 'changed',
  children: 'children changed',
};

const INVALID_ZXID_MESSAGE = 'A zxid has up to 16 hexadecimal digits, such as 0x100000003.';

/** Says where the history starts, and which older transactions it lacks. */
export function describeStart({ floor, firstZxid, olderCount }: HistoryReport): string {
  const start =
    floor.kind === 'beginning'
      ? 'The history goes back to the ensemble’s first transaction.'
      : floor.kind === 'snapshot'
        ? `The history starts with ${floor.file}, the tree at ${floor.zxid}. Earlier logs were purged, or the leader sent this server a snapshot (SNAP).`
        : `No snapshot covers the time before ${firstZxid ?? 'these logs'}, so older znodes are missing from the tree.`;
  if (olderCount === 0) return start;
  return `${start} It leaves out ${formatCount(olderCount, 'older transaction')}, whose starting tree is unknown.`;
}

/** The zxid of the oldest tree that is known. */
export function startZxid({ floor, firstZxid }: HistoryReport): string {
  if (floor.kind === 'snapshot') return floor.zxid;
  return floor.kind === 'lost' ? (firstZxid ?? '0x0') : '0x0';
}

/** Says whether the newest transactions are committed. `committedCount` is null while the server has no leader. */
export function describeCommits(
  { txnCount, lastZxid }: Pick<HistoryReport, 'txnCount' | 'lastZxid'>,
  committedCount: number | null,
): string | null {
  if (txnCount === 0 || lastZxid === null) return null;
  if (committedCount === null) {
    return 'This server has no leader, so its newest transactions may be uncommitted and can still be truncated.';
  }
  const pendingCount = txnCount - committedCount;
  if (pendingCount <= 0) return `Everything up to ${lastZxid} is committed.`;
  return `This server is waiting for the commit of ${formatCount(pendingCount, 'transaction')}.`;
}

/** Accepts `0x100000003`, `100000003` or `0X1_0000_0003`, and returns the first form. Null for other text. */
export function parseZxid(text: string): string | null {
  const digits = /^\s*(?:0x)?([0-9a-f_]{1,20})\s*$/i.exec(text)?.[1]?.replace(/_/g, '');
  if (digits === undefined || digits === '' || digits.length > 16) return null;
  return `0x${BigInt(`0x${digits}`).toString(16)}`;
}

/** The zxids of the oldest and the newest tree that can be shown. */
export interface ZxidRange {
  readonly firstZxid: string;
  readonly lastZxid: string;
}

export const rangeOf = (report: HistoryReport): ZxidRange => ({
  firstZxid: startZxid(report),
  lastZxid: report.lastZxid ?? startZxid(report),
});

/**
 * Why there is no tree to show for this text, or null if there is one. Showing the nearest tree
 * instead would mislead the user.
 */
export function findZxidProblem(text: string, { firstZxid, lastZxid }: ZxidRange): string | null {
  const zxid = parseZxid(text);
  if (zxid === null) return INVALID_ZXID_MESSAGE;
  if (BigInt(zxid) < BigInt(firstZxid))
    return `${zxid} is before the history, which starts at ${firstZxid}.`;
  return BigInt(zxid) > BigInt(lastZxid)
    ? `${zxid} is after the history, which ends at ${lastZxid}.`
    : null;
}
