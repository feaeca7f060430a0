/**
 * The `zoo.cfg.dynamic` files of the lab's servers. As in ZooKeeper, they are not in the data directory, so they survive
 * a `wipe`. Saving one takes no simulated time, so that `reconfig=on` does not change the course of a run.
 */

import type { QuorumVerifier } from '../../../core/config/quorumVerifier.ts';
import type { ConfigStore, StoredConfigs } from '../../../core/storage/configStore.ts';

export class ConfigFiles {
  readonly #files = new Map<number, StoredConfigs>();
  #newest: QuorumVerifier | null = null;

  /**
   * The last configuration that a server has activated, or that an offline recovery has set. Null
   * before the first leader.
   */
  get newest(): QuorumVerifier | null {
    return this.#newest;
  }

  delete(server: number): void {
    this.#files.delete(server);
  }

  /**
   * Makes `config` the newest configuration after an offline recovery, even if an earlier configuration had a higher
   * version.
   */
  restartWith(config: QuorumVerifier): void {
    this.#newest = config;
  }

  copy(source: ConfigFiles): void {
    for (const [server, configs] of source.#files) this.#files.set(server, configs);
    this.#newest = source.#newest;
  }

  storeOf(server: number): ConfigStore {
    return {
      load: (done) => done({ ok: true, value: this.#files.get(server) ?? null }),
      save: (configs, done) => {
        this.#files.set(server, configs);
        if (configs.active.version > (this.#newest?.version ?? 0n)) this.#newest = configs.active;
        done({ ok: true, value: undefined });
      },
    };
  }
}
