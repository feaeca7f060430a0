/**
 * A zip of a tab's data directory works as Apache ZooKeeper's `dataDir`, and a zip of Apache's
 * restores into a tab. Uses the same code as a tab, on an in-memory IndexedDB.
 */

import 'fake-indexeddb/auto';
import { unzipSync, zipSync } from 'fflate';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { unzip } from '../../src/inspect/unzip.ts';
import { IndexedDbDisk } from '../../src/platform/browser/disk/indexedDbDisk.ts';
import { StoredDirectory } from '../../src/platform/browser/disk/storedDirectory.ts';
import { groupFilesByServer, type NamedBytes } from '../../src/inspect/data/dataFiles.ts';
import { toApacheLayout } from '../../src/inspect/data/directoryFiles.ts';
import { prepareRestore } from '../../src/inspect/data/restorePlan.ts';
import { zip } from '../../src/inspect/data/zipArchive.ts';
import type { Clock } from '../../src/core/ports/clock.ts';
import { expectCleanLogs } from './frame/apacheLog.ts';
import { withLog } from '../../src/inspect/data/backupFiles.ts';
import { readDirectory } from '../../src/core/storage/dataDirectory.ts';
import { newClient, withClient } from './frame/client.ts';
import { mixedEnsemble } from './frame/ensemble.ts';
import { populateTree } from './frame/populateTree.ts';
import { until } from './frame/until.ts';
import type { Kind, ServerProcess } from './frame/serverProcess.ts';
import { expectTree, treeOf } from './frame/tree.ts';

const OTHER: Readonly<Record<Kind, Kind>> = { apache: 'tabkeeper', tabkeeper: 'apache' };
const CONFIG = ['extendedTypesEnabled=true', 'snapCount=50', 'preAllocSize=1024'];
const WRITES_COUNT = 200;
const META = { diskId: 'd'.repeat(32), trustEmpty: true };
/** Flushes per file, chosen so that records and transactions do not end together. Logs are mostly preallocated space. */
const FLUSHES_COUNT = 37;

const clock: Clock = {
  now: () => performance.now(),
  wallTime: () => Date.now(),
  after: (delayMs, task) => {
    const handle = setTimeout(task, delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
  soon: (task) => {
    const handle = setImmediate(task);
    return { cancel: () => clearImmediate(handle) };
  },
};

/** How each implementation's directory is converted for the other. */
const CONVERSIONS = {
  tabkeeper: async (files: readonly NamedBytes[], sid: number) => {
    const stored = await asStored('tab', files);
    const archive = Buffer.concat([...zip(toApacheLayout(await stored.read(), sid))]);
    return Object.entries(unzipSync(new Uint8Array(archive))).map(([path, bytes]) => ({
      path,
      bytes,
    }));
  },
  apache: async (files: readonly NamedBytes[], sid: number) => {
    const archive = zipSync(
      Object.fromEntries(files.map(({ path, bytes }) => [`data/version-2/${path}`, bytes])),
      { level: 1 },
    );
    const [set] = groupFilesByServer(await unzip(archive));
    if (set === undefined) throw new Error('the zip is empty');
    const prepared = await prepareRestore(set, clock);
    expect(prepared.plan.refusal).toBeNull();
    const stored = await asStored('restored', [{ path: 'log.1', bytes: new Uint8Array(10) }]);
    await stored.replace(prepared.files, META.diskId, 'restore');
    return toApacheLayout(await stored.read(), sid);
  },
} as const;

for (const writer of ['tabkeeper', 'apache'] as const) {
  test(
    `a zip of ${writer}'s directory opens in ${OTHER[writer]}, and the trees are equal`,
    { retry: 0 },
    async () => {
      const ensemble = await mixedEnsemble({ 1: writer }, { config: CONFIG });
      const server = ensemble.server(1);
      await isStandalone(server);
      const owner = newClient(Array.from({ length: 4 }, () => server.clientAddress));
      await populateTree(owner, '/first');
      await withClient([server.clientAddress], async (client) => {
        await client.create('/many');
        for (let i = 0; i < WRITES_COUNT; i++) await client.create(`/many/${i}`, `${i}`);
      });
      // Only the names are read, because the running server renames its files.
      await until('there are snapshots', () => namesOf(server).filter(isSnapshot).length > 1);
      const tree = await treeOf(server);
      await server.stop();

      const files = await CONVERSIONS[writer](filesOf(server), server.sid);
      expect(files.filter(({ path }) => isSnapshot(path)).length).toBeGreaterThan(1);
      rmSync(server.dataDir, { recursive: true });
      for (const { path, bytes } of files) {
        const file = join(server.dataDir, path);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, bytes);
      }
      server.start(OTHER[writer]);
      await isStandalone(server);
      await expectTree(server, tree);
      await owner.connected();
      await owner.create('/still-the-same-session');
      expectCleanLogs(ensemble.servers);
    },
  );
}

test(
  'ZooKeeper starts on a backup of only a snapshot, and keeps its next write',
  { retry: 0 },
  async () => {
    const server = (await mixedEnsemble({ 1: 'tabkeeper' }, { config: CONFIG })).server(1);
    const restartAs = async (kind: Kind, meanwhile = () => {}): Promise<void> => {
      await server.stop();
      meanwhile();
      server.start(kind);
      await isStandalone(server);
    };
    await isStandalone(server);
    await withClient([server.clientAddress], (client) => client.create('/saved'));
    // A standalone server takes a snapshot when it starts.
    await restartAs('tabkeeper');
    await restartAs('apache', () => {
      const files = filesOf(server);
      const [newest] = readDirectory(
        files.map(({ path }) => ({ name: path, sizeBytes: 0 })),
      ).snapshots;
      for (const { path } of files) rmSync(join(server.dataDir, 'version-2', path));
      for (const { path, bytes } of withLog(files.filter((file) => file.path === newest?.name)))
        writeFileSync(join(server.dataDir, 'version-2', path), bytes);
    });
    await withClient([server.clientAddress], (client) => client.create('/saved/later'));
    await restartAs('apache');
    const { children } = await withClient([server.clientAddress], (client) =>
      client.getChildren('/saved'),
    );
    expect(children).toEqual(['later']);
  },
);

const isSnapshot = (path: string): boolean => /(?:^|\/)snapshot\.[\da-f]+$/.test(path);

const namesOf = (server: ServerProcess): readonly string[] =>
  readdirSync(join(server.dataDir, 'version-2'));

const isStandalone = (server: ServerProcess): Promise<true> =>
  until('it serves alone', async () => {
    if (!server.running) throw new Error(`server ${server.sid} has exited`);
    return (await server.mode()) === 'standalone';
  });

function filesOf(server: ServerProcess): readonly NamedBytes[] {
  const folder = join(server.dataDir, 'version-2');
  return namesOf(server).map((path) => ({
    path,
    bytes: new Uint8Array(readFileSync(join(folder, path))),
  }));
}

/** Stores the files as a tab's server would have, one flush at a time. */
async function asStored(name: string, files: readonly NamedBytes[]): Promise<StoredDirectory> {
  const disk = await IndexedDbDisk.open(name, META, 'owner');
  for (const { path, bytes } of files) {
    const flushBytes = Math.ceil(bytes.length / FLUSHES_COUNT);
    for (let at = 0; at < bytes.length; at += flushBytes) {
      disk.append(path, bytes.slice(at, at + flushBytes));
      disk.flush(() => {});
    }
  }
  await new Promise((resolve) => disk.flush(resolve));
  return new StoredDirectory(name);
}
