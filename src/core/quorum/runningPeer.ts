/** The interface through which a host inspects and controls a running server. */

import type { Oracle } from '../config/quorumOracleMaj.ts';
import type { QuorumServer } from '../config/quorumServer.ts';
import type { ServerInside } from '../ports/inside.ts';
import type { LocalStatus, ReportedStatus } from '../ports/serverStatus.ts';
import type { FileDescriptors, ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import type { ConfigStore } from '../storage/configStore.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import type { SessionId, Sid } from '../wire/ids.ts';

/** Options that come from the host rather than the configuration file. */
export interface PeerOptions {
  /** The `key=value` pairs that `envi` prints after the version. */
  readonly environment: readonly (readonly [string, string])[];
  /** Counts the process's file descriptors for `mntr`, on a host that can. */
  readonly fileDescriptors?: (() => FileDescriptors) | undefined;
  /**
   * Breaks the tie when one of two servers is down (`oraclePath`). Without it, neither continues
   * alone.
   */
  readonly oracle?: Oracle;
  /** Where reconfigurations are saved. The default is the data directory. */
  readonly configStore?: ConfigStore;
}

export interface PeerStatus extends ReportedStatus, LocalStatus {
  readonly sid: Sid;
  /** Null if the leader is unknown. */
  readonly leader: Sid | null;
  /** The voters of a reconfiguration that it has logged, but not seen committed. */
  readonly nextVoters?: readonly Sid[] | undefined;
  readonly servers: readonly QuorumServer[];
}

/** The result of a requested snapshot. */
export type SnapshotRequestResult =
  | { readonly kind: 'taken'; readonly file: string; readonly sizeBytes: number }
  /** It was cancelled, or a TRUNC or SNAP discarded its state while it was being written. */
  | { readonly kind: 'abandoned' }
  /** Nothing was written. `reason` is a message for the user. */
  | { readonly kind: 'refused'; readonly reason: string };

/** Cancels a snapshot in progress. Has no effect once the file is written. */
export type CancelSnapshot = () => void;

export interface RunningPeer {
  status(): PeerStatus;
  /** Reads the server's queues, without changing anything. */
  inside(): ServerInside;
  /**
   * Writes a snapshot in the background, without rolling the log. `answer` is called once,
   * asynchronously.
   */
  takeSnapshot(answer: (answer: SnapshotRequestResult) => void): CancelSnapshot;
  /**
   * Expires a session as if it had timed out. Returns false if the server is not serving or the
   * session is unknown.
   */
  expireSession(sessionId: SessionId): boolean;
  /**
   * Shuts the server down gracefully; a leader closes its learners first. `stopped` is called once,
   * when all activity and disk operations have finished, even if a disk failure has already stopped
   * the server.
   */
  stop(stopped: () => void): void;
}

/** A running server as the AdminServer and the Prometheus endpoint see it. */
export interface MonitoredPeer extends RunningPeer {
  readonly db: ZKDatabase;
  readonly cnxnFactory: ServerCnxnFactory | null;
  /** The current role's server; null until it is in sync. */
  readonly runningServer: ZooKeeperServer | null;
}
