/** Tests that dropped archives are unpacked within memory limits. */

import { gzipSync, strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { unpackDirectory, unpackFiles } from '../../../src/inspect/unpackedFiles.ts';
import { listZip } from '../../../src/inspect/unzip.ts';

const LIMITS = { entryCount: 100, entryBytes: 1_000_000, totalBytes: 1_500_000 };
const zeros = (length: number): Uint8Array => new Uint8Array(length);

test('plain files stay as they are; zips, nested zips and compressed snapshots are unpacked', async () => {
  const log = { path: 'log.1', bytes: strToU8('a log') };
  const inner = zipSync({ 'version-2/log.2': strToU8('another') });
  const outer = zipSync({ 'server.1.zip': inner, 'version-2/acceptedEpoch': strToU8('1') });
  const snapshot = { path: 'version-2/snapshot.a.gz', bytes: gzipSync(strToU8('a tree')) };
  const found = await unpackFiles([log, { path: 'all.zip', bytes: outer }, snapshot]);
  expect(found.map(({ path, bytes }) => [path, new TextDecoder().decode(bytes)])).toEqual([
    ['log.1', 'a log'],
    ['version-2/log.2', 'another'],
    ['version-2/acceptedEpoch', '1'],
    ['version-2/snapshot.a', 'a tree'],
  ]);
});

test('a zip bomb is refused by name and size before it is unpacked', async () => {
  const bomb = zipSync({ 'log.1': zeros(4_000_000) });
  expect(bomb.length).toBeLessThan(10_000);
  await expect(
    unpackFiles([{ path: 'bomb.zip', bytes: bomb }], { limits: LIMITS }),
  ).rejects.toThrow(
    /^bomb\.zip cannot be unpacked\. “log\.1” would unpack to 4000000 bytes, which exceeds the limit\.$/,
  );
  const packed = gzipSync(zeros(4_000_000));
  await expect(
    unpackFiles([{ path: 'snapshot.0.gz', bytes: packed }], { limits: LIMITS }),
  ).rejects.toThrow(/^snapshot\.0\.gz cannot be unpacked\. It would unpack to 4000000 bytes/);
});

test('several files share one limit, even if each is small enough alone', async () => {
  const part = zipSync({ 'log.1': zeros(800_000) });
  const whole = zipSync({ 'a.zip': part, 'b.zip': part });
  await expect(
    unpackFiles([{ path: 'whole.zip', bytes: whole }], { limits: LIMITS }),
  ).rejects.toThrow(/^b\.zip cannot be unpacked\. It would unpack to 800000 bytes/);
  const snapshot = gzipSync(zeros(800_000));
  const twice = ['a', 'b'].map((name) => ({ path: `${name}/snapshot.0.gz`, bytes: snapshot }));
  await expect(unpackFiles(twice, { limits: LIMITS })).rejects.toThrow(
    /^b\/snapshot\.0\.gz cannot be unpacked/,
  );
});

test('logs from a zip are kept without their trailing zeros, which do not count towards the limit', async () => {
  const log = Uint8Array.from([...strToU8('a log with a header'), ...zeros(100_000)]);
  const files = [{ path: 'all.zip', bytes: zipSync({ 'log.1': log, 'a/log.2': log }) }];
  expect(await unpackDirectory(files, 1_000)).toEqual(
    ['log.1', 'a/log.2'].map((path) => ({ path, bytes: log.slice(0, 19), sizeBytes: log.length })),
  );
  await expect(unpackDirectory(files, 30)).rejects.toThrow(
    'more in it than a tab can hold (30 bytes)',
  );
});

test('a gzip file that is larger than it declares, or truncated, is refused', async () => {
  const lying = gzipSync(zeros(4_000_000));
  new DataView(lying.buffer, lying.byteOffset).setUint32(lying.length - 4, 10, true);
  await expect(unpackFiles([{ path: 'snapshot.0.gz', bytes: lying }])).rejects.toThrow(
    'larger than it declares',
  );
  await expect(
    unpackFiles([{ path: 'snapshot.0.gz', bytes: lying.subarray(0, 9) }]),
  ).rejects.toThrow('It is cut short.');
});

test('nested zips are unpacked only to a limited depth', async () => {
  let zip = zipSync({ 'log.1': strToU8('a log') });
  for (let depth = 0; depth < 2; depth++) zip = zipSync({ 'inner.zip': zip });
  expect(await unpackFiles([{ path: 'outer.zip', bytes: zip }])).toHaveLength(1);
  const deeper = zipSync({ 'inner.zip': zip });
  await expect(unpackFiles([{ path: 'outer.zip', bytes: deeper }])).rejects.toThrow(
    'inner.zip cannot be unpacked. It lies in too many other zips.',
  );
});

test('the caller chooses which part of each file to keep, and receives progress updates', async () => {
  const zip = zipSync({ 'log.1': strToU8('a log'), 'log.2': strToU8('another') });
  const done: number[] = [];
  const found = await unpackFiles(
    [
      { path: 'all.zip', bytes: zip },
      { path: 'log.3', bytes: zeros(9) },
    ],
    {
      keep: ({ path, bytes }) => ({ path, bytes: bytes.subarray(0, 1) }),
      progress: (doneBytes, totalBytes) => void done.push(totalBytes - doneBytes),
    },
  );
  expect(found.map(({ path, bytes }) => [path, bytes.length])).toEqual([
    ['log.1', 1],
    ['log.2', 1],
    ['log.3', 1],
  ]);
  expect(done).toEqual([9, 0]);
});

test('a directory that declares too much is refused before anything is unpacked', async () => {
  const damaged = zipSync({ a: zeros(600), b: zeros(600) }, { level: 0 }).fill(1, 100, 101);
  const files = [{ path: 'all.zip', bytes: zipSync({ 'inner.zip': damaged }) }];
  await expect(unpackDirectory(files, 1_000)).rejects.toThrow('more in it than a tab can hold');
  await expect(unpackDirectory(files, 2_000)).rejects.toThrow('checksum');
});

test('a large directory that fits only without its padding is complete', async () => {
  const bytes = zeros(40_000_000).fill(1, 0, 35_000_000);
  const found = await unpackDirectory(
    ['log.1', 'log.2'].map((path) => ({ path, bytes })),
    75_000_000,
  );
  expect(found.map((each) => each.bytes.length)).toEqual([35_000_000, 35_000_000]);
});

test('the files that macOS and Windows add to a folder are left out of a zip', async () => {
  const metadata = strToU8('Mac OS X');
  const bytes = zipSync({
    'server.1/version-2/log.1': strToU8('a log'),
    'server.1/version-2/log.1:Zone.Identifier': metadata,
    'server.1/version-2/log.1\uf03aZone.Identifier': metadata,
    'server.1/version-2/._log.1': metadata,
    'server.1/.DS_Store': metadata,
    'server.1/Thumbs.db': metadata,
    'server.1/Desktop.ini': metadata,
    '__MACOSX/server.1/version-2/._snapshot.0.gz': metadata,
    '__MACOSX/._server.2.zip': metadata,
  });
  const kept = ['server.1/version-2/log.1'];
  expect((await unpackFiles([{ path: 'data.zip', bytes }])).map(({ path }) => path)).toEqual(kept);
  expect(await listZip(new Blob([bytes.slice()]))).toEqual(kept);
});
