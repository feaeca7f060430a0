/** The room's record for a member that has no disk, and so stores nothing: a viewer or a bridge. */

import { type RoomRecord, emptyRoomRecord } from '../membership/seats/bindings.ts';
import type { SeatDisks } from '../membership/seats/seatDisks.ts';
import type { SessionMemory } from './sessionWorld.ts';

export class UnstoredRecord implements SessionMemory {
  readonly knowsAnotherKey = false;
  readonly knewRoom = false;
  record: RoomRecord;

  constructor(servers: number) {
    this.record = emptyRoomRecord(servers);
  }

  update(change: (record: RoomRecord) => RoomRecord): Promise<RoomRecord> {
    this.record = change(this.record);
    return Promise.resolve(this.record);
  }
}

export const NO_DISKS: SeatDisks = {
  read: () => Promise.resolve(null),
  create: () => Promise.reject(new Error('A member without a server has no disks.')),
};
