/** What a download of a data directory contains, depending on Restore's limit. */

import { expect, test } from 'vitest';
import { readDirectory } from '../../../../src/core/storage/dataDirectory.ts';
import { readBackup, withLog } from '../../../../src/inspect/data/backupFiles.ts';
import { groupFilesByServer, type NamedBytes } from '../../../../src/inspect/data/dataFiles.ts';
import { selectStartupFiles } from '../../../../src/inspect/data/directoryFiles.ts';
import { prepareRestore } from '../../../../src/inspect/data/restorePlan.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { filesOf, selected } from '../../core/storage/goldenDisk.ts';

const setOf = (files: readonly NamedBytes[]) => groupFilesByServer(files)[0] ?? expect.fail();
const sizeOf = (files: readonly NamedBytes[]) =>
  files.reduce((sum, one) => sum + one.bytes.length, 0);
const entriesOf = (files: readonly NamedBytes[]) =>
  files.map(({ path: name, bytes }) => ({ name, sizeBytes: bytes.length }));

const ALL = selectStartupFiles(
  setOf(
    [...filesOf(selected('client-blocks/server.1/version-2'))].map(([path, bytes]) => ({
      path,
      bytes,
    })),
  ),
);

const backUp = (maxBytes: number, files = ALL) =>
  readBackup(
    {
      list: async () => ({ files: entriesOf(files) }),
      read: async (_progress, isWanted = () => true) => files.filter(({ path }) => isWanted(path)),
    },
    maxBytes,
    () => {},
  );

async function restore(files: readonly NamedBytes[]) {
  const { plan } = await prepareRestore(setOf(files), nodeClock);
  expect(plan.refusal).toBeNull();
  return plan.started;
}

test('a directory within the limit is saved whole', async () => {
  expect(await backUp(sizeOf(ALL) + 4)).toEqual({ files: ALL, contents: 'everything' });
});

test('a larger one loses only what its newest snapshot has, and restores to the same tree', async () => {
  const { files, contents } = await backUp(sizeOf(ALL));
  const { logs, snapshots } = readDirectory(entriesOf(files));
  const [newest = expect.fail()] = readDirectory(entriesOf(ALL)).snapshots;
  expect([contents, snapshots]).toEqual(['newest', [newest]]);
  expect(logs[0]?.zxid).toBe(newest.zxid + 1n);
  expect(await restore(files)).toEqual(await restore(ALL));
});

test('a damaged log is kept whole, so that Restore reports it', async () => {
  const { logs, snapshots } = readDirectory(entriesOf(ALL));
  const open = logs.findLast(({ zxid }) => zxid <= (snapshots[0]?.zxid ?? 0n))?.name;
  const damaged = ALL.map((file) =>
    file.path === open ? { ...file, bytes: file.bytes.with(60, (file.bytes[60] ?? 0) ^ 1) } : file,
  );
  expect((await backUp(sizeOf(ALL), damaged)).files.map(({ path }) => path)).toContain(open);
});

test('a tree beyond the limit is still saved, and is marked as too large', async () => {
  const { files, contents } = await backUp(100);
  expect(contents).toBe('tooLarge');
  expect(await restore(files)).toEqual(await restore(ALL));
});

test('a backup of only a snapshot is not taken for one whose logs are missing', async () => {
  const [newest] = readDirectory(entriesOf(ALL)).snapshots;
  const alone = ALL.filter(({ path }) => path === newest?.name);
  const planOf = async (files: readonly NamedBytes[]) =>
    (await prepareRestore(setOf(files), nodeClock)).plan;
  expect(await planOf(withLog(alone))).toMatchObject({
    report: { verdict: 'No damage found.', findings: [] },
    started: await restore(alone),
  });
  expect((await planOf(alone)).report.verdict).toContain('The logs are missing');
  expect(withLog(ALL)).toBe(ALL);
});
