/**
 * Remembers the devices of voters in other browsers, so that an absent voter keeps its device
 * label, even on the next visit.
 */

import { listOf, readOrNull, shape, text } from '../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { type Device, deviceField } from '../membership/devices.ts';
import type { DiskId } from '../membership/signalling/messages.ts';
import type { DeviceStore } from './memberPlatform.ts';

/**
 * This limit exceeds the number of voters in any room. Beyond it, the oldest entries are dropped.
 */
const MAX_ENTRY_COUNT = 16;

const entriesField = listOf(
  shape<{ diskId: DiskId; device: Device | undefined }>({ diskId: text, device: deviceField }),
  MAX_ENTRY_COUNT,
);

/** The devices are keyed by disk id and not by sid, because a seat can go to another device. */
export class VoterDevices {
  readonly #store: DeviceStore | undefined;
  #devices: ReadonlyMap<DiskId, Device | undefined>;

  constructor(store?: DeviceStore) {
    this.#store = store;
    this.#devices = new Map(this.#readStored());
  }

  get(diskId: DiskId): Device | undefined {
    return this.#devices.get(diskId);
  }

  set(diskId: DiskId, device: Device): void {
    if (this.#devices.get(diskId) === device) return;
    const others = [...new Map([...this.#readStored(), ...this.#devices])].filter(
      ([id]) => id !== diskId,
    );
    this.#devices = new Map([...others, [diskId, device] as const].slice(-MAX_ENTRY_COUNT));
    const entries = [...this.#devices].map(([id, each]) => ({ diskId: id, device: each }));
    this.#store?.write(JSON.stringify(entries));
  }

  #readStored(): readonly (readonly [DiskId, Device | undefined])[] {
    const entries = readOrNull(entriesField, tryParseJson(this.#store?.read() ?? '[]')) ?? [];
    return entries.map(({ diskId, device }) => [diskId, device]);
  }
}
