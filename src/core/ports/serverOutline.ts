/** What a room's server reports of its log and its connections, for pages that have missed its events. Types only. */

import type { Zxid } from '../wire/ids.ts';

/** What a transaction did. */
export interface TxnSummary {
  readonly zxid: Zxid;
  readonly txnType: number;
  /** Null if the transaction has no single path, or a very long one. A multi has that of its first write. */
  readonly path: string | null;
  /** The type of a multi's first write. Absent in older recordings. */
  readonly writeType?: number | undefined;
  /** See `ProbeRecord.publicDepth`. */
  readonly publicDepth?: number | undefined;
}

/** Consecutive transactions of one epoch. */
export interface ZxidRange {
  readonly first: Zxid;
  readonly last: Zxid;
}

export interface OpenConnection {
  readonly port: 'election' | 'quorum';
  /** The server that connected. */
  readonly opener: number;
  readonly acceptor: number;
}

/** It is sent when its shape changes, so the status can have newer zxids than the last range. */
export interface ServerOutline {
  /** The newest transactions that the server has in memory, oldest first, with none missing in between. */
  readonly ranges: readonly ZxidRange[];
  /** The last zxid that it knows to be committed. Absent if it has not served since it started. */
  readonly committedZxid?: Zxid | undefined;
  /** Up to this zxid it has a snapshot from a leader (SNAP), and no log. */
  readonly snapshotZxid?: Zxid | undefined;
  readonly recentTxns: readonly TxnSummary[];
  readonly connections: readonly OpenConnection[];
  /** When `connections` last changed, by the clock of the server's events. Later events outrank the list. */
  readonly connectionsAtMs: number;
}
