/** Keeps a tab's client available by replacing it when its session ends. */

import type { ClientState, ZooKeeper } from '../../client/zooKeeper.ts';

const FINAL: ReadonlySet<ClientState> = new Set(['expired', 'closed', 'authFailed']);

export class RenewingClient {
  readonly #open: () => ZooKeeper;
  readonly #renewed: () => void;
  #client: ZooKeeper;

  /** `renewed` is called when an expired session has been replaced. */
  constructor(open: () => ZooKeeper, renewed: () => void) {
    this.#open = open;
    this.#renewed = renewed;
    this.#client = this.#next();
  }

  /**
   * A client that was closed or failed authentication is replaced only on access, since its owner may not want a
   * session.
   */
  get current(): ZooKeeper {
    if (FINAL.has(this.#client.state)) this.#client = this.#next();
    return this.#client;
  }

  #next(): ZooKeeper {
    const client = this.#open();
    client.on('state', (state) => {
      if (state !== 'expired') return;
      this.#client = this.#next();
      this.#renewed();
    });
    return client;
  }
}
