/** The limits of the intake that take large input to reach. */

import { strToU8, zipSync } from 'fflate';
import { packTar } from 'modern-tar';
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { unpackInputFiles } from '../../../src/extras/diagnose/contents.ts';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import { type ByteSource, type InputFile, readBytes } from '../../../src/inspect/inputFile.ts';
import { listFiles } from '../../../src/inspect/intake.ts';
import { archiveLimits, loadServers } from '../../../src/inspect/loadServers.ts';
import { type Files, input, inputsOf, tarOf } from './archives.ts';

const [MIB, GIB] = [1024 ** 2, 1024 ** 3];
const emptySpace = new ArrayBuffer(64 * MIB);

/** A file that starts with `head`, followed by zeros. Like Chromium, it refuses to read 2 GiB in one piece. */
const sparse = (head: string, size: number): ByteSource => ({
  size,
  slice: (from, to = size) => sparse(head.slice(from), Math.min(to, size) - from),
  stream: () => expect.fail('a loose log is read in slices'),
  arrayBuffer() {
    if (size >= 2 * GIB) return Promise.reject(new DOMException('permission problems'));
    // Allocating gigabytes would take seconds.
    if (head === '' && size === emptySpace.byteLength) return Promise.resolve(emptySpace);
    const bytes = new Uint8Array(size);
    bytes.set(strToU8(head.slice(0, size)));
    return Promise.resolve(bytes.buffer);
  },
});

test('a log of more than 2 GiB is read without its trailing zeros', async () => {
  const [text, sizeBytes] = ['a log with transactions', Math.round(2.2 * GIB)];
  const { sets } = await loadServers([{ path: 'log.1', content: sparse(text, sizeBytes) }], MIB);
  expect(sets[0]?.logs).toMatchObject([{ bytes: strToU8(text), sizeBytes }]);
});

test('a tar can have more text than the memory that it may take', async () => {
  const text = Buffer.alloc(80 * MIB, '2026-01-01 10:00:00,000 INFO LOOKING\n');
  const limits = archiveLimits(70 * MIB, () => {});
  const [file] = await listFiles([input('a.tgz', gzipSync(await tarOf({ text })))], limits);
  expect(text.equals(await readBytes(file?.bytes ?? expect.fail()))).toBe(true);
});

test('a tar is refused for too many files, and for endless padding', async () => {
  const names = Array.from({ length: 10_001 }, (_, at) => [`f${at}`, new Uint8Array()] as const);
  const many = input('a.tar', await tarOf(Object.fromEntries(names)));
  await expect(loadServers([many], GIB)).rejects.toThrow('more than 10000 files');
  const padding = gzipSync(new Uint8Array(10 * MIB));
  const members = [gzipSync(await tarOf({ a: strToU8('a') })), ...Array<Buffer>(14).fill(padding)];
  await expect(loadServers([input('a.tgz', Buffer.concat(members))], GIB)).rejects.toThrow(
    'too much data outside of its files',
  );
});

test('a zip of many small logs needs no more streams than its folder, since those dominate its cost', async () => {
  const line = (at: number): Uint8Array =>
    strToU8(`2026-01-01 10:00:00,${100 + at} [myid:1] - INFO  [main:QuorumPeer@1] - line ${at}\n`);
  const files = Object.fromEntries(
    Array.from({ length: 100 }, (_, at) => [`zk.${at}.log`, line(at)]),
  );
  const piped = vi.spyOn(ReadableStream.prototype, 'pipeThrough');
  const zipped = await new IncidentHost().read([input('logs.zip', zipSync(files))], () => {});
  const pipeCount = piped.mock.calls.length;
  piped.mockRestore();
  const loose = await new IncidentHost().read(inputsOf(files), () => {});
  expect(zipped.servers).toEqual(loose.servers);
  expect(pipeCount).toBe(0);
});

const EMPTY = new Uint8Array();
const numbered = (count: number, suffix: string, bytes: Uint8Array) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`${at}${suffix}`, bytes]));
const tgzOf = async (files: Files): Promise<Uint8Array> => gzipSync(await tarOf(files));
const diagnose = (...given: readonly InputFile[]) => new IncidentHost().read(given, () => {});

test.each(['.log', '.jar', '/.DS_Store'])(
  'files named %s count across nested archives',
  async (suffix) => {
    for (const packAll of [tgzOf, zipSync]) {
      const inner = await packAll(numbered(3_000, suffix, EMPTY));
      const outer = input('all', await packAll(numbered(4, '.part', inner)));
      await expect(diagnose(outer)).rejects.toThrow('more than 10000 files');
    }
  },
);

test('loose files and those of an archive share the limit, which one archive may use up', async () => {
  const archive = input('all', await tarOf(numbered(10_000, '.txt', EMPTY)));
  expect((await loadServers([archive], GIB)).sets).toEqual([]);
  await expect(loadServers([archive, input('one', EMPTY)], GIB)).rejects.toThrow('10000 files');
});

test('the padding of tars counts across nested archives', async () => {
  const inner = Buffer.concat([await tgzOf({ a: EMPTY }), gzipSync(new Uint8Array(50 * MIB))]);
  await expect(diagnose(input('all', await tgzOf(numbered(3, '.tgz', inner))))).rejects.toThrow(
    'too much data outside of its files',
  );
});

/** A tar of sparse files with these names, each of which is one hole. */
const holesOf = (names: readonly string[], sizeBytes: number): Promise<Uint8Array> => {
  const pax = { 'GNU.sparse.size': String(sizeBytes), 'GNU.sparse.map': `${sizeBytes},0` };
  return packTar(names.map((name) => ({ header: { name, size: 0, pax } })));
};
const logNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `log.${at + 1}`);

test('unpacked bytes count whatever a file is named, and 500 padded logs fit', async () => {
  const list = (tar: Uint8Array) => unpackInputFiles([input('all', tar)]);
  const padded = await holesOf(logNames(100), 64 * MIB);
  expect(await list(await tarOf(numbered(5, '.tar', padded)))).toHaveLength(500);
  await expect(list(await tarOf(numbered(6, '.tar', padded)))).rejects.toThrow(
    'more than 32.0 GiB',
  );
  await expect(list(await holesOf(['log.1'], 5 * GIB))).rejects.toThrow('exceeds the limit');
  await expect(list(await holesOf(['a.jar', 'b.jar'], 3 * GIB))).rejects.toThrow('more than 4 GB');
});

test('logs in gzip count towards the unpacked bytes', async () => {
  const log = gzipSync(new Uint8Array(500 * MIB), { level: 1 });
  const logs = logNames(70).map((name) => input(`${name}.gz`, log));
  await expect(loadServers(logs, GIB)).rejects.toThrow('more than 32.0 GiB');
});
