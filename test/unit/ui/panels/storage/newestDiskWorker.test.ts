/** Download chooses the newest usable disk, and reports the disks that it could not compare. */

import { expect, test, vi } from 'vitest';
import { UnreadableDirectoryError } from '../../../../../src/platform/browser/disk/storedDirectory.ts';
import { NewestDiskWorker } from '../../../../../src/ui/panels/storage/newestDiskWorker.ts';
import { DISKS } from './disks.ts';

vi.mock('comlink', () => ({ expose: vi.fn() }));
vi.mock('../../../../../src/platform/browser/disk/storedDirectory.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  StoredDirectory: vi.fn(function (name: keyof typeof DISKS | 'unreadable' | 'busy') {
    const read = async () => {
      if (name === 'unreadable') throw new UnreadableDirectoryError();
      if (name === 'busy') throw new Error('Try again in a moment.');
      return DISKS[name];
    };
    return { read };
  }),
}));

test.each([
  [['damaged', 'healthy', 'empty'], { sid: 2 }, [1]],
  [['healthy', 'healthy', 'damaged'], { sid: 1 }, [3]],
  [['unreadable', 'healthy'], { sid: 2 }, [1]],
  [['damaged', 'damaged'], null, [1, 2]],
  [['damaged', 'unreadable'], null, [1, 2]],
])(
  'of the disks %j, the newest is %j, and %j are unusable',
  async (names, newest, unusableSids) => {
    const disks = names.map((databaseName, at) => ({ sid: at + 1, databaseName }));
    expect(await new NewestDiskWorker().find(disks)).toMatchObject({ newest, unusableSids });
  },
);

test('a disk that may be readable later is not skipped, because it may be the newest', async () => {
  const disks = ['healthy', 'busy'].map((databaseName, at) => ({ sid: at + 1, databaseName }));
  await expect(new NewestDiskWorker().find(disks)).rejects.toThrow('Try again');
});
