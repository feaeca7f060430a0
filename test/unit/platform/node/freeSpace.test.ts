/** Which file system lacks room, and which old histories take space on it. */

import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hasRoom } from '../../../../src/platform/node/freeSpace.ts';
import { KeptDirectories } from '../../../../src/platform/node/keptDirectories.ts';
import { deviceOf } from '../../../../src/platform/node/keptSurvey.ts';
import { spyOnFiles } from './spyOnFiles.ts';

spyOnFiles('statfs');

const OTHER_DISK = '/dev/shm';

/** Returns the `version-2` of a new directory with one old history. */
function makeDirectory(parent: string, history: string): string {
  const root = mkdtempSync(join(parent, 'tabkeeper-space-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ['', history]) mkdirSync(join(root, name, 'version-2'), { recursive: true });
  writeFileSync(join(root, history, 'version-2', 'data'), 'old');
  return join(root, 'version-2');
}

it.skipIf(process.platform === 'win32')(
  'sees through a block size that overstates the space',
  async () => {
    const folder = makeDirectory(tmpdir(), 'superseded-1');
    const { bavail, bsize } = statfsSync(folder);
    vi.mocked(statfs).mockResolvedValue(Object.assign(statfsSync(folder), { bsize: 256 * bsize }));
    expect([await hasRoom(folder, 0), await hasRoom(folder, 10 * bavail * bsize)]).toEqual([
      true,
      false,
    ]);
  },
);

it.runIf(existsSync(OTHER_DISK) && deviceOf(OTHER_DISK) !== deviceOf(tmpdir()))(
  'names only the histories on the file system that lacks room',
  async () => {
    const kept = new KeptDirectories(
      makeDirectory(tmpdir(), 'superseded-1'),
      makeDirectory(OTHER_DISK, 'superseded-2'),
    );
    expect(await kept.listInTheWay({ snapshotBytes: 0, logBytes: Infinity })).toEqual([
      'superseded-2',
    ]);
    expect(await kept.listInTheWay({ snapshotBytes: Infinity, logBytes: 0 })).toEqual([
      'superseded-1',
    ]);
  },
);
