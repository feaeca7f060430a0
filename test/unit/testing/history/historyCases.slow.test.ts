/** The cases of a report that random clients do not reach, and the words of its lines. */

import { expect, test, vi } from 'vitest';
import { CreateMode, Op } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { reportClients } from '../../../../src/testing/shared/clientReport.ts';
import { filmOf, linesOf as excerptOf, marksOf, reportOf } from '../reportOf.ts';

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

test('a held write that is applied after its retry stands below it, and is still marked', async () => {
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
  expect(marksOf(ensemble)).toEqual([expect.stringMatching(/blind retry.*was applied too$/)]);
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

test('getChildren has the names of few children, and otherwise their number', async () => {
  await using ensemble = await Ensemble.start();
  const zk = await ensemble.connect({ name: 'app' });
  const children = {
    '/none': [],
    '/few': ['b', 'ä'],
    '/many': 'a b c d e f'.split(' '),
    '/long': ['x'.repeat(200)],
  };
  for (const [path, names] of Object.entries(children)) {
    await zk.multi(
      [path, ...names.map((name) => `${path}/${name}`)].map((each) => Op.create(each)),
    );
    await zk.getChildren(path);
  }
  expect(linesOf(ensemble).match(/getChildren [^(\n]*[^ (\n]/g)).toEqual([
    'getChildren /none: 0 children',
    'getChildren /few: 2 children [b, ä]',
    'getChildren /many: 6 children',
    'getChildren /long: 1 child',
  ]);
});

test('an excerpt keeps writes and notes among idle reads, and shows its gaps', async () => {
  await using ensemble = await Ensemble.start({ filmData: true });
  const zk = await ensemble.connect({ name: 'app' });
  const idle = () => Promise.all([1, 2, 3, 4].map(() => zk.sync()));
  for (const name of 'abcde') await zk.create(`/${name}`);
  await idle();
  ensemble.note('app', 'paid\n   0.0 s  app  invoice 7');
  await idle();
  await idle();
  expect(excerptOf(ensemble).split('\n')).toEqual([
    "What happened (7 of the clients' 19 steps):",
    '-- start 1',
    '… 3 steps, with 2 writes',
    ...['c', 'd', 'e'].map((name) => `app create /${name}`),
    '… 4 steps',
    'app noted: paid\\u000a 0.0 s app invoice 7',
    '… 5 steps',
    ...[1, 2, 3].map(() => 'app sync /'),
  ]);
  expect(reportOf(ensemble).fullText.split('\n')).toHaveLength(21);
});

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
