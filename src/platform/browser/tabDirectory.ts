/**
 * The part of the `Admin` port that manages a tab's data directory. It requests snapshots, and keeps the server stopped
 * while a caller modifies the files.
 */

import type { DirectoryAdmin, SnapshotAnswer } from '../../room/membership/admin.ts';

/** The server operations that {@link TabDirectory} uses. */
export interface DirectoryServer {
  readonly running: boolean;
  /** Whether this tab's invite link allows replacing the files. */
  readonly mayRestore: boolean;
  /** Creates an additional owner id under which the files still belong to this server. */
  newOwner(): string;
  /** The files need no more protection. See `RestoreGuard`. */
  release(reason: 'downloaded' | 'replaced'): Promise<void>;
  start(): void;
  stop(): void;
  takeSnapshot(): void;
  cancelSnapshot(): void;
}

export class TabDirectory implements DirectoryAdmin {
  readonly databaseName: string;
  readonly diskId: string;
  readonly #server: DirectoryServer;
  /** Callers that wait for the snapshot being written. */
  #snapshotWaiters: ((answer: SnapshotAnswer) => void)[] = [];
  #stopWaiters: (() => void)[] = [];
  #held = false;

  constructor(databaseName: string, diskId: string, server: DirectoryServer) {
    this.databaseName = databaseName;
    this.diskId = diskId;
    this.#server = server;
  }

  /** True while the files are being modified, during which the server must not run. */
  get held(): boolean {
    return this.#held;
  }

  takeSnapshot(): Promise<SnapshotAnswer> {
    return new Promise((resolve) => {
      this.#snapshotWaiters.push(resolve);
      if (this.#snapshotWaiters.length === 1) this.#server.takeSnapshot();
    });
  }

  cancelSnapshot(): void {
    this.#server.cancelSnapshot();
  }

  downloaded(): Promise<void> {
    return this.#server.release('downloaded');
  }

  start(): void {
    this.#server.start();
  }

  async whileStopped(work: (owner: string) => Promise<void>, thenStart: boolean): Promise<void> {
    if (!this.#server.mayRestore) throw new Error('This tab’s link does not let it restore data.');
    await this.whileEnded(work, thenStart);
  }

  /**
   * Like {@link whileStopped}, but without the permission check. Faults use it, since their sender is already
   * authorized.
   */
  async whileEnded(work: (owner: string) => Promise<void>, thenStart: boolean): Promise<void> {
    if (this.#held) throw new Error('Another operation on this server’s files is in progress.');
    this.#held = true;
    let startAgain = true;
    try {
      await this.#stopped();
      await work(this.#server.newOwner());
      await this.#server.release('replaced');
      startAgain = thenStart;
    } finally {
      this.#held = false;
      if (startAgain) this.#server.start();
    }
  }

  snapshotAnswered(answer: SnapshotAnswer): void {
    for (const waiter of this.#snapshotWaiters.splice(0)) waiter(answer);
  }

  serverStopped(): void {
    for (const waiter of this.#stopWaiters.splice(0)) waiter();
  }

  #stopped(): Promise<void> {
    if (!this.#server.running) return Promise.resolve();
    return new Promise((resolve) => {
      this.#stopWaiters.push(resolve);
      this.#server.stop();
    });
  }
}
