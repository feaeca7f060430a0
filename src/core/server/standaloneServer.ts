/**
 * A standalone server's request pipeline: prepare, log, apply (the `ZooKeeperServer` of
 * `ZooKeeperServerMain`).
 */

import { ContainerManager } from './containerManager.ts';
import { FinalRequestProcessor } from './finalRequestProcessor.ts';
import { PrepRequestProcessor } from './prepRequestProcessor.ts';
import type { SessionTracker } from './sessionTracker.ts';
import { SessionTrackerImpl } from './sessionTrackerImpl.ts';
import { SyncRequestProcessor } from './syncRequestProcessor.ts';
import { ZooKeeperServer } from './zooKeeperServer.ts';
import type { StorageDone } from '../storage/storageError.ts';
import type { World } from '../ports/world.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import type { ServerCnxnFactory } from './serverCnxnFactory.ts';
import type { ServerOptions } from './serverOptions.ts';
import type { ServerListener } from './zooKeeperServer.ts';

export class StandaloneServer extends ZooKeeperServer {
  readonly mode = 'standalone';

  constructor(
    world: World,
    db: ZKDatabase,
    options: ServerOptions,
    listener: ServerListener,
    cnxnFactory: ServerCnxnFactory | null,
  ) {
    super(world, db, options, listener, cnxnFactory);
  }

  /**
   * Loads the database and starts serving. If `done` receives an error, nothing has been started.
   * `purge` runs before the snapshot, which may need the space.
   */
  start(done: StorageDone<void>, purge = (purged: () => void): void => purged()): void {
    const serve: StorageDone<void> = (saved) => {
      if (!saved.ok) return done(saved);
      this.loadData();
      this.startup();
      this.cnxnFactory?.setServer(this);
      done(saved);
    };
    this.db.load((loaded) => {
      if (!loaded.ok) return done(loaded);
      // Only a standalone server's log is all committed. A member's may still be truncated.
      purge(() => this.db.saveReplay(serve));
    });
  }

  protected override setupRequestProcessors(): void {
    const final = new FinalRequestProcessor(this);
    this.syncProcessor = new SyncRequestProcessor(this, final);
    const first = new PrepRequestProcessor(this, this.syncProcessor);
    this.firstProcessor = first;
    this.containerManager = new ContainerManager(this, first);
  }

  protected override createSessionTracker(): SessionTracker {
    return new SessionTrackerImpl(
      this.world,
      this,
      this.db.sessionsWithTimeouts,
      this.options.tickTimeMs,
      this.options.serverId,
    );
  }
}
