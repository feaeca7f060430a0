/** Tests the dry run that precedes a restore. */

import { describe, expect, test } from 'vitest';
import { groupFilesByServer, type NamedBytes } from '../../../../src/inspect/data/dataFiles.ts';
import {
  toApacheLayout,
  selectStartupFiles,
  withoutPadding,
} from '../../../../src/inspect/data/directoryFiles.ts';
import { type PreparedRestore, prepareRestore } from '../../../../src/inspect/data/restorePlan.ts';
import { Inspection } from '../../../../src/inspect/data/inspection.ts';
import type { Clock } from '../../../../src/core/ports/clock.ts';
import { zxidToString } from '../../../../src/core/wire/ids.ts';
import {
  filesOf,
  type GoldenDirectory,
  goldenDirectories,
  selected,
} from '../../core/storage/goldenDisk.ts';

const clock: Clock = {
  now: () => 0,
  wallTime: () => 0,
  after: () => ({ cancel: () => {} }),
  soon: (task) => {
    const handle = setImmediate(task);
    return { cancel: () => clearImmediate(handle) };
  },
};

const cut = selected('trunc-only/before/version-2');
const namedFiles = (directory: GoldenDirectory): NamedBytes[] =>
  [...filesOf(directory)].map(([path, bytes]) => ({ path, bytes }));

function prepare(files: readonly NamedBytes[]): Promise<PreparedRestore> {
  const [set] = groupFilesByServer(files);
  if (set === undefined) throw new Error('no files');
  return prepareRestore(set, clock);
}

const changed = (name: RegExp, change: (bytes: Uint8Array) => Uint8Array): NamedBytes[] =>
  namedFiles(cut).map((file) =>
    name.test(file.path) ? { ...file, bytes: change(file.bytes.slice()) } : file,
  );

describe('a directory that Apache ZooKeeper wrote', () => {
  test.each(goldenDirectories())(
    '$name: a server starts at its last transaction',
    async (directory) => {
      if (directory.name.startsWith('diverged-snap/after')) return;
      const { plan } = await prepare(namedFiles(directory));
      expect(plan.refusal).toBeNull();
      expect(plan.started).not.toBeNull();
      expect(zxidToString(plan.started?.zxid ?? (0n as never))).toBe(plan.report.lastZxid);
    },
  );

  test('is exported in Apache ZooKeeper’s layout, with the new server’s id', async () => {
    const { files } = await prepare(namedFiles(cut));
    const layout = toApacheLayout([...files, { path: 'holiday.jpg', bytes: new Uint8Array(3) }], 7);
    expect(new TextDecoder().decode(layout[0]?.bytes)).toBe('7\n');
    expect(layout.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['myid', 'version-2/acceptedEpoch', 'version-2/currentEpoch']),
    );
    expect(layout.map(({ path }) => path)).not.toContain('version-2/holiday.jpg');
  });
});

describe('files that cannot be restored', () => {
  test('are rejected with the file and offset of a checksum mismatch', async () => {
    const { plan } = await prepare(
      changed(/^log\./, (bytes) => {
        bytes[60] = (bytes[60] ?? 0) ^ 1;
        return bytes;
      }),
    );
    expect(plan.started).toBeNull();
    expect(plan.refusal).toContain('Damaged files');
    const [finding] = plan.report.findings;
    expect(finding?.file).toMatch(/^log\./);
    expect(finding?.text).toMatch(/Damaged at byte \d+: .*checksum/);
  });

  test('are rejected if there are logs but no snapshot, as on server startup', async () => {
    const { plan } = await prepare(namedFiles(cut).filter(({ path }) => !/^snapshot/.test(path)));
    expect(plan.started).toBeNull();
    expect(plan.refusal).toContain('A server does not start on these files');
  });

  test('are rejected if a log is missing after the snapshot, as on server startup', async () => {
    const missing = ['log.100000078', 'snapshot.100000076', 'snapshot.10000009f'];
    const files = namedFiles(selected('client-blocks/server.1/version-2'));
    const { plan } = await prepare(files.filter(({ path }) => !missing.includes(path)));
    expect(plan.refusal).toMatch(/^A server does not start on these files: .*cannot follow/);
  });

  test('are rejected if their epochs are inconsistent, as on server startup', async () => {
    const { plan } = await prepare(
      changed(/^currentEpoch$/, () => new TextEncoder().encode('9000')),
    );
    expect(plan.refusal).toContain('accepted epoch');
  });
});

test('a log with a torn last record can be restored, since a server truncates it on startup', async () => {
  const { plan } = await prepare(
    changed(/^log\./, (bytes) => withoutPadding(bytes).subarray(0, -5)),
  );
  expect(plan.refusal).toBeNull();
});

test('a restore drops the space that Apache ZooKeeper preallocated, but no transaction', async () => {
  const files = namedFiles(cut);
  const padded = files.map((file) =>
    file.path.startsWith('log.')
      ? {
          ...file,
          bytes: Uint8Array.from([...withoutPadding(file.bytes), ...new Uint8Array(5_000)]),
        }
      : file,
  );
  const [set] = groupFilesByServer(padded);
  if (set === undefined) throw new Error('no files');
  const logs = selectStartupFiles(set).filter(({ path }) => path.startsWith('log.'));
  for (const { path, bytes } of logs) {
    const original = files.find((file) => file.path === path)?.bytes ?? new Uint8Array();
    expect(Buffer.compare(bytes, withoutPadding(original))).toBe(0);
  }
  const { plan } = await prepare(padded);
  const { plan: whole } = await prepare(files);
  expect(plan.started).toEqual(whole.started);
});

test('the plan counts znodes as the inspector does, without the root', async () => {
  const files = namedFiles(cut);
  const [set] = groupFilesByServer(files);
  if (set === undefined) throw new Error('no files');
  const inspection = new Inspection(set);
  const { plan } = await prepare(files);
  expect(plan.started?.nodeCount).toBe(inspection.treeAt(inspection.report.lastZxid).nodeCount);
});
