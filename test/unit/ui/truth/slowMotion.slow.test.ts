/** What the pages of a simulated room show in slow motion. */

import { describe, expect, test } from 'vitest';
import { describeStep } from '../../../../src/ui/panels/guide/hintSteps.ts';
import { findSlowFlights } from '../../../../src/ui/views/cluster/slowFlights.ts';
import { listPhases } from '../../../../src/events/narration/headline/phaseResults.ts';
import { findSlowMotionStep } from '../../../../src/events/model/snapshot/slowMotionStep.ts';
import type { SimPage } from './simPage.ts';
import { openRoom, recordAlarms, recordHeadlines, untruthsOf } from './headlines.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

/** During the first vote, the changed vote, LEADERINFO and DIFF. */
const MOMENTS_MS = [900, 2_600, 4_300, 5_300];

const readPhases = (page: SimPage) => listPhases(page.read().snapshot)?.map(({ label }) => label);

/** Collects each new value that the page's screens have. */
function follow<Value>(
  page: SimPage,
  read: (screen: SimPage['screen']) => Value | undefined,
): Value[] {
  const values: Value[] = [];
  page.listeners.add((screen) => {
    const value = read(screen);
    if (value !== undefined && value !== values.at(-1)) values.push(value);
  });
  return values;
}

describe.each([3, 5, 7] as const)('with %i servers', (servers) => {
  test('every tab tells a failover in four steps and a rejoin in three, at a pace that one can read', async () => {
    const room = await openRoom({ servers });
    const former = room.leader?.sid ?? 0;
    room.close(former);
    const failovers = [...room.pages.values()].map(recordHeadlines);
    const stages = follow(room.page(1), ({ snapshot }) => findSlowMotionStep(snapshot)?.stage);
    await room.room.run(9_000);
    for (const headlines of failovers.map((read) => read())) {
      expect(headlines).toMatchObject({
        texts: [
          'The servers vote for themselves.',
          servers === 3
            ? 'Server 1 now votes for server 3.'
            : `The votes are moving to server ${servers}.`,
          `Server ${servers} wins: a new epoch begins.`,
          `Server ${servers} synchronizes the logs.`,
        ],
        outcome: `Server ${former} closed, and server ${servers} took over. The data is still there. The higher id broke a tie.`,
        returned: [],
      });
      expect(headlines.wordsPerSecond).toBeLessThanOrEqual(4.5);
      expect(headlines.shortestMs).toBeGreaterThan(1_400);
    }
    expect(stages).toEqual(['vote', 'epoch', 'sync', 'serve']);
    expect(readPhases(room.page(1))).toEqual([
      `Vote: server ${servers}`,
      'Epoch 2',
      'DIFF',
      'Serve',
    ]);
    await room.write(1, 'missed');
    expect(readPhases(room.page(1))).toBeUndefined();

    const rejoins = [...room.pages.values()].map(recordHeadlines);
    await room.open(former);
    await room.room.run(8_000);
    for (const headlines of rejoins.map((read) => read())) {
      expect(headlines.texts.filter((text) => text !== `Server ${former} is starting.`)).toEqual([
        `Server ${former} asks who leads.`,
        `Server ${former} finds the leader.`,
        `Server ${former} catches up by DIFF.`,
      ]);
      expect(headlines.outcome).toContain(
        `Server ${former} caught up by DIFF. It received the creation of /missed.`,
      );
      expect(headlines.returned).toEqual([]);
      expect(headlines.wordsPerSecond).toBeLessThanOrEqual(4.5);
    }
    expect(readPhases(room.page(former))).toEqual([
      `Found server ${servers}`,
      'Epoch 2',
      'DIFF',
      'Serve',
    ]);
    expect(untruthsOf(room)).toEqual([]);
  });
});

test.each([0, 1_000, 3_000])(
  'with one server closed, a leader that is reopened after %i ms is elected at the first attempt',
  async (closedMs) => {
    const room = await openRoom();
    room.close(3);
    await room.room.run(1_000);
    room.close(2);
    await room.room.run(closedMs);
    await room.open(2);
    expect(await room.room.until(() => room.leader !== undefined, 10_000)).toBe(true);
    const { explained } = room.page(1).timeline;
    const causes = explained.flatMap(({ record: { event } }) =>
      event.type === 'state' ? event.cause : [],
    );
    expect(causes.filter((cause) => 'wasJoining' in cause)).toEqual([]);
  },
);

test('an observer’s tab tells the same four steps', async () => {
  const room = await openRoom();
  const guest = await room.open(4, { isGuest: true });
  await room.room.run(8_000);
  const [own, hosts] = [recordHeadlines(guest), recordHeadlines(room.page(1))];
  room.close(2);
  await room.room.run(15_000);
  expect(own()).toMatchObject({ texts: hosts().texts, outcome: hosts().outcome, returned: [] });
});

test.each(['crash', 'stop'])(
  'after a %s of its own server, a tab tells the others’ election',
  async (verb) => {
    const room = await openRoom();
    const [own, other] = [recordHeadlines(room.page(2)), recordHeadlines(room.page(1))];
    await room.fault(2, `${verb} 2`);
    await room.room.run(2_000);
    expect(room.page(2).screen.cards[1]?.isRunning).toBe(false);
    await room.room.run(7_000);
    expect(own().texts).toHaveLength(4);
    expect(other().texts).toEqual(own().texts);
    expect(own().outcome).toMatch(
      /^This server has stopped\. Server 2 \w+, and server 3 took over\.$/,
    );
  },
);

test.each([1, 3])(
  'in tab %i, a card keeps its changed vote until its leader has decided',
  async (viewer) => {
    const room = await openRoom();
    const readCard = () => room.page(viewer).screen.cards[0];
    room.close(2);
    await room.room.run(1_000);
    expect(readCard()).toMatchObject({ line: 'votes for itself', ballot: { votes: [1] } });
    await room.room.run(2_300);
    expect(readCard()).toMatchObject({
      role: 'FOLLOWING',
      line: 'voted for server 3',
      ballot: { votes: [1, 3] },
    });
    expect(Object.fromEntries(readCard()?.ballot?.ballots ?? [])).toEqual({ 1: 3, 3: 3 });
    await room.room.run(700);
    expect([readCard()?.line, readCard()?.ballot]).toEqual(['joining server 3', undefined]);
  },
);

test.each([0, ...MOMENTS_MS])(
  'a page that stalls %i ms into an election raises no alarm',
  async (atMs) => {
    const room = await openRoom();
    // New links are allowed longer pauses.
    await room.room.run(20_000);
    room.close(2);
    await room.room.run(atMs);
    const [alarms, headlines] = [recordAlarms(room), recordHeadlines(room.page(3))];
    const lines = follow(room.page(3), ({ cards }) => cards[0]?.line);
    await room.stall(1, 4_400);
    await room.room.run(9_000);
    expect(alarms()).toEqual([]);
    if (atMs === 0) expect(lines).toContain('its answer is late');
    expect(headlines()).toMatchObject({
      returned: [],
      outcome: expect.stringContaining('took over'),
    });
    expect(room.peer(3)?.status().epoch).toBe(2n);
  },
);

test('a page that stalls until its links are given up is reported as lost', async () => {
  const room = await openRoom();
  room.close(2);
  await room.room.run(20_000);
  const alarms = recordAlarms(room);
  await room.stall(1, 10_000);
  expect(alarms().join()).toMatch(/quorum.*No contact with server 1/);
});

test('every pill is a message that arrives after the delay', async () => {
  const room = await openRoom();
  const { timeline, tab } = room.page(1);
  const pills = new Map<string, [number, number]>();
  room.close(2);
  for (let ms = 0; ms < 9_000; ms += 20) {
    await room.room.run(20);
    const nowMs = tab.input.nowMs;
    for (const { row, sentMs, labels } of findSlowFlights(timeline.rows, nowMs)) {
      if (row.to !== 2) pills.set(`${row.from} to ${row.to}: ${labels[0]}`, [sentMs, nowMs]);
    }
  }
  expect([...pills.keys()].slice(2)).toEqual([
    '1 to 3: Vote for 3',
    '1 to 3: FOLLOWERINFO',
    '3 to 1: LEADERINFO epoch 2',
    '1 to 3: ACKEPOCH',
    '3 to 1: DIFF, NEWLEADER',
    '1 to 3: ACK',
    '3 to 1: UPTODATE',
  ]);
  for (const [pill, [sentMs, lastMs]] of pills)
    expect(Math.abs(lastMs - sentMs - (pill.includes('Vote') ? 1_750 : 500)), pill).toBeLessThan(
      250,
    );
});

test('a server that returns on left-over votes is said to be back', async () => {
  const room = await openRoom();
  room.close(2);
  await room.settle();
  await room.write(1, 'missed');
  await room.open(2);
  await room.settle();
  const { snapshot, headline } = room.page(1).read();
  expect(snapshot.servers[1]?.facts.cause?.kind).toBe('elected');
  expect(headline).toContain('Server 2 caught up by DIFF. It received the creation of /missed.');
});

test.each(MOMENTS_MS)('every frame stays true if the winner closes after %i ms', async (atMs) => {
  const room = await openRoom({ servers: 5 });
  room.close(3);
  await room.room.run(atMs);
  room.close(5);
  await room.settle();
  expect(room.page(1).read().snapshot.leader?.sid).toBe(4);
  expect(untruthsOf(room)).toEqual([]);
});

test.each(MOMENTS_MS)(
  'a candidate that closes after %i ms is not called a lost leader',
  async (atMs) => {
    const room = await openRoom({ servers: 5 });
    room.close(3);
    await room.room.run(atMs);
    const headlines = follow(room.page(1), ({ headline, caption }) => `${headline} ${caption.why}`);
    room.close(5);
    await room.settle();
    const sentences = room
      .page(1)
      .timeline.reasonsUntil(Infinity)
      .map((why) => wordExplanation(why).sentence);
    expect([...headlines, ...sentences].join('\n')).not.toMatch(/leader, server 5/);
    expect(headlines.join('\n')).toContain('could not join server 5');
  },
);

test('a leader that freezes while a server joins it shows who has taken over', async () => {
  const room = await openRoom();
  room.close(1);
  await room.open(1);
  await room.fault(3, 'freeze 2');
  await room.settle();
  await room.settle();
  expect(room.page(2).read().snapshot.leader?.sid).toBe(3);
  expect(untruthsOf(room)).toEqual([]);
});

test('the guide does not ask to close the leader during the election that follows', async () => {
  const room = await openRoom();
  const view = { right: 'control', mayEdit: true, hasDemo: false } as const;
  room.close(2);
  await room.room.run(2_000);
  const { snapshot } = room.page(1).read();
  expect(describeStep('succession', { ...view, snapshot, isInFrame: () => false })?.title).toBe(
    'The servers are choosing a leader',
  );
});

test.each([
  ['the old leader', 2],
  ['an observer', 4],
])('%s that is healed just after a failover gets a catch-up of its own', async (_, sid) => {
  const room = await openRoom({ servers: 3 });
  await room.open(4);
  await room.settle();
  const joins = () =>
    listElections(room.page(1).timeline.explained).joins.filter((join) => join.sid === sid).length;
  const before = joins();
  expect(await room.fault(1, 'partition 2 4 | 1 3')).toBeNull();
  const hasWon = () => room.peer(3)?.status().state === 'LEADING' && room.page(3).tab.isServing;
  expect(await room.room.until(hasWon, 60_000)).toBe(true);
  expect(await room.fault(1, 'heal')).toBeNull();
  await room.settle();
  expect(joins()).toBe(before + 1);
});

test('a winner that closes before its epoch begins is not called the former leader', async () => {
  const room = await openRoom({ servers: 3 });
  room.close(2);
  await room.room.until(() => room.page(1).screen.cards[2]?.role === 'LEADING', 10_000);
  room.close(3);
  await room.room.run(2_000);
  const [, former, winner] = room.page(1).read().cards;
  expect([former?.line, winner?.line]).toEqual(['was the leader of epoch 1', 'was about to lead']);
});
