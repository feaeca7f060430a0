/**
 * The format in which a browser or a data directory stores a room's record. Pure.
 *
 * Format 2 adds `membership`, and is written only for rooms that have one. Older builds must not open those, because
 * they would vote with the initial voters. They do not check the format number in a browser, but they refuse a room
 * whose `servers` differs from their link. So format 2 stores 0 there, and the real number as `initialServers`.
 *
 * Format 3 adds `history`, `discarded` and the `epoch` of a binding. An older page in the same browser drops these when
 * it writes the record; the identity is then recovered from the disks.
 *
 * Format 4 adds `isReusable` to a binding, and is written only for rooms that have one. A seat that loses it is kept.
 *
 * Format 5 adds `keptDisks`, and is written only while there is one.
 */

import {
  anyText,
  flag,
  isObject,
  listOf,
  maybe,
  number,
  readOrNull,
  shape,
  type Field,
} from '../../../core/wire/fieldCodec.ts';
import type { Binding, AdmissionSetting, HeldDisk, KeptDisk, RoomRecord } from './bindings.ts';
import { hexField, historyField, membershipField } from '../signalling/messages.ts';

const admissionField = shape<AdmissionSetting>({ isClosed: flag, number, signed: anyText });
const bindingField = shape<Binding>({
  diskId: anyText,
  generation: number,
  epoch: maybe(number),
  isReusable: maybe(flag),
});
const heldDiskField = shape<HeldDisk>({ diskId: anyText, accepted: flag });
const keptDisksField = listOf(shape<KeptDisk>({ diskId: anyText, zxid: hexField }), Infinity);

/** Returns null if the value is not a room record. Invalid entries inside a record are skipped. */
export function readRoomRecord(value: unknown): RoomRecord | null {
  if (!isObject(value) || !('bindings' in value) || !('held' in value)) return null;
  const servers = readOrNull(number, value['initialServers'] ?? value['servers']);
  if (servers === null) return null;
  const door = readOrNull(admissionField, value['door']);
  const membership = readOrNull(membershipField, value['membership']);
  const history = readOrNull(historyField, value['history']);
  const discarded = readOrNull(listOf(anyText, Infinity), value['discarded']);
  const keptDisks = readOrNull(keptDisksField, value['keptDisks']);
  return {
    servers,
    ...(keptDisks === null ? {} : { keptDisks }),
    ...(history === null ? {} : { history }),
    ...(discarded === null ? {} : { discarded }),
    bindings: readEntries(bindingField, value['bindings']),
    held: readEntries(heldDiskField, value['held']),
    ...(door === null ? {} : { door }),
    ...(membership === null ? {} : { membership }),
  };
}

export const RECORD_FORMATS: readonly unknown[] = [1, 2, 3, 4, 5];

export const toStoredRecord = (record: RoomRecord): object => ({
  ...record,
  ...(record.membership === undefined
    ? {}
    : { format: 2, servers: 0, initialServers: record.servers }),
  ...(record.history === undefined ? {} : { format: 3 }),
  ...(Object.values(record.bindings).some(({ isReusable }) => isReusable) ? { format: 4 } : {}),
  ...(record.keptDisks === undefined ? {} : { format: 5 }),
});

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
