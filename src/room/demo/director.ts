/** Starts, follows, steers and removes the demo. Every page has one, with a session that can move between servers. */

import { watchTree } from '../../client/recipes/cache.ts';
import { hasCode, nullOn, retry } from '../../client/recipes/retry.ts';
import { Op, type ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { NO_JOBS } from './jobs.ts';
import {
  COLOUR,
  decodeText,
  DEMO_MARK,
  DEMO_PATH,
  JOBS,
  LOCK,
  PROBLEM,
  STEP,
  WORKERS,
} from './layout.ts';
import { PHONE_TURN_MS } from './participant.ts';
import { type DemoSnapshot, readSnapshot } from './snapshot.ts';

/** How long workers and phones get to leave. One that is cut off never does. */
const LEAVE_TIMEOUT_MS = 3_000;

/** Does nothing if the demo exists. Rejects if the user has a znode of that name. */
export async function createDemo(zk: ZooKeeper): Promise<void> {
  const znodes = {
    '': DEMO_MARK,
    [LOCK]: '',
    [WORKERS]: '',
    [COLOUR]: 'purple',
    [JOBS]: JSON.stringify(NO_JOBS),
    [PROBLEM]: '',
    [STEP]: '0',
  };
  const creates = Object.entries(znodes).map(([path, data]) => Op.create(DEMO_PATH + path, data));
  if ((await retry(() => zk.multi(creates)).catch(nullOn(ErrorCode.NodeExists))) !== null) return;
  const existing = await retry(() => zk.getData(DEMO_PATH)).catch(nullOn(ErrorCode.NoAuth));
  if (decodeText(existing?.data) === DEMO_MARK) return;
  throw new Error(
    `This room already has its own ${DEMO_PATH}. Delete that znode, or open a new room.`,
  );
}

interface DirectorWorld {
  readonly clock: Clock;
  /** Whether this page may end a phone's turn and remove a stopped demo. */
  readonly mayEdit: boolean;
  open(): ZooKeeper;
  changed(snapshot: DemoSnapshot | null): void;
  readonly failed: (error: unknown) => void;
}

export class Director {
  readonly #world: DirectorWorld;
  readonly #closing = new AbortController();
  #zk: ZooKeeper | null = null;
  /** What is due unless the state changes first. */
  #due: { readonly subject: string; readonly timer: Timer } | null = null;

  constructor(world: DirectorWorld) {
    this.#world = world;
    const connect = (): Promise<ZooKeeper> => Promise.resolve((this.#zk = world.open()));
    const { signal } = this.#closing;
    watchTree(connect, DEMO_PATH, (tree) => this.#follow(readSnapshot(tree)), { signal }).catch(
      world.failed,
    );
  }

  async setColour(colour: string): Promise<void> {
    await retry(async () => this.#zk?.setData(DEMO_PATH + COLOUR, colour));
  }

  async setStep(step: number): Promise<void> {
    await retry(async () => this.#zk?.setData(DEMO_PATH + STEP, String(step)));
  }

  /** Ends the workers. Any page then removes the znodes, so this one may close. */
  stop(): Promise<void> {
    return this.#delete(DEMO_PATH + COLOUR);
  }

  close(): void {
    this.#due?.timer.cancel();
    this.#closing.abort();
  }

  #follow(snapshot: DemoSnapshot | null): void {
    this.#world.changed(snapshot);
    const holder = snapshot?.queue[0];
    if (snapshot?.colour === null) {
      const delayMs = snapshot.online.length === 0 ? 0 : LEAVE_TIMEOUT_MS;
      this.#schedule(`removal ${delayMs}`, delayMs, () => retry(() => this.#remove()));
    } else if (holder?.isPhone === true) {
      // A phone passes the lock on by itself, but it may be asleep.
      this.#schedule(holder.path, PHONE_TURN_MS, () => this.#delete(holder.path));
    } else {
      this.#due?.timer.cancel();
      this.#due = null;
    }
  }

  #schedule(subject: string, delayMs: number, work: () => Promise<void>): void {
    const { clock, mayEdit, failed } = this.#world;
    if (!mayEdit || this.#due?.subject === subject) return;
    this.#due?.timer.cancel();
    const start = (): void =>
      void work().catch((error: unknown) => {
        if (this.#closing.signal.aborted || this.#due?.subject !== subject) return;
        this.#due = null;
        if (hasCode(error, ErrorCode.SessionExpired))
          this.#schedule(subject, LEAVE_TIMEOUT_MS, work);
        else failed(error);
      });
    this.#due = { subject, timer: clock.after(delayMs, start) };
  }

  async #delete(path: string): Promise<void> {
    await retry(async () => this.#zk?.delete(path)).catch(nullOn(ErrorCode.NoNode));
  }

  /** One transaction, so that it fails as a whole if the demo has been started again. */
  async #remove(): Promise<void> {
    const zk = this.#zk;
    if (zk === null) return;
    for (;;) {
      const paths = [DEMO_PATH];
      for (const path of paths) {
        const listing = await zk.getChildren(path).catch(nullOn(ErrorCode.NoNode));
        paths.push(...(listing?.children ?? []).map((name) => `${path}/${name}`));
      }
      const root = await zk.getData(DEMO_PATH).catch(nullOn(ErrorCode.NoNode));
      if (decodeText(root?.data) !== DEMO_MARK || paths.includes(DEMO_PATH + COLOUR)) return;
      const deletes = paths.reverse().map((path) => Op.delete(path));
      await zk.multi(deletes).catch(nullOn(ErrorCode.NoNode, ErrorCode.NotEmpty));
    }
  }
}
