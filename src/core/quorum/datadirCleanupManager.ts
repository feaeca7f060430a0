/**
 * Purges old snapshots and logs at startup and then at a fixed interval (`DatadirCleanupManager`).
 */

import type { PeerConfig } from '../config/peerConfig.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import type { RoleScope } from './roleScope.ts';

const HOUR_MS = 3_600_000;
/** A longer purge has freed enough by then, and continues while the server runs. */
const MAX_START_DELAY_MS = 2_000;

export class DatadirCleanupManager {
  readonly #scope: RoleScope;
  readonly #db: ZKDatabase;
  readonly #retainCount: number;
  readonly #intervalMs: number;

  constructor(scope: RoleScope, db: ZKDatabase, config: PeerConfig) {
    this.#scope = scope;
    this.#db = db;
    this.#retainCount = config.snapRetainCount;
    this.#intervalMs = Math.round(config.purgeIntervalHours * HOUR_MS);
  }

  /**
   * Calls `purged` after the first purge, since a full disk needs it before any write. An interval
   * of 0 disables purging.
   */
  start(purged: () => void): void {
    if (this.#intervalMs === 0) return purged();
    let isWaiting = true;
    const stopWaiting = (): void => {
      if (!isWaiting) return;
      isWaiting = false;
      timer.cancel();
      purged();
    };
    const timer = this.#scope.world.clock.after(MAX_START_DELAY_MS, stopWaiting);
    this.#purge(stopWaiting);
  }

  /** `ended` is also called after a failure, which has stopped the server. */
  #purge(ended?: () => void): void {
    const repeat = this.#scope.diskCallback<readonly string[]>(() => {
      this.#scope.world.clock.after(this.#intervalMs, () => this.#purge());
    });
    this.#db.purge(this.#retainCount, (result) => {
      repeat(result);
      ended?.();
    });
  }
}
