/** The recipes with a session of their own, when the ensemble comes back with older data. In virtual time. */

import { expect, test } from 'vitest';
import { joinGroup, runForLeader, watchTree } from '../../../../src/client/recipes/recipes.ts';
import type { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { resolveOptions } from '../../../../src/extras/simulate/options.ts';
import type { Program } from '../../../../src/extras/simulate/program.ts';
import { Run } from '../../../../src/extras/simulate/run.ts';
import { nodeHost } from '../../../../src/extras/simulate/node/simulateHost.ts';
import { whenAborted } from './scenarios.ts';

const servers = [1, 2, 3];

test.each([
  ['empty', false, 0],
  ['from a backup of an earlier epoch', true, 2],
  ['from a backup that holds their sessions and an earlier term', true, 0],
])('the recipes recover when the ensemble comes back %s', async (_, hasBackup, restartCount) => {
  const program: Program = async ({ admin, clients, sleep }) => {
    const { world } = run;
    let isLeading = false;
    let members: string[] = [];
    void clients(1, ({ connect }) =>
      Promise.all([
        runForLeader(connect, '/election', async ({ signal }) => {
          isLeading = true;
          await whenAborted(signal);
          isLeading = false;
        }),
        joinGroup(connect, '/group', 'one'),
        watchTree(connect, '/group', (tree) => void (members = [...tree.keys()])),
      ]),
    );
    await sleep(1_000);
    const backup = world.durableDisks();
    for (let count = 0; count < restartCount; count++) {
      world.inject({ verb: 'crash', servers });
      world.inject({ verb: 'start', servers });
      await sleep(5_000);
    }
    await admin(async (zk) => {
      for (let count = 0; count < 30; count++) await zk.create(`/group/later-${count}`);
      const { children } = await zk.getChildren('/election');
      await zk.delete(`/election/${children[0]}`);
      await zk.delete('/group/one');
    });
    await sleep(1_000);
    expect(members).toHaveLength(32);

    world.inject({ verb: 'crash', servers });
    world.inject({ verb: 'wipe', servers });
    if (hasBackup) world.putDisks(backup);
    world.inject({ verb: 'start', servers });
    await sleep(16_000);
    expect(isLeading, 'there is a leader').toBe(true);
    expect(members.sort()).toEqual(['/group', '/group/one']);
  };
  const run = new Run(resolveOptions(program, {}), { seed: 1, faults: [] }, false);
  await run.execute(program, nodeHost);
  expect(run.verdict?.message).toBeUndefined();
});

test('a session that a recipe has given up is reported as expired, not as closed', async () => {
  const program: Program = async ({ clients, sleep }) => {
    let session: ZooKeeper | undefined;
    void clients(1, ({ connect }) =>
      joinGroup(async () => (session = await connect()), '/group', 'one'),
    );
    await sleep(1_000);
    run.world.inject({ verb: 'crash', servers });
    await sleep(16_000);
    expect(session?.state).toBe('closed');
    await expect(session?.exists('/')).rejects.toThrow('the session has expired');
  };
  const run = new Run(resolveOptions(program, {}), { seed: 1, faults: [] }, false);
  await run.execute(program, nodeHost);
  expect(run.verdict?.message).toBeUndefined();
});
