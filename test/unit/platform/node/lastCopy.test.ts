/** A standalone server's files survive a leader's snapshot, and a full disk does not keep it from starting. */

import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { makePeerConfig } from '../../../../src/core/config/makePeerConfig.ts';
import type { Disk } from '../../../../src/core/ports/disk.ts';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { startPeer } from '../../../../src/core/quorum/quorumPeerMain.ts';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import type { StorageDone } from '../../../../src/core/storage/storageError.ts';
import { ZKDatabase } from '../../../../src/core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../../../src/core/storage/zkDatabaseOptions.ts';
import { decodeTxn } from '../../../../src/core/wire/txns.ts';
import { FileDisk } from '../../../../src/platform/node/fileDisk.ts';
import { nodeClock, nodeRandom } from '../../../../src/platform/node/nodeClock.ts';
import { PipeNetwork } from '../../../../src/room/transport/pipeNetwork.ts';
import { createsAfter, StorageWorld, z, zxidsIn } from '../../core/storage/storageWorld.ts';

let root: string;
let warnings: string[];

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-copy-'));
  [root, warnings] = [folder, []];
  return () => rmSync(folder, { recursive: true, force: true });
});

const probe = {
  watches: () => true,
  emit: (event: ProbeEvent) => void (event.type === 'warning' && warnings.push(event.message)),
};

function openDisk(below = ''): FileDisk {
  const [dataDir = '', dataLogDir = ''] = ['data', 'logs'].map((name) => join(root, name, below));
  const disk = new FileDisk({ dataDir, dataLogDir, preAllocSizeBytes: 0, forceSync: false });
  onTestFinished(() => disk.close());
  return disk;
}

const call = <T>(begin: (done: StorageDone<T>) => void): Promise<T> =>
  new Promise((resolve, reject) =>
    begin((result) =>
      result.ok ? resolve(result.value) : reject(new Error(result.error.message)),
    ),
  );

async function load(disk: Disk = openDisk()): Promise<ZKDatabase> {
  const db = new ZKDatabase({ clock: nodeClock, disk, probe }, DEFAULT_DATABASE_OPTIONS, () => {});
  await call((done) => db.load(done));
  return db;
}

/** Writes two transactions into each log, and a snapshot after each but the last. */
async function writeHistory(epoch = 0, logCount = 2) {
  const db = await load();
  for (let log = 0; log < logCount; log++) {
    if (log > 0) await call((done) => db.takeSnapshot(done));
    db.rollLog();
    for (const { bytes, zxid } of createsAfter(z(epoch, 2 * log), 2)) {
      const { header, txn } = decodeTxn(bytes);
      db.append(bytes, zxid);
      db.processTxn(header, txn, null);
    }
    await call<void>((done) => db.flush(done));
  }
  return zxidsIn(db);
}

/** Installs the snapshot of a leader without data. */
function install(db: ZKDatabase, epoch = 1): Promise<void> {
  const leader = new StorageWorld();
  leader.load();
  const [stream, loader] = [leader.db.beginSnapshotStream(), db.beginSnapshotLoad()];
  for (let slice = stream.next(); slice !== null; slice = stream.next()) loader.push(slice);
  return call((done) => db.installSnapshot(loader, z(epoch, 0), done));
}

const list = (...path: string[]): string[] => readdirSync(join(root, ...path)).sort();

/** Lets `count` changes of single files happen. Calls `crashed` in place of the next. */
function crashAfter(count: number, crashed: () => void): Disk {
  const disk = openDisk();
  let left = count;
  return {
    list: (done) => disk.list(done),
    read: (...args) => disk.read(...args),
    append: (...args) => disk.append(...args),
    flush: (done) => disk.flush(done),
    truncate: (...args) => disk.truncate(...args),
    replace: (...args) => (left-- > 0 ? disk.replace(...args) : crashed()),
    remove: (...args) => (left-- > 0 ? disk.remove(...args) : crashed()),
    moveAside: (names, done) => {
      const moved = names.slice(0, left);
      left -= moved.length;
      disk.moveAside(moved, moved.length < names.length ? crashed : done);
    },
  };
}

describe('a snapshot that replaces a standalone server’s history', () => {
  it('leaves the old files as a data directory, and says where', async () => {
    const written = await writeHistory();
    const db = await load();
    await install(db);
    await call((done) => db.purge(3, done));
    expect([list('data', 'version-2'), list('logs', 'version-2')]).toEqual([
      ['snapshot.100000000'],
      [],
    ]);
    expect(zxidsIn(await load(openDisk('replaced-1')))).toEqual(written);
    const folders = ['data', 'logs'].map((name) => join(root, name, 'replaced-1'));
    expect(warnings).toEqual([expect.stringContaining(folders.join(' and '))]);
  });

  // The marker, the snapshot, four old files, and the marker's removal.
  it.each([0, 1, 2, 3, 4, 5, 6])('loses no file in a crash after %i steps', async (count) => {
    const written = await writeHistory();
    await new Promise<void>((crashed) => void load(crashAfter(count, crashed)).then(install));
    const isInstalled = count >= 2;
    expect(zxidsIn(await load())).toEqual(isInstalled ? [] : written);
    if (!isInstalled) await install(await load());
    expect(list('data')).toEqual(['replaced-1', 'version-2']);
    expect(list('data', 'replaced-1', 'version-2')).toEqual(['snapshot.0', 'snapshot.2']);
    expect(list('logs', 'replaced-1', 'version-2')).toEqual(['log.1', 'log.3']);
  });

  it('does not overwrite the files of an earlier time', async () => {
    const first = await writeHistory();
    await install(await load());
    rmSync(join(root, 'data', 'version-2'), { recursive: true });
    const second = await writeHistory(0, 3);
    await install(await load());
    expect(zxidsIn(await load(openDisk('replaced-1')))).toEqual(first);
    expect(zxidsIn(await load(openDisk('replaced-2')))).toEqual(second);
  });

  it('fails without deleting anything until the files can be moved', async () => {
    const written = await writeHistory();
    writeFileSync(join(root, 'logs', 'replaced-1'), 'in the way');
    await expect(install(await load())).rejects.toThrow('replaced-1');
    await expect(load()).rejects.toThrow('replaced-1');
    renameSync(join(root, 'logs', 'replaced-1'), join(root, 'logs', 'other'));
    await load();
    expect(zxidsIn(await load(openDisk('replaced-1')))).toEqual(written);
  });

  it('takes the place of a truncation, which would delete transactions', async () => {
    const written = await writeHistory();
    const db = await load();
    const result = await new Promise((done) => db.truncateLog(z(0, 0), done));
    expect(result).toMatchObject({ error: { kind: 'cannotTruncate' } });
    expect(zxidsIn(await load())).toEqual(written);
  });
});

it.each([
  ['an empty', 0],
  ['a member’s', 2],
])('%s history is deleted when a snapshot replaces it', async (_whose, logCount) => {
  await writeHistory(1, logCount);
  await install(await load(), 2);
  expect([list('data'), list('logs'), warnings]).toEqual([['version-2'], ['version-2'], []]);
  expect(list('data', 'version-2')).toEqual(['snapshot.200000000']);
});

describe('a server on a disk that is full of snapshots', () => {
  async function start(purgeIntervalHours: number, isMember = false) {
    await writeHistory(0, 6);
    const file = await open(join(root, 'any'), 'w');
    await file.close();
    const files = Object.getPrototypeOf(file);
    const { writev } = files;
    const spy = vi.spyOn(files, 'writev').mockImplementation(function (this: unknown, ...args) {
      const snapshots = list('data', 'version-2').filter((name) => name.startsWith('snapshot.'));
      if (snapshots.length < 6) return writev.apply(this, args);
      return Promise.reject(Object.assign(new Error('no space left'), { code: 'ENOSPC' }));
    });
    onTestFinished(() => spy.mockRestore());
    const values = { sid: null, quorumVerifier: null, dataDir: root, purgeIntervalHours };
    const ports = {
      clock: nodeClock,
      random: nodeRandom,
      network: new PipeNetwork(1, vi.fn(), nodeClock),
    };
    const world = { ...ports, disk: openDisk(), probe };
    const member = {
      sid: sid(1),
      quorumVerifier: parseQuorumVerifier('server.1=tab-1:2888:3888'),
      ...{ standaloneEnabled: false, initLimit: 10, syncLimit: 5 },
    };
    const config = makePeerConfig({ ...values, ...(isMember && member) });
    const peer = startPeer(config, world, { environment: [] });
    await vi.waitFor(() => expect(peer.status().serving).toBe(true), 20_000);
    return peer;
  }

  it('purges before it takes another', async () => {
    const peer = await start(1);
    await new Promise<void>((stopped) => peer.stop(stopped));
    expect(list('data', 'version-2')).toEqual(['6', '8', 'a', 'c'].map((id) => `snapshot.${id}`));
    expect(warnings).toEqual([]);
  });

  it('purges before it writes its epochs, if it is a member', async () => {
    const peer = await start(1, true);
    await new Promise<void>((stopped) => peer.stop(stopped));
    expect(peer.status().epoch).toBe(1n);
  });

  it('starts with a warning if it may not purge, and can still log', async () => {
    const peer = await start(0);
    expect(warnings).toEqual([expect.stringMatching(/without a new snapshot.*no space left/)]);
    for (const { bytes, zxid } of createsAfter(z(0, 12), 1)) peer.db.append(bytes, zxid);
    await call<void>((done) => peer.db.flush(done));
    await new Promise<void>((stopped) => peer.stop(stopped));
    expect(zxidsIn(await load())).toHaveLength(13);
  });
});
