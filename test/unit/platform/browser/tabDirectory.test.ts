/** Who may work on a tab's data directory, and whose it is afterwards. */

import 'fake-indexeddb/auto';
import { expect, test, vi } from 'vitest';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import { TabDirectory } from '../../../../src/platform/browser/tabDirectory.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { newRoomLink } from '../../../../src/room/membership/invites/control.ts';

const random = new SimRandom(1, 'directories');

function openDirectory(linkChanges = {}) {
  const link = { ...newRoomLink(3, random), ...linkChanges };
  const replaceFiles = vi.fn((work: () => Promise<void>) => work());
  const member = { parts: { link, random }, replaceFiles };
  const seat = { sid: 1, diskId: 'a'.repeat(32) };
  return { directory: new TabDirectory(seat as never, member as never, {} as never), replaceFiles };
}

test('a tab whose link does not allow it cannot restore files', async () => {
  const { directory, replaceFiles } = openDirectory({ secret: null });
  const refused = directory.whileStopped(() => Promise.resolve(), true);
  await expect(refused).rejects.toThrow('link does not let it restore');
  expect(replaceFiles).not.toHaveBeenCalled();
});

test('the directory stays the tab’s own through a restore and a wipe, until another tab opens it', async () => {
  const { directory } = openDirectory();
  const { databaseName, disk, owner } = directory.acquire();
  const openAs = async (id: string) => void (await IndexedDbDisk.open(databaseName, disk, id));
  await openAs(owner);
  await directory.whileStopped(async (next) => {
    expect(next).not.toBe(owner);
    await openAs(next);
  }, true);
  expect(await directory.isOurs()).toBe(true);
  await directory.wipe();
  expect(await directory.isOurs()).toBe(true);
  await openAs('another tab');
  expect(await directory.isOurs()).toBe(false);
});
