/** The limits of the intake that take large input to reach. */

import { strToU8, zipSync } from 'fflate';
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import { type ByteSource, readBytes } from '../../../src/inspect/inputFile.ts';
import { listFiles } from '../../../src/inspect/intake.ts';
import { archiveLimits, loadServers } from '../../../src/inspect/loadServers.ts';
import { input, inputsOf, tarOf } from './archives.ts';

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
