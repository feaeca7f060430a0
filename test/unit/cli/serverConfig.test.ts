/** `zoo.cfg`, `myid` and the dynamic file, in the encodings and line endings that editors produce. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import type { ParsedConfig } from '../../../src/core/config/zooCfg.ts';
import { readConfig, standaloneConfig } from '../../../src/cli/serverConfig.ts';
import { configPath } from './configPath.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-config-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

const utf8 = (text: string): Buffer => Buffer.from(text);
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');
const ENCODINGS = {
  'UTF-8': utf8,
  'UTF-8 with a byte order mark': (text: string) => utf8(`\uFEFF${text}`),
  'UTF-16, little-endian': utf16,
  'UTF-16, big-endian': (text: string) => utf16(text).swap16(),
  'Latin-1': latin1,
};

function read(text: Buffer): ParsedConfig {
  const file = join(folder, 'zoo.cfg');
  writeFileSync(file, text);
  return readConfig(file, {});
}

describe('configuration files', () => {
  test.each(Object.entries(ENCODINGS))('mean the same in %s', (_name, encoded) => {
    const dataDir = join(folder, 'Zürich');
    mkdirSync(dataDir);
    writeFileSync(join(dataDir, 'myid'), encoded('2\r\n'));
    const members = [1, 2, 3].map((n) => `server.${n}=10.0.0.${n}:2888:3888;2181`);
    writeFileSync(join(folder, 'members'), encoded(members.join('\r\n')));
    const lines = [
      `dataDir=${configPath(dataDir)}`,
      'initLimit=5',
      'syncLimit=2',
      'dynamicConfigFile=members',
    ];
    const { config, warnings } = read(encoded(lines.join('\r\n')));
    expect(config).toMatchObject({ dataDir, dataLogDir: dataDir, sid: 2n });
    expect(config.quorumVerifier?.allMembers.size).toBe(3);
    expect(warnings).toEqual([]);
  });

  test('in UTF-16 without a byte order mark are refused', () => {
    expect(() => read(Buffer.from('dataDir=/x\n', 'utf16le'))).toThrow(
      /zoo\.cfg is not plain text: save it again as UTF-8/,
    );
  });

  test('find the folder that ZooKeeper created from a name read as Latin-1', () => {
    const filled = utf8(join(folder, 'Zürich')).toString('latin1');
    mkdirSync(filled);
    writeFileSync(join(filled, 'myid'), '7');
    const text = utf8(`dataDir=${configPath(join(folder, 'Zürich'))}`);
    const { config, warnings } = read(text);
    expect(config).toMatchObject({ dataDir: filled, dataLogDir: filled, sid: 7n });
    expect(warnings).toContainEqual(
      expect.objectContaining({ message: expect.stringContaining('as ZooKeeper reads the name') }),
    );
    mkdirSync(join(folder, 'Zürich'));
    expect(read(text).config.dataDir).toBe(join(folder, 'Zürich'));
  });
});

test.each([
  ['~/zk', '~/zk', '~ is not replaced'],
  ['$HOME/zk', '$HOME/zk', '$HOME is not replaced'],
  ['data', 'data', 'it is relative'],
])('dataDir=%s gets a warning that names the folder it leads to', (value, path, reason) => {
  const message = (key: string): string =>
    `${key} leads to ${resolve(path)}, since ${reason}; write the whole path, or ./${path} if that is the folder`;
  const { config, warnings } = read(utf8(`dataDir=${value}\ndataLogDir=${value}\n`));
  expect(config.dataDir).toBe(path);
  expect(warnings).toEqual([
    { line: 1, key: 'dataDir', message: message('dataDir') },
    { line: 2, key: 'dataLogDir', message: message('dataLogDir') },
  ]);
});

test('a Windows path with single backslashes gets the advice to write forward slashes', () => {
  const message = `dataDir leads to ${resolve('C:zkdata')}, since a single \\ is left out; write forward slashes, as in C:/zookeeper/data`;
  expect(read(utf8('dataDir=C:\\zk\\data\n')).warnings).toEqual([
    { line: 1, key: 'dataDir', message },
  ]);
});

test('the error for a missing myid names the folder that was searched', () => {
  const members = [1, 2, 3].map((n) => `server.${n}=10.0.0.${n}:2888:3888`);
  const lines = ['dataDir=~/zk', 'initLimit=5', 'syncLimit=2', ...members];
  expect(() => read(utf8(lines.join('\n')))).toThrow(
    `to ~/zk/myid; dataDir leads to ${resolve('~/zk')}, since ~ is not replaced; write`,
  );
});

test('a folder that begins with / or ./ gets no warning', () => {
  expect(read(utf8('dataDir=./data\ndataLogDir=/var/zk\n')).warnings).toEqual([]);
});

test('a port and a folder are a complete configuration', () => {
  const words = { clientPort: 2181, dataDir: 'C:\\data', tickTime: 2000, maxClientCnxns: null };
  const { config } = standaloneConfig(words, { zookeeper_snapCount: '500' });
  expect(config).toMatchObject({
    dataDir: 'C:\\data',
    clientAddress: '0.0.0.0:2181',
    tickTimeMs: 2000,
    maxClientCnxns: 60,
    snapCount: 500,
    quorumVerifier: null,
  });
});

test('a relative dynamicConfigFile is found from the working directory', () => {
  const near = mkdtempSync(join('node_modules', '.dynamic-'));
  onTestFinished(() => rmSync(near, { recursive: true }));
  writeFileSync(join(near, 'members'), 'server.7=127.0.0.1:2888:3888');
  const { config } = read(
    utf8(`dataDir=/data\ndynamicConfigFile=./${near.replace('\\', '/')}/members`),
  );
  expect(config.quorumVerifier?.allMembers.size).toBe(1);
});
