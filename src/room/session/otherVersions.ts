/**
 * Tracks the members whose protocol version differs from ours. Their messages are ignored, so the
 * seat rules treat them as the other side of a partition. That is safe, because only one side can
 * have a majority of the disks.
 */

import type { TabId } from '../membership/signalling/messages.ts';
import type { ChannelKind } from '../membership/signalling/signalling.ts';
import type { RoomLocks } from './sessionWorld.ts';

/**
 * Limits the number of tabs that other browsers can make us track. The limit exceeds a room's seats
 * and audience combined.
 */
const MAX_TAB_COUNT = 1024;

interface OtherVersionsHandler {
  /** Called once for each such member. */
  met(tab: TabId): void;
  left(): void;
}

export class OtherVersions {
  readonly #locks: RoomLocks;
  readonly #handler: OtherVersionsHandler;
  readonly #met = new Set<TabId>();
  readonly #present = new Set<TabId>();
  /** Those of `#present` that are in this browser. */
  readonly #nearby = new Set<TabId>();

  constructor(locks: RoomLocks, handler: OtherVersionsHandler) {
    this.#locks = locks;
    this.#handler = handler;
  }

  get count(): number {
    return this.#present.size;
  }

  /**
   * Whether any such member has been seen. Stays true after the member leaves, because a reloading
   * member disappears briefly and then returns with its copy of the room.
   */
  get hasMetAny(): boolean {
    return this.#met.size > 0;
  }

  /** Whether one of them is in this browser, where it may be using our disks. */
  get isNearby(): boolean {
    return this.#nearby.size > 0;
  }

  heard(tab: TabId, via: ChannelKind): void {
    const isNew = !this.#met.has(tab);
    if (isNew && via === 'server' && this.#met.size >= MAX_TAB_COUNT) return;
    this.#met.add(tab);
    this.#present.add(tab);
    if (via === 'broadcast' && !this.#nearby.has(tab)) {
      this.#nearby.add(tab);
      this.#locks.watch(tab, () => this.#remove(tab));
    }
    if (isNew) this.#handler.met(tab);
  }

  /**
   * A tab of this browser can run without the room server. If Web Locks are available, such a tab
   * is removed only when its lock is released.
   */
  leftRoomServer(tab: TabId): void {
    if (!this.#nearby.has(tab) || !this.#locks.areReal) this.#remove(tab);
  }

  /**
   * Call when the room server has no other member. The room server does not report the members that
   * left while we were disconnected.
   */
  aloneAtRoomServer(): void {
    for (const tab of this.#present) if (!this.#nearby.has(tab)) this.#remove(tab);
  }

  #remove(tab: TabId): void {
    this.#nearby.delete(tab);
    if (this.#present.delete(tab)) this.#handler.left();
  }
}
