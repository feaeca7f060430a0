/** The interfaces between a `QuorumPeer` and its role (leading, following, observing). */

import type { RuleSwitches } from '../base/ruleSwitches.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Vote } from '../election/vote.ts';
import type { StateCause, ZabState } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import type { Request } from '../server/request.ts';
import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { ServerOptions } from '../server/serverOptions.ts';
import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import type { EpochFiles } from '../storage/epochFiles.ts';
import type { StorageError } from '../storage/storageError.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import type { Epoch, Sid, Zxid } from '../wire/ids.ts';
import type { DynamicConfig } from './dynamicConfig.ts';
import type { ObserverMasters } from './learner/observerMasters.ts';

/** The part of `QuorumPeer` that a role uses. */
export interface RolePeer {
  readonly sid: Sid;
  readonly config: PeerConfig;
  readonly world: World;
  readonly switches?: RuleSwitches | undefined;
  readonly db: ZKDatabase;
  readonly epochs: EpochFiles;
  readonly configs: DynamicConfig;
  readonly serverOptions: ServerOptions;
  /** Null if the server has no client port. */
  readonly cnxnFactory: ServerCnxnFactory | null;
  /** Null unless this server is an observer that connects through observer masters. */
  readonly observerMasters: ObserverMasters | null;
  /** Set after an impossible TRUNC. The next sync must then be a SNAP. */
  needsSnapshot: boolean;
  /**
   * The zxid of the last durable transaction. The server must never report a later one to its
   * peers.
   */
  lastLoggedZxid(): Zxid;
  /** Whether the two servers have an election connection. */
  connectedToPeer(sid: Sid): boolean;
  quorumVerifier(): QuorumVerifier;
  lastSeenQuorumVerifier(): QuorumVerifier | null;
  zabState(): ZabState;
  setZabState(state: ZabState): void;
  /** Sets the epoch reported to LOOKING peers (`updateElectionVote`). */
  updateElectionVote(epoch: Epoch): void;
  /** Routes client connections to `server`. */
  serve(server: ZooKeeperServer): void;
  /**
   * Forces a reload from disk before the next election, because memory no longer matches the log.
   */
  markMemoryStale(): void;
  diskFailed(error: StorageError): void;
}

export interface Role {
  /** How much a learner has received in the synchronization that is in progress. */
  readonly syncedBytes?: number;
  /** Called once, after construction. */
  start(): void;
  /**
   * Stops the role gracefully. `stopped` is called once, possibly synchronously, when it has no
   * timers, sockets or disk operations left.
   */
  stop(reason: string, stopped: () => void): void;
  /**
   * Transactions that were logged here but not applied, oldest first. Call it after the role has
   * stopped.
   */
  unapplied(): Iterable<Request>;
  /** Handles the vote of a voter that is LOOKING. */
  reportLookingSid(sid: Sid, vote: Vote): void;
  /** Handles the news that a voter, which was a candidate, follows another server. */
  reportFollowingSid?(sid: Sid, leader: Sid): void;
  /** Handles the closing of an election connection. */
  reportDisconnectedSid(sid: Sid): void;
}

/**
 * Called once when the role cannot continue, never from within `start`. The peer then stops the
 * role and starts an election, unless a reconfiguration has designated the leader.
 */
export type RoleEndCallback = (cause: StateCause) => void;
