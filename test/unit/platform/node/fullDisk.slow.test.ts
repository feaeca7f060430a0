/** Fills a server's disk at each of its file operations in turn. Once there is room, it starts with all its data. */

import fs from 'node:fs';
import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StorageDone } from '../../../../src/core/storage/storageError.ts';
import { ZKDatabase } from '../../../../src/core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../../../src/core/storage/zkDatabaseOptions.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import type { Zxid } from '../../../../src/core/wire/ids.ts';
import { decodeTxn } from '../../../../src/core/wire/txns.ts';
import { FileDisk } from '../../../../src/platform/node/fileDisk.ts';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { Ensemble, type EnsembleOptions } from '../../../../src/testing/ensemble.ts';
import { createsAfter, z, zxidsIn } from '../../core/storage/storageWorld.ts';

const [realFs, realPromises] = [{ ...fs }, { ...promises }];

// Not `vi.mock`: test files share their modules, so later files would get the mocks.
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/**
 * The disk of server 1. After the operation that fills it, no data can be written. Names and sparse padding need no
 * data block, so those operations succeed again.
 */
class FillingDisk {
  /** The operations that are left before the disk is full. */
  leftCount = Infinity;
  readonly #descriptors = new Set<number>();

  get isFull(): boolean {
    return this.leftCount < 0;
  }

  constructor() {
    vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
      if (typeof flags === 'number' && isOwn(path)) this.#use('name');
      const descriptor = realFs.openSync(path, flags, mode);
      if (isOwn(path)) this.#descriptors.add(descriptor);
      else this.#descriptors.delete(descriptor);
      return descriptor;
    });
    vi.spyOn(fs, 'writeSync').mockImplementation((descriptor: number, ...args: unknown[]) => {
      if (this.#descriptors.has(descriptor)) this.#use('data');
      return Reflect.apply(realFs.writeSync, null, [descriptor, ...args]);
    });
    vi.spyOn(fs, 'ftruncateSync').mockImplementation((descriptor, size) => {
      if (this.#descriptors.has(descriptor)) this.#use('name');
      realFs.ftruncateSync(descriptor, size);
    });
    // Real flushes would only make the test slow.
    vi.spyOn(fs, 'fdatasync').mockImplementation((descriptor, done) => {
      if (this.#descriptors.has(descriptor)) this.#use('name');
      setImmediate(done, null);
    });
    for (const name of ['mkdir', 'link', 'rename'] as const) {
      vi.spyOn(promises, name).mockImplementation(async (...args: unknown[]) => {
        if (isOwn(args[0])) this.#use('name');
        return Reflect.apply(realPromises[name], null, args);
      });
    }
    vi.spyOn(promises, 'open').mockImplementation(async (path, flags) => {
      if (isOwn(path) && String(flags).startsWith('w')) this.#use('name');
      return this.#wrap(await realPromises.open(path, flags), isOwn(path));
    });
    syncBuiltinESMExports();
  }

  #wrap(file: promises.FileHandle, isOwnFile: boolean): promises.FileHandle {
    const writing =
      (write: (...args: never[]) => unknown) =>
      async (...args: unknown[]): Promise<unknown> => {
        if (isOwnFile) this.#use('data');
        return Reflect.apply(write, file, args);
      };
    const sync = async (): Promise<void> => (isOwnFile ? this.#use('name') : undefined);
    return Object.assign(file, { write: writing(file.write), writev: writing(file.writev), sync });
  }

  #use(kind: 'name' | 'data'): void {
    const wasFull = this.isFull;
    this.leftCount--;
    if (this.isFull && (!wasFull || kind === 'data'))
      throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  }
}

const isOwn = (path: unknown): boolean =>
  /server\.1[\\/](?:version-2|superseded)/.test(String(path));

const call = <T>(begin: (done: StorageDone<T>) => void): Promise<T> =>
  new Promise((resolve, reject) =>
    begin((result) =>
      result.ok ? resolve(result.value) : reject(new Error(result.error.message)),
    ),
  );

async function withDatabase<T>(
  folder: string,
  use: (db: ZKDatabase) => Promise<T> | T,
): Promise<T> {
  const disk = new FileDisk({
    dataDir: folder,
    dataLogDir: folder,
    preAllocSizeBytes: 0,
    forceSync: false,
  });
  const probe = { watches: () => false, emit: () => {} };
  const db = new ZKDatabase({ clock: nodeClock, disk, probe }, DEFAULT_DATABASE_OPTIONS, () => {});
  try {
    await call((done) => db.load(done));
    return await use(db);
  } finally {
    await disk.close();
  }
}

/** The number of transactions in epochs 1, 2, ... */
type History = readonly number[];

async function writeHistory(folder: string, history: History): Promise<readonly Zxid[]> {
  const txns = history.flatMap((count, index) => createsAfter(z(index + 1, 0), count));
  await withDatabase(folder, (db) => {
    for (const { bytes, zxid } of txns) {
      const { header, txn } = decodeTxn(bytes);
      db.append(bytes, zxid);
      db.processTxn(header, txn, null);
    }
    return call<void>((done) => db.flush(done));
  });
  for (const name of ['acceptedEpoch', 'currentEpoch'])
    fs.writeFileSync(join(folder, 'version-2', name), `${history.length}`);
  return txns.map(({ zxid }) => zxid);
}

/** Starts the ensemble, and writes through server 1 until its disk is full. Returns the acknowledged paths. */
async function writeUntilFull(
  options: EnsembleOptions,
  disk: FillingDisk,
  count: number,
): Promise<readonly string[]> {
  const paths: string[] = [];
  let markStopped = (): void => {};
  const stopped = new Promise<void>((resolve) => (markStopped = resolve));
  const onEvent: EnsembleOptions['onEvent'] = ({ server, event }) => {
    if (server === 1 && event.type === 'stopped') markStopped();
  };
  const unlessFull = (error: unknown): null => {
    if (!disk.isFull) throw error;
    return null;
  };
  const ensemble = await Ensemble.start({ ...options, onEvent }).catch(unlessFull);
  if (ensemble === null) return paths;
  const write = async (): Promise<void> => {
    const client = await ensemble.connect({ server: 1 });
    while (paths.length < count)
      paths.push(await client.create('/w-', '', { mode: CreateMode.PERSISTENT_SEQUENTIAL }));
  };
  await Promise.race([write().catch(unlessFull), stopped]);
  await ensemble.close();
  return paths;
}

describe.each<{
  name: string;
  histories: readonly History[];
  settings?: EnsembleOptions['settings'];
  writeCount: number;
}>([
  {
    name: 'a start, log rolls and snapshots',
    histories: [[4]],
    settings: { snapCount: 4 },
    writeCount: 6,
  },
  { name: 'a DIFF', histories: [[4], [4, 2]], writeCount: 1 },
  { name: 'a TRUNC', histories: [[6], [4, 2]], writeCount: 1 },
  {
    name: 'a SNAP',
    histories: [[6], [4, 2]],
    settings: { forceSnapshotSync: true },
    writeCount: 1,
  },
])('a disk that fills during $name', ({ histories, settings, writeCount }) => {
  it('loses nothing, even if the server is restarted while it is full', { retry: 0 }, async () => {
    const root = fs.mkdtempSync(join(tmpdir(), 'tabkeeper-full-'));
    onTestFinished(() => fs.rmSync(root, { recursive: true, force: true }));
    const disk = new FillingDisk();
    let operation = 0;
    for (let hasFilled = true; hasFilled; operation++) {
      const dataDir = join(root, `${operation}`);
      const [own = [], leaders = own] = await Promise.all(
        histories.map((history, index) =>
          writeHistory(join(dataDir, `server.${index + 1}`), history),
        ),
      );
      const options = {
        servers: histories.length,
        dataDir,
        settings: { ...settings, forceSync: true },
      };

      disk.leftCount = operation;
      const paths = await writeUntilFull(options, disk, writeCount);
      hasFilled = disk.isFull;
      if (hasFilled) expect(await writeUntilFull(options, disk, 1)).toEqual([]);
      disk.leftCount = Infinity;

      // Checked on a copy, before a leader can supply what is missing.
      const copy = join(dataDir, 'copy');
      fs.cpSync(join(dataDir, 'server.1'), copy, { recursive: true });
      await withDatabase(copy, ({ tree }) => {
        expect(paths.filter((path) => tree.getNode(path) === null)).toEqual([]);
      });
      const committed = own.filter((zxid) => leaders.includes(zxid));
      expect(await withDatabase(copy, zxidsIn)).toEqual(expect.arrayContaining(committed));
      const ensemble = await Ensemble.start(options);
      await ensemble.close();
    }
    expect(operation).toBeGreaterThan(20);
  });
});
