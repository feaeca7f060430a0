/** All tabs of a browser keep a room's record in one store, and take turns at it. */

import 'fake-indexeddb/auto';
import { afterEach, expect, test, vi } from 'vitest';
import { StoredRoomMemory } from '../../../../src/platform/browser/disk/roomMemoryStore.ts';
import {
  bindDisk,
  type RoomRecord,
  filterBindings,
} from '../../../../src/room/membership/seats/bindings.ts';

let roomCount = 0;
const newRoom = (): string => `room ${++roomCount}`;
const openTab = (room: string) => StoredRoomMemory.open(room, 3, 'key');

const meet = (sid: number) => (record: RoomRecord) =>
  bindDisk(record, sid, { diskId: sid.toString(16).padStart(32, '0'), generation: 1 });

const sidsIn = ({ bindings }: RoomRecord) => Object.keys(bindings).map(Number);
const storedSids = async (room: string) => sidsIn((await openTab(room)).record);

afterEach(() => vi.restoreAllMocks());

test('ten tabs that meet each other at once take one turn each, and all they learn is stored', async () => {
  const room = newRoom();
  const sids = Array.from({ length: 10 }, (_, index) => index + 1);
  const tabs = await Promise.all(sids.map(() => openTab(room)));
  const turns = vi.spyOn(IDBDatabase.prototype, 'transaction');
  await Promise.all(tabs.flatMap((tab) => sids.map((sid) => tab.update(meet(sid)))));
  expect(turns).toHaveBeenCalledTimes(10);
  expect(await storedSids(room)).toEqual(sids);
});

test('changes that wait together keep their order', async () => {
  const room = newRoom();
  const tab = await openTab(room);
  const changes = [
    meet(1),
    meet(2),
    (record: RoomRecord) => ({
      ...record,
      bindings: filterBindings(record.bindings, (sid) => sid !== 1),
    }),
  ];
  await Promise.all(changes.map((change) => tab.update(change)));
  expect(await storedSids(room)).toEqual([2]);
});

test('a change that comes while another is written is stored too', async () => {
  const room = newRoom();
  const tab = await openTab(room);
  let late: Promise<RoomRecord> | undefined;
  await tab.update((record) => {
    late = tab.update(meet(2));
    return meet(1)(record);
  });
  expect(await late?.then(sidsIn)).toEqual([1, 2]);
  expect(await storedSids(room)).toEqual([1, 2]);
});

test('all changes of a failed turn fail, and none of them is stored with the next', async () => {
  const room = newRoom();
  const tab = await openTab(room);
  const reason = new DOMException('no', 'SecurityError');
  vi.spyOn(IDBDatabase.prototype, 'transaction').mockImplementationOnce(() => {
    throw reason;
  });
  const failed = await Promise.allSettled([tab.update(meet(1)), tab.update(meet(2))]);
  expect(failed).toEqual(Array(2).fill({ status: 'rejected', reason }));
  await tab.update(meet(3));
  expect(await storedSids(room)).toEqual([3]);
});
