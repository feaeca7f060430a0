/**
 * Finds the write that decided an election. The winner had this write, and the other candidates
 * missed it because their links to the old leader were cut. Pure.
 */

import type { Timeline } from '../timeline/timeline.ts';
import { type EntryOf, select, sidOf } from '../timeline/select.ts';
import { findIndexAtTime } from '../timeline/rows.ts';
import { MAX_NOTICE_MS } from './causes.ts';
import type { RecordedElection } from './elections.ts';

export interface MissedWrite {
  /** The old leader's `committed` event for the write. */
  readonly commit: EntryOf<'committed'>;
  /** The candidates that lack the write. */
  readonly sids: readonly number[];
}

/**
 * Returns the old leader's last write before the election, if that write decided the election.
 * Returns null unless some candidates lack the write, and all of those were cut off from the old
 * leader when it was committed.
 */
export function findMissedWrite(
  timeline: Timeline,
  { fromMs, result }: RecordedElection,
): MissedWrite | null {
  if (result?.decidedBy !== 'zxid') return null;
  const { entries, labels } = timeline;
  const recent = entries.slice(
    findIndexAtTime(entries, fromMs - MAX_NOTICE_MS),
    findIndexAtTime(entries, fromMs),
  );
  const commit = select(recent, 'committed').findLast(
    ({ atMs, record: { sid, event } }) =>
      Number(sid) === result.previousLeader &&
      event.zxid <= result.winner.zxid &&
      !labels.isSession(event.zxid) &&
      labels.find(event.zxid, atMs)?.isFailed !== true,
  );
  if (commit === undefined) return null;
  const picture = timeline.pictureAt(commit.atMs);
  const sids = result.candidates
    .filter(({ zxid }) => zxid < commit.record.event.zxid)
    .map(({ leader }) => Number(leader));
  const isCut = (sid: number): boolean => picture.links.cable(sidOf(commit), sid) === 'held';
  return sids.length > 0 && sids.every(isCut) ? { commit, sids } : null;
}
