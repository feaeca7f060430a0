/** A new room gets the newest usable disk, but only after a warning about each damaged disk. */

import { beforeEach, expect, test, vi } from 'vitest';
import type { NamedBytes } from '../../../../../src/inspect/data/dataFiles.ts';
import { seedRoom } from '../../../../../src/platform/browser/seedRoom.ts';
import { CryptoRandom } from '../../../../../src/platform/browser/worker/workerWorld.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import { openStrandedDisks } from '../../../../../src/ui/pages/room/continueInNewRoom.ts';
import { NewestDiskWorker } from '../../../../../src/ui/panels/storage/newestDiskWorker.ts';
import { DISKS } from '../../panels/storage/disks.ts';

vi.mock('comlink', () => ({
  expose: vi.fn(),
  releaseProxy: 'release',
  wrap: () => Object.assign(new NewestDiskWorker(), { release: vi.fn() }),
}));
vi.mock('../../../../../src/ui/panels/storage/makeStorageWorker.ts', () => ({
  makeNewestDiskWorker: () => ({ terminate: vi.fn() }),
}));
vi.mock('../../../../../src/platform/browser/disk/storedDirectory.ts', () => ({
  StoredDirectory: vi.fn(function (name: string) {
    return { read: async () => disks[Number(name.at(-1)) - 1] };
  }),
}));
vi.mock('../../../../../src/platform/browser/seedRoom.ts', () => ({ seedRoom: vi.fn() }));
vi.mock('../../../../../src/ui/panels/storage/openSeededRoom.ts', () => ({
  openSeededRoom: (_servers: number, _choices: object, seed: () => Promise<void>) => seed(),
}));

const { healthy, damaged, empty } = DISKS;
let disks: readonly (readonly NamedBytes[])[] = [];

const open = (shownWarning: string | null = null) =>
  openStrandedDisks(newRoomLink(3, new CryptoRandom()), [1, 2, 3], shownWarning);
const seededFiles = () => vi.mocked(seedRoom).mock.calls.map(([, files]) => files);

beforeEach(() => void vi.mocked(seedRoom).mockClear());

test('without damage, the room opens at once', async () => {
  disks = [empty, healthy, healthy];
  expect(await open()).toBeNull();
  expect(seededFiles()).toEqual([healthy]);
});

test('a damaged disk is named before anything is copied', async () => {
  disks = [damaged, healthy, empty];
  const warning = await open();
  expect(seededFiles()).toHaveLength(0);
  expect(warning).toBe(
    'The new room gets server 2’s disk, the newest usable one in this browser. Server 1’s disk is damaged and was skipped. It may have later writes.',
  );
  expect(await open(warning)).toBeNull();
  expect(seededFiles()).toEqual([healthy]);
});

test('a warning does not cover damage that is found later', async () => {
  disks = [damaged, healthy, healthy];
  const warning = await open();
  disks = [damaged, healthy, damaged];
  expect(await open(warning)).toContain('Server 3’s disk is damaged');
  expect(seededFiles()).toHaveLength(0);
});

test('if no disk is usable, the error names the damaged ones', async () => {
  disks = [empty, damaged, empty];
  await expect(open()).rejects.toThrow(
    'This browser has no usable data of the room. Server 2’s disk is damaged',
  );
});
