/**
 * Compares how recent two servers' histories are, which a leader checks during discovery
 * (`StateSummary`).
 */

import { epoch, zxid, type Epoch, type Zxid } from '../../wire/ids.ts';

/**
 * The epoch in an ACKEPOCH that does not count, because the learner has acknowledged the same epoch
 * before.
 */
export const NO_ACK = epoch(-1);

export interface StateSummary {
  /** An epoch, or `NO_ACK`. */
  readonly currentEpoch: Epoch;
  readonly lastZxid: Zxid;
}

/**
 * The zxid a learner reports to request a snapshot. It is older than any history, so a ZooKeeper
 * leader chooses SNAP too. -1 cannot be used: it marks a learner that has lost its disk, whose ACK
 * does not count.
 */
export const SNAPSHOT_NEEDED = zxid(-(2n ** 63n));

export const isMoreRecentThan = (one: StateSummary, other: StateSummary): boolean =>
  one.currentEpoch > other.currentEpoch ||
  (one.currentEpoch === other.currentEpoch && one.lastZxid > other.lastZxid);
