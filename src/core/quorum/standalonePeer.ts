/**
 * Runs a standalone server behind the same interface as an ensemble member (`ZooKeeperServerMain`).
 */

import type { PeerConfig } from '../config/peerConfig.ts';
import type { ServerInside } from '../ports/inside.ts';
import type { StopCause } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import { StandaloneServer } from '../server/standaloneServer.ts';
import type { ServerListener, ZooKeeperServer } from '../server/zooKeeperServer.ts';
import type { StorageError } from '../storage/storageError.ts';
import { ZKDatabase } from '../storage/zkDatabase.ts';
import { epochOf, type SessionId, sid as sidOf, zxid as asZxid } from '../wire/ids.ts';
import { DatadirCleanupManager } from './datadirCleanupManager.ts';
import { RoleScope } from './roleScope.ts';
import type {
  CancelSnapshot,
  MonitoredPeer,
  PeerStatus,
  SnapshotRequestResult,
} from './runningPeer.ts';
import { buildDatabaseOptions, buildServerOptions } from './optionsFromConfig.ts';
import { takeSnapshotNow } from './snapshotNow.ts';

type Lifecycle = 'loading' | 'serving' | 'stopping' | 'stopped';

export class StandalonePeer implements MonitoredPeer, ServerListener {
  readonly #config: PeerConfig;
  readonly #world: World;
  readonly cnxnFactory: ServerCnxnFactory | null;
  readonly #scope: RoleScope;
  readonly db: ZKDatabase;
  readonly #server: StandaloneServer;
  readonly #stoppedCallbacks: (() => void)[] = [];
  #lifecycle: Lifecycle = 'loading';

  constructor(config: PeerConfig, world: World, cnxnFactory: ServerCnxnFactory | null) {
    this.#config = config;
    this.#world = world;
    this.cnxnFactory = cnxnFactory;
    this.#scope = new RoleScope(world, (error) => {
      this.diskFailed(error);
    });
    const failed = (error: StorageError): void => this.diskFailed(error);
    this.db = new ZKDatabase(world, buildDatabaseOptions(config), failed, cnxnFactory?.metrics);
    const options = buildServerOptions(config, config.sid ?? NO_SID);
    this.#server = new StandaloneServer(this.#scope.world, this.db, options, this, cnxnFactory);
  }

  start(): void {
    this.#server.start(
      this.#scope.diskCallback(() => {
        if (this.#lifecycle !== 'loading') return;
        this.#lifecycle = 'serving';
        this.#emitServing(true, 'it runs standalone');
        this.cnxnFactory?.start((reason) => {
          this.#halt('clientPort', `clients cannot connect: ${reason}`);
        });
      }),
      (purged) => new DatadirCleanupManager(this.#scope, this.db, this.#config).start(purged),
    );
  }

  get runningServer(): ZooKeeperServer | null {
    return this.#server.isRunning() ? this.#server : null;
  }

  takeSnapshot(answer: (answer: SnapshotRequestResult) => void): CancelSnapshot {
    return takeSnapshotNow(this.db, this.#lifecycle === 'serving', this.#world.clock, answer);
  }

  expireSession(id: SessionId): boolean {
    return this.#server.isRunning() && this.#server.expireNow(id);
  }

  stop(stopped: () => void): void {
    if (this.#lifecycle === 'stopped') {
      stopped();
      return;
    }
    this.#stoppedCallbacks.push(stopped);
    this.#halt('told', 'it was told to stop');
  }

  diskFailed(error: StorageError): void {
    this.#halt('disk', error.message);
  }

  #halt(cause: StopCause, reason: string): void {
    if (this.#lifecycle === 'stopping' || this.#lifecycle === 'stopped') return;
    if (this.#lifecycle === 'serving') this.#emitServing(false, reason);
    this.#lifecycle = 'stopping';
    this.cnxnFactory?.shutdown();
    this.#server.shutdown(() => {
      this.#scope.close(() => {
        this.#lifecycle = 'stopped';
        const { probe } = this.#world;
        if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'stopped', cause, reason });
        for (const stopped of this.#stoppedCallbacks.splice(0)) stopped();
      });
    });
  }

  #emitServing(serving: boolean, reason: string): void {
    const { probe } = this.#world;
    if (!probe.watches('peer')) return;
    const port = serving && this.cnxnFactory === null ? { withoutClientPort: true } : {};
    const last = serving ? {} : { zxid: this.db.tree.lastProcessedZxid };
    probe.emit({ topic: 'peer', type: 'serving', serving, reason, ...port, ...last });
  }

  inside(): ServerInside {
    return { processors: this.runningServer?.processorQueues() ?? null, election: [] };
  }

  /** The server reports itself as the leader. */
  status(): PeerStatus {
    const sid = this.#config.sid ?? NO_SID;
    const serving = this.#lifecycle === 'serving';
    const zxid = this.db.initialized ? this.db.tree.lastProcessedZxid : asZxid(0n);
    return {
      sid,
      state: serving ? 'LEADING' : 'LOOKING',
      leader: serving ? sid : null,
      epoch: epochOf(zxid),
      zxid,
      loggedZxid: this.db.initialized ? this.db.lastDurableZxid : asZxid(0n),
      serving,
      servers: [...(this.#config.quorumVerifier?.allMembers.values() ?? [])],
    };
  }
}

/** The sid of a server without a `myid`. */
const NO_SID = sidOf(0);
