/** Archives count as folders, within limits, and those that cannot be read are named. */

import { gzipSync, strToU8, zipSync } from 'fflate';
import { packTar } from 'modern-tar';
import { describe, expect, test } from 'vitest';
import { type InputFile, readBytes } from '../../../src/inspect/inputFile.ts';
import { type IntakeLimits, listFiles } from '../../../src/inspect/intake.ts';
import { loadServers } from '../../../src/inspect/loadServers.ts';
import { input, inputsOf, noise, pack, SUFFIXES, tarOf } from './archives.ts';
import { HAS_TARS, packWithTar, TAR_COMMANDS } from './systemTars.ts';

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

  test.skipIf(!HAS_TARS).each(TAR_COMMANDS)(
    'of %s has the holes of a sparse file',
    async (command) => {
      // More regions than GNU's header and its first extension have room for.
      const holes = new Uint8Array(1_000_000);
      for (let at = 20_000; at < 900_000; at += 20_000) holes.set(noise(100), at);
      const name = `${'a-long-folder-name/'.repeat(8)}log.1`;
      const files = { [name]: holes, empty: new Uint8Array(50_000), z: TEXT };
      const tar = packWithTar(files, { command, moved: 'nothing', isAppended: false });
      expect(tar.length).toBeLessThan(holes.length / 2);
      const found = await read(input('a', tar));
      expect(Object.keys(found).sort()).toEqual(Object.keys(files).map((path) => `a/${path}`));
      for (const [path, bytes] of Object.entries(files))
        expect(Buffer.from(bytes).equals(found[`a/${path}`] as Uint8Array), path).toBe(true);
    },
  );

  test.each([
    ['overlap', '0,4,2,2'],
    ['exceed the file', '0,3,99,3'],
    ['are not what it has stored', '0,5'],
    ['are no numbers', '0,x'],
  ])('is damaged if the regions of a sparse file %s', async (_, map) => {
    const pax = { 'GNU.sparse.size': '100', 'GNU.sparse.map': map };
    const tar = await packTar([{ header: { name: 'log.1', size: 6, pax }, body: TEXT }]);
    expect(await read(input('a', tar))).toEqual({
      a: expect.objectContaining({ kind: 'damaged' }),
    });
  });

  test('has only the last copy of a path, also if that is an archive', async () => {
    const entry = (name: string, body: Uint8Array) => ({
      header: { name, size: body.length },
      body,
    });
    const tar = await packTar([
      entry('myid', strToU8('1')),
      entry('in.zip', zipSync({ old: TEXT })),
      entry('./myid', TEXT),
      entry('in.zip', zipSync({ new: TEXT })),
    ]);
    expect(await read(input('a', tar))).toEqual({ 'a/myid': TEXT, 'a/in.zip/new': TEXT });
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

/** A string is the target of a symbolic link. */
type Linked = Readonly<Record<string, Uint8Array | string>>;
const [UNIX, SYMLINK_MODE] = [3, 0o120777];

describe.each<[string, (files: Linked) => Promise<Uint8Array> | Uint8Array]>([
  [
    'tar',
    (files) =>
      packTar(
        Object.entries(files).map(([name, body]) =>
          typeof body === 'string'
            ? { header: { name, size: 0, type: 'symlink', linkname: body } }
            : { header: { name, size: body.length }, body },
        ),
      ),
  ],
  [
    'zip',
    (files) =>
      zipSync(
        Object.fromEntries(
          Object.entries(files).map(([name, body]) => [
            name,
            typeof body === 'string'
              ? [strToU8(body), { os: UNIX, attrs: SYMLINK_MODE * 2 ** 16 }]
              : body,
          ]),
        ),
      ),
  ],
])('symbolic links in a %s', (_, packLinked) => {
  test.each<[string, Linked, readonly string[]]>([
    ['a moved log', { 'zk/log.1': '../big/log.1', 'big/log.1': TEXT }, ['zk/log.1']],
    ['an absolute target', { 'big/saved': TEXT, 'zk/log.1': '/big/saved' }, ['zk/log.1']],
    ['a moved folder', { 'zk/version-2': '../big', 'big/log.1': TEXT }, ['zk/version-2/log.1']],
    [
      'a link through a link',
      { 'zk/log.1': '../disk/log.1', disk: 'mnt/b', 'mnt/b/log.1': TEXT },
      ['zk/log.1'],
    ],
    [
      'a copy that links to a server’s log',
      { 'copy/log.1': '../zk/version-2/log.1', 'zk/version-2/log.1': TEXT, 'zk/myid': TEXT },
      ['copy/log.1', 'zk/myid', 'zk/version-2/log.1'],
    ],
    ['a text log, once', { 'zk.log': 'old/zk.log', 'old/zk.log': TEXT }, ['old/zk.log']],
    ['a loop', { 'zk/loop': '..', 'zk/log.1': TEXT }, ['zk/log.1']],
  ])('are followed: %s', async (_name, files, paths) => {
    const expected = Object.fromEntries(paths.map((path) => [`a/${path}`, TEXT]));
    expect(await read(input('a', await packLinked(files)))).toEqual(expected);
  });

  test('that lead nowhere in it are named, except for jars', async () => {
    const files = { myid: '/etc/myid', logs: '../../logs', self: 'self', 'a.jar': '/usr/a.jar' };
    const named = (target: string) => ({ kind: 'link', text: expect.stringContaining(target) });
    expect(await read(input('a', await packLinked(files)))).toEqual({
      'a/myid': named('/etc/myid'),
      'a/logs': named('../../logs'),
      'a/self': named('self'),
    });
  });

  test('keep a data directory from opening without one of its logs, but not without its myid', async () => {
    const load = async (link: string) =>
      loadServers([input('a', await packLinked({ 'zk/log.1': TEXT, [link]: '/big/x' }))], Infinity);
    for (const link of ['zk/log.2', 'zk2/version-2'])
      await expect(load(link)).rejects.toThrow(`a/${link}: It is a link to “/big/x”`);
    const { sets, warnings } = await load('zk/myid');
    expect([sets[0]?.epochs, warnings]).toEqual([[], [expect.stringContaining('a/zk/myid')]]);
  });

  test('cannot multiply the files without limit', async () => {
    const levels = Array.from({ length: 30 }, (_each, at) =>
      ['a', 'b'].map((name) => [`${at}/${name}`, `../${at + 1}`]),
    );
    const files = { ...Object.fromEntries(levels.flat()), '30/log.1': TEXT };
    await expect(read(input('a', await packLinked(files)))).rejects.toThrow(/more than \d+ /);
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
