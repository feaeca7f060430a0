/** A phone's part in the demo. It watches only the colour, its predecessor in the queue and its own znodes. */

import { withLock } from '../../client/recipes/lock.ts';
import { nullOn, retry } from '../../client/recipes/retry.ts';
import { waitForDeletion } from '../../client/recipes/waiting.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Address } from '../../core/ports/network.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { COLOUR, decodeText, LOCK, MAX_NAME_NUMBER, PHONE_NAMES, WORKERS } from './layout.ts';
import { type DemoWorld, openDemoClient, Participant, PHONE_TURN_MS } from './participant.ts';

/** Attempts to find a free name before names get numbers. */
const PLAIN_NAME_ATTEMPT_COUNT = 2;

export class Phone {
  /** Null until the phone is online. */
  name: string | null = null;
  colour = '';
  turn: 'none' | 'waiting' | 'holding' = 'none';
  readonly participant: Participant;
  readonly #world: DemoWorld;
  readonly #changed: () => void;
  #session: { readonly zk: ZooKeeper; fail(error: unknown): void } | null = null;
  #leaving: AbortController | null = null;

  constructor(world: DemoWorld, addresses: readonly Address[], changed: () => void) {
    this.#world = world;
    this.#changed = changed;
    this.participant = new Participant({
      clock: world.clock,
      open: () => openDemoClient(world, addresses),
      run: (zk, fail) => this.#run(zk, fail),
      changed,
    });
  }

  /** Whether it is connected and listed. Otherwise it cannot know whether it still has its turn. */
  get isOnline(): boolean {
    return this.#session?.zk.state === 'connected';
  }

  queue(): void {
    const session = this.#session;
    if (session !== null && this.turn === 'none') this.#takeTurn(session.zk).catch(session.fail);
  }

  /** Leaves the queue, or passes the lock on. */
  leave(): void {
    this.#leaving?.abort();
  }

  async #run(zk: ZooKeeper, fail: (error: unknown) => void): Promise<void> {
    const readColour = (): void =>
      void retry(() => zk.getData(COLOUR, readColour)).then(({ data }) => {
        this.colour = decodeText(data);
        this.#changed();
      }, fail);
    readColour();
    const entry = await retry(() => this.#register(zk));
    this.name = entry.slice(WORKERS.length + 1);
    this.#session = { zk, fail };
    this.#changed();
    await waitForDeletion(zk, entry);
  }

  async #register(zk: ZooKeeper): Promise<string> {
    // An attempt whose reply was lost may have succeeded.
    await zk.sync(WORKERS);
    const [existing] = await zk.getEphemerals(WORKERS);
    if (existing !== undefined) return existing;
    const { random } = this.#world;
    for (let attempt = 0; ; attempt++) {
      const word = PHONE_NAMES[random.uint32() % PHONE_NAMES.length];
      const number =
        attempt < PLAIN_NAME_ATTEMPT_COUNT
          ? ''
          : `-${2 + (random.uint32() % (MAX_NAME_NUMBER - 1))}`;
      const path = `${WORKERS}/${(attempt === 0 ? this.name : null) ?? `${word}${number}`}`;
      // A create that fails is a transaction too, and a read is not.
      if ((await zk.exists(path)) !== null) continue;
      const created = await zk
        .create(path, null, { mode: CreateMode.EPHEMERAL })
        .catch(nullOn(ErrorCode.NodeExists));
      if (created !== null) return created;
    }
  }

  async #takeTurn(zk: ZooKeeper): Promise<void> {
    const leaving = new AbortController();
    const { signal } = leaving;
    this.#leaving = leaving;
    this.#setTurn('waiting');
    try {
      // A phone does nothing with the lock, so it can keep it through an election.
      await withLock(
        zk,
        LOCK,
        async ({ path }) => {
          this.#setTurn('holding');
          const timer = this.#world.clock.after(PHONE_TURN_MS, () => leaving.abort());
          await waitForDeletion(zk, path, { signal }).finally(() => timer.cancel());
        },
        { signal },
      );
    } catch (error) {
      if (error !== signal.reason) throw error;
    } finally {
      this.#setTurn('none');
    }
  }

  #setTurn(turn: Phone['turn']): void {
    this.turn = turn;
    this.#changed();
  }
}
