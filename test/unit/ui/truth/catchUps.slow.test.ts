/** The catch-ups of the replay menu, as the pages of a simulated room tell them. */

import { describe, expect, test } from 'vitest';
import { listElections } from '../../../../src/events/model/elections/elections.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { chooseLearner, METHODS } from '../../../../src/ui/panels/staging/stagingPlan.ts';
import type { SyncMethod } from '../../../../src/events/model/servers/serverFacts.ts';
import { TxnLabels } from '../../../../src/events/model/writes/txnLabels.ts';
import { chooseHeadline } from '../../../../src/ui/views/headline/chooseHeadline.ts';
import { sampleSize } from '../../seed.ts';
import { openRoom, recordHeadlines, untruthsOf } from './headlines.ts';
import { WatchedRoom } from './watchedRoom.ts';
import { Writes } from '../../../../src/events/model/writes/writes.ts';

const start = (room: WatchedRoom, viewer: number, method: SyncMethod) =>
  room.stage(viewer, method) ?? expect.fail(`tab ${viewer} offers no ${method}`);

async function checkCatchUp(room: WatchedRoom, viewer: number, method: SyncMethod) {
  const read = recordHeadlines(room.page(viewer));
  const droppedPath = method === 'DIFF' ? null : '/catch-up/lost';
  expect(await start(room, viewer, method)()).toEqual({ droppedPath });
  expect(room.page(viewer).tab.seated.control.faults).toEqual([]);
  const isRepeated = room.peer(1)?.db.tree.getNode('/catch-up/missed')?.version !== 0;
  const effect =
    method === 'DIFF'
      ? `received the ${isRepeated ? 'change to' : 'creation of'} /catch-up/missed`
      : 'rolled back the creation of /catch-up/lost';
  for (const [sid, page] of room.pages) {
    expect(page.read().headline, `tab ${sid}`).toContain(`caught up by ${method}. It ${effect}`);
    const { tree } = room.peer(sid)?.db ?? expect.fail(`server ${sid} is down`);
    expect(['/hello', '/catch-up/lost'].map((path) => Boolean(tree.getNode(path)))).toEqual([
      true,
      false,
    ]);
    if (method !== 'TRUNC') expect(tree.getNode('/catch-up/missed')).toBeTruthy();
  }
  expect(untruthsOf(room)).toEqual([]);
  const headlines = read();
  if (!room.page(viewer).screen.snapshot.isSlowed) return;
  expect(headlines.returned, headlines.texts.join('\n')).toEqual([]);
  expect(headlines.wordsPerSecond, headlines.texts.join('\n')).toBeLessThanOrEqual(4.5);
}

describe.each([false, true])('with slow motion %s', (isSlow) => {
  test.each(METHODS)(
    'each tab gets the %s that it asks for, and every tab tells it',
    async (method) => {
      const room = await openRoom({ isSlow });
      for (const viewer of [1, 2, 3]) await checkCatchUp(room, viewer, method);
    },
  );
});

// A SNAP has the steps of both other methods, and a large room is slow to simulate.
describe.each([5, 7] as const)('with %i servers', (servers) => {
  test.each(METHODS.slice(servers === 5 ? 0 : -sampleSize(1, 3)))(
    'a %s works too',
    async (method) => {
      await checkCatchUp(await openRoom({ servers }), 1, method);
    },
  );
});

test('a slowed SNAP is told in order, and its result stays until the next news', async () => {
  const room = await openRoom();
  const read = recordHeadlines(room.page(1));
  await start(room, 1, 'SNAP')();
  await room.room.run(5_000);
  expect(read().texts.filter((text) => text !== 'Server 2 is starting.')).toEqual([
    'First, all servers save /catch-up.',
    'Only server 2 has logged the next write.',
    'The servers vote for themselves.',
    'Server 1 now votes for server 3.',
    'Server 3 wins: a new epoch begins.',
    'Server 3 synchronizes the logs.',
    'Server 2 is down, and misses a write.',
    'Server 2 asks who leads.',
    'Server 2 finds the leader.',
    'Server 2 catches up by SNAP.',
  ]);
  expect(read().outcome).toMatch(/^Server 2 caught up by SNAP\./);
  await room.write(1, 'next');
  expect(read().outcome).toContain('/next');
});

test.each([
  ['DIFF', 4_000, /caught up by DIFF/],
  ['TRUNC', 4_000, /is the leader/],
  ['TRUNC', 7_000, /leader/],
  ['TRUNC', 15_000, /caught up by TRUNC/],
  ['SNAP', 11_000, /leader|caught up/],
  ['SNAP', 14_500, /caught up by SNAP/],
] as const)('Heal ends a %s after %i ms without a failure', async (method, atMs, outcome) => {
  const room = await openRoom();
  const finish = start(room, 1, method);
  await room.room.run(atMs);
  await room.fault(3, 'heal');
  expect(await finish()).not.toHaveProperty('failure');
  await room.room.until(() => room.room.tabs.every(({ isServing }) => isServing), 30_000);
  await room.room.run(500);
  expect(room.page(1).read().headline).toMatch(outcome);
  expect(room.room.tabs.map(({ isServing }) => isServing)).toEqual([true, true, true]);
  expect(untruthsOf(room)).toEqual([]);
});

test.each([0, 1_500, 2_990])(
  'of two catch-ups that start %i ms apart, one is cancelled and the other works',
  async (gapMs) => {
    const room = await openRoom({ isSlow: false });
    const first = start(room, 1, 'TRUNC');
    await room.room.run(gapMs);
    const second = start(room, 3, 'DIFF');
    const failures = [await first(), await second()].flatMap(({ failure }) => failure ?? []);
    expect(failures).toEqual([expect.stringMatching(/^Another (fault|tab) /)]);
    for (const page of room.pages.values()) expect(page.read().headline).toContain('caught up by');
    expect(room.page(1).tab.seated.control.faults).toEqual([]);
  },
);

test('another client’s write turns a TRUNC into a SNAP, and the result names it', async () => {
  const room = await openRoom();
  const other = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  await room.room.run(500);
  let created: Promise<unknown> | undefined;
  other.on('state', (state) => {
    if (state === 'connected') created ??= other.create('/other');
  });
  await start(room, 1, 'TRUNC')();
  expect(room.page(1).read().caption).toMatchObject({
    title: 'Server 2 caught up by SNAP, and not by TRUNC.',
    detail: expect.stringContaining('already committed the creation of /other.'),
  });
  await created;
});

test.each([
  [0, 'caught up by TRUNC.'],
  [9_000, 'not by TRUNC. The new leader had already committed the expiry of a session.'],
])('if the crashed tab has a session and is %i ms late, it has %s', async (lateMs, result) => {
  const room = await openRoom();
  // As each page's own client, which only its tab's server serves.
  for (const [sid, { tab }] of room.pages)
    void new ZooKeeper(tab.seated.clientWorld, { addresses: [`tab-${sid}`] });
  await room.room.run(500);
  const finish = start(room, 1, 'TRUNC');
  await room.room.until(() => room.page(1).screen.headline.includes('asks'), 20_000);
  await room.stall(2, lateMs);
  await finish();
  expect(room.page(1).read().headline).toContain(result);
});

test('a tab that missed what was rolled back still names the leader, since it may have been only a session', async () => {
  const room = await openRoom({ isSlow: false });
  await start(room, 1, 'TRUNC')();
  const { snapshot, caption } = room.page(3).read();
  expect(caption.title).toBe('Server 2 caught up by TRUNC.');
  expect(
    chooseHeadline({ ...snapshot, writes: new Writes(new TxnLabels(), snapshot.txnLogs) }),
  ).toMatchObject({
    title: 'Server 3 is the new leader.',
    detail: 'Server 2 caught up by TRUNC. It rolled back a transaction.',
  });
});

test('a dropped write is the headline until the next news', async () => {
  const room = await openRoom({ isSlow: false });
  const page = room.page(1);
  page.action = { kind: 'droppedWrite', path: '/gone' };
  expect(page.read().headline).toContain('Your write to /gone was never committed');
  await room.write(1, 'next');
  expect(page.read().headline).toContain('/next');
});

test('a catch-up says why it cannot work now', async () => {
  const room = await openRoom({ isSlow: false });
  const ask = (hasDemo = false) =>
    METHODS.map((method) => chooseLearner(method, room.page(1).read().snapshot, hasDemo));
  const all = (text: string) => METHODS.map(() => expect.stringContaining(text));
  expect(ask(true)).toEqual(all('demo'));
  await room.fault(1, 'freeze 3');
  await room.room.run(500);
  expect(ask()).toEqual(all('Heal'));
  room.close(3);
  await room.settle();
  expect(ask()).toEqual(all('cannot spare a voter'));
});

test.each([
  { servers: 3, others: '', writeCount: 0, method: 'TRUNC' },
  { servers: 3, others: '', writeCount: 600, method: 'SNAP' },
  // Server 5 never got the write, and rejoins last.
  { servers: 5, others: '5', writeCount: 0, method: 'TRUNC' },
] as const)(
  'a write that a user’s partition loses is the headline: %j',
  async ({ servers, others, writeCount, method }) => {
    const room = await openRoom({ isSlow: false, servers, frameMs: 1_000 });
    const sid = room.page(1).read().snapshot.leader?.sid ?? expect.fail();
    const connect = (to: number) =>
      new ZooKeeper(room.page(to).tab.seated.clientWorld, {
        addresses: [`tab-${to}`],
        sessionTimeoutMs: 40_000,
      });
    const [client, other] = [connect(sid), connect(1)];
    await room.room.run(500);
    const majority = [1, 2, 3, 4].slice(0, servers).filter((each) => each !== sid);
    await room.fault(1, `partition ${sid} | ${majority.join(' ')}`);
    const lost = client.create('/lost').catch((error) => error.code);
    await room.room.run(15_000);
    for (let count = 0; count < writeCount; count++) void other.setData('/hello', 'x');
    await room.room.run(1_000);
    const healed = room.fault(1, 'heal');
    if (others !== '') await room.stall(Number(others), 3_000);
    await healed;
    await room.room.run(15_000);
    expect(await lost).toBeLessThan(0);
    expect(room.page(1).read().caption).toMatchObject({
      title: `Server ${sid} caught up by ${method}.`,
      detail: 'It rolled back the creation of /lost, which was never committed.',
    });
    if (method !== 'SNAP') return;
    // A leader whose log on disk is too long to read gives no cause for its SNAP.
    const { snapshot } = room.page(1).screen;
    const { facts } = snapshot.picture;
    facts.recentSyncs = facts.recentSyncs.map(({ cause: _, ...sync }) => sync);
    expect(chooseHeadline(snapshot).detail).toMatch(/^It rolled back the creation of \/lost/);
  },
);

test('the writer’s own headline says "rolled back" like the others, if a server has rolled the write back', async () => {
  const room = await openRoom({ isSlow: false });
  const { droppedPath } = await start(room, 1, 'TRUNC')();
  const page = room.page(1);
  page.action = { kind: 'droppedWrite', path: droppedPath ?? expect.fail() };
  expect(page.read().caption.title).toBe(
    `Your write to ${droppedPath} was never committed, and was rolled back.`,
  );
});

test('a server whose vote elected the leader belongs to that election, however late it synchronizes', async () => {
  const room = new WatchedRoom(1, 5);
  for (const sid of [1, 2, 3, 4, 5]) await room.open(sid);
  await room.settle();
  const former = room.leader?.sid ?? 0;
  const [slow = 0, viewer = 0] = [1, 2, 3, 4, 5].filter((sid) => sid !== former);
  room.close(former);
  await room.room.run(100);
  // Its tab gets busy after it has voted.
  await room.stall(slow, 1_500);
  expect([room.leader?.isServing, room.page(slow).tab.isServing]).toEqual([true, false]);
  await room.room.run(2_000);

  const { timeline } = room.page(viewer);
  const { elections, joins } = listElections(timeline.explained);
  const { fromMs, result } = elections.at(-1) ?? expect.unreachable();
  expect(result?.voters).toContain(slow);
  expect(joins.filter(({ untilMs }) => untilMs > fromMs)).toEqual([]);
  const { steps } = buildReplay(timeline, { kind: 'election', fromMs });
  expect(steps.at(-1)?.servers.find(({ sid }) => sid === slow)).toMatchObject({ isServing: true });
});
