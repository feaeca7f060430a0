/** Growing a standalone server into an ensemble, in the wrong order and in the right one. Its ids are above 255. */

import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withClient } from './frame/client.ts';
import { mixedEnsemble } from './frame/ensemble.ts';
import { until } from './frame/until.ts';
import { HOST, type Kind, type ServerProcess } from './frame/serverProcess.ts';

async function runAlone(server: ServerProcess, kind: Kind, dataDir: string): Promise<void> {
  const lines = [`dataDir=${dataDir}`, `clientPort=${server.seat.clientPort}`];
  const common = ['tickTime=500', `clientPortAddress=${HOST}`, 'admin.enableServer=false'];
  writeFileSync(join(server.seat.folder, 'zoo.cfg'), [...lines, ...common].join('\n'));
  server.resume(kind);
  await until('it serves alone', async () => (await server.mode()) === 'standalone');
}

const hasZnode = ({ clientAddress }: ServerProcess): Promise<boolean> =>
  withClient([clientAddress], async (client) => (await client.exists('/precious')) !== null);

async function standaloneWithData() {
  const kinds = { 1001: 'tabkeeper', 1002: 'tabkeeper', 1003: 'tabkeeper' } as const;
  const ensemble = await mixedEnsemble(kinds, { startOrder: [] });
  const old = ensemble.server(1001);
  await runAlone(old, 'tabkeeper', old.dataDir);
  await withClient([old.clientAddress], (client) => client.create('/precious'));
  await old.stop();
  return { ensemble, old };
}

test('the old server and one new server first keep the data', { retry: 0 }, async () => {
  const { ensemble } = await standaloneWithData();
  for (const sid of [1001, 1002]) ensemble.server(sid).start();
  expect((await ensemble.waitForServing()).sid).toBe(1001);
  ensemble.server(1003).start();
  await ensemble.waitForServing();
  expect(await hasZnode(ensemble.server(1003))).toBe(true);
});

test('two new servers first lose the data, whose files Apache opens', { retry: 0 }, async () => {
  const { ensemble, old } = await standaloneWithData();
  for (const sid of [1002, 1003]) ensemble.server(sid).start();
  await ensemble.waitForServing();
  old.start();
  await ensemble.waitForServing();
  expect(await hasZnode(old)).toBe(false);
  const kept = join(old.dataDir, 'replaced-1');
  expect(old.log()).toContain(`The old files are in ${kept}`);
  await ensemble.stopAll();

  await runAlone(old, 'apache', old.dataDir);
  expect(await hasZnode(old)).toBe(false);
  await old.stop();
  renameSync(join(old.dataDir, 'version-2'), join(old.dataDir, 'version-2.empty'));
  renameSync(join(kept, 'version-2'), join(old.dataDir, 'version-2'));
  await runAlone(old, 'apache', old.dataDir);
  expect(await hasZnode(old)).toBe(true);
});

test.each([
  ['TRUNC', 1],
  ['SNAP', 2],
])(
  'after an empty majority’s %s, Apache opens both histories, and the manual’s recovery works',
  { retry: 0 },
  async (sync, electionCount) => {
    const kinds = { 1: 'tabkeeper', 2: 'tabkeeper', 3: 'tabkeeper' } as const;
    const ensemble = await mixedEnsemble(kinds, { startOrder: [] });
    const [old, second, third] = [ensemble.server(1), ensemble.server(2), ensemble.server(3)];
    const start = async (...servers: readonly ServerProcess[]): Promise<void> => {
      for (const server of servers) server.start();
      await ensemble.waitForServing();
    };
    const wipe = ({ dataDir }: ServerProcess): void =>
      rmSync(join(dataDir, 'version-2'), { recursive: true, force: true });
    await start(old, second);
    await withClient([old.clientAddress], (client) => client.create('/precious'));
    await ensemble.stopAll();
    wipe(second);
    for (let count = 0; count < electionCount; count++) {
      await ensemble.stopAll();
      await start(second, third);
    }
    await start(old);
    const kept = join(old.dataDir, 'superseded-1');
    expect(old.log()).toMatch(new RegExp(`${sync} takes this server .* are in .*superseded-1 `));
    await ensemble.stopAll();

    const copy = `${kept}.copy`;
    cpSync(kept, copy, { recursive: true });
    for (const [dataDir, isThere] of [
      [old.dataDir, false],
      [copy, true],
    ] as const) {
      await runAlone(old, 'apache', dataDir);
      expect(await hasZnode(old)).toBe(isThere);
      await old.stop();
    }

    for (const server of [old, second, third]) wipe(server);
    cpSync(join(kept, 'version-2'), join(old.dataDir, 'version-2'), { recursive: true });
    old.start('tabkeeper');
    await start(second);
    await start(third);
    expect(await hasZnode(third)).toBe(true);
  },
);
