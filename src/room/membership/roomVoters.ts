/**
 * Tracks which seats of a room vote. The invite link gives the initial voters. After that, the newest configuration
 * that this tab's server has activated, or that another voter reports, wins. It is stored in the room's record.
 */

import type { RetryingMemory } from './retryingMemory.ts';
import { initialMembership, isNewerMembership, type RoomMembership } from './roomMembership.ts';

export class RoomVoters {
  readonly #servers: number;
  readonly #memory: Pick<RetryingMemory, 'record' | 'update'>;
  readonly #changed: () => void;
  #learned: RoomMembership | undefined;

  /** `changed` is called when a newer membership is known, and again when it is stored. */
  constructor(
    servers: number,
    memory: Pick<RetryingMemory, 'record' | 'update'>,
    changed: () => void,
  ) {
    this.#servers = servers;
    this.#memory = memory;
    this.#changed = changed;
    this.#learned = memory.record.membership;
  }

  get current(): RoomMembership {
    return this.#learned ?? initialMembership(this.#servers);
  }

  /** The voters' ids in ascending order. */
  get sids(): readonly number[] {
    return this.current.voters;
  }

  /** Whether the room has been reconfigured, or is about to be. Older builds are then kept out. */
  get isDynamic(): boolean {
    return this.#learned !== undefined;
  }

  has(sid: number): boolean {
    return this.sids.includes(sid);
  }

  /** `membership` must be committed. An outdated one is ignored. */
  learn(membership: RoomMembership): void {
    if (!isNewerMembership(membership, this.#learned)) return;
    this.#learned = membership;
    this.#changed();
    void this.#memory
      .update((record) =>
        isNewerMembership(membership, record.membership) ? { ...record, membership } : record,
      )
      .then(this.#changed);
  }
}
