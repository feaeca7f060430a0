/**
 * Remembers when this tab saw the leader's commits. The tabs of a room report at different times, so a follower that
 * seems to lack a new commit has usually just not reported it yet. Pure.
 */

import type { Zxid } from '../../../core/wire/ids.ts';
import { maxZxid, NO_ZXID } from '../writes/logRuns.ts';
import type { SnapshotServer } from './servers.ts';

const REPORT_DELAY_MS = 2_000;

export interface CommitAges {
  /** The newest commit that every serving server should have reported by now. */
  readonly due: Zxid;
  /** The commits after `due`, oldest first. */
  readonly recent: readonly { readonly zxid: Zxid; readonly dueMs: number }[];
}

export function trackCommits(
  servers: readonly SnapshotServer[],
  nowMs: number,
  previous?: CommitAges,
): CommitAges {
  const zxid = servers
    .filter(({ state }) => state === 'LEADING')
    .reduce((newest, { applied }) => maxZxid(newest, applied ?? NO_ZXID), NO_ZXID);
  return trackAges(zxid, nowMs, previous);
}

/** Updates the ages of the commits. `zxid` is the newest commit at `nowMs`. */
export function trackAges(
  zxid: Zxid,
  nowMs: number,
  previous: CommitAges = { due: NO_ZXID, recent: [] },
): CommitAges {
  const due = previous.recent.findLast(({ dueMs }) => dueMs <= nowMs)?.zxid ?? previous.due;
  const recent = previous.recent.filter(({ dueMs }) => dueMs > nowMs);
  const isKnown = zxid === (recent.at(-1)?.zxid ?? due);
  return { due, recent: isKnown ? recent : [...recent, { zxid, dueMs: nowMs + REPORT_DELAY_MS }] };
}

/**
 * Lists the times at which servers will start to count as behind. There is one for each serving
 * server that lacks only recent commits.
 */
export const listLagDeadlines = (
  servers: readonly SnapshotServer[],
  { due, recent }: CommitAges,
): readonly number[] =>
  servers
    .flatMap(({ serving, applied }) => (serving ? (applied ?? NO_ZXID) : []))
    .filter((applied) => applied >= due)
    .flatMap((applied) => recent.find(({ zxid }) => zxid > applied)?.dueMs ?? []);
