/** Stores a new room in this browser that starts with the given data and settings. */

import { majorityOf } from '../../events/recording/index.ts';
import {
  acceptDisk,
  type AdmissionSetting,
  bindDisk,
  FOUNDING_EPOCH,
} from '../../room/membership/seats/bindings.ts';
import type { RoomLink } from '../../room/membership/invites/roomLink.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import { voterSids } from '../../room/membership/seats/seats.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import { CryptoRandom } from './worker/workerWorld.ts';
import { browserDisks } from './disk/browserDisks.ts';
import { diskDatabaseName } from './disk/diskRecords.ts';
import { StoredRoomMemory } from './disk/roomMemoryStore.ts';
import { StoredDirectory } from './disk/storedDirectory.ts';

/** A majority of the seats gets the files. Otherwise the empty ones could elect a leader, which would erase the data. */
export async function seedRoom(
  { room, servers, key }: RoomLink,
  files: Parameters<StoredDirectory['replace']>[0],
  admission: AdmissionSetting,
): Promise<void> {
  const random = new CryptoRandom();
  const history = { id: newId(random), isFounder: true, isOriginal: true };
  const memory = await StoredRoomMemory.open(
    room,
    servers,
    new Sealer(room, key, random).relayName,
  );
  let { record } = memory;
  for (const sid of voterSids(majorityOf(servers))) {
    const diskId = newId(random);
    await browserDisks(room).create(sid, { diskId, history: history.id, trustEmpty: false });
    const directory = new StoredDirectory(diskDatabaseName(room, sid));
    await directory.replace(files, diskId, newId(random));
    record = acceptDisk(
      bindDisk(record, sid, { diskId, generation: 1, epoch: FOUNDING_EPOCH }),
      sid,
      diskId,
    );
  }
  await memory.update(() => ({ ...record, history, door: admission }));
}
