/** Options for `ZKDatabase`, named after ZooKeeper's settings. */

import { JUTE_MAX_BUFFER_BYTES } from '../wire/jute.ts';

export interface ZKDatabaseOptions {
  /** ZooKeeper accepts no less than 500. */
  readonly commitLogCount: number;
  /**
   * Largest DIFF from the log, as a fraction of the snapshot's size; negative: no DIFF from the log
   * on disk.
   */
  readonly snapshotSizeFactor: number;
  /** `snapshot.trust.empty`: replay logs without a snapshot, or with only empty files, starting from an empty tree. */
  readonly snapshotTrustEmpty: boolean;
  /**
   * `db.autocreate`: treat an empty disk as a new server's. Otherwise its zxid is -1, and the
   * server may not vote until it is synchronised.
   */
  readonly dbAutocreate: boolean;
  /**
   * `testingonly.initialZxid`: the first counter of a new leader, so that a replay accepts an epoch
   * that begins there; null for 0.
   */
  readonly initialZxidCounter: bigint | null;
  /** `autopurge.purgeInterval`; with 0, nothing removes the folders with old histories. */
  readonly purgeIntervalHours: number;
  /** `autopurge.snapRetainCount` */
  readonly snapRetainCount: number;
  /** `snapshot.compression.method=gz` */
  readonly gzipSnapshots: boolean;
  /** `digest.enabled` */
  readonly digestEnabled: boolean;
  readonly extendedTypesEnabled: boolean;
  readonly emulate353TTLNodes: boolean;
  /** `jute.maxbuffer` */
  readonly juteMaxBufferBytes: number;
}

export const DEFAULT_DATABASE_OPTIONS: ZKDatabaseOptions = {
  commitLogCount: 500,
  snapshotSizeFactor: 0.33,
  snapshotTrustEmpty: false,
  dbAutocreate: true,
  initialZxidCounter: null,
  purgeIntervalHours: 0,
  snapRetainCount: 3,
  gzipSnapshots: false,
  digestEnabled: true,
  extendedTypesEnabled: false,
  emulate353TTLNodes: false,
  juteMaxBufferBytes: JUTE_MAX_BUFFER_BYTES,
};
