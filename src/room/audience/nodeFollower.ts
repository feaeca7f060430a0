/** Watches one znode and reports its data, initially and after each change, at a limited rate. */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import { ErrorCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { EventType } from '../../core/wire/watchTypes.ts';

/** Delay before retrying a failed read, which gives the client time to reconnect to another server. */
const RETRY_MS = 500;

export interface WatchedZnode {
  readonly text: string;
  readonly version: number;
  /** Tells it from an earlier znode with the same path. */
  readonly czxid: bigint;
  /** Orders its last change among those of other znodes. */
  readonly mzxid: bigint;
}

export class NodeFollower {
  readonly #zk: ZooKeeper;
  readonly #clock: Clock;
  readonly #path: string;
  readonly #intervalMs: number;
  readonly #onData: (node: WatchedZnode | null) => void;
  #timer: Timer | null = null;
  #isStopped = false;

  /** `intervalMs` is the minimum time between reads. `onData` receives null while the znode does not exist. */
  constructor(
    zk: ZooKeeper,
    clock: Clock,
    path: string,
    intervalMs: number,
    onData: (node: WatchedZnode | null) => void,
  ) {
    this.#zk = zk;
    this.#clock = clock;
    this.#path = path;
    this.#intervalMs = intervalMs;
    this.#onData = onData;
    void this.#read();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #read(): Promise<void> {
    const fromMs = this.#clock.now();
    /** Watches fire only once, so each read sets a new one. */
    const watch = ({ type }: { readonly type: EventType }): void => {
      if (type !== EventType.None)
        this.#scheduleRead(fromMs + this.#intervalMs - this.#clock.now());
    };
    try {
      const node = await this.#node(watch);
      if (!this.#isStopped) this.#onData(node);
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      if (!FATAL_CODES.has(error.code)) this.#scheduleRead(RETRY_MS);
    }
  }

  async #node(watch: (event: { readonly type: EventType }) => void): Promise<WatchedZnode | null> {
    for (;;) {
      try {
        const { data, stat } = await this.#zk.getData(this.#path, watch);
        const text = new TextDecoder().decode(data ?? new Uint8Array());
        return { text, version: stat.version, czxid: stat.czxid, mzxid: stat.mzxid };
      } catch (error) {
        if (!(error instanceof KeeperError) || error.code !== ErrorCode.NoNode) throw error;
      }
      if ((await this.#zk.exists(this.#path, watch)) === null) return null;
    }
  }

  #scheduleRead(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer?.cancel();
    this.#timer = this.#clock.after(Math.max(0, delayMs), () => void this.#read());
  }
}

/** Errors after which the client is unusable. Its owner creates a new one. */
const FATAL_CODES: ReadonlySet<number> = new Set([ErrorCode.SessionExpired, ErrorCode.AuthFailed]);
