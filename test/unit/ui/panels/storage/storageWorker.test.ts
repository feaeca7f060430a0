/** Download warns about a zip if, and only if, Restore refuses it. */

import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { StorageWorker } from '../../../../../src/ui/panels/storage/storageWorker.ts';
import { DISKS } from './disks.ts';

const stored = vi.hoisted(() => ({ files: [] as readonly { path: string; bytes: Uint8Array }[] }));

vi.mock('comlink', () => ({ expose: vi.fn() }));
vi.mock('../../../../../src/platform/browser/disk/storedDirectory.ts', () => ({
  StoredDirectory: vi.fn(function () {
    const files = stored.files.map(({ path, bytes }) => ({ name: path, sizeBytes: bytes.length }));
    return { list: async () => ({ files }), read: async () => stored.files };
  }),
}));

async function downloadAndRestore(files: typeof stored.files) {
  stored.files = files;
  const worker = new StorageWorker();
  const { blob, isDamaged } = await worker.zip('disk', 1, () => {});
  await worker.unpack([{ path: 'backup.zip', content: blob }], () => {});
  return { isDamaged, isRefused: (await worker.plan(0)).refusal !== null };
}

test.each([
  ['healthy', false],
  ['damaged', true],
] as const)('a %s disk gives a damaged zip: %s', async (name, isDamaged) => {
  expect(await downloadAndRestore(DISKS[name])).toEqual({ isDamaged, isRefused: isDamaged });
});

test('Download and Restore agree on a disk with a changed byte or a shortened file', async () => {
  const file = fc.constantFrom(...DISKS.healthy);
  await fc.assert(
    fc.property(file, fc.nat(), fc.boolean(), async (hit, position, isCut) => {
      const at = position % hit.bytes.length;
      const bytes = isCut ? hit.bytes.slice(0, at) : hit.bytes.with(at, (hit.bytes[at] ?? 0) ^ 1);
      const files = DISKS.healthy.map((each) => (each === hit ? { ...hit, bytes } : each));
      const { isDamaged, isRefused } = await downloadAndRestore(files);
      expect(isDamaged).toBe(isRefused);
    }),
    { numRuns: 25 },
  );
});
