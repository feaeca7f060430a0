/** Opening a data directory in which an earlier release left a journal. `test/package/released` has recorded ones. */

import 'fake-indexeddb/auto';
import { get, set } from 'idb-keyval';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { CRC32_START, crc32Bytes, crc32Finish } from '../../../../src/core/tree/crc32.ts';
import { JuteWriter } from '../../../../src/core/wire/jute.ts';
import { createDurableStore } from '../../../../src/platform/browser/disk/diskRecords.ts';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import { readPendingAppends } from '../../../../src/platform/browser/disk/journalFormat.ts';
import { JOURNAL_KEY } from '../../../../src/platform/browser/disk/recordKeys.ts';
import { StoredDirectory } from '../../../../src/platform/browser/disk/storedDirectory.ts';
import { concat, pattern } from '../../../acceptance/check.ts';
import { answer, append, readAll } from './diskCalls.ts';
import { PrivateFiles } from './privateFiles.ts';

const META = { diskId: 'a'.repeat(32), trustEmpty: true };
const files = new PrivateFiles();
let count = 0;

beforeAll(() => files.install());
afterAll(() => vi.unstubAllGlobals());

afterEach(() => vi.restoreAllMocks());

const LOG = pattern(300);

/** The journal record that appends the `number`th hundred bytes of `LOG`. */
function record(number: number): Uint8Array {
  const offset = 100 * (number - 1);
  const writer = new JuteWriter();
  for (const word of [0x544b4a01, 0, 0]) writer.int(word);
  writer.time(number);
  writer.int(1);
  writer.string('log.1');
  writer.time(offset);
  writer.buffer(LOG.slice(offset, offset + 100));
  writer.patchInt(8, writer.length - 12);
  writer.patchInt(4, crc32Finish(crc32Bytes(CRC32_START, writer.toBytes(), 8, writer.length)) | 0);
  return writer.toBytes();
}

/** A directory with the first third of `LOG` in its database, and the rest only in its journal. */
async function withJournalledWrite(format = 1) {
  const databaseName = `journalled/${++count}`;
  const fileName = `journalled.${count}.journal`;
  const store = createDurableStore(databaseName);
  await append(await IndexedDbDisk.open(databaseName, META, 'owner'), 'log.1', LOG.slice(0, 100));
  await set(JOURNAL_KEY, { format, number: 1 }, store);
  const bytes = new Uint8Array(256 * 1024);
  bytes.set(concat([record(2), record(3)]));
  return { databaseName, fileName, store, file: files.add(fileName, bytes) };
}

const open = (databaseName: string) => IndexedDbDisk.open(databaseName, META, 'next');

async function expectWriteIntact(databaseName: string): Promise<void> {
  expect(await readAll(await open(databaseName), 'log.1')).toEqual(LOG);
}

describe('the content of a journal', () => {
  const offsets = (committed: number, ...records: Uint8Array[]): number[] =>
    readPendingAppends(concat(records), committed).map(({ offset }) => offset);

  test('starts after the writes that the database has, and ends before older records', () => {
    expect(offsets(1, record(1), record(2), record(3))).toEqual([100, 200]);
    expect(offsets(1, record(2), record(1), record(3))).toEqual([100]);
    expect(offsets(0, new Uint8Array(100))).toEqual([]);
  });

  test('ends before a record with any damaged byte', () => {
    for (const at of record(2).keys()) {
      const damaged = record(2).map((byte, index) => (index === at ? byte ^ 0x10 : byte));
      expect(offsets(0, record(1), damaged)).toEqual([0]);
    }
  });

  test('is rejected if the database is older than the journal', () => {
    expect(() => offsets(0, record(2))).toThrow('writes are missing');
  });
});

describe('a journal', () => {
  test('moves to the database when a server opens it, and is not written again', async () => {
    const { databaseName, file, store } = await withJournalledWrite();
    await append(await open(databaseName), 'log.1', pattern(5));
    expect(file.durable).toHaveLength(0);
    expect(await get(JOURNAL_KEY, store)).toBeUndefined();
    expect(await readAll(await open(databaseName), 'log.1')).toEqual(concat([LOG, pattern(5)]));
  });

  test('moves once when a reader and a server open it together', async () => {
    const { databaseName } = await withJournalledWrite();
    const reading = new StoredDirectory(databaseName).read();
    await Promise.all([expectWriteIntact(databaseName), expectWriteIntact(databaseName)]);
    expect(await reading).toEqual([{ path: 'log.1', bytes: LOG }]);
  });

  test('keeps its writes after a crash before the move commits', async () => {
    const { databaseName } = await withJournalledWrite();
    vi.spyOn(IDBObjectStore.prototype, 'delete').mockImplementationOnce(function (
      this: IDBObjectStore,
      key,
    ) {
      const request = this.delete(key);
      request.onsuccess = () => this.transaction.abort();
      return request;
    });
    await expect(open(databaseName)).rejects.toBeNull();
    await expectWriteIntact(databaseName);
  });

  test('is not replayed after a crash between the commit and emptying the file', async () => {
    const { databaseName, file } = await withJournalledWrite();
    const { durable } = file;
    const disk = await open(databaseName);
    file.durable = durable;
    await answer<void>((done) => disk.truncate('log.1', 150, done));
    expect(await readAll(await open(databaseName), 'log.1')).toEqual(LOG.slice(0, 150));
  });

  test('that is missing stops the server until the files are restored', async () => {
    const { databaseName, fileName } = await withJournalledWrite();
    files.remove(fileName);
    await expect(open(databaseName)).rejects.toThrow('newest writes of this server are missing');
    const stored = new StoredDirectory(databaseName);
    await stored.replace(await stored.read(), META.diskId, 'restore');
    expect(await readAll(await open(databaseName), 'log.1')).toEqual(LOG.slice(0, 100));
  });

  test('of an unknown format stops the server', async () => {
    const { databaseName } = await withJournalledWrite(2);
    await expect(open(databaseName)).rejects.toThrow('A newer version');
  });
});

describe('a journal that a tab of an earlier release still uses', () => {
  test('stops the server and a restore, and keeps its writes', async () => {
    const { databaseName, file } = await withJournalledWrite();
    const access = await file.open();
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 6_000));
    await expect(open(databaseName)).rejects.toThrow('Another tab still uses');
    const restoring = new StoredDirectory(databaseName).replace([], META.diskId, 'restore');
    await expect(restoring).rejects.toThrow('Another tab still uses');
    access.close();
    await expectWriteIntact(databaseName);
  });
});

describe('a journal that cannot be read', () => {
  test('in one call is read in several', async () => {
    const { databaseName, file } = await withJournalledWrite();
    file.readLimitBytes = () => 100;
    await expectWriteIntact(databaseName);
  });

  test.each([0, 100])('past byte %i stops the server, and keeps its writes', async (limit) => {
    const { databaseName, file } = await withJournalledWrite();
    file.readLimitBytes = (at) => limit - at;
    const failure = /could not read this server’s journal.*Nothing was changed/;
    await expect(IndexedDbDisk.open(databaseName, META, 'next')).rejects.toThrow(failure);
    await expect(new StoredDirectory(databaseName).read()).rejects.toThrow(failure);
    file.readLimitBytes = () => Infinity;
    await expectWriteIntact(databaseName);
  });

  test('because it was truncated stops the server', async () => {
    const { databaseName, file } = await withJournalledWrite();
    file.durable = new Uint8Array(0);
    await expect(IndexedDbDisk.open(databaseName, META, 'next')).rejects.toThrow(
      'newest writes of this server are missing',
    );
  });

  test.each(['UnknownError', 'SecurityError', 'InvalidStateError'])(
    'because of %s is not reported as deleted, nor discarded by a restore',
    async (name) => {
      const { databaseName } = await withJournalledWrite();
      files.failure = new DOMException('it failed', name);
      const failure = new RegExp(`could not read this server’s journal.*${name}`);
      try {
        await expect(IndexedDbDisk.open(databaseName, META, 'next')).rejects.toThrow(failure);
        const stored = new StoredDirectory(databaseName);
        await expect(stored.read()).rejects.toThrow(failure);
        await expect(stored.replace([], META.diskId, 'restore')).rejects.toThrow(failure);
      } finally {
        files.failure = null;
      }
      await expectWriteIntact(databaseName);
    },
  );
});
