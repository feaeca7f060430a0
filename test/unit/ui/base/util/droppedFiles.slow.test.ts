/**
 * Dropped files that are too large for a browser to read in one piece, mostly empty, or unreadable.
 */

import { expect, test, vi } from 'vitest';
import { filesOfList, foundInDrop } from '../../../../../src/ui/base/util/droppedFiles.ts';

const GIB = 1024 * 1024 * 1024;
/** Chromium refuses to read much more in one piece. */
const READABLE_BYTES = 2 * GIB - 1;
const emptySpace = new ArrayBuffer(64 * 1024 * 1024);

/** Reuses one buffer where possible, because allocating gigabytes takes seconds. */
const zeros = (length: number): ArrayBuffer =>
  length === emptySpace.byteLength ? emptySpace : new ArrayBuffer(length);

/** A file that starts with `head`, followed by zeros. */
function sparseFile(name: string, head: string, size: number): File {
  const slice = (from: number, to: number): { arrayBuffer(): Promise<ArrayBuffer> } => ({
    arrayBuffer: () => {
      if (to - from > READABLE_BYTES) return Promise.reject(new Error('permission problems'));
      if (from >= head.length) return Promise.resolve(zeros(to - from));
      const piece = new Uint8Array(to - from);
      piece.set(new TextEncoder().encode(head.slice(from, to)));
      return Promise.resolve(piece.buffer);
    },
  });
  return Object.defineProperties(new File([], name), {
    size: { value: size },
    slice: { value: slice },
  });
}

test('the inspector reads a log of more than 2 GiB without its trailing zeros', async () => {
  const [log] = await filesOfList([sparseFile('log.1', 'a log with transactions', 2.2 * GIB)]);
  expect(new TextDecoder().decode(log?.bytes)).toBe('a log with transactions');
  expect(log).toMatchObject({ path: 'log.1', sizeBytes: 2.2 * GIB });
});

test('the inspector keeps a snapshot’s trailing zeros', async () => {
  const [snapshot] = await filesOfList([sparseFile('snapshot.1', 'a tree', 100)]);
  expect(snapshot?.bytes).toHaveLength(100);
});

test('the inspector rejects files whose total is too large before reading them, and lists their names and sizes', async () => {
  const files = ['log.1', 'log.2', 'log.3'].map((name) => sparseFile(name, 'x'.repeat(600), 5_000));
  await expect(filesOfList(files, 1_500)).rejects.toThrow(
    /^log\.3 \(600 B\) takes the total over the limit of 1\.5 KiB\. Choose fewer/,
  );
});

test('no file is read if a later one exceeds the limit', async () => {
  const files = ['snapshot.1', 'snapshot.2'].map((name) => new File(['x'.repeat(600)], name));
  const slices = files.map((file) => vi.spyOn(file, 'slice'));
  await expect(filesOfList(files, 1_000)).rejects.toThrow('over the limit');
  expect(slices.flatMap(({ mock }) => mock.calls)).toEqual([]);
});

test('the inspector names a file that the browser cannot read', async () => {
  const gone = Object.defineProperty(new File(['x'], 'log.1'), 'slice', {
    value: () => ({ arrayBuffer: () => Promise.reject(new Error('It was moved.')) }),
  });
  await expect(filesOfList([gone])).rejects.toThrow(
    'log.1 cannot be read. The browser says: It was moved.',
  );
});

test('the files that macOS and Windows add are left out of a chosen or dropped folder', async () => {
  const files = ['.DS_Store', '._log.1', 'log.1', 'log.1:Zone.Identifier', 'my._notes'].map(
    (name) => new File(['text'], name),
  );
  const entries = files.map((file) => ({
    isFile: true,
    name: file.name,
    fullPath: `/data/${file.name}`,
    file: (done: (found: File) => void) => done(file),
  }));
  const createReader = () => ({
    readEntries: (done: (batch: unknown) => void) => done(entries.splice(0)),
  });
  const folder = { isDirectory: true, name: 'data', fullPath: '/data', createReader };
  const drop = { items: [{ webkitGetAsEntry: () => folder }] } as unknown as DataTransfer;

  expect((await filesOfList(files)).map(({ path }) => path)).toEqual(['log.1', 'my._notes']);
  expect((await foundInDrop(drop)).map(({ path }) => path)).toEqual([
    'data/log.1',
    'data/my._notes',
  ]);
});
