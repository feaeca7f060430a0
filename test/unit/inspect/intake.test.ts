/** Archives count as folders, within limits, and those that cannot be read are named. */

import { gzipSync, strToU8, zipSync } from 'fflate';
import { packTar } from 'modern-tar';
import { describe, expect, test } from 'vitest';
import { type InputFile, readBytes } from '../../../src/inspect/inputFile.ts';
import { type IntakeLimits, listFiles } from '../../../src/inspect/intake.ts';
import { input, inputsOf, noise, pack, SUFFIXES, tarOf } from './archives.ts';

const NO_LIMITS: IntakeLimits = {
  archiveBytes: Infinity,
  allZipsBytes: Infinity,
  nestedGrowthBytes: Infinity,
  count: () => {},
};
const TEXT = strToU8('a text');

const list = (given: readonly InputFile[], limits: Partial<IntakeLimits> = {}) =>
  listFiles(given, { ...NO_LIMITS, ...limits });

/** The content of each file, or the problem with it. */
async function read(...given: readonly InputFile[]): Promise<Record<string, unknown>> {
  const found: Record<string, unknown> = {};
  for (const { path, bytes, problem } of await list(given))
    found[path] = problem ?? (await readBytes(bytes));
  return found;
}

describe.each(SUFFIXES)('a folder packed as "%s"', (suffix) => {
  test('loses only the files that macOS and Windows add, and jars', async () => {
    const added = [
      '._log.1',
      '.DS_Store',
      'Thumbs.db',
      'log.1:Zone.Identifier',
      '__MACOSX/._a.zip',
    ];
    // modern-tar loses a large file after an entry that is skipped without being read.
    const large = noise(1_500_000);
    const files = {
      ...Object.fromEntries(added.map((name) => [name, TEXT])),
      'lib/a.jar': zipSync({ 'a.txt': TEXT }),
      large,
      empty: new Uint8Array(),
    };
    const found = await read(...inputsOf(await pack('all', suffix, files)));
    expect(Object.keys(found)).toEqual([`all${suffix}/large`, `all${suffix}/empty`]);
    expect(Buffer.from(large).equals(found[`all${suffix}/large`] as Uint8Array)).toBe(true);
  });
});

test('an archive is recognised by its content, and its paths are only labels', async () => {
  const files = { '../logs/a': TEXT, '/var/b': TEXT };
  expect(await read(input('download', zipSync(files)), input('x.zip', await tarOf(files)))).toEqual(
    {
      'download/../logs/a': TEXT,
      'download/var/b': TEXT,
      'x.zip/../logs/a': TEXT,
      'x.zip/var/b': TEXT,
    },
  );
});

test('a text or a data file is no tar, although it has “ustar” in the place of its magic number', async () => {
  for (const start of ['a cluster of m', 'ZKLG\0']) {
    const bytes = strToU8(`${start.padEnd(257, 'm')}ustard`);
    expect(await read(input('a', bytes))).toEqual({ a: bytes });
  }
});

test.each([
  ['bzip2', strToU8('BZh91AY&SY')],
  ['xz', Buffer.from('\xfd7zXZ\0', 'latin1')],
  ['7z', Buffer.from('7z\xbc\xaf\x27\x1c', 'latin1')],
  ['zstd', Buffer.from('(\xb5/\xfd', 'latin1')],
  ['RAR', strToU8('Rar!\x1a\x07\0')],
  ['zip within gzip', gzipSync(zipSync({ a: TEXT }))],
])('%s is named, with the advice to unpack it', async (format, bytes) => {
  const text = `It was not read, because its format is ${format}. Unpack it first.`;
  expect(await read(input('all', bytes))).toEqual({ all: { kind: 'unsupported', text } });
});

test('a zip in Deflate64 is refused for its method, and is not called damaged', async () => {
  const zip = Buffer.from(zipSync({ 'zk.log': TEXT }));
  zip.writeUInt16LE(9, 8);
  zip.writeUInt16LE(9, zip.indexOf('PK\x01\x02') + 10);
  await expect(read(input('logs.zip', zip))).rejects.toThrow(
    'logs.zip cannot be unpacked. “zk.log” uses an unsupported compression method (Deflate64). Unpack the zip first.',
  );
});

describe('a tar', () => {
  test('has the content of a hard link under both names', async () => {
    const tar = await packTar([
      { header: { name: './superseded-1/log.1', size: TEXT.length }, body: TEXT },
      { header: { name: './log.1', size: 0, type: 'link', linkname: './superseded-1/log.1' } },
      { header: { name: './latest', size: 0, type: 'symlink', linkname: 'log.1' } },
    ]);
    expect(await read(input('a.tar', tar))).toEqual({
      'a.tar/superseded-1/log.1': TEXT,
      'a.tar/log.1': TEXT,
    });
  });

  test('is refused for sparse files in the pax format', async () => {
    const tar = await tarOf({ 'data/GNUSparseFile.0/log.1': TEXT });
    await expect(read(input('a.tar', tar))).rejects.toThrow(/sparse files.* Unpack it first/);
  });

  test.each([
    ['.tar', (tar: Uint8Array) => tar],
    ['.tar.gz', (tar: Uint8Array) => gzipSync(tar)],
  ])('that is cut short gives the files before the cut, and says so: %s', async (_, compress) => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
    const files = { ...Object.fromEntries(names.map((name) => [name, TEXT])), z: noise(50_000) };
    const found = await read(input('all', compress(await tarOf(files)).subarray(0, 40_000)));
    expect(Object.keys(found)).toEqual([...names, 'z'].map((name) => `all/${name}`).concat('all'));
    expect(found).toMatchObject({ 'all/h': TEXT, all: { kind: 'damaged' } });
  });

  test('with a wrong gzip checksum is damaged, but one with zeros after its end is not', async () => {
    const packed = gzipSync(await tarOf({ a: TEXT }));
    const padded = Buffer.concat([packed, new Uint8Array(10_240 - packed.length)]);
    expect(await read(input('all', padded))).toEqual({ 'all/a': TEXT });
    expect(await read(input('all', packed.fill(1, -8, -4)))).toMatchObject({
      all: { kind: 'damaged' },
    });
  });

  test('stops at the memory limit, towards which zeros do not count', async () => {
    const limits = { archiveBytes: 100_000 };
    const zeros = input('a.tar', await tarOf({ a: new Uint8Array(1_000_000) }));
    expect(await list([zeros], limits)).toHaveLength(1);
    const half = await tarOf({ a: noise(60_000) });
    await expect(list([input('a.tar', half), input('b.tar', half)], limits)).rejects.toThrow(
      /^b\.tar cannot be unpacked\. .* more than 97\.7 KiB of memory\. Unpack it first\.$/,
    );
  });

  test('is refused by a file’s header, before its content has arrived', async () => {
    const header = (await tarOf({ a: noise(50_000) })).subarray(0, 512);
    const count: IntakeLimits['count'] = ({ sizeBytes }) => {
      if (sizeBytes === 50_000) throw new Error('too large');
    };
    await expect(list([input('a.tar', header)], { count })).rejects.toThrow(/^too large$/);
  });
});

test('archives are unpacked only to a limited depth', async () => {
  const nested = zipSync({ 'b.tar': await tarOf({ 'c.zip': zipSync({ d: TEXT }) }) });
  expect(await read(input('a.zip', nested))).toEqual({ 'a.zip/b.tar/c.zip/d': TEXT });
  await expect(read(input('all.zip', zipSync({ 'a.zip': nested })))).rejects.toThrow(
    'c.zip is nested in too many archives.',
  );
});

test('zips are limited each, together and within archives, before they are opened', async () => {
  // Opening it would report the missing directory.
  const cut = zipSync({ a: new Uint8Array(2_000) }, { level: 0 }).subarray(0, 1_000);
  const two = [input('a.zip', cut), input('b.zip', cut)];
  await expect(list(two, { archiveBytes: 999 })).rejects.toThrow('a.zip is larger than 999 B');
  await expect(list(two, { allZipsBytes: 1_999 })).rejects.toThrow('b.zip (1000 B) takes the zips');
  await expect(
    list([input('all.zip', zipSync({ 'a.zip': cut }))], { nestedGrowthBytes: 0 }),
  ).rejects.toThrow('all.zip/a.zip exceeds the limit for zips within archives');
});
