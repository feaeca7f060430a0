/** Random clients under random faults, for an ensemble of three in Node or in tabs. A seed fixes the plan, but not the timing. */

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import * as fc from 'fast-check';
import {
  AddWatchMode,
  CreateMode,
  Op,
  OPEN_ACL_UNSAFE,
  type ZooKeeper,
} from '../../../../src/platform/node/client.ts';

/** What `Ensemble` and `TabEnsemble` have in common. */
interface Subject<Server> {
  connect(options: { name: string; server?: number; sessionTimeoutMs: number }): Promise<ZooKeeper>;
  leader(): Promise<Server>;
  followers(): Promise<readonly Server[]>;
  waitForQuorum(): Promise<void>;
  kill(server: Server): unknown;
  restart(server: Server): unknown;
  slow(from: Server, to: Server, ms: number, options: { oneWay: true }): unknown;
  fault(line: string): Promise<void>;
  loseReply(): Promise<{ disarm(): Promise<void> }>;
  loseRequest(): Promise<{ disarm(): Promise<void> }>;
  note(client: string, text: string): void;
}

const NAMES = ['a', 'b', 'c', 'd'] as const;
/** Each session also has an ephemeral znode in `/m`, so that an expiry changes the tree. Sequential znodes go into `/q`. */
const PATHS = ['/t', '/t/x', '/t/y', '/m', '/q'];

const writes = fc.record({
  verb: fc.constantFrom('setData', 'create', 'delete', 'sequential'),
  path: fc.constantFrom(...PATHS),
  value: fc.constantFrom('', 'red', 'green', 'blue'),
  /** With a watch, a version or an ephemeral znode. */
  flag: fc.boolean(),
});
const reads = fc.record({
  verb: fc.constantFrom('getData', 'exists', 'getChildren'),
  path: fc.constantFrom(...PATHS),
  flag: fc.boolean(),
});
const rareCalls = fc.record({
  rare: fc.constantFrom('getACL', 'setACL', 'getAllChildrenNumber', 'getEphemerals'),
  path: fc.constantFrom(...PATHS),
});
const calls = fc.oneof(
  { weight: 2, arbitrary: rareCalls },
  { weight: 4, arbitrary: writes },
  { weight: 5, arbitrary: reads },
  { weight: 1, arbitrary: fc.array(writes, { minLength: 2, maxLength: 4 }) },
);
/** The calls of a burst are pipelined. */
const bursts = fc.record({
  pauseMs: fc.nat(80),
  burst: fc.array(calls, { minLength: 1, maxLength: 3 }),
});
const scripts = fc.record({
  bursts: fc.array(bursts, { minLength: 20, maxLength: 20 }),
  /** A persistent watch, which the client adds with this burst. */
  watch: fc.record({
    at: fc.nat(30),
    path: fc.constantFrom('/t', '/m', '/q'),
    mode: fc.constantFrom(AddWatchMode.PERSISTENT, AddWatchMode.PERSISTENT_RECURSIVE),
  }),
});
const faults = fc.record({
  pauseMs: fc.nat(150),
  fault: fc.constantFrom(
    ...(['slowClient', 'holdClient', 'loseReply', 'loseRequest'] as const),
    ...(['slowFollower', 'killLeader', 'expire', 'cut'] as const),
  ),
  index: fc.nat(NAMES.length - 1),
  ms: fc.integer({ min: 30, max: 300 }),
});
const plans = fc.record({
  scripts: fc.array(scripts, { minLength: NAMES.length, maxLength: NAMES.length }),
  schedule: fc.array(faults, { minLength: 5, maxLength: 5 }),
});
type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never;

function readWrite({ verb, path, flag }: ValueOf<typeof writes>) {
  const isLeaf = path.startsWith('/t/');
  const mode = flag && isLeaf ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
  const version = flag && isLeaf ? 0 : -1;
  if (verb !== 'sequential') return { verb, path, mode, version };
  return {
    verb: 'create',
    path: '/q/n-',
    mode: CreateMode.PERSISTENT_SEQUENTIAL,
    version,
  } as const;
}

function toOp(write: ValueOf<typeof writes>) {
  const { verb, path, mode, version } = readWrite(write);
  if (verb === 'create') return Op.create(path, write.value, { mode });
  if (verb === 'setData') return Op.setData(path, write.value, version);
  return write.flag ? Op.check(path, version) : Op.delete(path);
}

async function call(zk: ZooKeeper, each: ValueOf<typeof calls>, lists: string[]): Promise<unknown> {
  if (Array.isArray(each)) return zk.multi(each.map(toOp));
  if ('rare' in each) {
    if (each.rare === 'setACL') return zk.setACL(each.path, OPEN_ACL_UNSAFE);
    if (each.rare !== 'getEphemerals') return zk[each.rare](each.path);
    return lists.push((await zk.getEphemerals(each.path)).join(', '));
  }
  if (!('value' in each)) {
    if (each.verb !== 'getChildren') return zk[each.verb](each.path, each.flag);
    return lists.push((await zk.getChildren(each.path, each.flag)).children.join(', '));
  }
  const { verb, path, mode, version } = readWrite(each);
  if (verb === 'create') return zk.create(path, each.value, { mode });
  return verb === 'setData' ? zk.setData(path, each.value, version) : zk.delete(path);
}

/** Resolves once the faults are healed, and every notification has arrived. Returns the clients, and each list of names that they got. */
export async function runRandomClients<Server>(
  ensemble: Subject<Server>,
  seed: number,
): Promise<{ clients: readonly ZooKeeper[]; lists: readonly string[] }> {
  const lists: string[] = [];
  const [plan] = await fc.sample(fc.noBias(plans), { seed, numRuns: 1 });
  assert.ok(plan !== undefined);
  // Three clients keep to one server each, and the fourth can move.
  const open = async (index: number): Promise<ZooKeeper> => {
    const name = NAMES[index] ?? '';
    const server = index < 3 && { server: index + 1 };
    const zk = await ensemble.connect({ name, sessionTimeoutMs: 40_000, ...server });
    const mode = CreateMode.EPHEMERAL;
    await Promise.allSettled([zk.create('/m'), zk.create(`/m/${name}`, '', { mode })]);
    return zk;
  };
  const clients = await Promise.all(NAMES.map((_, index) => open(index)));
  await Promise.all(['/t', '/q'].map(async (path) => clients[0]?.create(path)));
  const clientAt = (index: number): ZooKeeper => clients[index] ?? assert.fail();

  async function run({ bursts, watch }: ValueOf<typeof scripts>, index: number): Promise<void> {
    for (const [at, { pauseMs, burst }] of bursts.entries()) {
      await pause(pauseMs);
      if (clientAt(index).state === 'expired') clients[index] = await open(index);
      const zk = clientAt(index);
      const added = at === watch.at ? [zk.addWatch(watch.path, watch.mode)] : [];
      // Refusals and lost connections are part of the history.
      await Promise.allSettled([...added, ...burst.map((each) => call(zk, each, lists))]);
      if (at % 7 === 0) ensemble.note(NAMES[index] ?? '', `burst ${at}`);
    }
  }

  const expired = new Set<bigint>();
  const losses: { disarm(): Promise<void> }[] = [];
  async function strike({ fault, index, ms }: ValueOf<typeof faults>): Promise<void> {
    const { sessionId } = clientAt(index);
    const session = `0x${sessionId.toString(16)}`;
    if (fault === 'loseReply' || fault === 'loseRequest') losses.push(await ensemble[fault]());
    else if (fault === 'slowFollower') {
      const [leader, followers] = [await ensemble.leader(), await ensemble.followers()];
      const follower = followers[ms % followers.length] ?? assert.fail();
      await ensemble.slow(leader, follower, ms, { oneWay: true });
    } else if (fault === 'killLeader') {
      const leader = await ensemble.leader();
      await ensemble.kill(leader);
      await pause(ms);
      await ensemble.restart(leader);
      await ensemble.waitForQuorum();
    } else if (expired.has(sessionId)) return;
    else if (fault === 'slowClient') await ensemble.fault(`slow ${session} ${Math.ceil(ms / 3)}`);
    else if (fault === 'expire') {
      expired.add(sessionId);
      await ensemble.fault(`expire ${session}`);
    } else {
      await ensemble.fault(`${fault === 'cut' ? 'cut' : 'hold'} ${session}`);
      await pause(ms);
      await ensemble.fault(fault === 'cut' ? 'heal' : `release ${session}`);
    }
  }
  async function disturb(schedule: readonly ValueOf<typeof faults>[]): Promise<void> {
    for (const each of schedule) {
      await pause(each.pauseMs);
      await strike(each);
    }
  }

  await Promise.all([...plan.scripts.map(run), disturb(plan.schedule)]);
  await Promise.all(losses.map((loss) => loss.disarm()));
  await ensemble.fault('heal');
  await ensemble.waitForQuorum();
  // The notifications that are under way arrive before these replies, unless the connection breaks.
  await Promise.allSettled(clients.map((zk) => zk.sync()));
  return { clients, lists };
}
