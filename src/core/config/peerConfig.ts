/** Every setting of a server, with ZooKeeper's names and defaults (`QuorumPeerConfig`). */

import type { Address } from '../ports/network.ts';
import type { Sid } from '../wire/ids.ts';
import type { AuthConfig } from './authConfig.ts';
import type { LearnerType } from './quorumServer.ts';
import type { QuorumVerifier } from './quorumVerifier.ts';
import type { WritePolicy, WordPolicy } from './writePolicy.ts';

/** Comments give the `zoo.cfg` key where it differs. A tick is `tickTimeMs` long. */
export interface PeerConfig extends AuthConfig {
  /** From the `myid` file; null only in standalone mode. */
  readonly sid: Sid | null;
  /** The ensemble; null if there is no `server.N` line. */
  readonly quorumVerifier: QuorumVerifier | null;
  /** From this server's own `server.N` line, else from `peerType`. */
  readonly learnerType: LearnerType;
  readonly dataDir: string;
  readonly dataLogDir: string;
  /**
   * The address for clients: from this server's own line, else `clientPortAddress:clientPort`; null
   * for no client port.
   */
  readonly clientAddress: Address | null;
  /** The same for TLS, with `secureClientPortAddress:secureClientPort`. The network does the TLS. */
  readonly secureClientAddress: Address | null;
  /** Maximum number of connections from one client address; 0 or less for no limit. */
  readonly maxClientCnxns: number;
  readonly tickTimeMs: number;
  /** Ticks a learner may take to connect and sync. 0 only in standalone mode. */
  readonly initLimit: number;
  /** Ticks a learner may go without responding. 0 only in standalone mode. */
  readonly syncLimit: number;
  /** Ticks a learner may take to connect to its leader; 0 for `initLimit`. */
  readonly connectToLearnerMasterLimit: number;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  /** Whether a configuration with a single voter runs in standalone mode. */
  readonly standaloneEnabled: boolean;
  readonly reconfigEnabled: boolean;
  /**
   * Set in rooms, whose observers have fewer rights than their voters. Only the leader's own super user may then
   * reconfigure, only voters are believed about newer configurations, and the initial one keeps version 0.
   */
  readonly restrictedReconfig?: true;
  readonly writePolicy?: WritePolicy;
  readonly wordPolicy?: WordPolicy;
  /**
   * For a host that delays the messages of elections and synchronizations: the longest round trip that it adds. Every
   * timeout that spans those messages grows by it. It may change at any time.
   */
  readonly extraElectionTimeMs?: () => number;
  /**
   * For two-server ensembles: a file that contains `1` if this server may continue alone. Null for
   * no oracle.
   */
  readonly oraclePath: string | null;
  readonly quorumListenOnAllIPs: boolean;
  /** `multiAddress.enabled` */
  readonly multiAddressEnabled: boolean;
  /** Whether an observer has its own log and snapshots. */
  readonly syncEnabled: boolean;
  /** The port on which followers serve observers; 0 if observers connect to the leader. */
  readonly observerMasterPort: number;
  /**
   * `observer.reconnectDelayMs`: maximum random delay before an observer retries the same masters.
   */
  readonly observerReconnectDelayMs: number;

  /** `autopurge.snapRetainCount` */
  readonly snapRetainCount: number;
  /** `autopurge.purgeInterval`, in hours, which may be a fraction; 0 for never. */
  readonly purgeIntervalHours: number;
  readonly snapCount: number;
  /** `snapSizeLimitInKb`; 0 or less for no limit. */
  readonly snapSizeLimitBytes: number;
  /** `preAllocSize`, which is in KiB. */
  readonly preAllocSizeBytes: number;
  readonly commitLogCount: number;
  /**
   * Largest DIFF from the log, as a fraction of the snapshot's size; negative: no DIFF from the
   * log.
   */
  readonly snapshotSizeFactor: number;
  readonly forceSync: boolean;
  /** `snapshot.trust.empty` */
  readonly snapshotTrustEmpty: boolean;
  /** `db.autocreate`: treat an empty disk as a new server's, not as lost data. */
  readonly dbAutocreate: boolean;
  /** `snapshot.compression.method=gz` */
  readonly gzipSnapshots: boolean;
  /** `digest.enabled` */
  readonly digestEnabled: boolean;

  /** `cnxTimeout`: the connect timeout for the election port. */
  readonly cnxTimeoutMs: number;
  /** The handshake timeout for the election port; `syncLimit` ticks by default. */
  readonly quorumCnxnTimeoutMs: number;
  /** `electionPortBindRetry`; 0: retry forever. */
  readonly electionPortBindRetryCount: number;
  /** Sets TCP's keep-alive option on election connections. */
  readonly tcpKeepAlive: boolean;
  /** `fastleader.minNotificationInterval` */
  readonly minNotificationIntervalMs: number;
  /** `fastleader.maxNotificationInterval` */
  readonly maxNotificationIntervalMs: number;
  /** `tabkeeper.finalizeEarly`: enables the election's shortcuts, which `election/shortcuts.ts` lists. */
  readonly finalizeEarly: boolean;
  /**
   * `observer.election.DelayMs`: maximum random delay before an observer that lost its leader
   * starts looking for a new one.
   */
  readonly observerElectionDelayMs: number;

  /** Pause between a learner's attempts to connect to its leader. */
  readonly leaderConnectDelayDuringRetryMs: number;
  readonly leaderServes: boolean;
  /**
   * `leader.maxTimeToWaitForEpoch`: after waiting this long for a quorum's epochs, the leader gives
   * up as soon as a voter returns to LOOKING. If negative, it always waits `initLimit` ticks.
   */
  readonly maxTimeToWaitForEpochMs: number;
  /**
   * Set in Node's test ensembles, and has no key: a new leader steps down as soon as a quorum can no longer join it,
   * instead of waiting `initLimit` ticks.
   */
  readonly stepDownEarly: boolean;
  /** Set in production-like test ensembles, and has no key: a learner gets its leader's packets from 1 ms to this much later. */
  readonly maxLearnerLagMs?: number;
  /** `leader.maxConcurrentSnapSyncs` */
  readonly maxConcurrentSnapSyncs: number;
  /** `leader.maxConcurrentDiffSyncs` */
  readonly maxConcurrentDiffSyncs: number;
  /** For tests: always send a SNAP. */
  readonly forceSnapshotSync: boolean;
  /** `testingonly.initialZxid`: the first counter of a new leader; null for 0. */
  readonly initialZxidCounter: bigint | null;

  /** `readonlymode.enabled`: answer reads while there is no leader. */
  readonly readOnlyModeEnabled: boolean;
  /** Whether a read-only server opens sessions. All other sessions are global. */
  readonly localSessionsEnabled: boolean;
  readonly globalOutstandingLimit: number;
  readonly skipACL: boolean;
  readonly enforceQuota: boolean;
  readonly extendedTypesEnabled: boolean;
  /** Whether to read TTL nodes as ZooKeeper 3.5.3 stored them. */
  readonly emulate353TTLNodes: boolean;
  /** `znode.container.checkIntervalMs` */
  readonly containerCheckIntervalMs: number;
  /** Set in tests, and has no key: only checks that are this far apart delete TTL nodes. By default, every check does. */
  readonly ttlCheckIntervalMs?: number;
  /** `znode.container.maxPerMinute`: how many containers and TTL nodes may be deleted per minute. */
  readonly maxContainersPerMinute: number;
  /** `znode.container.maxNeverUsedIntervalMs`: when to delete a container that never had a child; 0 for never. */
  readonly maxNeverUsedIntervalMs: number;
  /** `multiRead.maxOps`: how many reads a `multiRead` may have; 0 for no limit. */
  readonly multiReadMaxOps: number;
  /** `multiRead.maxResponseBytes`: how much data and how many names it may return; 0 for no limit. */
  readonly multiReadMaxResponseBytes: number;
  /**
   * `DigestAuthenticationProvider.superDigest`: `user:base64(sha1(user:password))`; null for no
   * super user.
   */
  readonly superDigest: string | null;
  /** Whether ACLs may use the `x509` scheme: with TLS for clients, or with its `authProvider` line. */
  readonly x509Enabled: boolean;
  /** `X509AuthenticationProvider.superUser`: the subject of the super user's certificate. */
  readonly x509SuperUser: string | null;
  /** `jute.maxbuffer` */
  readonly juteMaxBufferBytes: number;
  /** `4lw.commands.whitelist`; `*` allows all. `srvr` is always enabled. */
  readonly fourLetterWordWhitelist: readonly string[];
}
