/** Repeats a read whenever its watch fires, at a limited rate. Usually it reads one znode's data. */

import type { Watcher, ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import { ErrorCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { EventType } from '../../core/wire/watchTypes.ts';

/** Delay before retrying a failed read, which gives the client time to reconnect to another server. */
const RETRY_MS = 500;

export interface WatchedZnode {
  readonly text: string;
  readonly version: number;
  /** Distinguishes this znode from an earlier znode with the same path. */
  readonly czxid: bigint;
  /** Orders this znode's last change relative to the changes of other znodes. */
  readonly mzxid: bigint;
}

export class WatchFollower<Value> {
  readonly #readValue: (watch: Watcher) => Promise<Value>;
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #onValue: (value: Value) => void;
  #timer: Timer | null = null;
  #isStopped = false;

  /** `intervalMs` is the minimum time between reads. */
  constructor(
    read: (watch: Watcher) => Promise<Value>,
    clock: Clock,
    intervalMs: number,
    onValue: (value: Value) => void,
  ) {
    this.#readValue = read;
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#onValue = onValue;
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
      const value = await this.#readValue(watch);
      if (!this.#isStopped) this.#onValue(value);
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      if (!FATAL_CODES.has(error.code)) this.#scheduleRead(RETRY_MS);
    }
  }

  #scheduleRead(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer?.cancel();
    this.#timer = this.#clock.after(Math.max(0, delayMs), () => void this.#read());
  }
}

export class NodeFollower extends WatchFollower<WatchedZnode | null> {
  /** `onData` receives null while the znode does not exist. */
  constructor(
    zk: ZooKeeper,
    clock: Clock,
    path: string,
    intervalMs: number,
    onData: (node: WatchedZnode | null) => void,
  ) {
    super((watch) => readZnode(zk, path, watch), clock, intervalMs, onData);
  }
}

async function readZnode(
  zk: ZooKeeper,
  path: string,
  watch: Watcher,
): Promise<WatchedZnode | null> {
  for (;;) {
    try {
      const { data, stat } = await zk.getData(path, watch);
      const text = new TextDecoder().decode(data ?? new Uint8Array());
      return { text, version: stat.version, czxid: stat.czxid, mzxid: stat.mzxid };
    } catch (error) {
      if (!(error instanceof KeeperError) || error.code !== ErrorCode.NoNode) throw error;
    }
    if ((await zk.exists(path, watch)) === null) return null;
  }
}

/** Errors after which the client is unusable. Its owner creates a new one. */
const FATAL_CODES: ReadonlySet<number> = new Set([ErrorCode.SessionExpired, ErrorCode.AuthFailed]);
