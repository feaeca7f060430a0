/**
 * The file formats that Import accepts, as users and other tools save them. Import finds the right
 * znodes or reports what is wrong.
 */

import { expect, test } from 'vitest';
import { gzipSync } from 'node:zlib';
import { fileText } from '../../../../../src/ui/base/util/fileText.ts';
import { parseImport } from '../../../../../src/ui/panels/data/importing/importFormats.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import {
  formatSubtree,
  type Subtree,
} from '../../../../../src/ui/panels/data/subtree/subtreeFile.ts';
import { OPEN_ACL_UNSAFE, Perms } from '../../../../../src/core/wire/dataRecords.ts';
import { planOffline } from './planOffline.ts';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

function utf16(text: string, isBig: boolean): Uint8Array {
  const bytes = new Uint8Array(2 * text.length);
  const view = new DataView(bytes.buffer);
  for (let at = 0; at < text.length; at++) view.setUint16(2 * at, text.charCodeAt(at), !isBig);
  return bytes;
}

/** Paths with their data, `null` where a znode has none. */
const contents = ({ znodes }: Subtree): Record<string, string | null> =>
  Object.fromEntries(
    znodes.map(({ path, data }) => [path, data && new TextDecoder().decode(data)]),
  );

const city = { path: '/city', data: utf8('Zürich'), acl: OPEN_ACL_UNSAFE, ephemeral: false };
const root = { path: '/', data: null, acl: OPEN_ACL_UNSAFE, ephemeral: false };
const exported = await (
  await formatSubtree({ root: '/app', znodes: [root, city] }, unwatched)
).text();

test('Import reads UTF-8 and UTF-16 with a byte order mark, also gzipped', async () => {
  const files = [
    utf8(exported),
    utf8(`\ufeff${exported}`),
    utf8(exported.replaceAll('\n', '\r\n')),
    utf16(`\ufeff${exported}`, false),
    utf16(`\ufeff${exported}`, true),
    new Uint8Array(gzipSync(exported)),
  ];
  for (const file of files) {
    expect(contents(await parseImport(file))).toEqual({ '/': null, '/city': 'Zürich' });
  }
});

test('Import rejects other encodings, and says how to save the file', async () => {
  const windows = Uint8Array.from(exported, (character) => character.charCodeAt(0));
  for (const file of [windows, utf16('/a=b=c', false), utf16('/a=b=c', true)])
    await expect(parseImport(file)).rejects.toThrow('is not UTF-8 text. Save it as UTF-8');
});

test('a small file whose paths imply huge parents is refused, but a deep path is not', async () => {
  const zkui = (depth: number, root = 0): string => `/${root}${'/a'.repeat(depth)}=name=value\n`;
  await expect(parseImport(utf8(zkui(20_000)))).rejects.toThrow('nested too deeply');
  const many = Array.from({ length: 50 }, (_, root) => zkui(1_000, root)).join('');
  await expect(parseImport(utf8(many))).rejects.toThrow('nested too deeply');
  expect((await parseImport(utf8(zkui(1_000)))).znodes).toHaveLength(1_003);
});

test('a small file that decompresses to a huge text is rejected during decompression', async () => {
  const packed = new Uint8Array(gzipSync(' '.repeat(1_000_000)));
  await expect(fileText(packed, 999_999)).rejects.toThrow('decompresses to more than 976.6 KiB');
  await expect(fileText(packed, 1_000_000)).resolves.toHaveLength(1_000_000);
});

test('Import refuses other files, and lists the kinds it accepts', async () => {
  for (const text of ['', 'a,b\n1,2\n', 'just words', '<xml/>']) {
    await expect(parseImport(utf8(text))).rejects.toThrow(/Tabkeeper or ZooNavigator, .* zkui/);
  }
  await expect(parseImport(utf8('{'))).rejects.toThrow('The file is not valid JSON');
  await expect(parseImport(utf8('{"a":1}'))).rejects.toThrow('not a Tabkeeper export');
  const packed = new Uint8Array(gzipSync(exported));
  await expect(parseImport(packed.slice(0, 40))).rejects.toThrow('corrupt or truncated');
});

const OPEN =
  '[{"id":"anyone","scheme":"world","permissions":["create","read","write","delete","admin"]}]';
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const zooNavigator = `[{"h":{"acl":${OPEN},"path":"/app","data":""},"t":[
  {"h":{"acl":[{"id":"al:x=","scheme":"digest","permissions":["read","admin"]}],"path":"/app/city","data":"${base64('Zürich')}"},"t":[]},
  {"h":{"acl":${OPEN},"path":"/app/deep","data":""},"t":[{"h":{"acl":${OPEN},"path":"/app/deep/leaf","data":"${base64('x')}"},"t":[]}]}
]},{"h":{"acl":${OPEN},"path":"/other","data":""},"t":[]}]`;

test('Import accepts trees exported by ZooNavigator, compressed or not', async () => {
  for (const file of [utf8(zooNavigator), new Uint8Array(gzipSync(zooNavigator))]) {
    const subtree = await parseImport(file);
    expect(contents(subtree)).toEqual({
      '/': null,
      '/app': '',
      '/other': '',
      '/app/city': 'Zürich',
      '/app/deep': '',
      '/app/deep/leaf': 'x',
    });
    const acl = subtree.znodes.find(({ path }) => path === '/app/city')?.acl;
    expect(acl).toEqual([
      { perms: Perms.READ | Perms.ADMIN, id: { scheme: 'digest', id: 'al:x=' } },
    ]);
  }
  const odd = zooNavigator.replace('"admin"]', '"fly"]');
  await expect(parseImport(utf8(odd))).rejects.toThrow('"fly" is not a permission');
  await expect(parseImport(utf8('[1]'))).rejects.toThrow('A list entry');
});

const zkui = String.raw`#App Config Dashboard (ACD) dump created on :Mon Dec 21 10:00:00 CET 2026
/=motd=hello
/app/hosts=url=http://host/?a=b
/app/hosts=lines=one\ntwo

/app=empty=
`;

test('Import accepts lines exported by zkui, and creates their ancestors', async () => {
  for (const text of [zkui, zkui.replaceAll('\n', '\r\n')]) {
    expect(contents(await parseImport(utf8(text)))).toEqual({
      '/': null,
      '/motd': 'hello',
      '/app': null,
      '/app/hosts': null,
      '/app/hosts/url': 'http://host/?a=b',
      '/app/hosts/lines': 'one\ntwo',
      '/app/empty': '',
    });
  }
});

test('an import from zkui keeps the properties of existing znodes that its lines lack', async () => {
  const acl = [{ perms: Perms.ALL, id: { scheme: 'digest', id: 'al:x=' } }];
  const there = ['/', '/app', '/app/empty', '/motd'].map((path) => ({
    path,
    data: utf8('old'),
    acl,
    ephemeral: false,
  }));
  const file = await parseImport(utf8(zkui));
  const { change } = await planOffline(file, '/', { root: '/', znodes: there }, 'merge');
  expect(change.map(({ kind, path }) => `${kind} ${path}`)).toEqual([
    'set /motd',
    'set /app/empty',
    'create /app/hosts',
    'create /app/hosts/lines',
    'create /app/hosts/url',
  ]);
});

test('Import rejects ambiguous zkui lines, and gives their line numbers', async () => {
  const refusals = [
    ['-/app/old', 'Line 2 deletes a znode'],
    [
      '/app=password=SOPA/PIPA BLACKLISTED VALUE',
      'Line 2: zkui has hidden the value of /app/password',
    ],
    ['/app=novalue', 'Line 2 is not /path=name=value'],
    ['/=motd=again', '/motd twice'],
  ] as const;
  for (const [line, problem] of refusals) {
    await expect(parseImport(utf8(`/=motd=hello\n${line}\n`))).rejects.toThrow(problem);
  }
});
