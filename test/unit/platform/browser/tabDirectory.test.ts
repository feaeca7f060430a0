/** Who may work on a tab's data directory, and whose it is afterwards. */

import 'fake-indexeddb/auto';
import { expect, test } from 'vitest';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import { TabDirectory } from '../../../../src/platform/browser/tabDirectory.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { newRoomLink } from '../../../../src/room/membership/invites/control.ts';

const random = new SimRandom(1, 'directories');

function openDirectory() {
  const member = { parts: { link: newRoomLink(3, random), random } };
  const seat = { sid: 1, diskId: 'a'.repeat(32) };
  return new TabDirectory(seat as never, member as never, {} as never);
}

test('the directory stays the tab’s own through a wipe, until another tab opens it', async () => {
  const directory = openDirectory();
  const { databaseName, disk, owner } = directory.acquire();
  const openAs = async (id: string) => void (await IndexedDbDisk.open(databaseName, disk, id));
  await openAs(owner);
  await directory.wipe();
  expect(await directory.isOurs()).toBe(true);
  await openAs('another tab');
  expect(await directory.isOurs()).toBe(false);
});
