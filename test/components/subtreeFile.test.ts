/**
 * A subtree of many megabytes is written in chunks and read by a Worker, so that the page stays
 * responsive.
 */

import { expect, test } from 'vitest';
import { readSubtreeFile } from '../../src/ui/panels/data/importing/readSubtreeFile.ts';
import {
  formatSubtree,
  type Subtree,
  type SubtreeZnode,
} from '../../src/ui/panels/data/subtree/subtreeFile.ts';
import { OPEN_ACL_UNSAFE } from '../../src/core/wire/dataRecords.ts';
import { unwatched } from '../../src/ui/base/scheduling/longWork.ts';

const CHILD_COUNT = 30_000;

function largeSubtree(): Subtree {
  const znode = (path: string): SubtreeZnode => ({
    path,
    data: new TextEncoder().encode(`of ${path}`),
    acl: OPEN_ACL_UNSAFE,
    ephemeral: false,
  });
  const children = Array.from({ length: CHILD_COUNT }, (_, index) => znode(`/${100_000 + index}`));
  return { root: '/many', znodes: [znode('/'), ...children] };
}

/** Counts how often other code could run during the task. */
async function turnsDuring(task: () => Promise<void>): Promise<number> {
  const { port1, port2 } = new MessageChannel();
  let count = 0;
  port1.onmessage = () => {
    count += 1;
    port2.postMessage(null);
  };
  port2.postMessage(null);
  await task();
  port1.close();
  return count;
}

test('a large subtree survives a round trip through a file, and the page stays responsive', async () => {
  const subtree = largeSubtree();
  let file = new Blob();
  const whileWriting = await turnsDuring(async () => {
    file = await formatSubtree(subtree, unwatched);
  });
  expect(whileWriting).toBeGreaterThan(2);
  let read: Subtree | null = null;
  const reported: number[] = [];
  const whileReading = await turnsDuring(async () => {
    const progress = (count: number): void => void reported.push(count);
    read = await readSubtreeFile(file, { ...unwatched, progress });
  });
  expect(whileReading).toBeGreaterThan(CHILD_COUNT / 1_000);
  expect(read).toEqual(subtree);
  expect(reported.at(-1)).toBe(CHILD_COUNT + 1);
});

test('a file too large to be read is refused at once, with its size and the limit', async () => {
  const mebibyte = new Blob([new Uint8Array(1024 * 1024)]);
  const file = new Blob(Array.from({ length: 3 * 1024 }, () => mebibyte));
  await expect(readSubtreeFile(file, unwatched)).rejects.toThrow(
    'This file is 3.0 GiB, and the limit is 512.0 MiB.',
  );
});

test('reading rejects a file of another kind with a message, and can be cancelled', async () => {
  const other = new Blob(['{']);
  await expect(readSubtreeFile(other, unwatched)).rejects.toThrow('The file is not valid JSON');
  const file = await formatSubtree(largeSubtree(), unwatched);
  const cancelling = new AbortController();
  const progress = (): void => cancelling.abort();
  const reading = readSubtreeFile(file, { signal: cancelling.signal, progress });
  await expect(reading).rejects.toThrow(/abort/i);
});
