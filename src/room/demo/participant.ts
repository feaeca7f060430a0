/**
 * Runs a demo client (a worker or a phone) in a ZooKeeper session. Opens a new session whenever one
 * ends, until the demo stops.
 */

import { retry } from '../../client/recipes/retry.ts';
import { type Session, ZooKeeper } from '../../client/zooKeeper.ts';
import { errorMessage } from '../../core/base/errors.ts';
import type { Address } from '../../core/ports/network.ts';
import type { World } from '../../core/ports/world.ts';
import { ErrorCode, hasCode } from '../../core/wire/errorCodes.ts';
import { COLOUR, DEMO_PATH } from '../../events/recording/index.ts';

export const SESSION_TIMEOUT_MS = 10_000;
/** The pause after an error, such as a znode that somebody has deleted. */
const RETRY_MS = 5_000;

export type DemoWorld = Pick<World, 'clock' | 'network' | 'random'>;

export const openDemoClient = (
  world: DemoWorld,
  addresses: readonly Address[],
  chroot = DEMO_PATH,
  session: Session | null = null,
): ZooKeeper =>
  new ZooKeeper(world, {
    addresses,
    chroot,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    ...(session !== null && { session }),
  });

interface Role {
  readonly clock: World['clock'];
  open(): ZooKeeper;
  /** Runs until the session ends. Work in the background reports its errors to `fail`. */
  run(zk: ZooKeeper, fail: (error: unknown) => void): Promise<void>;
  changed(): void;
}

export class Participant {
  isStopped = false;
  /** Why the last session failed, until the next one starts. */
  error: string | null = null;
  readonly #role: Role;
  #zk: ZooKeeper | null = null;

  constructor(role: Role) {
    this.#role = role;
    void this.#runSessions();
  }

  /** Null until a server has opened the session. */
  get session(): Session | null {
    const session = this.#zk?.session ?? null;
    return session?.sessionId === 0n ? null : session;
  }

  stop(): void {
    this.isStopped = true;
    void this.#zk?.close();
    this.#role.changed();
  }

  async #runSessions(): Promise<void> {
    const role = this.#role;
    while (!this.isStopped) {
      const zk = role.open();
      this.#zk = zk;
      this.error = null;
      zk.on('state', role.changed);
      try {
        await this.#runSession(zk);
      } catch (error) {
        if (!hasCode(error, ErrorCode.SessionExpired)) this.error = errorMessage(error);
      }
      await zk.close();
      if (this.error !== null)
        await new Promise<void>((resolve) => role.clock.after(RETRY_MS, resolve));
    }
  }

  async #runSession(zk: ZooKeeper): Promise<void> {
    const hasEnded = async (): Promise<boolean> => (await retry(() => zk.exists(COLOUR))) === null;
    if (await hasEnded()) return this.stop();
    try {
      await new Promise<void>((resolve, fail) => void this.#role.run(zk, fail).then(resolve, fail));
    } catch (error) {
      // Stopping the demo deletes the colour znode. Its watch then fires and the next read fails,
      // which is not a real error.
      if (!(await hasEnded())) throw error;
      this.stop();
    }
  }
}
