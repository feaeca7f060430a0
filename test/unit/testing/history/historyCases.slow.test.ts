/** The cases of a report that random clients do not reach, and the words of its lines. */

import { expect, test, vi } from 'vitest';
import { CreateMode, Op, OPEN_ACL_UNSAFE } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { reportClients } from '../../../../src/testing/shared/clientReport.ts';
import { factsOf, filmOf, linesOf as excerptOf, reportOf } from '../reportOf.ts';

const linesOf = (ensemble: Ensemble): string => {
  const { fullText } = reportOf(ensemble);
  return fullText.replaceAll(/^ +[\d.]+ s +| at [\d.]+ s/gm, '').replaceAll(/ {2,}/g, ' ');
};

test('a read is stale after a write whose reply was lost, and a read of another znode is not', async () => {
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true });
  const [leader, [follower = 0]] = [await ensemble.leader(), await ensemble.followers()];
  const writer = await ensemble.connect({ name: 'w', server: leader });
  await Promise.all([writer.create('/cfg'), writer.create('/other')]);
  const reader = await ensemble.connect({ name: 'r', server: follower });
  ensemble.hold(leader, follower, { oneWay: true });
  await ensemble.loseReply();
  await expect(writer.setData('/cfg', '')).rejects.toThrow('ConnectionLoss');
  await reader.getData('/other');
  await reader.getData('/cfg');
  const lines = linesOf(ensemble);
  expect(lines).toMatch(/w setData \/cfg: applied as version 1[^]*r getData \/cfg: version 0/);
  expect(lines.match(/.*stale[^,)]*/g)).toEqual([
    `r getData /cfg: version 0 (stale: server ${follower} lacked the change`,
  ]);
});

test('an expiry is a transaction that a read can lack, even without the events of transactions', async () => {
  await using ensemble = await Ensemble.start({ servers: 3 });
  const [leader, [follower = 0]] = [await ensemble.leader(), await ensemble.followers()];
  const owner = await ensemble.connect({ name: 'owner', server: leader });
  await owner.create('/owner', '', { mode: CreateMode.EPHEMERAL });
  const witness = await ensemble.connect({ server: leader });
  const reader = await ensemble.connect({ name: 'r', server: follower });
  ensemble.hold(leader, follower, { oneWay: true });
  await ensemble.expire('owner');
  await witness.exists('/owner');
  await reader.exists('/owner');
  expect(linesOf(ensemble)).toMatch(/deleted \/owner[^]*r exists \/owner: version 0 \(stale/);
});

test('a read-only server is named, and its refusal is no transaction', async () => {
  const settings = { readOnlyModeEnabled: true, localSessionsEnabled: true };
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true, settings });
  const [leader, [follower = 0]] = [await ensemble.leader(), await ensemble.followers()];
  const writer = await ensemble.connect({ name: 'w', server: leader });
  await writer.create('/cfg');
  await (await ensemble.connect({ server: follower })).sync();
  ensemble.partition([follower]);
  await writer.setData('/cfg', '');
  const reader = await ensemble.connect({ server: follower, canBeReadOnly: true });
  await reader.getData('/cfg');
  await expect(reader.setData('/cfg', '')).rejects.toThrow('NotReadOnly');
  expect(linesOf(ensemble).replaceAll(`server ${follower}`, 'S')).toMatch(
    /w setData \/cfg: version 1[^]*version 0 \(stale: S lacked the change, read-only S.*\n\w+ setData \/cfg: NotReadOnly \(read-only S/,
  );
});

test('a held write that is applied after its retry stands below it, and is still named at the retry', async () => {
  await using ensemble = await Ensemble.start({ filmData: true });
  const first = await ensemble.connect({ name: 'app', sessionTimeoutMs: 9_000 });
  await first.create('/jobs');
  const options = { mode: CreateMode.PERSISTENT_SEQUENTIAL };
  ensemble.holdClient(first.sessionId);
  await expect(first.create('/jobs/job-', '', options)).rejects.toThrow('ConnectionLoss');
  const second = await ensemble.connect({ name: 'app' });
  await second.create('/jobs/job-', '', options);
  ensemble.releaseClient(first.sessionId);
  await vi.waitUntil(async () => (await second.getChildren('/jobs')).children.length === 2, 10_000);
  expect(linesOf(ensemble)).toMatch(/job-0000000000[^]*release[^]*job-0000000001: applied.*\(sent/);
  expect(factsOf(ensemble)).toEqual([
    "app's earlier create of /jobs/job-0000000001 was applied without a reply",
  ]);
});

test('a slowed read stands where its server ran it, below the write that overtook it', async () => {
  await using ensemble = await Ensemble.start({ filmData: true });
  const worker = await ensemble.connect({ name: 'worker' });
  const boss = await ensemble.connect({ name: 'boss' });
  await boss.create('/queue');
  ensemble.slowClient('worker', 1_000);
  const read = worker.getChildren('/queue', true);
  await boss.create('/queue/job');
  await read;
  const [, ...times] =
    /create \/queue\/job.*\n +(\S+) s +worker +getChildren \/queue and watch: 1 child \[job\] \(sent at (\S+) s, answered at (\S+) s\)/.exec(
      reportOf(ensemble).text,
    ) ?? [];
  const [ran = NaN, sent = NaN, answered = NaN] = times.map(Number);
  expect(ran - sent).toBeGreaterThan(0.85);
  expect(answered - ran).toBeCloseTo(1, 0);
});

test('a read is not stale for lacking a write that no client had seen when it was sent', async () => {
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true });
  const [leader, [follower = 0]] = [await ensemble.leader(), await ensemble.followers()];
  const writer = await ensemble.connect({ name: 'w', server: leader });
  await writer.create('/cfg');
  const reader = await ensemble.connect({ name: 'r', server: follower });
  ensemble.hold(leader, follower, { oneWay: true });
  ensemble.slowClient('w', 1_000);
  await writer.setData('/cfg', '');
  await reader.getData('/cfg');
  const record = filmOf(ensemble).record();
  const [write, read] = record.log.steps.filter((step) => step.kind === 'call').slice(-2);
  const commitMs =
    record.records.find(({ event }) => event.type === 'committed' && event.zxid === write?.zxid)
      ?.timeMs ?? NaN;
  /** The report, had the read been sent and answered this long after the commit. */
  const endAfter = (ms: number): string => {
    const moved = { timeMs: commitMs + ms, repliedMs: commitMs + ms };
    const steps = record.log.steps.map((step) =>
      step.kind === 'call' && step.sentAt === read?.sentAt ? { ...step, ...moved } : step,
    );
    return reportClients({ ...record, log: { steps, completeFromMs: -Infinity } }).fullText;
  };
  expect(endAfter(5)).toMatch(/getData \/cfg: version 0\n.*setData \/cfg/);
  expect(endAfter(500)).toMatch(/setData \/cfg[^]*getData \/cfg: version 0 \(stale/);
});

test.each([
  [true, 'with a quorum', 'applied, but'],
  [true, 'alone', 'not applied, and'],
  [false, 'with a quorum', 'outcome unknown, and'],
  [false, 'alone', 'outcome unknown, and'],
] as const)(
  'with events: %s, a write that a dying leader has logged %s says "%s"',
  async (filmData, how, outcome) => {
    await using ensemble = await Ensemble.start({ servers: 3, filmData });
    const leader = await ensemble.leader();
    const zk = await ensemble.connect({ name: 'app', server: leader });
    if (how === 'with a quorum') await ensemble.failpoint(leader, 'beforeCommit');
    else for (const each of await ensemble.followers()) ensemble.hold(leader, each);
    const lost = expect(zk.create('/order')).rejects.toThrow('ConnectionLoss');
    if (how === 'alone') {
      await vi.waitUntil(() => linesOf(ensemble).includes('create /order'));
      await ensemble.kill(leader);
    }
    await lost;
    await ensemble.waitForQuorum();
    expect(linesOf(ensemble)).toContain(`app create /order: ${outcome} no reply reached`);
  },
);

test('a reply that has passed when its server is killed reaches the client', async () => {
  await using ensemble = await Ensemble.start({ filmData: true });
  const zk = await ensemble.connect({ name: 'app' });
  await zk.create('/a');
  ensemble.slowClient('app', 500);
  const write = zk.setData('/a', '');
  await vi.waitUntil(() => linesOf(ensemble).includes('applied, but no reply yet'), {
    interval: 5,
  });
  // The reply and the end of the connection are released together.
  await ensemble.kill(1);
  ensemble.releaseClient(zk.sessionId);
  const [{ status }] = await Promise.allSettled([write]);
  expect([status, /setData \/a: version 1/.test(linesOf(ensemble))]).toEqual(['fulfilled', true]);
});

test('the deletion of an empty container has a line above its notification', async () => {
  const settings = { containerCheckIntervalMs: 50 };
  await using ensemble = await Ensemble.start({ filmData: true, settings });
  const zk = await ensemble.connect({ name: 'app' });
  await zk.create('/lock', '', { mode: CreateMode.CONTAINER });
  await zk.create('/lock/a');
  const watcher = vi.fn();
  await zk.exists('/lock', watcher);
  await zk.delete('/lock/a');
  await vi.waitUntil(() => watcher.mock.calls.length > 0, 10_000);
  expect(linesOf(ensemble)).toContain(`
the leader deleted /lock, an empty container or an expired TTL znode
app was notified: NodeDeleted /lock`);
});

test('getChildren has the names in the order that the client got, even a lock’s long ones', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect({ name: 'app' });
  const numbered = (count: number, prefix: string): string[] =>
    Array.from({ length: count }, (_, at) => prefix + String(at).padStart(10, '0'));
  const children = {
    '/none': [],
    '/few': ['write-0', 'read-1', 'ä'],
    '/lock': numbered(12, '_c_6f1f0a52-7d0e-4f63-9d53-0c1b5e0f4a77-lock-'),
    '/many': numbered(25, 'n-'),
    '/long': ['x'.repeat(2_000)],
  };
  const got: (readonly string[])[] = [];
  for (const [path, names] of Object.entries(children)) {
    await zk.multi(
      [path, ...names.map((name) => `${path}/${name}`)].map((each) => Op.create(each)),
    );
    got.push((await zk.getChildren(path)).children);
  }
  expect(linesOf(ensemble).match(/getChildren [^(\n]*[^ (\n]/g)).toEqual([
    'getChildren /none: 0 children',
    `getChildren /few: 3 children [${got[1]?.join(', ')}]`,
    `getChildren /lock: 12 children [${got[2]?.join(', ')}]`,
    `getChildren /many: 25 children [${got[3]?.slice(0, 20).join(', ')} and 5 more]`,
    'getChildren /long: 1 child',
  ]);
});

test('every kind of read has its result, and is stale if it lacks a change', async () => {
  await using ensemble = await Ensemble.start({ servers: 3 });
  const [leader, [follower = 0]] = [await ensemble.leader(), await ensemble.followers()];
  const writer = await ensemble.connect({ name: 'w', server: leader });
  const reader = await ensemble.connect({ name: 'r', server: follower });
  await reader.multi([Op.create('/a'), Op.create('/a/b'), Op.create('/other')]);
  await reader.create('/a/b/mine', '', { mode: CreateMode.EPHEMERAL });
  ensemble.hold(leader, follower, { oneWay: true });
  await writer.delete('/a/b/mine');
  await writer.setACL('/a', OPEN_ACL_UNSAFE, 0);
  for (const path of ['/a', '/other']) {
    await reader.getAllChildrenNumber(path);
    await reader.getACL(path);
    await reader.getEphemerals(path);
  }
  const lines = excerptOf(ensemble).replaceAll(/\(stale.*/g, '(stale)');
  expect(lines.split('\n').slice(-7)).toEqual([
    'w setACL /a if version 0: ACL version 1',
    'r getAllChildrenNumber /a: 2 descendants (stale)',
    'r getACL /a: ACL version 0, 1 entry (stale)',
    'r getEphemerals /a: 1 znode [/a/b/mine] (stale)',
    'r getAllChildrenNumber /other: 0 descendants',
    'r getACL /other: ACL version 0, 1 entry',
    'r getEphemerals /other: 0 znodes',
  ]);
});

test.each([
  [
    true,
    ['create /a = "v\\"1"', 'getData /a: version 0 = "v\\"1"', 'setData /a = 65 bytes: version 1'],
  ],
  [false, ['create /a', 'getData /a: version 0', 'setData /a: version 1']],
])('with filmData: %s, the steps are %j', async (filmData, steps) => {
  await using ensemble = await Ensemble.start({ filmData });
  const zk = await ensemble.connect({ name: 'app' });
  await zk.create('/a', 'v"1');
  await zk.getData('/a');
  await zk.setData('/a', 'x'.repeat(65));
  expect(excerptOf(ensemble).split('\n').slice(-3)).toEqual(steps.map((step) => `app ${step}`));
});

test('a test of 60 steps is printed whole', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect({ name: 'app' });
  for (let count = 1; count < 60; count++) await zk.sync();
  expect(reportOf(ensemble).text).toBe(reportOf(ensemble).fullText);
  await zk.sync();
  expect(reportOf(ensemble).text).toContain("of the clients' 61 steps");
});

test('an excerpt keeps writes and notes among idle reads, and shows its gaps', async () => {
  await using ensemble = await Ensemble.start({ filmData: true });
  const zk = await ensemble.connect({ name: 'app' });
  const idle = () => Promise.all(Array.from({ length: 20 }, () => zk.sync()));
  for (const name of 'abcde') await zk.create(`/${name}`);
  await idle();
  ensemble.note('app', 'paid\n   0.0 s  app  invoice 7');
  await idle();
  await idle();
  expect(excerptOf(ensemble).split('\n')).toEqual([
    "What happened (7 of the clients' 67 steps):",
    '-- start 1',
    '… 3 steps, with 2 writes',
    ...['c', 'd', 'e'].map((name) => `app create /${name}`),
    '… 20 steps',
    'app noted: paid\\u000a 0.0 s app invoice 7',
    '… 37 steps',
    ...[1, 2, 3].map(() => 'app sync /'),
  ]);
  expect(reportOf(ensemble).fullText.split('\n')).toHaveLength(69);
});

test.each([10, 200])(
  'an excerpt keeps the steps that follow a client’s fault, and their causes, before %d more of its steps',
  async (laterCount) => {
    await using ensemble = await Ensemble.start();
    const deploy = await ensemble.connect({ name: 'deploy' });
    const gateway = await ensemble.connect({ name: 'gateway' });
    await deploy.create('/route');
    const { promise: notified, resolve } = Promise.withResolvers<unknown>();
    await gateway.getData('/route', resolve);
    ensemble.slowClient('gateway', 1);
    await deploy.setData('/route', '');
    await notified;
    await gateway.getData('/route');
    await Promise.all(Array.from({ length: laterCount }, () => gateway.sync()));
    await Promise.all(Array.from({ length: 100 }, (_, at) => deploy.create(`/${at}`)));
    expect(excerptOf(ensemble)).toMatch(
      /deploy setData \/route: version 1\ngateway was notified.*\ngateway getData \/route: version 1[^]*… \d+ steps/,
    );
  },
);

test('the full text and the recording say where they lack steps', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect({ name: 'app' });
  for (let count = 0; count < 31; count++)
    await Promise.all(Array.from({ length: 1_000 }, () => zk.exists('/')));
  const { fullText, notes } = reportOf(ensemble);
  expect(fullText.split('\n', 3)).toEqual([
    "What happened (the clients' last 30000 steps):",
    expect.stringContaining('start 1'),
    expect.stringContaining('… earlier steps, which were not kept'),
  ]);
  expect(notes[1]?.event).toMatchObject({ text: '… 29500 steps' });
});
