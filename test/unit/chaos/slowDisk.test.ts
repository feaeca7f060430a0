/** A chaos run's slow disk delays each write, and otherwise behaves like any disk. */

import 'fake-indexeddb/auto';
import { promisifyRequest } from 'idb-keyval';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createDurableStore } from '../../../src/platform/browser/disk/diskRecords.ts';
import { IndexedDbDisk } from '../../../src/platform/browser/disk/indexedDbDisk.ts';
import { holdWrites } from '../../chaos/slowDisk.ts';

const HOLD_MS = 60;

describe('a slow disk', () => {
  // Other files run in the same process and use the same databases.
  const prompt: unknown = Reflect.get(IDBDatabase.prototype, 'transaction');
  beforeAll(() => {
    // fake-indexeddb schedules with setImmediate, so only the delayed writes wait for the test's
    // clock.
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    holdWrites(HOLD_MS);
  });
  afterAll(() => {
    vi.useRealTimers();
    Reflect.set(IDBDatabase.prototype, 'transaction', prompt);
  });

  test('hides a write until it completes, and then shows all of it', async () => {
    const store = createDurableStore('slow');
    const bytes = new Uint8Array([1, 2, 3]);
    let isNotified = false;
    const written = store('readwrite', (records) => {
      records.put(bytes, 'a');
      return promisifyRequest(records.transaction);
    }).then(() => (isNotified = true));
    const read = (): Promise<unknown> =>
      store('readonly', (records) => promisifyRequest<unknown>(records.get('a')));
    expect([await read(), isNotified]).toEqual([undefined, false]);
    bytes.fill(9);
    vi.advanceTimersByTime(HOLD_MS - 1);
    expect([await read(), isNotified]).toEqual([undefined, false]);
    await afterHold(written);
    expect(await read()).toEqual(new Uint8Array([1, 2, 3]));
  });

  test('answers a read inside a write, and lets the write continue', async () => {
    const store = createDurableStore('answers');
    const put = (value: number): Promise<unknown> =>
      store('readwrite', (records) => {
        const before = records.get('n');
        before.onsuccess = () => {
          records.put([before.result ?? 'nothing', value], 'n');
          records.transaction.commit();
        };
        return promisifyRequest(records.transaction);
      });
    for (const value of [1, 2]) await afterHold(put(value));
    const found = await store('readonly', (records) => promisifyRequest<unknown>(records.get('n')));
    expect(found).toEqual([['nothing', 1], 2]);
  });

  test('holds a server’s directory, and writes a snapshot beside the log', async () => {
    const meta = { diskId: 'a'.repeat(32), trustEmpty: true };
    const disk = await afterHold(IndexedDbDisk.open('directory', meta, 'owner'));
    const answers: string[] = [];
    const snapshot = Array.from({ length: 3 }, () => new Uint8Array(1024 * 1024));
    const replaced = new Promise<void>((resolve) => {
      disk.replace('snapshot.1', snapshot, ({ ok }) => {
        answers.push(`replaced: ${ok}`);
        resolve();
      });
    });
    disk.append('log.2', new Uint8Array(1));
    disk.flush(({ ok }) => answers.push(`flushed: ${ok}`));
    await afterHold(replaced);
    expect(answers).toEqual(['flushed: true', 'replaced: true']);
    await afterHold(IndexedDbDisk.open('directory', meta, 'next'));
  });

  test('undoes a cancelled write', async () => {
    const store = createDurableStore('undone');
    const undone = store('readwrite', (records) => {
      records.put(1, 'a');
      records.transaction.abort();
      return promisifyRequest(records.transaction);
    });
    await expect(afterHold(undone)).rejects.toBeDefined();
    const left = await store('readonly', (records) => promisifyRequest<unknown>(records.get('a')));
    expect(left).toBeUndefined();
  });
});

/** Advances the clock until the delayed write is done. */
async function afterHold<Result>(written: Promise<Result>): Promise<Result> {
  let isOver = false;
  const over = (): void => {
    isOver = true;
  };
  written.then(over, over);
  while (!isOver) {
    vi.advanceTimersByTime(HOLD_MS);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return written;
}
