/**
 * The format in which a browser or a data directory stores a room's record. Pure.
 *
 * Format 2 adds `membership`, and is written only for rooms that have one. Older builds must not open those, because
 * they would vote with the initial voters. They do not check the format number in a browser, but they refuse a room
 * whose `servers` differs from their link. So format 2 stores 0 there, and the real number as `initialServers`.
 */

import {
  anyText,
  flag,
  isObject,
  number,
  readOrNull,
  shape,
  type Field,
} from '../../core/wire/fieldCodec.ts';
import type { Binding, AdmissionSetting, HeldDisk, RoomRecord } from './bindings.ts';
import { membershipField } from './messages.ts';

const admissionField = shape<AdmissionSetting>({ isClosed: flag, number, signed: anyText });
const bindingField = shape<Binding>({ diskId: anyText, generation: number });
const heldDiskField = shape<HeldDisk>({ diskId: anyText, accepted: flag });

/** Returns null if the value is not a room record. Invalid entries inside a record are skipped. */
export function readRoomRecord(value: unknown): RoomRecord | null {
  if (!isObject(value) || !('bindings' in value) || !('held' in value)) return null;
  const servers = readOrNull(number, value['initialServers'] ?? value['servers']);
  if (servers === null) return null;
  const door = readOrNull(admissionField, value['door']);
  const membership = readOrNull(membershipField, value['membership']);
  return {
    servers,
    bindings: readEntries(bindingField, value['bindings']),
    held: readEntries(heldDiskField, value['held']),
    ...(door === null ? {} : { door }),
    ...(membership === null ? {} : { membership }),
  };
}

export const toStoredRecord = (record: RoomRecord): object =>
  record.membership === undefined
    ? record
    : { ...record, format: 2, servers: 0, initialServers: record.servers };

/** Reads the fingerprint that identifies the room's key without revealing it. */
export const readKeyFingerprint = (value: unknown): string | null =>
  isObject(value) ? readOrNull(anyText, value['keyMark']) : null;

function readEntries<Entry>(field: Field<Entry>, value: unknown): Record<number, Entry> {
  const entries: Record<number, Entry> = {};
  if (!isObject(value)) return entries;
  for (const [sid, json] of Object.entries(value)) {
    const entry = readOrNull(field, json);
    if (entry !== null) entries[Number(sid)] = entry;
  }
  return entries;
}
