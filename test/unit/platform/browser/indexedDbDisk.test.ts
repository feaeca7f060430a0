import 'fake-indexeddb/auto';
import { promisifyRequest } from 'idb-keyval';
import { describe, expect, it, onTestFinished, test, vi } from 'vitest';
import {
  createDurableStore,
  unfinishedKey,
} from '../../../../src/platform/browser/disk/diskRecords.ts';
import { browserDisks } from '../../../../src/platform/browser/disk/browserDisks.ts';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import { StoredDirectory } from '../../../../src/platform/browser/disk/storedDirectory.ts';
import type { DiskResult } from '../../../../src/core/ports/disk.ts';
import { gatedDisk } from '../../../../src/faults/gate.ts';
import { diskAcceptance } from '../../../acceptance/disk.ts';

const META = { diskId: 'a'.repeat(32), trustEmpty: true };
let count = 0;
const newName = () => `tabkeeper/unit/${++count}`;
const readNewestDisk = () => browserDisks('unit').read(count);

async function until(condition: () => boolean, what: string): Promise<void> {
  for (let turns = 0; !condition(); turns++) {
    if (turns > 20_000) throw new Error(`waited in vain for ${what}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** The suite also runs in a real browser; here it is quick and needs none. */
describe('the IndexedDB disk over an IndexedDB in memory', () => {
  diskAcceptance(
    (name, run) => test(name, run),
    async () => {
      const name = newName();
      let instance = 0;
      let disk = await IndexedDbDisk.open(name, META, `owner ${instance}`);
      return {
        get disk() {
          return disk;
        },
        crash: async () => {
          disk = await IndexedDbDisk.open(name, META, `owner ${++instance}`);
        },
        until,
        stop: async () => {},
      };
    },
  );
});

describe('a file as large as a snapshot', () => {
  it('is written in pieces, so that other work continues, and appears as a whole', async () => {
    const disk = await IndexedDbDisk.open(newName(), META, 'owner');
    const chunk = new Uint8Array(64 * 1024).map((_, index) => index % 251);
    const chunks = Array.from({ length: 50 }, () => chunk);
    const put = vi.spyOn(IDBObjectStore.prototype, 'put');
    let putsInOneTurn = 0;
    let seenPuts = 0;
    let isReplaced = false;
    disk.replace('snapshot.1', chunks, () => (isReplaced = true));
    await until(() => {
      putsInOneTurn = Math.max(putsInOneTurn, put.mock.calls.length - seenPuts);
      seenPuts = put.mock.calls.length;
      return isReplaced;
    }, 'the file');
    const pieces = put.mock.calls.map(([value]) =>
      value instanceof Uint8Array ? value.length : 0,
    );
    put.mockRestore();
    expect(pieces.length).toBeGreaterThan(10);
    expect(Math.max(...pieces)).toBeLessThanOrEqual(256 * 1024);
    expect(putsInOneTurn).toBeLessThanOrEqual(2);
    const sizeBytes = 50 * chunk.length;
    const bytes = await new Promise<Uint8Array>((resolve, reject) => {
      disk.read('snapshot.1', 0, sizeBytes + 1, (result) =>
        result.ok ? resolve(result.value) : reject(new Error(result.error.message)),
      );
    });
    expect(bytes.length).toBe(sizeBytes);
    const differing = bytes.findIndex((byte, index) => byte !== chunk[index % chunk.length]);
    expect(differing).toBe(-1);
  });
});

describe('an unfinished snapshot', () => {
  const MIB = 1024 * 1024;
  const snapshot = Array.from({ length: 20 }, (_, index) => new Uint8Array(MIB).fill(index + 1));
  const sizesOn = (disk: IndexedDbDisk): Promise<Record<string, number>> =>
    new Promise((resolve) => {
      disk.list((result) => {
        const entries = result.ok ? result.value : [];
        resolve(Object.fromEntries(entries.map(({ name, sizeBytes }) => [name, sizeBytes])));
      });
    });

  it('delays no flush', async () => {
    const disk = await IndexedDbDisk.open(newName(), META, 'owner');
    const answers: string[] = [];
    disk.replace('snapshot.1', snapshot, () => answers.push('replaced'));
    for (let flushCount = 1; flushCount <= 3; flushCount++) {
      disk.append('log.2', Uint8Array.of(flushCount));
      await flushed(disk);
      answers.push(`flushed ${flushCount}`);
    }
    await until(() => answers.length === 4, 'the snapshot');
    expect(answers).toEqual(['flushed 1', 'flushed 2', 'flushed 3', 'replaced']);
  });

  it('is invisible to readers and to the next owner until it is complete', async () => {
    const name = newName();
    const disk = await IndexedDbDisk.open(name, META, 'first');
    let isReplaced = false;
    disk.replace('snapshot.1', snapshot, () => (isReplaced = true));
    disk.append('log.2', Uint8Array.of(1));
    await flushed(disk);
    const names = async (): Promise<readonly string[]> =>
      (await new StoredDirectory(name).list()).files.map((file) => file.name);
    expect(await names()).toEqual(['log.2']);
    expect(isReplaced).toBe(false);
    const next = await IndexedDbDisk.open(name, META, 'second');
    expect(await sizesOn(next)).toEqual({ 'log.2': 1 });
    await until(() => isReplaced, 'the answer to the owner before');
    const again = await IndexedDbDisk.open(name, META, 'third');
    expect(await sizesOn(again)).toEqual({ 'log.2': 1 });
    await new Promise<void>((resolve) => again.replace('snapshot.1', snapshot, () => resolve()));
    expect(await names()).toEqual(['log.2', 'snapshot.1']);
    const last = await IndexedDbDisk.open(name, META, 'fourth');
    expect(await sizesOn(last)).toEqual({ 'log.2': 1, 'snapshot.1': 20 * MIB });
  });
});

test('an old “unfinished” mark does not remove a file that another program has written since', async () => {
  const name = newName();
  const disk = await IndexedDbDisk.open(name, META, 'older build');
  await new Promise<void>((resolve) =>
    disk.replace('snapshot.1', [Uint8Array.of(1)], () => resolve()),
  );
  const store = createDurableStore(name);
  await store('readwrite', (records) =>
    promisifyRequest(records.put('somebody before', unfinishedKey('snapshot.1'))),
  );
  const next = await IndexedDbDisk.open(name, META, 'next');
  const read = await new Promise((resolve) => next.read('snapshot.1', 0, 9, resolve));
  expect(read).toEqual({ ok: true, value: Uint8Array.of(1) });
  const marks = await store('readonly', (records) => promisifyRequest(records.getAllKeys()));
  expect(marks.filter((key) => typeof key === 'string').sort()).toEqual(['meta', 'owner']);
});

function flushed(disk: IndexedDbDisk): Promise<DiskResult<void>> {
  return new Promise((resolve) => disk.flush(resolve));
}

function deleteDatabase(name: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(name);
    request.onsuccess = () => resolve();
    request.onerror = () => reject(new Error('the database cannot be deleted'));
  });
}

describe('the owner of a directory', () => {
  it('cannot write after another server takes the directory, and learns why', async () => {
    const name = newName();
    const old = await IndexedDbDisk.open(name, META, 'old');
    old.append('log.1', new Uint8Array([1, 2, 3]));
    expect(await flushed(old)).toMatchObject({ ok: true });
    const heir = await IndexedDbDisk.open(name, META, 'heir');
    old.append('log.1', new Uint8Array([4]));
    expect(await flushed(old)).toMatchObject({ ok: false, error: { kind: 'fenced' } });
    // A second attempt is refused too.
    expect(await flushed(old)).toMatchObject({ ok: false, error: { kind: 'fenced' } });
    heir.append('log.1', new Uint8Array([5]));
    expect(await flushed(heir)).toMatchObject({ ok: true });
    const bytes = await new Promise((resolve) => heir.read('log.1', 0, 100, resolve));
    expect(bytes).toMatchObject({ ok: true, value: new Uint8Array([1, 2, 3, 5]) });
  });

  it('cannot write after somebody deletes the directory, and learns that', async () => {
    const name = newName();
    const disk = await IndexedDbDisk.open(name, META, 'owner');
    disk.append('log.1', new Uint8Array([1]));
    expect(await flushed(disk)).toMatchObject({ ok: true });
    await deleteDatabase(name);
    disk.append('log.1', new Uint8Array([2]));
    const error = { kind: 'failed', message: expect.stringContaining('has deleted') };
    expect(await flushed(disk)).toMatchObject({ ok: false, error });
    expect(await readNewestDisk()).toBeNull();
  });

  it('needs the disk id that the directory was created with', async () => {
    const name = newName();
    expect(await readNewestDisk()).toBeNull();
    await IndexedDbDisk.open(name, META, 'one');
    expect(await readNewestDisk()).toEqual({ ...META, hasData: false });
    const other = { diskId: 'b'.repeat(32), trustEmpty: false };
    await expect(IndexedDbDisk.open(name, other, 'two')).rejects.toThrow('belongs to disk');
    const again = await IndexedDbDisk.open(name, { ...META, trustEmpty: false }, 'three');
    expect(again.meta.trustEmpty).toBe(true);
  });
});

test('reading a directory’s metadata closes the connection that it opened', async () => {
  const name = newName();
  await IndexedDbDisk.open(name, META, 'owner');
  const close = vi.spyOn(IDBDatabase.prototype, 'close');
  onTestFinished(() => close.mockRestore());
  expect(await readNewestDisk()).toEqual({ ...META, hasData: false });
  expect(close.mock.contexts).toMatchObject([{ name }]);
});

test.each([
  ['snapshot.0', false],
  ['acceptedEpoch', false],
  ['snapshot.a00000001', true],
  ['log.100000001', true],
])('a disk with %s has data: %s, until another disk takes its place', async (file, hasData) => {
  const disk = await IndexedDbDisk.open(newName(), META, 'owner');
  disk.append(file, new Uint8Array([1]));
  await new Promise((done) => disk.flush(done));
  await browserDisks('unit').create(count, META);
  expect(await readNewestDisk()).toEqual({ ...META, hasData });
  const next = { diskId: 'b'.repeat(32), history: 'c'.repeat(32), trustEmpty: false };
  await browserDisks('unit').create(count, next);
  expect(await readNewestDisk()).toEqual({ ...next, hasData: false });
});

it('asks its server for large groups of transactions, also under the wrapper for faults', async () => {
  const disk = await IndexedDbDisk.open(newName(), META, 'owner');
  expect(gatedDisk(disk, () => expect.fail()).prefersLargeGroups).toBe(true);
});
