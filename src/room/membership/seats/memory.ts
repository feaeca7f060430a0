/** Persistent storage for a room's record. Interface only: the browser uses IndexedDB, and tests use a map. */

import type { RoomRecord } from './bindings.ts';

export interface RoomMemory {
  /** The record as last read or written. Other tabs of this browser may have changed it since. */
  readonly record: RoomRecord;
  /**
   * Applies `change` to the stored record, atomically with respect to other tabs. Resolves when the result is durable.
   * `change` must be pure, and may receive a newer record than {@link record}. The returned record may also include
   * later changes.
   */
  update(change: (record: RoomRecord) => RoomRecord): Promise<RoomRecord>;
}
