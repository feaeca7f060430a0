/**
 * A phone's turn with the demo's microphone. The microphone is a lock whose queue has the same
 * znodes as the `withLock` recipe. Unlike that recipe, this code can reuse the znode of a resumed
 * session, and it reports the phone's position in the queue.
 */

import { join, leave, listContenders, type Queue } from '../../client/recipes/queue.ts';
import { retry } from '../../client/recipes/retry.ts';
import { Wakeup } from '../../client/recipes/waiting.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import { MICROPHONE } from '../../events/recording/index.ts';

/** How long a phone keeps the microphone if others are waiting. */
export const TURN_MS = 5_000;
/**
 * A waiting phone rereads the queue after this delay multiplied by the number of phones ahead, so a
 * long queue is rarely read.
 */
const RECOUNT_MS = 1_000;
const QUEUE: Queue = { path: MICROPHONE, kind: 'lock-' };

export type TurnEnd = 'left' | 'timeUp' | 'skipped';

export class Turn {
  readonly #wakeup = new Wakeup();
  #isLeaving = false;

  /** Leaves the queue, or passes the microphone on. */
  leave(): void {
    this.#isLeaving = true;
    this.#wakeup.notify();
  }

  /** `moved` receives the number of phones ahead, which is 0 for the holder. */
  async take(zk: ZooKeeper, clock: Clock, moved: (aheadCount: number) => void): Promise<TurnEnd> {
    const znode = (await findOwnPlace(zk)) ?? (await join(zk, QUEUE));
    const stopListening = zk.on('state', this.#wakeup.notify);
    const end = await this.#follow(zk, clock, znode, moved).finally(stopListening);
    if (end !== 'skipped') await leave(zk, znode);
    return end;
  }

  async #follow(
    zk: ZooKeeper,
    clock: Clock,
    znode: string,
    moved: (aheadCount: number) => void,
  ): Promise<TurnEnd> {
    const { notify } = this.#wakeup;
    let endMs: number | null = null;
    while (!this.#isLeaving) {
      const contenders = await listContenders(zk, QUEUE);
      const aheadCount = contenders.indexOf(znode);
      if (aheadCount < 0) return 'skipped';
      moved(aheadCount);
      if (aheadCount === 0) endMs ??= clock.now() + TURN_MS;
      const waitMs = endMs === null ? aheadCount * RECOUNT_MS : endMs - clock.now();
      if (waitMs <= 0) {
        const { children } = await retry(() => zk.getChildren(MICROPHONE, notify));
        if (children.length > 1) return 'timeUp';
      }
      // Each phone watches the phone ahead of it, so that a release wakes only one phone. The
      // holder watches its own znode.
      const watched = contenders[aheadCount - 1] ?? znode;
      if ((await retry(() => zk.getData(watched, notify)).catch(nullOn(ErrorCode.NoNode))) === null)
        continue;
      const timer = waitMs > 0 ? clock.after(waitMs, notify) : null;
      await this.#wakeup.wait(undefined);
      timer?.cancel();
    }
    return 'left';
  }
}

/** The session's znode in the queue, if it has one. */
export async function findOwnPlace(zk: ZooKeeper): Promise<string | undefined> {
  return (await retry(() => zk.getEphemerals(MICROPHONE)))[0];
}
