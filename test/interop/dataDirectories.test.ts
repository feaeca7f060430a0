/**
 * One implementation writes a data directory, the other opens it and continues, and then the first
 * opens it again.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectCleanLogs } from './frame/apacheLog.ts';
import { newClient, withClient } from './frame/client.ts';
import { mixedEnsemble } from './frame/ensemble.ts';
import { populateTree } from './frame/populateTree.ts';
import { until } from './frame/until.ts';
import type { Kind, ServerProcess } from './frame/serverProcess.ts';
import { expectTree, treeOf } from './frame/tree.ts';

const OTHER: Readonly<Record<Kind, Kind>> = { apache: 'tabkeeper', tabkeeper: 'apache' };
const COMMON = 'extendedTypesEnabled=true';
const GZIP = 'snapshot.compression.method=gz';
const SNAP_COUNT = 50;
const MANY_COUNT = 4 * SNAP_COUNT;

const ENDINGS = {
  'a clean stop': (server: ServerProcess) => server.stop(),
  'kill -9': (server: ServerProcess) => server.kill(),
} as const;

const CONTENTS = {
  'a log': { config: [], hasSnapshots: false },
  'snapshots and logs': { config: [`snapCount=${SNAP_COUNT}`], hasSnapshots: true },
  'gzip snapshots and logs': { config: [`snapCount=${SNAP_COUNT}`, GZIP], hasSnapshots: true },
  'snapshots without digests and logs': {
    config: [`snapCount=${SNAP_COUNT}`, 'digest.enabled=false'],
    hasSnapshots: true,
  },
} as const;

for (const writer of ['apache', 'tabkeeper'] as const) {
  for (const [ending, end] of Object.entries(ENDINGS)) {
    for (const [contents, { config, hasSnapshots }] of Object.entries(CONTENTS)) {
      // A clean stop writes nothing that depends on the snapshot format.
      if (config.length > 1 && ending === 'a clean stop') continue;
      test(
        `${contents} of ${writer} after ${ending} open in ${OTHER[writer]}, and back`,
        { retry: 0 },
        async () => {
          const ensemble = await mixedEnsemble({ 1: writer }, { config: [COMMON, ...config] });
          const server = ensemble.server(1);
          await isStandalone(server);
          // This session and its ephemeral nodes survive every switch. Its only server is listed four
          // times, because 3.8.0 never answers a client that connects during startup, and each entry
          // gets a quarter of the timeout.
          const owner = newClient(Array.from({ length: 4 }, () => server.clientAddress));
          await populateTree(owner, '/first');
          await writeMany(server, '/many');
          if (hasSnapshots)
            await until('there are snapshots', () => snapshotsOf(server).length > 1);

          const first = await treeOf(server);
          await end(server);
          server.start(OTHER[writer]);
          await isStandalone(server);
          await expectTree(server, first);

          await owner.connected();
          await populateTree(owner, '/second');
          await writeMany(server, '/more');
          const second = await treeOf(server);
          expect(second.size).toBeGreaterThan(first.size);
          await end(server);
          server.start(writer);
          await isStandalone(server);
          await expectTree(server, second);
          await owner.connected();
          await owner.create('/still-the-same-session');
          const isCompressed = config.some((line) => line === GZIP);
          expect(
            snapshotsOf(server).filter((name) => name.endsWith('.gz') !== isCompressed),
          ).toEqual([]);
          expectCleanLogs(ensemble.servers);
        },
      );
    }
  }
}

const isStandalone = (server: ServerProcess): Promise<true> =>
  until('it serves alone', async () => {
    if (!server.running) throw new Error(`server ${server.sid} has exited`);
    return (await server.mode()) === 'standalone';
  });

const snapshotsOf = (server: ServerProcess): readonly string[] =>
  readdirSync(join(server.dataDir, 'version-2')).filter(
    (name) => name.startsWith('snapshot.') && !name.endsWith('.tmp'),
  );

async function writeMany(server: ServerProcess, parent: string): Promise<void> {
  await withClient([server.clientAddress], async (client) => {
    await client.create(parent);
    for (let i = 0; i < MANY_COUNT; i++) await client.create(`${parent}/${i}`, `${i}`);
  });
}
