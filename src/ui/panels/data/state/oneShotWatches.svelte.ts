/** The watches that the user has set: pending, fired, and lost with an expired session. */

import type { WatchedEvent, ZooKeeper } from '../../../../client/zooKeeper.ts';
import { EventType, eventTypeName } from '../../../../core/wire/watchTypes.ts';

const MAX_FIRED_COUNT = 50;

export type WatchKind = 'data' | 'children';

export interface PendingWatch {
  readonly kind: WatchKind;
  readonly path: string;
}

export interface FiredWatch {
  readonly key: number;
  readonly wallTimeMs: number;
  readonly type: string;
  readonly path: string;
}

/** What remains after the session has ended. */
export interface PastWatches {
  readonly fired: readonly FiredWatch[];
  /** Watches that had not fired when their session ended. */
  readonly lostCount: number;
}

export class OneShotWatches {
  pending: readonly PendingWatch[] = $state.raw([]);
  /** Newest first. */
  fired: readonly FiredWatch[] = $state.raw([]);
  lostCount = $state(0);

  constructor({ fired, lostCount }: PastWatches) {
    this.fired = fired;
    this.lostCount = lostCount;
  }

  get past(): PastWatches {
    return { fired: this.fired, lostCount: this.lostCount + this.pending.length };
  }

  has(kind: WatchKind, path: string): boolean {
    return this.pending.some((watch) => watch.kind === kind && watch.path === path);
  }

  async set(client: ZooKeeper, kind: WatchKind, path: string): Promise<void> {
    if (this.has(kind, path)) return;
    const watch = { kind, path };
    let hasFired = false;
    const onevent = (event: WatchedEvent): void => {
      if (event.type === EventType.None) return;
      hasFired = true;
      this.#fire(watch, event);
    };
    await (kind === 'data' ? client.exists(path, onevent) : client.getChildren(path, onevent));
    // The watch may have fired already, because its event can arrive together with the reply.
    if (!hasFired) this.pending = [...this.pending, watch];
    this.lostCount = 0;
  }

  clearPast(): void {
    this.fired = [];
    this.lostCount = 0;
  }

  #fire(watch: PendingWatch, { type, path }: WatchedEvent): void {
    this.pending = this.pending.filter((each) => each !== watch);
    const key = (this.fired[0]?.key ?? 0) + 1;
    const fired = { key, wallTimeMs: Date.now(), type: eventTypeName(type), path };
    this.fired = [fired, ...this.fired].slice(0, MAX_FIRED_COUNT);
  }
}
