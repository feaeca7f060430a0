/** A `simulate()` program for each recipe, which checks what docs/recipes.md promises. */

import type { CachedTree } from '../../../src/client/recipes/recipes.ts';
import type { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { hasCode, nullOn } from '../../../src/core/wire/errorCodes.ts';
import { electionProgram } from './electionProgram.ts';
import { lockProgram } from './lockProgram.ts';
import { clientsThatStay, type RecipeProgram, textOf } from './support.ts';

/** `retry` hides every lost connection, and `waitForDeletion` returns when the znode is gone and not before. */
const retryProgram: RecipeProgram = async (context, { retry, waitForDeletion }) => {
  const { admin, assert, clients, random, ErrorCode } = context;
  await admin((zk) => zk.create('/barrier'));
  let isDeleting = false;
  await clients(2, async ({ zk, index, sleep }) => {
    if (index === 0) {
      await waitForDeletion(zk, '/barrier');
      return assert(isDeleting, 'waitForDeletion returned while the znode existed');
    }
    await sleep(random(0, 100));
    if (!isDeleting) await retry(() => zk.setData('/barrier', 'changed'));
    await sleep(random(0, 100));
    isDeleting = true;
    await retry(() => zk.delete('/barrier')).catch(nullOn(ErrorCode.NoNode));
  });
};

/** Each update appends its id, so the final data shows how often each one was applied. */
const updateProgram: RecipeProgram = async (context, { update, UnknownOutcomeError }) => {
  const { admin, assert, clients, random, ErrorCode } = context;
  await admin((zk) => zk.create('/log', ''));
  const allowedCounts = new Map<string, readonly number[]>();

  await clients(3, async ({ zk, name }) => {
    let isDisturbed = false;
    zk.on('state', () => (isDisturbed = true));
    for (const round of [1, 2]) {
      const id = `${name}${round}`;
      const signal = id === 'Carol2' ? AbortSignal.timeout(random(0, 10)) : undefined;
      if (id === 'Bob2') setTimeout(() => void zk.close(), random(0, 30));
      try {
        await update(zk, '/log', (data) => `${textOf(data)} ${id}`, { signal });
        allowedCounts.set(id, [1]);
      } catch (error) {
        const isUnknown = error instanceof UnknownOutcomeError;
        const isEnded = hasCode(isUnknown ? error.cause : error, ErrorCode.SessionExpired);
        const hasCause = isEnded || signal?.aborted === true || (isUnknown && isDisturbed);
        assert(hasCause, `update ${id} failed for no reason: ${String(error)}`);
        allowedCounts.set(id, isUnknown ? [0, 1] : [0]);
      }
    }
  });

  await context.stopFaults();
  const applied = textOf((await admin((zk) => zk.getData('/log'))).data).split(' ');
  for (const [id, allowed] of allowedCounts) {
    const count = applied.filter((each) => each === id).length;
    assert(
      allowed.includes(count),
      `${id} was applied ${count} times, not ${allowed.join(' or ')}`,
    );
  }
};

/** Members are listed while they run, even after an earlier process or an operator interfered, and not afterwards. */
const groupProgram: RecipeProgram = async (context, { joinGroup }) => {
  const { admin, assert, sleep } = context;
  const stopEarlier = new AbortController();
  const stop = new AbortController();
  const members = clientsThatStay(
    context,
    ['EarlierAlice', 'Alice', 'Bob'],
    async ({ connect, name, ...client }) => {
      const { signal } = name === 'EarlierAlice' ? stopEarlier : stop;
      if (name === 'Alice') await client.sleep(200);
      // The error must not reach simulate(), which would start the member again.
      await joinGroup(connect, '/app/members', name.replace('Earlier', ''), {
        data: name,
        signal,
      }).catch((error) => assert(false, `${name} dropped out: ${String(error)}`));
    },
  );

  await sleep(1000);
  stopEarlier.abort();
  await admin(async (zk) => {
    if ((await zk.exists('/app/members/Bob')) !== null) await zk.delete('/app/members/Bob');
  });
  await sleep(1000);
  await context.stopFaults();
  const listed = async (): Promise<string> =>
    [...(await admin((zk) => readTree(zk, '/app/members'))).values()].join(' ').trim();
  const before = await listed();
  assert(before === 'Alice Bob', `the members are "${before}"`);
  stop.abort();
  await members;
  assert((await listed()) === '', 'a member is listed after leaving');
};

/** The cache never goes back in time, reports only changes, and ends up equal to the tree. */
const cacheProgram: RecipeProgram = async (context, { watchTree }) => {
  const { admin, assert, clients, random, sleep, Op } = context;
  await admin(async (zk) => {
    for (const path of ['/app', '/app/a', '/app/a/x', '/app/b', '/app/c'])
      await zk.create(path, '0');
  });
  const stop = new AbortController();
  const reports: CachedTree[] = [];

  function onChange(tree: CachedTree): void {
    const previous = reports.at(-1);
    const changes = [...tree].filter(([path, { stat }]) => {
      const before = previous?.get(path)?.stat.mzxid ?? 0n;
      assert(stat.mzxid >= before, `${path} went back in time`);
      return stat.mzxid > before;
    });
    assert(changes.length > 0 || tree.size !== previous?.size, 'nothing has changed');
    reports.push(tree);
  }
  const watching = clients(1, ({ connect }) =>
    watchTree(connect, '/app', onChange, { signal: stop.signal }).catch((error) =>
      assert(false, `the cache gave up: ${String(error)}`),
    ),
  );

  const writes = [
    [Op.setData('/app', '1')],
    [Op.setData('/app', '2')],
    [Op.delete('/app/a/x'), Op.delete('/app/a')],
    [Op.create('/app/d', '3'), Op.create('/app/d/y', '4')],
    [Op.delete('/app/b'), Op.create('/app/b', '5')],
  ];
  for (const ops of writes) {
    await sleep(random(0, 1) * random(0, 600));
    await admin((zk) => zk.multi(ops));
  }
  await context.stopFaults();

  const actual = [...(await admin((zk) => readTree(zk, '/app')))].join(' ');
  const cached = [...(reports.at(-1) ?? [])].map(([path, { data }]) => [path, textOf(data)]);
  const seen = cached.toSorted().join(' ');
  assert(seen === actual, `the cache has ${seen}, but the tree has ${actual}`);
  stop.abort();
  await watching;
};

/** The data of each znode at and below `path`, in the order of their paths. */
async function readTree(zk: ZooKeeper, path: string): Promise<ReadonlyMap<string, string>> {
  if ((await zk.exists(path)) === null) return new Map();
  const tree = new Map([[path, textOf((await zk.getData(path)).data)]]);
  for (const name of (await zk.getChildren(path)).children.toSorted()) {
    for (const [child, data] of await readTree(zk, `${path}/${name}`)) tree.set(child, data);
  }
  return tree;
}

export const RECIPE_PROGRAMS = {
  retry: retryProgram,
  lock: lockProgram,
  election: electionProgram,
  update: updateProgram,
  group: groupProgram,
  cache: cacheProgram,
} as const;
