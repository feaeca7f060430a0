/** A tab keeps the history that a leader's TRUNC or SNAP would erase, unless it knows that no write is lost. */

import 'fake-indexeddb/auto';
import { IDBFactory } from 'fake-indexeddb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { StorageDone } from '../../../../src/core/storage/storageError.ts';
import { ZKDatabase } from '../../../../src/core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../../../src/core/storage/zkDatabaseOptions.ts';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { sessionId, type Zxid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { decodeTxn, encodeTxn, type Txn } from '../../../../src/core/wire/txns.ts';
import { fileSet } from '../../../../src/inspect/data/dataFiles.ts';
import { prepareRestore } from '../../../../src/inspect/data/restorePlan.ts';
import { diskDatabaseName } from '../../../../src/platform/browser/disk/diskRecords.ts';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import {
  listHistories,
  readHistoryFiles,
} from '../../../../src/platform/browser/disk/oldHistories.ts';
import { deleteRoomData } from '../../../../src/platform/browser/disk/roomData.ts';
import { StoredDirectory } from '../../../../src/platform/browser/disk/storedDirectory.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { StorageWorld, type TxnBytes, z } from '../../core/storage/storageWorld.ts';

const META = { diskId: 'a'.repeat(32), trustEmpty: true };

beforeEach(() => {
  vi.stubGlobal('indexedDB', new IDBFactory());
  return () => void vi.unstubAllGlobals().restoreAllMocks();
});

function entry(zxid: Zxid, txn: Txn, time = 1): TxnBytes {
  const header = { clientId: sessionId(1n), cxid: 1, zxid, time, type: txn.type };
  return { zxid, bytes: encodeTxn({ header, txn, digest: null }) };
}

const create = (zxid: Zxid, path: string, time = 1): TxnBytes =>
  entry(
    zxid,
    {
      type: OpCode.create,
      path,
      data: null,
      acl: OPEN_ACL_UNSAFE,
      ephemeral: false,
      parentCVersion: -1,
    },
    time,
  );
const set = (zxid: Zxid, path: string): TxnBytes =>
  entry(zxid, { type: OpCode.setData, path, data: null, version: 1 });
const openSession = (zxid: Zxid): TxnBytes =>
  entry(zxid, { type: OpCode.createSession, timeOut: 10_000 });

const call = <T>(begin: (done: StorageDone<T>) => void): Promise<T> =>
  new Promise((resolve, reject) =>
    begin((result) =>
      result.ok ? resolve(result.value) : reject(new Error(result.error.message)),
    ),
  );

async function write(db: ZKDatabase, entries: readonly TxnBytes[]): Promise<void> {
  for (const { bytes, zxid } of entries) {
    const { header, txn } = decodeTxn(bytes);
    db.append(bytes, zxid);
    db.processTxn(header, txn, null);
  }
  await call<void>((done) => db.flush(done));
}

async function openTab(entries: readonly TxnBytes[], room = 'room', sid = 1): Promise<ZKDatabase> {
  const disk = await IndexedDbDisk.open(diskDatabaseName(room, sid), META, 'owner');
  const probe = { watches: () => false, emit: () => {} };
  const options = { ...DEFAULT_DATABASE_OPTIONS, purgeIntervalHours: 1 };
  const db = new ZKDatabase({ clock: nodeClock, disk, probe }, options, () => {});
  await call((done) => db.load(done));
  await write(db, entries);
  return db;
}

function snap(db: ZKDatabase, ofLeader: readonly TxnBytes[]): Promise<void> {
  const leader = new StorageWorld();
  leader.load();
  leader.write(...ofLeader);
  const [stream, loader] = [leader.db.beginSnapshotStream(), db.beginSnapshotLoad()];
  for (let slice = stream.next(); slice !== null; slice = stream.next()) loader.push(slice);
  return call((done) => db.installSnapshot(loader, stream.zxid, done));
}

const truncate = (db: ZKDatabase, zxid: Zxid) => call((done) => db.truncateLog(zxid, done));

/** The zxid at which each history opens as a new room. */
async function openHistories(room = 'room'): Promise<readonly (Zxid | 'dropped' | undefined)[]> {
  const opened = (await listHistories(room)).map(async (history) => {
    if (history.isDropped) return 'dropped';
    const files = fileSet('', await readHistoryFiles(history));
    return (await prepareRestore(files, nodeClock)).plan.started?.zxid;
  });
  return Promise.all(opened);
}

const BEFORE = create(z(1, 1), '/before');
const AFTER = create(z(1, 2), '/after');
const RESTORED = [BEFORE, create(z(2, 1), '/other')];

describe('a tab keeps its history', () => {
  it('before the SNAP of a restored room, outside its data directory', async () => {
    await snap(await openTab([BEFORE, AFTER]), RESTORED);
    expect(await openHistories()).toEqual([AFTER.zxid]);
    const { files } = await new StoredDirectory(diskDatabaseName('room', 1)).list();
    expect(files.map(({ name }) => name)).toEqual(['snapshot.200000001']);
  });

  it('before a TRUNC', async () => {
    const db = await openTab([BEFORE, AFTER]);
    await truncate(db, BEFORE.zxid);
    expect(db.tree.getNode('/after')).toBeNull();
    expect(await openHistories()).toEqual([AFTER.zxid]);
  });

  it('if the restored room has used its epoch again, and is ahead in it', async () => {
    const db = await openTab([BEFORE, create(z(2, 1), '/a', 100)]);
    await snap(db, [BEFORE, create(z(2, 1), '/a', 200), create(z(2, 2), '/b', 201)]);
    expect(await openHistories()).toEqual([z(2, 1)]);
  });

  it('if its last write is only in a snapshot', async () => {
    const db = await openTab([BEFORE, AFTER]);
    await call((done) => db.takeSnapshot(done));
    db.rollLog();
    await write(db, [openSession(z(1, 3))]);
    await snap(db, RESTORED);
    expect(await openHistories()).toEqual([z(1, 3)]);
  });

  it('until the room is deleted', async () => {
    await snap(await openTab([BEFORE, AFTER]), RESTORED);
    await deleteRoomData('room');
    const names = (await indexedDB.databases()).map(({ name }) => name);
    expect(names.filter((name) => name?.includes('room'))).toEqual([]);
  });
});

describe('a tab keeps nothing', () => {
  const CLAIM = create(z(1, 2), '/catch-up');
  const STAGED = [BEFORE, CLAIM, create(z(1, 3), '/catch-up/lost')];
  const OVERWRITTEN = [BEFORE, set(z(1, 2), '/before'), set(z(1, 3), '/before')];

  it.each([
    ['if it is only behind', OVERWRITTEN.slice(0, 2), OVERWRITTEN],
    ['if it is an election behind', [BEFORE, AFTER], [BEFORE, AFTER, create(z(2, 1), '/b')]],
    ['if it has only sessions', [openSession(z(1, 1))], [create(z(2, 1), '/b')]],
    ['in a staged SNAP', STAGED, [BEFORE, CLAIM, create(z(2, 1), '/catch-up/missed')]],
  ])('%s', async (_when, own, ofLeader) => {
    await snap(await openTab(own), ofLeader);
    expect(await listHistories('room')).toEqual([]);
  });

  it('in a staged TRUNC', async () => {
    await truncate(await openTab([...STAGED, openSession(z(1, 4))]), CLAIM.zxid);
    expect(await listHistories('room')).toEqual([]);
  });

  it('and does not even look for histories while it starts, logs and takes snapshots', async () => {
    const uses = [vi.spyOn(indexedDB, 'databases'), vi.spyOn(indexedDB, 'open')];
    const db = await openTab([BEFORE]);
    db.rollLog();
    await call((done) => db.takeSnapshot(done));
    await call((done) => db.purge(3, done));
    expect(uses.map((use) => use.mock.calls)).toEqual([[], [[diskDatabaseName('room', 1)]]]);
  });
});

describe('a full quota', () => {
  /** Fails the next `count` writes of bytes to databases whose name has `part`. */
  function fillQuota(part: string, count: number): void {
    const { put } = IDBObjectStore.prototype;
    let left = count;
    // A transaction that has been told to commit cannot be aborted.
    vi.spyOn(IDBTransaction.prototype, 'commit').mockImplementation(() => {});
    const spy = vi.spyOn(IDBObjectStore.prototype, 'put');
    spy.mockImplementation(function (this: IDBObjectStore, value, key) {
      const { transaction } = this;
      const request = put.call(this, value, key);
      if (!(value instanceof Uint8Array) || !transaction.db.name.includes(part) || left-- <= 0)
        return request;
      const error = new DOMException('Full.', 'QuotaExceededError');
      transaction.addEventListener('abort', () => Object.assign(transaction, { error }), true);
      request.addEventListener('success', () => transaction.abort());
      return request;
    });
  }

  it('costs the oldest history of any room, and not the server’s write', async () => {
    vi.spyOn(Date, 'now').mockReturnValue(1_000);
    await snap(await openTab([BEFORE, AFTER], 'older'), RESTORED);
    vi.spyOn(Date, 'now').mockReturnValue(2_000);
    await snap(await openTab([BEFORE, AFTER], 'room', 2), RESTORED);
    const db = await openTab([BEFORE]);
    fillQuota('tabkeeper/room/1', 1);
    await write(db, [AFTER]);
    expect(await openHistories('older')).toEqual(['dropped']);
    expect(await openHistories()).toEqual([AFTER.zxid]);
    expect((await openTab([])).tree.getNode('/after')).not.toBeNull();
  });

  it('drops a history that does not fit, and lets the server catch up', async () => {
    const db = await openTab([BEFORE, AFTER]);
    fillQuota('histories', Infinity);
    await snap(db, RESTORED);
    expect(await openHistories()).toEqual(['dropped']);
    expect((await openTab([])).tree.getNode('/other')).not.toBeNull();
  });

  it('still stops a server once no history is left', async () => {
    const db = await openTab([BEFORE]);
    fillQuota('tabkeeper/room/1', Infinity);
    await expect(write(db, [AFTER])).rejects.toThrow('no room left');
  });
});
