/**
 * Starts, controls and removes the demo, and watches its state. Every page has a director, whose
 * session can move between servers.
 */

import { watchTree } from '../../client/recipes/cache.ts';
import { retry } from '../../client/recipes/retry.ts';
import { Op, type ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import { ErrorCode, hasCode, nullOn } from '../../core/wire/errorCodes.ts';
import { NO_JOBS } from './jobs.ts';
import {
  COLOUR,
  DEMO_PATH,
  JOBS,
  LOCK,
  MICROPHONE,
  PROBLEM,
  STEP,
  WORKERS,
} from '../../events/recording/index.ts';
import { decodeText, DEMO_MARK, readStep } from './layout.ts';
import { type DemoSnapshot, readSnapshot } from './snapshot.ts';

/** How long to wait for workers and phones to leave. A client that is cut off never leaves. */
const LEAVE_TIMEOUT_MS = 3_000;

/** Does nothing if the demo exists. Rejects if the user has a znode of that name. */
export async function createDemo(zk: ZooKeeper): Promise<void> {
  const znodes = {
    '': DEMO_MARK,
    [LOCK]: '',
    [MICROPHONE]: '',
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
    `this room already has its own ${DEMO_PATH}, so delete that znode or open a new room.`,
  );
}

interface DirectorWorld {
  readonly clock: Clock;
  /** Whether this page may add a missing znode and remove a stopped demo. */
  readonly mayEdit: boolean;
  open(): ZooKeeper;
  changed(snapshot: DemoSnapshot | null): void;
  readonly failed: (error: unknown) => void;
}

export class Director {
  readonly #world: DirectorWorld;
  readonly #closing = new AbortController();
  #zk: ZooKeeper;
  /** Requests that wait for the next session. */
  #waiting: (() => void)[] = [];
  /** The scheduled work, which is cancelled if the demo's state changes first. */
  #due: { readonly subject: string; readonly timer: Timer } | null = null;

  constructor(world: DirectorWorld) {
    this.#world = world;
    this.#zk = world.open();
    let isFirst = true;
    const connect = (): Promise<ZooKeeper> => {
      if (!isFirst) this.#zk = world.open();
      isFirst = false;
      for (const resume of this.#waiting.splice(0)) resume();
      return Promise.resolve(this.#zk);
    };
    const { signal } = this.#closing;
    watchTree(connect, DEMO_PATH, (tree) => this.#follow(readSnapshot(tree)), { signal }).catch(
      world.failed,
    );
  }

  get sessionId(): ZooKeeper['sessionId'] {
    return this.#zk.sessionId;
  }

  setColour(colour: string): Promise<void> {
    return this.#request((zk) => zk.setData(DEMO_PATH + COLOUR, colour));
  }

  /**
   * Resolves with whether this call changed the step, so that only one of two competing pages
   * carries out a suggestion. If a reply was lost, the outcome is unknown and the result is false.
   */
  async moveStep(from: number, to: number): Promise<boolean> {
    let hasMoved = false;
    await this.#request(async (zk) => {
      await zk.sync(DEMO_PATH + STEP);
      const { data, stat } = await zk.getData(DEMO_PATH + STEP);
      if (readStep(data) !== from) return;
      const written = zk.setData(DEMO_PATH + STEP, String(to), stat.version);
      hasMoved = (await written.catch(nullOn(ErrorCode.BadVersion))) !== null;
    });
    return hasMoved;
  }

  /** Ends a phone's turn with the microphone by deleting its znode in the queue. */
  skip(path: string): Promise<void> {
    return this.#request((zk) => zk.delete(path).catch(nullOn(ErrorCode.NoNode)));
  }

  /** Stops the workers. Any page then removes the demo's znodes, so this page may close. */
  stop(): Promise<void> {
    return this.#request((zk) => zk.delete(DEMO_PATH + COLOUR).catch(nullOn(ErrorCode.NoNode)));
  }

  close(): void {
    this.#due?.timer.cancel();
    this.#closing.abort();
    for (const resume of this.#waiting.splice(0)) resume();
  }

  /**
   * Sends a request, and repeats it in the next session if the session expires. Without a quorum,
   * the session may be replaced several times.
   */
  async #request(send: (zk: ZooKeeper) => Promise<unknown>): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const zk = this.#zk;
      try {
        return void (await retry(() => send(zk)));
      } catch (error) {
        if (!hasCode(error, ErrorCode.SessionExpired)) throw error;
      }
      if (zk === this.#zk && !signal.aborted)
        await new Promise<void>((resume) => this.#waiting.push(resume));
    }
  }

  #follow(snapshot: DemoSnapshot | null): void {
    this.#world.changed(snapshot);
    if (snapshot?.colour === null) {
      const delayMs = snapshot.online.length === 0 ? 0 : LEAVE_TIMEOUT_MS;
      this.#schedule(`removal ${delayMs}`, delayMs, removeDemo);
    } else if (snapshot?.microphone === null) {
      this.#schedule('microphone', 0, addMicrophone);
    } else {
      this.#due?.timer.cancel();
      this.#due = null;
    }
  }

  #schedule(subject: string, delayMs: number, work: (zk: ZooKeeper) => Promise<void>): void {
    const { clock, mayEdit, failed } = this.#world;
    if (!mayEdit || this.#due?.subject === subject) return;
    this.#due?.timer.cancel();
    this.#due = {
      subject,
      timer: clock.after(delayMs, () => void this.#request(work).catch(failed)),
    };
  }
}

/**
 * Creates the microphone's znode, unless another page has already done so or the demo has been
 * stopped.
 */
async function addMicrophone(zk: ZooKeeper): Promise<void> {
  await zk
    .multi([Op.check(DEMO_PATH + COLOUR, -1), Op.create(DEMO_PATH + MICROPHONE, '')])
    .catch(nullOn(ErrorCode.NodeExists, ErrorCode.NoNode));
}

/**
 * Deletes the demo in one transaction, so that nothing is deleted if the demo has been restarted.
 */
async function removeDemo(zk: ZooKeeper): Promise<void> {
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
