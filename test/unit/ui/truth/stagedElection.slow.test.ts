/** "The newest log wins" of the replay menu, as the pages of a simulated room tell it. */

import { expect, test } from 'vitest';
import { describeStep, findDoneSteps } from '../../../../src/ui/panels/guide/hintSteps.ts';
import { chooseCast } from '../../../../src/ui/panels/staging/stagingPlan.ts';
import { briefReplay } from '../../../../src/events/narration/replay/briefReplay.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { buildTrack } from '../../../../src/ui/views/timeline/track.ts';
import { openRoom, recordHeadlines, untruthsOf } from './headlines.ts';
import { WatchedRoom } from './watchedRoom.ts';

const start = (room: WatchedRoom, viewer: number) =>
  room.stage(viewer, 'election') ?? expect.fail(`tab ${viewer} offers no election`);

async function heal(room: WatchedRoom) {
  await room.fault(1, 'heal');
  await room.room.until(() => room.room.tabs.every(({ isServing }) => isServing), 30_000);
  await room.room.run(1_000);
}

async function checkElection(room: WatchedRoom, viewer: number) {
  const former = room.leader?.sid;
  const winner = former === 1 ? 2 : 1;
  const read = recordHeadlines(room.page(viewer));
  expect(await start(room, viewer)()).toEqual({ droppedPath: null });
  expect(room.leader?.sid).toBe(winner);
  for (const [sid, page] of room.pages) {
    const peer = room.peer(sid);
    if (peer === null && sid !== viewer) continue;
    if (peer !== null) expect(peer.db.tree.getNode('/catch-up/kept')).toBeTruthy();
    const { headline, caption } = page.read();
    expect(headline, `tab ${sid}`).toMatch(
      new RegExp(`Server ${former} crashed, and server ${winner} took over.* The newest log won.$`),
    );
    expect(caption.why).toContain('the log counts before the id. An acknowledged write is on');
  }
  expect(read().texts.join()).not.toContain('healed');
  await heal(room);
  expect(untruthsOf(room)).toEqual([]);
}

test.each([false, true])(
  'the lowest follower wins, whichever tab asks, with slow motion %s',
  async (isSlow) => {
    const room = await openRoom({ isSlow });
    // The leader, a server that misses the write, and the winner.
    for (const viewer of [2, 3, 1]) await checkElection(room, viewer);
  },
);

test.each([
  [5, false],
  [5, true],
  [7, false],
] as const)('it works with %i voters and slow motion %s', async (servers, isSlow) => {
  await checkElection(await openRoom({ servers, isSlow }), 2);
});

test.each([
  [3, ['Server 3 misses a write', 'Server 2 crashes'], 'Server 2 crashes'],
  [
    5,
    ['Servers 4 and 5 miss a write', 'Server 2 crashes', 'Server 3 crashes'],
    'Servers 2 and 3 crash',
  ],
] as const)(
  'with %i voters, every tab’s replay and timeline tell the scene, and not its staging',
  async (servers, opening, crashMark) => {
    const room = await openRoom({ servers, isSlow: false });
    await start(room, 1)();
    await room.room.run(2_000);
    for (const { timeline } of room.pages.values()) {
      const track = buildTrack(timeline, timeline.span?.toMs ?? 0) ?? expect.fail();
      const { fromMs } = track.elections.at(-1) ?? expect.fail();
      const replay = buildReplay(timeline, { kind: 'election', fromMs });
      const titles = replay.steps.map(({ title }) => title);
      expect(titles.slice(0, opening.length)).toEqual(opening);
      expect(titles.join()).not.toMatch(/link|connections between/);
      expect(titles).toContain('Server 1 wins with a majority');
      expect(replay.steps[0]?.detail).toContain('“create /catch-up/kept”');
      expect(replay.summary).toMatch(/^\d+ ms until a leader was serving/);
      expect(briefReplay(replay).steps.map(({ title }) => title)).toEqual([
        ...opening,
        'A majority elects server 1',
        'Writes continue',
      ]);
      const marks = track.landmarks.map(({ label }) => label);
      expect(marks.slice(-2)).toEqual([opening[0], crashMark]);
      expect(marks.join()).not.toMatch(/reset|healed/);
    }
  },
);

test('it asks who will win, and the result stays until Heal', async () => {
  const room = await openRoom({ servers: 5, isSlow: false });
  const read = recordHeadlines(room.page(1));
  await start(room, 1)();
  await room.room.run(70_000);
  expect(read().texts.slice(0, 2)).toEqual([
    'First, all servers save /catch-up.',
    'A write is acknowledged without servers 4 and 5. Who will win if servers 2 and 3 crash?',
  ]);
  expect(read().outcome).toContain('The newest log won.');
  expect([2, 3].map((sid) => room.peer(sid))).toEqual([null, null]);
});

test.each([
  [3, 4_000],
  [3, 7_000],
  [3, 10_000],
  [5, 4_000],
  [5, 7_000],
] as const)(
  'with %i voters, Heal ends it after %i ms and keeps the write',
  async (servers, atMs) => {
    const room = await openRoom({ servers });
    const finish = start(room, 1);
    await room.room.run(atMs);
    await room.fault(3, 'heal');
    expect(await finish()).not.toHaveProperty('failure');
    await room.settle();
    expect(room.page(1).tab.seated.control.faults).toEqual([]);
    for (const sid of room.pages.keys())
      expect(room.peer(sid)?.db.tree.getNode('/catch-up/kept'), `server ${sid}`).toBeTruthy();
    expect(room.page(1).read().headline).not.toContain('Who will win');
    expect(untruthsOf(room)).toEqual([]);
  },
);

test('it is cancelled, and leaves no fault, if a voter closes during the first write', async () => {
  const room = await openRoom({ isSlow: false });
  const finish = start(room, 1);
  await room.room.run(1_000);
  room.close(3);
  await finish();
  expect(room.page(1).read().headline).toBe(
    'The election was cancelled. A server has left or changed its role.',
  );
  expect(room.page(1).tab.seated.control.faults).toEqual([]);
});

test('it names the cause if its client’s server closes', async () => {
  const room = await openRoom({ isSlow: false });
  const finish = start(room, 3);
  await room.room.run(500);
  room.close(1);
  expect(await finish()).toEqual({
    failure: 'A server that it needs has left or lost its leader.',
  });
});

test('the entry says why the room cannot afford it', async () => {
  const room = await openRoom({ servers: 5, isSlow: false });
  const ask = (hasDemo = false) => chooseCast(room.page(1).read().snapshot, hasDemo);
  expect(ask(true)).toContain('demo');
  room.close(5);
  await room.room.run(2_000);
  expect(ask()).toBe('It needs all 5 voters. Start the missing ones first.');
  await room.fault(1, 'remove 5');
  await room.room.run(2_000);
  expect(ask()).toBe('It needs an odd number of voters, at least three.');

  const single = new WatchedRoom(1, 1);
  const page = await single.open(1);
  expect(chooseCast(page.read().snapshot, false)).toContain('at least three');
});

test('the guide offers it, asks for Heal afterwards, and then goes on', async () => {
  const room = await openRoom({ isSlow: false });
  const view = { right: 'control', mayEdit: true, hasDemo: false, isInFrame: () => false } as const;
  const read = () => {
    const { snapshot } = room.page(1).read();
    const isDone = findDoneSteps(snapshot, null, ['succession']).includes('newestLog');
    return { ...describeStep('newestLog', { ...view, snapshot }), isDone };
  };
  expect(read()).toMatchObject({ action: { kind: 'stage' }, isDone: false });
  await start(room, 1)();
  expect(read()).toMatchObject({ text: expect.stringContaining('Heal'), isDone: false });
  await heal(room);
  expect(read().isDone).toBe(true);
});

test.each([false, true])(
  'meanwhile no tab’s hint asks for anything (slow motion %s)',
  async (isSlow) => {
    const room = await openRoom({ isSlow });
    const view = {
      right: 'control',
      mayEdit: true,
      hasDemo: false,
      isInFrame: () => false,
    } as const;
    const texts = new Set<string | undefined>();
    for (const page of room.pages.values()) {
      page.listeners.add(({ snapshot }) => {
        if (snapshot.picture.faults.length === 0) return;
        const hint = describeStep('newestLog', { ...view, snapshot });
        if (!hint?.title.includes('beat a higher id')) texts.add(hint?.text);
      });
    }
    await start(room, 1)();
    expect([...texts]).toEqual(['Watch the headline. Heal, below the diagram, ends the faults.']);
  },
);
