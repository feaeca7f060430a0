/**
 * The watches that the user has set: those that wait, those that have fired, and the number that ended with a session.
 */

import { SvelteSet } from 'svelte/reactivity';
import type { WatchedEvent, ZooKeeper } from '../../client/zooKeeper.ts';
import { EventType, eventTypeName } from '../../core/wire/watchTypes.ts';
import { tellDeed } from '../state/deeds.ts';

/** Maximum number of fired watches in the list. */
const MAX_FIRED_COUNT = 50;

export type WatchKind = 'data' | 'children';

export interface FiredWatch {
  readonly key: number;
  readonly wallTimeMs: number;
  readonly type: string;
  readonly path: string;
}

/** The part that remains after the session has ended. */
export interface PastWatches {
  readonly fired: readonly FiredWatch[];
  /** The number of watches that had not fired when their session ended. They are lost. */
  readonly endedCount: number;
}

export class OneShotWatches {
  fired: readonly FiredWatch[] = $state.raw([]);
  endedCount = $state(0);
  /** `data /path` or `children /path`. */
  readonly armed = new SvelteSet<string>();
  #firedCount: number;

  constructor({ fired, endedCount }: PastWatches) {
    this.fired = fired;
    this.endedCount = endedCount;
    this.#firedCount = fired[0]?.key ?? 0;
  }

  get past(): PastWatches {
    return { fired: this.fired, endedCount: this.endedCount + this.armed.size };
  }

  async set(client: ZooKeeper, kind: WatchKind, path: string): Promise<void> {
    const key = `${kind} ${path}`;
    const fire = (event: WatchedEvent): void => this.#fire(key, event);
    if (kind === 'data') await client.exists(path, fire);
    else await client.getChildren(path, fire);
    this.armed.add(key);
    if (kind === 'data') tellDeed({ type: 'watchSet', path });
    this.endedCount = 0;
  }

  #fire(key: string, event: WatchedEvent): void {
    if (event.type === EventType.None) return;
    this.armed.delete(key);
    this.#firedCount += 1;
    const fired = {
      key: this.#firedCount,
      wallTimeMs: Date.now(),
      type: eventTypeName(event.type),
      path: event.path,
    };
    this.fired = [fired, ...this.fired].slice(0, MAX_FIRED_COUNT);
    if (event.type === EventType.NodeDataChanged) {
      tellDeed({ type: 'watchFired', path: event.path });
    }
  }
}
