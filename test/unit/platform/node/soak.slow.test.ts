/** Servers on files use no more descriptors or space as log rolls, elections and synchronizations add up. */

import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { logsFrom, readDirectory } from '../../../../src/core/storage/dataDirectory.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { sampleSize } from '../../seed.ts';

const DESCRIPTORS = '/proc/self/fd';
const DISK_BYTES = 8 * 1024 * 1024;
const SERVERS = [1, 2, 3];

function usedBytes(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return (stats?.blocks ?? 0) * 512;
  try {
    return readdirSync(path).reduce((sum, name) => sum + usedBytes(join(path, name)), 0);
  } catch (error) {
    // The server has just purged the folder.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}

const listOpenFiles = (): string[] =>
  readdirSync(DESCRIPTORS)
    .map((name) => join(DESCRIPTORS, name))
    .filter(existsSync)
    .map((path) => readlinkSync(path));

/** Does what `zkCleanup.sh` does beside a running server, which may be purging the same files. */
function cleanUp(folder: string): void {
  const { snapshots, logs } = readDirectory(
    readdirSync(folder).map((name) => ({ name, sizeBytes: 0 })),
  );
  const needed = snapshots[2] === undefined ? logs : logsFrom(logs, snapshots[2].zxid);
  for (const { name } of [...snapshots.slice(3), ...logs.filter((log) => !needed.includes(log))])
    rmSync(join(folder, name), { force: true });
}

it.runIf(existsSync(DESCRIPTORS))(
  'keeps descriptors and disk use level',
  { timeout: 240_000 },
  async () => {
    const dataDir = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-soak-')));
    onTestFinished(() => rmSync(dataDir, { recursive: true, maxRetries: 3 }));
    const { statfs } = promises;
    // Not `vi.mock`, whose modules would stay loaded for later test files.
    const spy = vi.spyOn(promises, 'statfs').mockImplementation(async (folder) =>
      Object.assign(await statfs(folder), {
        bsize: 1,
        bavail: DISK_BYTES - usedBytes(dirname(String(folder))),
      }),
    );
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
    const settings = { snapCount: 10, purgeIntervalHours: 1, forceSnapshotSync: true };
    const ensemble = await Ensemble.start({ servers: 3, dataDir, settings });
    onTestFinished(() => ensemble.close());
    const directories = SERVERS.map((server) => join(dataDir, `server.${server}`));
    let firstCount: number | undefined;
    for (let round = 0; round < sampleSize(10, 60); round++) {
      const client = await ensemble.connect();
      for (let count = 0; count < 30; count++) await client.setData('/', new Uint8Array(60_000));
      await client.close();
      for (const directory of directories) cleanUp(join(directory, 'version-2'));
      await vi.waitFor(() => {
        const open = listOpenFiles();
        const logs = open.filter((path) => path.startsWith(dataDir) && path.includes('/log.'));
        expect(logs.length).toBeLessThanOrEqual(SERVERS.length);
        expect(open.length).toBeLessThanOrEqual((firstCount ??= open.length) + SERVERS.length);
        expect(Math.max(...directories.map(usedBytes))).toBeLessThan(DISK_BYTES);
      }, 10_000);
      const leader = await ensemble.leader();
      await ensemble.stop(leader);
      await ensemble.waitForQuorum();
      await ensemble.restart(leader);
      await ensemble.waitForServing(...SERVERS);
    }
    const kept = readdirSync(join(dataDir, 'server.1')).filter((name) =>
      name.startsWith('superseded-'),
    );
    expect(kept).not.toEqual([]);
    expect(kept).not.toContain('superseded-1');
  },
);
