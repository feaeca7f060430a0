import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { type FileHandle, open as openFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { FileDisk } from '../../../../src/platform/node/fileDisk.ts';
import type { DiskResult } from '../../../../src/core/ports/disk.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-disk-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const open = (preAllocSizeBytes: number): FileDisk =>
  new FileDisk({ dataDir: folder, dataLogDir: folder, preAllocSizeBytes, forceSync: true });

const flush = (disk: FileDisk): Promise<DiskResult<void>> =>
  new Promise((resolve) => disk.flush(resolve));

test('a log grows in whole preallocated steps, with zeros behind its end', async () => {
  const disk = open(16 * 1024);
  disk.append('log.1', Uint8Array.of(1, 2, 3));
  expect(await flush(disk)).toEqual({ ok: true, value: undefined });
  const bytes = readFileSync(join(folder, 'version-2', 'log.1'));
  expect(bytes.length).toBe(16 * 1024);
  expect([...bytes.subarray(0, 5)]).toEqual([1, 2, 3, 0, 0]);

  disk.append('log.1', new Uint8Array(13 * 1024).fill(7));
  await flush(disk);
  expect(statSync(join(folder, 'version-2', 'log.1')).size).toBe(32 * 1024);
  const entries = await new Promise((resolve) => disk.list(resolve));
  expect(entries).toEqual({ ok: true, value: [{ name: 'log.1', sizeBytes: 13 * 1024 + 3 }] });
  await disk.close();
});

test('each flush is answered after its bytes are in the file', async () => {
  const disk = open(16 * 1024);
  const log = join(folder, 'version-2', 'log.1');
  for (let count = 1; count <= 40; count++) {
    disk.append('log.1', Uint8Array.of(count));
    expect(await flush(disk)).toEqual({ ok: true, value: undefined });
    expect(readFileSync(log)[count - 1]).toBe(count);
  }
  await disk.close();
});

test.each([0, 2, 3, 4, 8])(
  'a snapshot is complete although its first write took only %i of 9 bytes',
  async (writtenBytes) => {
    const file = await openFile(join(folder, 'any'), 'w');
    await file.close();
    const writev = vi
      .spyOn(Object.getPrototypeOf(file) as FileHandle, 'writev')
      .mockImplementationOnce(async function (this: FileHandle, buffers) {
        const start = Buffer.concat(buffers as readonly Uint8Array[]).subarray(0, writtenBytes);
        return { bytesWritten: (await this.write(start)).bytesWritten, buffers };
      });
    onTestFinished(() => writev.mockRestore());
    const disk = open(0);
    const chunks = ['abc', 'def', 'ghi'].map((text) => Buffer.from(text));
    const result = await new Promise((resolve) => disk.replace('snapshot.1', chunks, resolve));
    await disk.close();
    expect(result).toEqual({ ok: true, value: undefined });
    expect(writev).toHaveBeenCalledOnce();
    expect(readFileSync(join(folder, 'version-2', 'snapshot.1'), 'utf8')).toBe('abcdefghi');
  },
);

test('a flush does not wait for a snapshot that is being written', async () => {
  const disk = open(0);
  const snapshot = Array.from({ length: 64 }, () => new Uint8Array(1024 * 1024));
  const answers: string[] = [];
  const replaced = new Promise<void>((resolve) => {
    disk.replace('snapshot.1', snapshot, (result) => {
      answers.push(`replaced: ${result.ok}`);
      resolve();
    });
  });
  for (let count = 1; count <= 3; count++) {
    disk.append('log.2', Uint8Array.of(count));
    await flush(disk);
    answers.push(`flushed ${count}`);
  }
  expect(readFileSync(join(folder, 'version-2', 'log.2'))).toEqual(Buffer.of(1, 2, 3));
  await replaced;
  expect(answers).toEqual(['flushed 1', 'flushed 2', 'flushed 3', 'replaced: true']);
  expect(statSync(join(folder, 'version-2', 'snapshot.1')).size).toBe(64 * 1024 * 1024);
  await disk.close();
});

test('the next start removes an unfinished snapshot', () => {
  open(0);
  const data = join(folder, 'version-2');
  for (const name of ['snapshot.1', 'snapshot.2.tmp', 'currentEpoch.tmp', 'log.1']) {
    writeFileSync(join(data, name), '1');
  }
  open(0);
  expect(readdirSync(data).sort()).toEqual(['currentEpoch.tmp', 'log.1', 'snapshot.1']);
});

test('a failed snapshot leaves no file behind, and every later flush fails', async () => {
  const disk = open(0);
  const data = join(folder, 'version-2');
  mkdirSync(join(data, 'snapshot.1'));
  const written = await new Promise<DiskResult<void>>((resolve) =>
    disk.replace('snapshot.1', [new Uint8Array(2 * 1024 * 1024)], resolve),
  );
  expect(written.ok ? null : written.error.file).toBe('snapshot.1');
  expect(existsSync(join(data, 'snapshot.1.tmp'))).toBe(false);
  expect((await flush(disk)).ok).toBe(false);
  await disk.close();
});

test('only logs are preallocated', async () => {
  const disk = open(16 * 1024);
  disk.append('snapshot.0', Uint8Array.of(1));
  await flush(disk);
  expect(statSync(join(folder, 'version-2', 'snapshot.0')).size).toBe(1);
  await disk.close();
});

test('every flush fails after a failed write', async () => {
  const disk = open(0);
  // No system creates a file in a folder that is missing.
  rmSync(join(folder, 'version-2'), { recursive: true });
  disk.append('log.1', Uint8Array.of(1));
  mkdirSync(join(folder, 'version-2'));
  const first = await flush(disk);
  expect(first.ok ? null : first.error.file).toBe('log.1');
  disk.append('log.2', Uint8Array.of(1));
  expect((await flush(disk)).ok).toBe(false);
  await disk.close();
});

test('a disk fails at once if it cannot create its folder', () => {
  const closed = join(folder, 'file');
  mkdirSync(closed);
  const make = (): FileDisk =>
    new FileDisk({
      dataDir: join(closed, '\0bad'),
      dataLogDir: folder,
      preAllocSizeBytes: 0,
      forceSync: true,
    });
  expect(make).toThrow();
});

test('a finished log is still listed without its padding', async () => {
  const disk = open(16 * 1024);
  for (const name of ['log.1', 'log.2']) disk.append(name, Uint8Array.of(1, 2, 3));
  await flush(disk);
  const entries = await new Promise((resolve) => disk.list(resolve));
  expect(entries).toMatchObject({ value: [{ sizeBytes: 3 }, { sizeBytes: 3 }] });
  await disk.close();
});

test('a flush of more than a second is reported', async () => {
  const warn = vi.fn();
  const disk = new FileDisk({
    dataDir: folder,
    dataLogDir: folder,
    preAllocSizeBytes: 0,
    forceSync: true,
    warn,
  });
  const now = vi.spyOn(performance, 'now');
  onTestFinished(() => now.mockRestore());
  for (const stepMs of [1, 2_000]) {
    now.mockImplementation(() => now.mock.calls.length * stepMs);
    await flush(disk);
  }
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/log took \d+000 ms$/)]]);
  await disk.close();
});
