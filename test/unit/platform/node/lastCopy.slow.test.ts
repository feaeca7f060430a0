/** A server's files survive a leader's TRUNC or SNAP, and a full disk does not keep it from starting. */

import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { open, rename, stat as statFile, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, type TestContext, vi } from 'vitest';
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
import { errorCodeOf } from '../../../../src/platform/node/errorCode.ts';
import { FileDisk } from '../../../../src/platform/node/fileDisk.ts';
import { nodeClock, nodeRandom } from '../../../../src/platform/node/nodeClock.ts';
import { PipeNetwork } from '../../../../src/room/transport/pipeNetwork.ts';
import { createsAfter, StorageWorld, z, zxidsIn } from '../../core/storage/storageWorld.ts';
import { spyOnFiles } from './spyOnFiles.ts';

const real = { rename, statfs };
spyOnFiles('open', 'rename', 'stat', 'statfs');

let root: string;
let warnings: string[];

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-copy-'));
  [root, warnings] = [folder, []];
  return () => {
    rmSync(folder, { recursive: true, force: true });
  };
});

const probe = {
  watches: () => true,
  emit: (event: ProbeEvent) => void (event.type === 'warning' && warnings.push(event.message)),
};

function openDisk(below = '', preAllocSizeBytes = 8192): FileDisk {
  const [dataDir = '', dataLogDir = ''] = ['data', 'logs'].map((name) => join(root, name, below));
  const disk = new FileDisk({
    dataDir,
    dataLogDir,
    preAllocSizeBytes,
    forceSync: false,
    warn: (message) => warnings.push(message),
  });
  onTestFinished(() => disk.close());
  return disk;
}

const call = <T>(begin: (done: StorageDone<T>) => void): Promise<T> =>
  new Promise((resolve, reject) =>
    begin((result) =>
      result.ok ? resolve(result.value) : reject(new Error(result.error.message)),
    ),
  );

async function load(disk: Disk = openDisk(), purgeIntervalHours = 1): Promise<ZKDatabase> {
  const options = { ...DEFAULT_DATABASE_OPTIONS, purgeIntervalHours };
  const db = new ZKDatabase({ clock: nodeClock, disk, probe }, options, () => {});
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
function install(db: ZKDatabase, epoch = 1, counter = 0): Promise<void> {
  const leader = new StorageWorld();
  leader.load();
  const [stream, loader] = [leader.db.beginSnapshotStream(), db.beginSnapshotLoad()];
  for (let slice = stream.next(); slice !== null; slice = stream.next()) loader.push(slice);
  return call((done) => db.installSnapshot(loader, z(epoch, counter), done));
}

const list = (...path: string[]): string[] => readdirSync(join(root, ...path)).sort();

const truncate = (db: ZKDatabase, epoch: number, counter: number): Promise<unknown> =>
  call((done) => db.truncateLog(z(epoch, counter), done));

/** Lets `count` changes happen. Calls `crashed` in place of the next. */
function crashAfter(count: number, crashed: () => void): Disk {
  const disk = openDisk();
  let left = count;
  return {
    list: (done) => disk.list(done),
    read: (...args) => disk.read(...args),
    append: (...args) => disk.append(...args),
    flush: (done) => disk.flush(done),
    truncate: (...args) => (left-- > 0 ? disk.truncate(...args) : crashed()),
    replace: (...args) => (left-- > 0 ? disk.replace(...args) : crashed()),
    remove: (...args) => (left-- > 0 ? disk.remove(...args) : crashed()),
    kept: {
      ...disk.kept,
      change: (...args) => (left-- > 0 ? disk.kept.change(...args) : crashed()),
    },
  };
}

/** Nothing can be renamed out of a `version-2`. */
function mountVersionFolders(): void {
  const mountOf = (path: unknown) => /^.*?(?:data|logs).version-2/.exec(String(path))?.[0];
  vi.mocked(rename).mockImplementation((from, to) =>
    mountOf(from) === mountOf(to)
      ? real.rename(from, to)
      : Promise.reject(Object.assign(new Error('cross-device link'), { code: 'EXDEV' })),
  );
}

const loadKept = async (name: string) => zxidsIn(await load(openDisk(name)));

describe.each([
  ['SNAP', 'replaced-1', 0, (db: ZKDatabase) => install(db)],
  ['SNAP', 'superseded-1', 1, (db: ZKDatabase) => install(db, 2)],
  [
    'SNAP with the name of its own snapshot',
    'superseded-1',
    1,
    (db: ZKDatabase) => install(db, 1, 2),
  ],
  ['TRUNC', 'replaced-1', 0, (db: ZKDatabase) => truncate(db, 0, 1)],
  ['TRUNC', 'superseded-1', 1, (db: ZKDatabase) => truncate(db, 1, 1)],
] as const)('before a %s, the folder %s', (_sync, name, epoch, synchronize) => {
  it('gets the old history, and the log says where', async () => {
    const written = await writeHistory(epoch);
    const db = await load();
    await synchronize(db);
    await call((done) => db.purge(3, done));
    expect(zxidsIn(await load()).length).toBeLessThan(2);
    const folders = ['data', 'logs'].map((directory) => join(root, directory, name));
    expect(warnings).toEqual([expect.stringContaining(`are in ${folders.join(' and ')} (`)]);
    expect(warnings[0]).toMatch(
      new RegExp(`zxid 0x${z(epoch, 4).toString(16)} to 0x.*[1-9].*B\\)$`),
    );
    // The log of the folder alone would rebuild the same tree from an older snapshot.
    rmSync(join(root, 'data', name, 'version-2', 'snapshot.0'), { force: true });
    expect(await loadKept(name)).toEqual(written);
  });

  it('is the only one, and complete, after a crash at any step', async () => {
    let count = 0;
    for (let hasCrashed = true; hasCrashed; count++) {
      for (const directory of list()) rmSync(join(root, directory), { recursive: true });
      const written = await writeHistory(epoch);
      hasCrashed = await new Promise((ended, failed) => {
        const disk = crashAfter(count, () => ended(true));
        load(disk)
          .then(synchronize)
          .then(() => ended(false), failed);
      });
      const db = await load();
      if (zxidsIn(db).length > 1) await synchronize(db);
      expect([list('data'), list('logs')]).toEqual([0, 1].map(() => [name, 'version-2']));
      expect(list('data', 'version-2').filter((file) => !file.startsWith('snapshot.'))).toEqual([]);
      expect(await loadKept(name)).toEqual(written);
    }
    expect(count).toBeGreaterThan(8);
  }, 30_000);

  it('is inside a version-2 that is a mount point', async () => {
    const written = await writeHistory(epoch);
    mountVersionFolders();
    await synchronize(await load());
    expect(list('data')).toEqual(['version-2']);
    expect(warnings[0]).toContain(join(root, 'data', 'version-2', name));
    expect(await loadKept(join('version-2', name))).toEqual(written);
    expect(zxidsIn(await load()).length).toBeLessThan(2);
  });
});

describe('the copy before a TRUNC', () => {
  const stat = (...path: string[]) => statSync(join(root, ...path));
  const kept = ['superseded-1', 'version-2'];

  it('links the newest snapshot, and copies only the later log, without padding', async () => {
    await writeHistory(1);
    await truncate(await load(), 1, 3);
    expect([list('data', ...kept), list('logs', ...kept)]).toEqual([
      ['snapshot.100000002'],
      ['log.100000003'],
    ]);
    expect(stat('data', ...kept, 'snapshot.100000002').nlink).toBe(2);
    expect(stat('logs', ...kept, 'log.100000003').nlink).toBe(1);
    expect(stat('logs', ...kept, 'log.100000003').size).toBeLessThan(1000);
  });

  it('passes over a damaged snapshot', async () => {
    const written = await writeHistory(1);
    const file = await open(join(root, 'data', 'version-2', 'snapshot.100000002'), 'r+');
    await file.write('damage', 60);
    await file.close();
    await truncate(await load(), 1, 1);
    expect(await loadKept('superseded-1')).toEqual(written);
  });
});

it('a second history gets a folder of its own', async () => {
  const first = await writeHistory();
  await install(await load());
  rmSync(join(root, 'data', 'version-2'), { recursive: true });
  const second = await writeHistory(0, 3);
  await install(await load());
  expect([await loadKept('replaced-1'), await loadKept('replaced-2')]).toEqual([first, second]);
});

it('an empty history is not kept, nor a snapshot that the server has received but not served', async () => {
  const db = await load();
  await install(db, 1, 5);
  await install(db, 2);
  expect([list('data'), list('logs'), warnings]).toEqual([['version-2'], ['version-2'], []]);
  expect(list('data', 'version-2')).toEqual(['snapshot.200000000']);
  await install(await load(), 3);
  expect(list('data', 'superseded-1', 'version-2')).toEqual(['snapshot.200000000']);
});

it.each([false, true])(
  'a move that version 1.2.0 began is completed (mount point: %s)',
  async (isMounted) => {
    const written = await writeHistory();
    // The marker, the folder, and the leader's snapshot with its own marker.
    await new Promise<void>(
      (crashed) => void load(crashAfter(4, crashed)).then((db) => install(db)),
    );
    rmSync(join(root, 'data', 'version-2', 'keepingHistory'));
    const first = (...folder: string[]) => join(root, 'data', ...folder, 'version-2', 'snapshot.0');
    if (isMounted) mountVersionFolders();
    else renameSync(first(), first('replaced-1'));
    expect(zxidsIn(await load())).toEqual([]);
    expect(await loadKept(join(isMounted ? 'version-2' : '', 'replaced-1'))).toEqual(written);
  },
);

it('a folder with moved files stays if the leader’s snapshot is deleted by hand', async () => {
  await writeHistory(1);
  await new Promise<void>(
    (crashed) => void load(crashAfter(6, crashed)).then((db) => install(db, 2)),
  );
  rmSync(join(root, 'data', 'version-2', 'snapshot.200000000'));
  await load();
  expect(list('data', 'superseded-1', 'version-2')).toEqual(['snapshot.100000002']);
});

function skipWithoutLinks({ skip }: TestContext): void {
  try {
    symlinkSync('target', join(root, 'link'));
  } catch (error) {
    if (errorCodeOf(error) !== 'EPERM') throw error;
    skip('this account cannot create symbolic links; on Windows, that needs Developer Mode');
  }
  rmSync(join(root, 'link'));
}

/** Leaves a relative symbolic link in its place. */
function moveAndLink(from: string, to: string): void {
  renameSync(join(root, from), join(root, to));
  symlinkSync(relative(dirname(from), to), join(root, from));
}

describe('linked logs and snapshots', () => {
  beforeEach(skipWithoutLinks);

  async function writeLinked(logCount = 2) {
    const written = await writeHistory(1, logCount);
    mkdirSync(join(root, 'moved'));
    for (const folder of ['data/version-2', 'logs/version-2'])
      for (const name of list(folder)) moveAndLink(join(folder, name), join('moved', name));
    return written;
  }
  const readTargets = () =>
    list('moved').map((name) => readFileSync(join(root, 'moved', name), 'hex'));

  it('are read as their targets', async () => {
    const written = await writeLinked();
    expect(zxidsIn(await load())).toEqual(written);
  });

  it.each(['log.100000001', 'log.100000003', 'snapshot.100000002'])(
    'prevent a start if %s dangles',
    async (name) => {
      await writeLinked();
      const opened = openDisk();
      rmSync(join(root, 'moved', name));
      expect(() => openDisk()).toThrow(`${name} is a symbolic link to`);
      await expect(load(opened)).rejects.toThrow(name);
    },
  );

  it.each([
    ['SNAP', 0, (db: ZKDatabase) => install(db, 1, 2)],
    ['TRUNC', 3, (db: ZKDatabase) => truncate(db, 1, 3)],
  ])(
    'keep their targets through a %s, and open in the old history',
    async (_sync, leftCount, synchronize) => {
      const written = await writeLinked();
      const before = readTargets();
      await synchronize(await load());
      expect(zxidsIn(await load())).toHaveLength(leftCount);
      expect(await loadKept('superseded-1')).toEqual(written);
      expect(readTargets()).toEqual(before);
    },
  );

  describe('that are obsolete and dangle', () => {
    const OBSOLETE = ['snapshot.0', 'snapshot.100000002', 'log.100000001'];

    async function writeDangling() {
      const written = await writeLinked(3);
      for (const name of OBSOLETE) rmSync(join(root, 'moved', name));
      return written;
    }

    it('only cause a warning', async () => {
      const written = await writeDangling();
      expect(zxidsIn(await load())).toEqual(written);
      expect(warnings).toEqual(
        OBSOLETE.map((name) =>
          expect.stringMatching(`${name} is a symbolic link .*you can remove the link$`),
        ),
      );
    });

    it('prevent a start if a damaged snapshot makes them necessary', async () => {
      await writeDangling();
      writeFileSync(join(root, 'moved', 'snapshot.100000004'), 'damaged');
      await expect(load()).rejects.toThrow('snapshot.100000002');
    });

    it('turn a TRUNC that needs them into a SNAP, which keeps the old history', async () => {
      const written = await writeDangling();
      const db = await load();
      const result = await new Promise((done) => db.truncateLog(z(1, 3), done));
      expect(result).toMatchObject({ error: { kind: 'cannotTruncate' } });
      await install(db, 2);
      expect(await loadKept('superseded-1')).toEqual(written);
    });
  });

  it('lose only their links in a purge', async () => {
    await writeLinked(6);
    const [db, before] = [await load(), readTargets()];
    await call((done) => db.purge(3, done));
    expect(list('data', 'version-2')).toHaveLength(3);
    expect(readTargets()).toEqual(before);
  });

  it('include a dataLogDir that is dataDir under another name', async () => {
    mkdirSync(join(root, 'data'));
    symlinkSync('data', join(root, 'logs'));
    const written = await writeHistory(1);
    await install(await load(), 2);
    expect(await loadKept('superseded-1')).toEqual(written);
  });
});

describe('autopurge', () => {
  const DAY_MS = 24 * 3_600_000;

  function makeFolders(ageDays: Record<string, number>): void {
    for (const [name, days] of Object.entries(ageDays)) {
      for (const directory of ['data', 'logs']) {
        mkdirSync(join(root, directory, name, 'version-2'), { recursive: true });
        writeFileSync(join(root, directory, name, 'version-2', 'data'), 'old');
        const time = new Date(Date.now() - days * DAY_MS);
        utimesSync(join(root, directory, name), time, time);
      }
    }
  }

  /** The disk has this much space once the folder is gone, and none before. */
  function fillDiskUntilRemoved(name: string): void {
    vi.mocked(statfs).mockImplementation(async (path) => {
      const stats = await real.statfs(path);
      return list('data').includes(name) ? Object.assign(stats, { bavail: 0 }) : stats;
    });
  }

  async function purge(): Promise<void> {
    const db = await load();
    await call((done) => db.purge(3, done));
  }

  it('keeps a history of any age while there is space', async () => {
    makeFolders({ 'replaced-1': 999, 'superseded-1': 999, 'superseded-2': 8 });
    await purge();
    for (const directory of ['data', 'logs'])
      expect(list(directory)).toEqual(['replaced-1', 'superseded-1', 'superseded-2', 'version-2']);
    expect(warnings).toEqual([]);
  });

  it('removes the oldest first on a full disk, until there is room', async () => {
    makeFolders({ 'replaced-1': 4, 'superseded-9': 3, 'superseded-10': 2, 'superseded-11': 1 });
    fillDiskUntilRemoved('superseded-10');
    await purge();
    expect(list('data')).toEqual(['replaced-1', 'superseded-11', 'version-2']);
    expect(warnings).toEqual(
      [9, 10].map((number) => expect.stringMatching(`superseded-${number} .*disk is nearly full$`)),
    );
  });

  const MIB = 1024 * 1024;

  function leaveFree(sizeBytes: number): void {
    vi.mocked(statfs).mockImplementation(async (path) =>
      Object.assign(await real.statfs(path), { bsize: 1024, bavail: sizeBytes / 1024 }),
    );
  }

  /** This waits for the checks of the space that are under way. */
  const settle = (db: ZKDatabase) => call((done) => db.proposalsFromTxnLog(z(0, 0), -1, done));

  it.each([
    ['a log roll', async (db: ZKDatabase) => db.rollLog()],
    ['a snapshot', (db: ZKDatabase) => call((done) => db.takeSnapshot(done))],
  ])('makes room at %s', async (_what, act) => {
    const db = await load();
    await settle(db);
    makeFolders({ 'superseded-1': 2, 'superseded-2': 1 });
    fillDiskUntilRemoved('superseded-1');
    await act(db);
    await settle(db);
    expect(list('data')).toEqual(['superseded-2', 'version-2']);
  });

  it('makes room for what a log really holds while it grows, and not for its padding', async () => {
    const db = await load(openDisk('', 64 * MIB));
    makeFolders({ 'superseded-1': 1 });
    leaveFree(5 * MIB);
    const isKept: boolean[] = [];
    for (let count = 1; count <= 6; count++) {
      db.append(new Uint8Array(MIB), z(0, count));
      await settle(db);
      isKept.push(list('data').includes('superseded-1'));
    }
    expect(isKept).toEqual([true, true, true, true, false, false]);
  });

  it.each([
    ['a log roll', async (db: ZKDatabase) => db.rollLog()],
    ['a SNAP', (db: ZKDatabase) => install(db, 2)],
  ])('keeps a folder at %s if the ordinary purge makes enough room', async (_what, act) => {
    await writeHistory(1, 6);
    const db = await load();
    makeFolders({ 'superseded-1': 1 });
    vi.mocked(statfs).mockImplementation(async (path) => {
      const stats = await real.statfs(path);
      return list('data', 'version-2').includes('snapshot.0')
        ? Object.assign(stats, { bavail: 0 })
        : stats;
    });
    await act(db);
    await settle(db);
    expect(list('data')).toContain('superseded-1');
    const folder = list('data').includes('superseded-2') ? 'superseded-2' : '';
    expect(list('data', folder, 'version-2')).toEqual(
      ['6', '8', 'a'].map((id) => `snapshot.10000000${id}`),
    );
  });

  it('leaves a folder whose removal frees nothing', async () => {
    await writeHistory(1);
    mkdirSync(join(root, 'data/superseded-1/version-2'), { recursive: true });
    linkSync(
      join(root, 'data/version-2/snapshot.0'),
      join(root, 'data/superseded-1/version-2/snapshot.0'),
    );
    makeFolders({ 'superseded-2': 1 });
    leaveFree(0);
    await purge();
    expect(list('data')).toEqual(['superseded-1', 'version-2']);
  });

  it('is named, with the folders that could go, when a full disk stops the server', async () => {
    const db = await load(openDisk(), 0);
    makeFolders({ 'superseded-1': 1, 'replaced-1': 1 });
    vi.mocked(open).mockRejectedValueOnce(Object.assign(new Error('no space'), { code: 'ENOSPC' }));
    await expect(call((done) => db.takeSnapshot(done))).rejects.toThrow(
      /^no space.*autopurge.*remove the old histories in .*superseded-1 .*move elsewhere.*replaced-1/,
    );
  });

  it('goes on if a clean-up job removes a file while it is listed', async () => {
    const db = await load();
    vi.mocked(statFile).mockRejectedValueOnce(Object.assign(new Error('gone'), { code: 'ENOENT' }));
    expect(await call((done) => db.purge(3, done))).toEqual([]);
  });

  it('leaves a folder to whose files the data directory links', async (context) => {
    skipWithoutLinks(context);
    const written = await writeHistory(1);
    makeFolders({ 'superseded-1': 99 });
    moveAndLink('logs/version-2/log.100000003', 'logs/superseded-1/version-2/log.100000003');
    await purge();
    expect(zxidsIn(await load())).toEqual(written);
  });

  it.for(['superseded-1', 'superseded-1/version-2'])(
    'and a SNAP leave a linked %s alone',
    async (folder, context) => {
      skipWithoutLinks(context);
      const written = await writeHistory(1);
      await install(await load(), 2);
      for (const directory of ['data', 'logs'])
        moveAndLink(join(directory, folder), `moved-${directory}`);
      await install(await load(openDisk(), 0), 3);
      expect(list('data')).toContain('superseded-2');
      leaveFree(0);
      await purge();
      expect(list('data')).toEqual(['superseded-1', 'version-2']);
      expect(await loadKept('superseded-1')).toEqual(written);
    },
  );

  it.each([
    [1, []],
    [0, ['superseded-1']],
  ])('with an interval of %i, leaves %j when a SNAP needs the room', async (hours, left) => {
    makeFolders({ 'superseded-1': 1 });
    fillDiskUntilRemoved('superseded-1');
    await install(await load(openDisk(), hours));
    expect(list('data')).toEqual([...left, 'version-2']);
  });
});

describe.each([['data'], ['logs'], [join('data', 'version-2')]])(
  'the file initialize in %s',
  (folder) => {
    const create = (): void => writeFileSync(join(root, folder, 'initialize'), '');

    async function loadWithoutAutocreate(): Promise<ZKDatabase> {
      const options = { ...DEFAULT_DATABASE_OPTIONS, dbAutocreate: false };
      const db = new ZKDatabase({ clock: nodeClock, disk: openDisk(), probe }, options, () => {});
      await call((done) => db.load(done));
      return db;
    }

    it('lets an empty server vote once', async () => {
      expect((await loadWithoutAutocreate()).lastDurableZxid).toBe(-1n);
      create();
      expect((await loadWithoutAutocreate()).lastDurableZxid).toBe(0n);
      expect(list(folder)).not.toContain('initialize');
    });

    it('is deleted as soon as there is a snapshot', async () => {
      const db = await loadWithoutAutocreate();
      create();
      await install(db);
      expect(list(folder)).not.toContain('initialize');
      create();
      await loadWithoutAutocreate();
      expect(list(folder)).not.toContain('initialize');
    });
  },
);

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

describe('a log that holds only zeros', () => {
  const zeroOut = (name: string, tail = ''): void =>
    writeFileSync(join(root, 'logs/version-2', name), '\0'.repeat(600_000) + tail);

  it('prevents a start until it is moved away, as the message says, if it is the last', async () => {
    const written = await writeHistory(1);
    zeroOut('log.100000005');
    await expect(load()).rejects.toThrow(
      /only zeros.* from 0x100000005 on are gone.* move log.100000005 out of version-2/,
    );
    renameSync(join(root, 'logs/version-2/log.100000005'), join(root, 'log.100000005'));
    expect(zxidsIn(await load())).toEqual(written);
  });

  it.each([
    ['another log follows', 'log.100000001', ''],
    ['data follows the zeros', 'log.100000003', 'data'],
  ])('counts as damaged if %s', async (_when, name, tail) => {
    await writeHistory(1);
    zeroOut(name, tail);
    await expect(load()).rejects.toThrow(`${name} is damaged at byte 0`);
  });
});
