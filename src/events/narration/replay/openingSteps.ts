/**
 * The steps that a replay shows before an election's cause: a write that only some candidates have,
 * and the servers that stopped or left after that write. Pure.
 */

import type { MissedWrite } from '../../model/elections/missedWrite.ts';
import { serverList } from '../words/sentence.ts';
import { formatTxnLabel } from '../words/writeText.ts';
import { zxidText } from '../words/zxidText.ts';
import type { Excerpt, KeyEvent } from './stepBuilder.ts';
import { plural } from './stepText.ts';

export function missedWriteKey(excerpt: Excerpt, { commit, sids }: MissedWrite): KeyEvent {
  const { zxid, supporters } = commit.record.event;
  const label = excerpt.timeline.labels.find(zxid, commit.atMs);
  const write = label === null ? zxidText(zxid) : `“${formatTxnLabel(label)}”`;
  return {
    entry: commit,
    kind: 'missed',
    describe: () => ({
      title: plural(sids, '{Servers} misses a write', '{Servers} miss a write'),
      detail: `The leader commits ${write}, because a majority has it: ${serverList(supporters)}.`,
      sids,
      evidence: { kind: 'logs', sids: excerpt.sids, zxids: [zxid] },
      method: 'Leader.tryToCommit',
    }),
  };
}

/**
 * Gives servers one shared step if they became absent in the same way before `causeMs`, for example
 * two servers that crashed.
 */
export const mergeEarlyOutages = (
  { outages }: Excerpt,
  faults: readonly KeyEvent[],
  causeMs: number,
): readonly KeyEvent[] =>
  faults.map((key) => {
    const absence = outages.get(key.entry)?.absence;
    return absence && key.entry.atMs < causeMs ? { ...key, variant: absence } : key;
  });
