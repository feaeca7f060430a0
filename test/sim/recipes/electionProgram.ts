/** The promises of `runForLeader` and `getLeader`: one leader, a successor for it, and no candidate drops out. */

import type { Leadership } from '../../../src/client/recipes/recipes.ts';
import { type Holder, leaseChecker, type RecipeProgram } from './support.ts';

const PATH = '/election';

export const electionProgram: RecipeProgram = async (context, { runForLeader, getLeader }) => {
  const { admin, assert, clients, sleep } = context;
  const names = ['Alice', 'Bob', 'Carol'];
  const stops = new Map(names.map((name) => [name, new AbortController()]));
  const resigning = new Set<string>();
  const finished = new Set<string>();
  const leaders = new Set<Holder>();
  const hold = leaseChecker(context);
  await admin((zk) => zk.create('/work'));

  void clients(names, async ({ connect, name, index, sleep: wait }) => {
    async function lead(leadership: Leadership): Promise<void> {
      const leader = { ...leadership, name };
      await hold(leader, async () => {
        leaders.add(leader);
        try {
          await leader.zk.setData('/work', name);
          while (!leader.signal.aborted && !resigning.has(name)) await wait(250);
          // One candidate ends its terms by returning, and the others by throwing.
          if (index > 0) leader.signal.throwIfAborted();
        } finally {
          leaders.delete(leader);
        }
      });
    }
    const signal = stops.get(name)?.signal;
    // The error must not reach simulate(), which would start the candidate again.
    await runForLeader(connect, PATH, lead, { id: name, signal }).catch((error) =>
      assert(false, `${name} dropped out: ${String(error)}`),
    );
    assert(signal?.aborted === true || resigning.has(name), `${name} left without being asked`);
    finished.add(name);
  });

  async function checkLeader(candidateCount: number): Promise<string> {
    const [leader, ...others] = leaders;
    assert(leader !== undefined && others.length === 0, `there are ${leaders.size} leaders`);
    assert(
      finished.size === names.length - candidateCount,
      `${finished.size} candidates have left`,
    );
    await admin(async (zk) => {
      assert((await getLeader(zk, PATH)) === leader?.name, 'getLeader names another candidate');
      const { children } = await zk.getChildren(PATH);
      assert(children.length === candidateCount, `${children.length} candidates have a znode`);
    });
    return leader?.name ?? '';
  }

  await sleep(1000);
  const [first] = leaders;
  stops.get(first?.name ?? 'Alice')?.abort();
  await sleep(1000);
  await context.stopFaults();
  resigning.add(await checkLeader(2));
  await sleep(1000);
  await checkLeader(1);
};
