/** Download chooses the newest usable disk, and reports the disks that it could not compare. */

import { expect, test, vi } from 'vitest';
import { groupFilesByServer, type NamedBytes } from '../../../../../src/inspect/data/dataFiles.ts';
import { selectStartupFiles } from '../../../../../src/inspect/data/directoryFiles.ts';
import { NewestDiskWorker } from '../../../../../src/ui/panels/storage/newestDiskWorker.ts';
import { filesOf, selected } from '../../../core/storage/goldenDisk.ts';

vi.mock('comlink', () => ({ expose: vi.fn() }));
vi.mock('../../../../../src/platform/browser/disk/storedDirectory.ts', () => ({
  StoredDirectory: vi.fn(function (name: string) {
    return { read: async () => DISKS[name] };
  }),
}));

const golden = [...filesOf(selected('client-blocks/server.1/version-2'))];
const [set] = groupFilesByServer(golden.map(([path, bytes]) => ({ path, bytes })));
const healthy = selectStartupFiles(set ?? expect.fail());
const damaged = healthy.map(({ path, bytes }) => ({
  path,
  bytes: path.startsWith('log.') ? bytes.with(60, (bytes[60] ?? 0) ^ 1) : bytes,
}));
const DISKS: Readonly<Record<string, readonly NamedBytes[]>> = { healthy, damaged, empty: [] };

test.each([
  [['damaged', 'healthy', 'empty'], { sid: 2 }, [1]],
  [['healthy', 'healthy', 'damaged'], { sid: 1 }, [3]],
  [['damaged', 'damaged'], null, [1, 2]],
])(
  'of the disks %j, the newest is %j, and %j are unusable',
  async (names, newest, unusableSids) => {
    const disks = names.map((databaseName, at) => ({ sid: at + 1, databaseName }));
    expect(await new NewestDiskWorker().find(disks)).toMatchObject({ newest, unusableSids });
  },
);
