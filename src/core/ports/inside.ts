/** The state of a server's queues, which a host reads on request. */

export const PEAK_WINDOW_SECONDS = 10;

/** The role's name in `srvr` (`Mode:`) and `mntr` (`zk_server_state`). */
export type ServerMode = 'standalone' | 'leader' | 'follower' | 'observer' | 'read-only';

export interface QueueLength {
  readonly count: number;
  /** The highest count within `PEAK_WINDOW_SECONDS`. */
  readonly peakCount: number;
}

/** The queues of a role's request processors. A queue that the role lacks is undefined. */
export interface ProcessorQueues {
  readonly mode: ServerMode;
  /** Requests that wait for a flush of the log. */
  readonly sync?: QueueLength | undefined;
  /** Requests of this server's clients that wait for a commit. */
  readonly commit?: QueueLength | undefined;
  /** A leader's proposals that are not committed yet (`outstandingProposals`). */
  readonly outstanding?: QueueLength | undefined;
}

export interface ElectionQueue {
  readonly peer: number;
  readonly isConnected: boolean;
  /** The send queue holds at most one vote. */
  readonly hasUnsentVote: boolean;
}

export interface ServerInside {
  /** Null while the server has no chain of processors. */
  readonly processors: ProcessorQueues | null;
  readonly election: readonly ElectionQueue[];
}
