/** The view that the inspector opens: transactions for data directories, the incident report for logs. */

import { gzipSync, strToU8, zipSync } from 'fflate';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { FoundFile } from '../../../../src/ui/base/util/droppedFiles.ts';
import { containsServerLogs, mergeFiles } from '../../../../src/entries/inspector/incidentFiles.ts';

const found = (path: string, ...content: BlobPart[]): FoundFile => ({
  path,
  file: new File(content, path, { lastModified: 1 }),
});
const foundIn = (folder: string): readonly FoundFile[] =>
  readdirSync(folder).map((name) => found(name, new Uint8Array(readFileSync(join(folder, name)))));

const DATA = foundIn('test/golden/disk/trunc-only/before/version-2');
const LOGS = foundIn('test/unit/extras/diagnose/incidents/healthy');
const CONFIGURATION = found('zoo.cfg', 'tickTime=2000\nserver.1=zk1:2888:3888\n');

const zipped = (name: string): FoundFile =>
  found('logs.zip', new Uint8Array(zipSync({ [name]: new Uint8Array([1]) })));

test('the inspector recognises server logs, even when compressed or mixed with data files', async () => {
  expect(await containsServerLogs(LOGS)).toBe(true);
  expect(await containsServerLogs([...DATA, ...LOGS])).toBe(true);
  expect(await containsServerLogs([zipped('server.1/zookeeper.log.2')])).toBe(true);
});

test('the inspector does not mistake a data directory for server logs, even with its configuration', async () => {
  expect(DATA.length).toBeGreaterThan(0);
  expect(await containsServerLogs([...DATA, CONFIGURATION])).toBe(false);
  expect(await containsServerLogs([zipped('version-2/log.100000001')])).toBe(false);
});

test('two servers may have logs with the same name, and the same file counts once', () => {
  const [one, other] = [found('zookeeper.log', 'of one'), found('zookeeper.log', 'of the other')];
  expect(mergeFiles([one], [other, found('zookeeper.log', 'of one')])).toEqual([one, other]);
});

test.each([
  ['JSON', '{"@timestamp":"2026-03-04T01:00:00Z","message":"LOOKING","level":"INFO"}\n'],
  ['UTF-16', new Uint8Array(Buffer.from('\ufeff01:00:00.000 [main] INFO LOOKING\r\n', 'utf16le'))],
  [
    'several gzip members',
    new Blob(['\n', '01:00:00.000 INFO LOOKING\n'].map((text) => gzipSync(strToU8(text)).slice())),
  ],
])('the inspector recognises a log in %s', async (_, content) => {
  expect(await containsServerLogs([found('saved', content)])).toBe(true);
});
