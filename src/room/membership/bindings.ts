/**
 * What a browser stores about a room: which disk belongs to each sid, and which of those disks it has itself. This ties
 * a sid to its data, so an unknown peer with an empty disk cannot join under it. Pure values.
 */

import type { DiskId } from './messages.ts';
import type { RoomMembership } from './roomMembership.ts';

/** Whether the room accepts new servers. The setting with the highest number wins. */
export interface AdmissionSetting {
  readonly isClosed: boolean;
  /** The version of the setting. It increases with each change. */
  readonly number: number;
  /** The setting, signed with the room's control key, for forwarding to other tabs. */
  readonly signed: string;
}

export interface Binding {
  readonly diskId: DiskId;
  /** 1 for a sid's first disk. Incremented each time a user reassigns the sid to another disk (`&sid=`). */
  readonly generation: number;
}

export interface HeldDisk {
  readonly diskId: DiskId;
  /**
   * Whether another tab has accepted this disk for the sid. Once it has, the disk id is never reused for an empty disk.
   */
  readonly accepted: boolean;
}

export interface RoomRecord {
  /** The initial number of voters. */
  readonly servers: number;
  readonly bindings: Readonly<Record<number, Binding>>;
  readonly held: Readonly<Record<number, HeldDisk>>;
  /** Undefined if the room was never closed. */
  readonly door?: AdmissionSetting;
  /** Undefined until the room is about to be reconfigured for the first time. */
  readonly membership?: RoomMembership;
}

export const emptyRoomRecord = (servers: number): RoomRecord => ({
  servers,
  bindings: {},
  held: {},
});

/**
 * How a disk compares with the one stored for a sid. It is the same disk (`known`), the sid's first disk (`first`), a
 * disk that a user reassigned the sid to (`newer`), or a different disk that must be refused (`other`).
 */
export type DiskMatch = 'known' | 'first' | 'newer' | 'other';

export function compareDisk(record: RoomRecord, sid: number, disk: Binding): DiskMatch {
  const bound = record.bindings[sid];
  if (bound === undefined) return 'first';
  if (bound.diskId === disk.diskId) return 'known';
  return disk.generation > bound.generation ? 'newer' : 'other';
}

export function bindDisk(record: RoomRecord, sid: number, binding: Binding): RoomRecord {
  return { ...record, bindings: { ...record.bindings, [sid]: binding } };
}

export function unbindDisk(record: RoomRecord, sid: number): RoomRecord {
  const bindings = { ...record.bindings };
  delete bindings[sid];
  return { ...record, bindings };
}

export function setHeldDisk(record: RoomRecord, sid: number, held: HeldDisk): RoomRecord {
  return { ...record, held: { ...record.held, [sid]: held } };
}

/** Forgets a disk that this browser no longer has (storage cleared or evicted). */
export function removeHeldDisk(record: RoomRecord, sid: number): RoomRecord {
  const held = { ...record.held };
  delete held[sid];
  return { ...record, held };
}
