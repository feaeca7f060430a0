import {
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readConfig } from '../../../../src/cli/serverConfig.ts';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import type { StoredConfigs } from '../../../../src/core/storage/configStore.ts';
import type { StorageResult } from '../../../../src/core/storage/storageError.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { DynamicConfigFiles } from '../../../../src/platform/node/dynamicConfigFiles.ts';

const OLD = ['server.1=a:1:2:participant', 'server.2=b:1:2:participant'];
const config = (lines: readonly string[], version: string) =>
  parseQuorumVerifier([...lines, `version=${version}`].join('\n'));

function setUp(encode: (text: string) => string | Uint8Array = (text) => text, prefix = 'cfg-') {
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), prefix)));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'zoo.cfg');
  const dataDir = folder.replaceAll('\\', '/');
  const lines = ['# Zürich', `dataDir=${dataDir}`, 'initLimit=5', 'syncLimit=2', 'clientPort=2181'];
  const members = [OLD[0], 'server.2=b:\\', '  1:2:participant'];
  writeFileSync(file, encode([...lines, ...members, ''].join('\n')), { mode: 0o600 });
  writeFileSync(join(folder, 'myid'), '1');
  const store = new DynamicConfigFiles(file, sid(1), config(OLD, '0'));
  const save = (configs: StoredConfigs) =>
    new Promise<StorageResult<void>>((resolve) => store.save(configs, resolve));
  const load = () =>
    new Promise<StorageResult<StoredConfigs | null>>((resolve) => store.load(resolve));
  return { folder, file, save, load };
}

test('a committed configuration gets its own file, which zoo.cfg names, and the original is kept', async () => {
  const { file, save } = setUp();
  const original = readFileSync(file, 'utf8');
  const members = [...OLD, 'server.3=c:1:2:observer'];
  await save({ active: config(OLD, '100000000'), next: null });
  await save({ active: config(members, '100000007'), next: null });
  expect(readFileSync(`${file}.dynamic.100000007`, 'utf8')).toBe(members.join('\n'));
  expect(readFileSync(`${file}.bak`, 'utf8')).toBe(original);
  const { config: read } = readConfig(file, {});
  expect(read.quorumVerifier?.toString()).toBe(config(members, '100000007').toString());
  expect(readFileSync(file, 'utf8')).toMatch(/^# Zürich\n/);
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('clientPort stays until the server’s own line has a client address (ZOOKEEPER-2847)', async () => {
  const { file, save } = setUp();
  await save({ active: config(OLD, '100000000'), next: null });
  expect(readConfig(file, {}).config.clientAddress).toBe('0.0.0.0:2181');
  await save({ active: config([`${OLD[0]};2999`, ...OLD.slice(1)], '100000001'), next: null });
  expect(readConfig(file, {}).config.clientAddress).toBe('0.0.0.0:2999');
});

test.each([
  ['CRLF', (text: string) => text.replaceAll('\n', '\r\n')],
  ['Latin-1', (text: string) => Buffer.from(text, 'latin1')],
  ['UTF-8 with a byte order mark', (text: string) => `\ufeff${text}`],
  ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
])('zoo.cfg in %s, in a folder with an umlaut, means the same afterwards', async (_, encode) => {
  const { file, save } = setUp(encode, 'zürich-');
  const { dataDir } = readConfig(file, {}).config;
  await save({ active: config(OLD, '100000000'), next: null });
  const { config: read } = readConfig(file, {});
  expect([read.dataDir, read.quorumVerifier?.version]).toEqual([dataDir, 0x1_0000_0000n]);
});

test('a proposed configuration survives a restart, and its file goes once it is committed', async () => {
  const { file, save, load } = setUp();
  const next = config(OLD.slice(0, 1), '100000003');
  expect(await load()).toEqual({ ok: true, value: null });
  await save({ active: config(OLD, '0'), next });
  expect(await load()).toMatchObject({ ok: true, value: { next: { version: next.version } } });
  await save({ active: next, next: null });
  expect(existsSync(`${file}.dynamic.next`)).toBe(false);
});

test('a file that cannot be read or written is an error that names it', async () => {
  const { file, save, load } = setUp();
  writeFileSync(`${file}.dynamic.next`, 'server.1=');
  expect(await load()).toMatchObject({
    error: { message: expect.stringContaining('dynamic.next') },
  });
  rmSync(file);
  expect(await save({ active: config(OLD, '100000000'), next: null })).toMatchObject({
    error: { message: expect.stringContaining('zoo.cfg cannot be updated') },
  });
});

test('secureClientPort stays until the server’s own line has a secure address', async () => {
  const stores = 'ssl.keyStore.location=key.pem\nssl.trustStore.location=ca.pem';
  const { file, save } = setUp((text) => `${text}secureClientPort=2281\n${stores}\n`);
  await save({ active: config([`${OLD[0]};2999`, ...OLD.slice(1)], '100000001'), next: null });
  expect(readConfig(file, {}).config.secureClientAddress).toBe('0.0.0.0:2281');
  await save({ active: config([`${OLD[0]};;2282`, ...OLD.slice(1)], '100000002'), next: null });
  expect(readConfig(file, {}).config).toMatchObject({
    clientAddress: null,
    secureClientAddress: '0.0.0.0:2282',
  });
});
