/**
 * The page never contradicts itself: text, cards, messages and logs agree, and a cause comes before its effect. Checked
 * over simulated fault runs, and over films of real tabs with delayed reports and skewed clocks.
 */

import * as fc from 'fast-check';
import { afterEach, assert, expect, it, vi } from 'vitest';
import { Tally } from '../../../../src/core/election/tally.ts';
import { describeCluster } from '../../../../src/events/narration/headline/describeCluster.ts';
import { findRun, lastZxid } from '../../../../src/events/model/writes/logRuns.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { findMessageEvent } from '../../../../src/events/narration/sentences/messageLabels.ts';
import { ballotBoxAfter, EMPTY_BOX } from '../../../../src/events/model/elections/ballotBox.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type {
  Replay,
  ReplayStep,
  ReplaySubject,
} from '../../../../src/events/narration/replay/replay.ts';
import type { PageSnapshot } from '../../../../src/ui/snapshot/roomSnapshot.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import { isOutdated } from '../../../../src/ui/views/cluster/outdatedMessages.ts';
import { describeCard } from '../../../../src/events/narration/cards/cardText.ts';
import { showFaults } from '../../../../src/ui/views/cluster/faults.ts';
import { isMute } from '../../../../src/events/model/snapshot/liveReports.ts';
import type { Member } from '../../../../src/room/membership/admin.ts';
import { sampleSize } from '../../seed.ts';
import { eventTimes, momentAt, playRun, randomFaults, recordRun } from '../labRun.ts';
import { deliver, readTabFilm } from './tabFilms.ts';
import { SimulatedRoom } from './simulatedRoom.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

const SEEDS = Array.from({ length: sampleSize(9, 150) }, (_, index) => index + 1);
const voterCountOf = (seed: number): number => (seed % 9 === 0 ? 7 : seed % 3 === 0 ? 5 : 3);
const numbersIn = (text = ''): number[] => text.match(/\d+/g)?.map(Number) ?? [];

afterEach(() => vi.restoreAllMocks());

function allReplays(timeline: Timeline): readonly Replay[] {
  const { explained, commits } = timeline;
  const subjects: readonly ReplaySubject[] = [
    ...listElections(explained).elections.map((span) => ({ ...span, kind: 'election' as const })),
    ...listElections(explained).joins.map((span) => ({ ...span, kind: 'join' as const })),
    ...commits.map(({ zxid }) => ({ kind: 'write' as const, zxid, atMs: Infinity })),
  ];
  return subjects.map((subject) => buildReplay(timeline, subject));
}

/** Reads the step's text as a user would, and compares it with what is drawn. */
function checkStep(step: ReplayStep, { voters }: Replay): void {
  const { title, detail, servers, evidence, messages, logs } = step;
  const check = (isTrue: boolean, what: string): void =>
    assert(isTrue, `${what}: “${title}. ${detail}” at ${step.atMs}`);
  const note = evidence.kind === 'note' ? evidence.text : '';
  check(`${title} ${detail} ${note}`.split(' ').length <= 45, 'too long to read');
  check(Boolean(step.method) !== ['fault', 'gap'].includes(step.kind), 'method');
  const card = (id: number | undefined) => servers.find(({ sid }) => sid === id);
  const runsOf = (sid: number) => logs.logs.get(sid)?.runs ?? [];
  const object = numbersIn(title).at(-1);
  for (const sid of numbersIn(/^Servers? (\d|, | and )+/.exec(title)?.[0])) {
    const { state, absence, votes, ballots, isServing, leader } =
      card(sid) ?? assert.fail(`no card: ${title}`);
    check((absence !== null) === /close|crash|stop|freeze|power/.test(title), 'presence');
    if (/for (itself|themselves)/.test(title))
      check(state === 'LOOKING' && votes.join() === `${sid}`, 'first vote');
    if (title.includes('switch'))
      check(votes.at(-1) === object && ballots?.get(sid) === object, 'new vote');
    if (title.includes('finds the leader')) check(leader === object, 'leader');
    if (/no majority|down$/.test(title)) check(state === 'LOOKING', 'role');
    if (/wins|proposes|commits|checks|brings|tells|sends/.test(title))
      check(state === 'LEADING', 'role');
    if (/caught up|appl/.test(title)) check(isServing, 'serving');
    if (title.includes('with a majority')) {
      check(
        voters.filter((voter) => ballots?.get(voter) === sid).length > voters.length / 2,
        'ballots',
      );
    }
    const zxid = evidence.kind === 'logs' ? evidence.zxids[0] : undefined;
    if (zxid === undefined) continue;
    const holders = voters.filter((voter) => findRun(runsOf(voter), zxid) !== undefined);
    if (title.includes('to disk')) check(holders.includes(sid), 'log');
    if (title.includes('commits')) check(holders.length > voters.length / 2, 'logs');
  }
  if (evidence.kind === 'votes' && evidence.decidedBy !== null) {
    const [old, vote] = evidence.rows.map((row) => row.vote);
    const isTied = old?.peerEpoch === vote?.peerEpoch && old?.zxid === vote?.zxid;
    check(detail.includes('tied') === isTied && Number(vote?.leader) === object, 'comparison');
  }
  if (step.kind === 'serving') {
    const [leader = NaN] = step.sids;
    const followers = servers.filter(
      (each) =>
        each.leader === leader &&
        each.isServing &&
        step.messages.some(({ row }) => row.to === each.sid),
    );
    check(card(leader)?.isServing === true, 'serving');
    check(
      followers.every(({ sid }) => lastZxid(runsOf(sid)) === lastZxid(runsOf(leader))),
      'logs',
    );
  }
  for (const { row, isDelivered } of messages) {
    const event = findMessageEvent(row);
    const open = step.connections.get([row.from, row.to].sort((a, b) => a - b).join());
    check(
      row.kind !== 'vote' || open?.some(({ port }) => port === 'election') !== false,
      'a vote without a connection',
    );
    if (event?.topic !== 'election' || isDelivered) continue;
    check(step.kind !== 'won', 'a vote still flies');
    check(
      card(row.from)?.votes.at(-1) === Number(event.vote.leader),
      'a vote that its sender does not hold',
    );
  }
}

function checkReplay(replay: Replay): void {
  for (const step of replay.steps) checkStep(step, replay);
  const times = replay.steps.map(({ atMs }) => atMs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  const kinds = replay.steps
    .map(({ kind }) => kind)
    .filter((kind) => kind !== 'fault')
    .join(' ');
  // A write that its leader did not commit ends with the epoch that decided it.
  if (kinds.includes('serving'))
    expect(kinds).toMatch(
      kinds.includes('propose')
        ? /propose( ack)*( lost)? serving$/
        : /won epoch( sync)+ serving( joined)*$/,
    );
  if (kinds.includes('commit'))
    expect(kinds).toMatch(/propose( ack)+ commit( apply)*( reply)?( apply)*$/);
}

function checkHeadline(moment: PageSnapshot): void {
  const { title, detail } = describeCluster(moment, true);
  const text = `${title} ${detail}`;
  const { servers } = moment;
  const claims = [
    [/ervers? (\d|, | and )+ (is|are) voting/, 'LOOKING'],
    [/ervers? (\d|, | and )+ (ha\w+ not noticed|follows? it)/, 'FOLLOWING'],
    [/^Server \d (is the (new )?leader|won|has lost its quorum)/, 'LEADING'],
    [/Server \d (is (frozen|down|not running)|crashed|lost power)/, null],
  ] as const;
  for (const [pattern, state] of claims) {
    for (const id of numbersIn(pattern.exec(text)?.[0]))
      assert(servers.find(({ sid }) => sid === id)?.state === state, text);
  }
  const running = /Only servers? (\d|, | and )+ (is|are) running/.exec(text)?.[0];
  if (running !== undefined)
    assert(
      servers.every(({ sid, state }) => state === null || numbersIn(running).includes(sid)),
      text,
    );
  if (/Its followers (will|have not) notice/.test(text))
    assert(
      servers.every(({ state }) => state !== 'LOOKING'),
      text,
    );
  if (text.includes('waits in case'))
    assert(
      servers.some(({ picture }) => picture?.finalizeWait?.waitMs),
      text,
    );
}

/** 11: the next epoch decides a write. 105: a thawed leader proposes one after its successor has taken over and frozen. */
const FATE_SEEDS = [11, 105];

it.each([...new Set([...SEEDS, ...FATE_SEEDS])])(
  'fault run %i is narrated without a contradiction',
  (seed) => {
    const voterCount = voterCountOf(seed);
    const lines = [
      '@0 client Alice 1',
      '@0 create Alice /a 0',
      '@0 load Alice /a 900',
      ...randomFaults(seed, voterCount),
    ];
    const timeline = playRun(lines, { seed, voterCount, untilMs: 8_000 });
    for (const replay of allReplays(timeline)) {
      checkReplay(replay);
      expect(replay.caveats.join(), replay.title).not.toContain('not recorded');
    }
    for (const atMs of eventTimes(timeline)) checkHeadline(momentAt(timeline, atMs));
  },
);

it.each(SEEDS)(
  'the ballot boxes of fault run %i are the servers’ own at each quorum and timeout',
  (seed) => {
    const count = voterCountOf(seed);
    const sids = Array.from({ length: count }, (_, index) => index + 1);
    const started = vi.spyOn(Tally.prototype, 'startElection');
    const tallies = new Map<bigint, unknown>();
    const boxes = sids.map(() => EMPTY_BOX);
    const [shown, actual]: [unknown[], unknown[]] = [[], []];
    const lines = [
      'tabkeeper run 1',
      `ensemble ${count} seed=${seed}`,
      `@0 start ${sids.join(' ')}`,
      ...randomFaults(seed, count),
    ];
    new Playback(parseRun(lines.join('\n')), {
      client: () => undefined,
      record(record) {
        const { sid, event, timeMs } = record;
        const box = ballotBoxAfter(boxes[Number(sid) - 1] ?? EMPTY_BOX, record);
        boxes[Number(sid) - 1] = box;
        if (event.type === 'roundStarted') tallies.set(sid, started.mock.contexts.at(-1));
        const tally = tallies.get(sid);
        if (!(tally instanceof Tally) || !['quorumOfVotes', 'timedOut'].includes(event.type))
          return;
        // A server's own vote reaches its box a moment after it is cast.
        const own = { [Number(sid)]: Number(tally.proposal.id), at: `${sid} ${timeMs}` };
        shown.push({ ...Object.fromEntries(box.ballots), at: own.at });
        actual.push({
          ...Object.fromEntries([...tally.recvset].map(([from, { id }]) => [from, Number(id)])),
          ...own,
        });
      },
    }).playUntil(8_000);
    expect(actual).not.toEqual([]);
    expect(shown).toEqual(actual);
  },
);

it.each(SEEDS)('the replays of fault run %i do not depend on the servers’ wording', (seed) => {
  const records = recordRun(randomFaults(seed, 3), { seed, untilMs: 8_000 });
  const reworded = structuredClone(records);
  for (const { event } of reworded) {
    const holder = event.type === 'state' ? event.cause : event;
    if ('reason' in holder) Object.assign(holder, { reason: 'other words' });
  }
  const [original, other] = [records, reworded].map((each) =>
    allReplays(deliver({ self: 0, membership: Membership.ofCount(3), records: each })).flatMap(
      ({ steps }) => steps.map(({ title, detail }) => `${title}. ${detail}`),
    ),
  );
  expect(other).toEqual(original);
});

/** In these, the tab loses power while another server still serves in an earlier epoch. */
const OUTDATED_SEEDS = [48, 56, 114];

it.each([...new Set([...SEEDS, ...OUTDATED_SEEDS])])(
  'header, headline and cards agree in fault run %i, with late and lost events',
  (seed) => {
    const room = new SimulatedRoom({
      delayMs: (seed * 370) % 1_500,
      lostFromMs: (seed * 1_300) % 8_000,
      keepsLastReport: seed % 2 === 0,
    });
    for (const record of recordRun(randomFaults(seed, 3), { seed, untilMs: 8_000 })) {
      room.read(record);
      if (record.event.topic !== 'peer' && record.event.topic !== 'room') continue;
      const { snapshot, members } = room;
      checkHeadline(snapshot);
      const context = {
        ...snapshot,
        faults: snapshot.room.faults,
        directionOf: snapshot.picture.links.cable.bind(snapshot.picture.links),
      };
      const cards = snapshot.servers.map((server) => describeCard(server, context));
      const halts = snapshot.servers.map(({ halt }) => halt);
      // A tab without links cannot tell such a report from the last one of a sleeping phone.
      const mayBeOutdated = ({ serving, epoch }: Member) =>
        isMute(halts[0] ?? null) &&
        serving &&
        members.some((other) => (other.epoch ?? 0n) > (epoch ?? Infinity));
      const roles = members.map(({ state }, index) => (halts[index] === null ? state : null));
      expect(cards.map(({ role }) => role)).toEqual(
        members.map((member, index) =>
          mayBeOutdated(member) && cards[index]?.label === 'Unknown' ? null : roles[index],
        ),
      );
      const { detail = '' } = describeCluster(snapshot, true);
      const onlyRunning = /^(No voting server|Only servers? (\d|, | and )+) (is|are) running/;
      const named = onlyRunning.exec(detail)?.[0];
      for (const [index, role] of named === undefined ? [] : roles.entries())
        assert(role === null || numbersIn(named).includes(index + 1), detail);
    }
  },
);

it.each([
  ['partition 3 | 1 2', 'The network splits', 2],
  ['freeze 3', 'Server 3 freezes', 0],
  ['powerOff 3', 'Server 3 loses power', 0],
])(
  'a room’s replay shows “%s” as the cause, and the wait for a timeout',
  (line, title, cutCount) => {
    const room = new SimulatedRoom({ delayMs: 300, lostFromMs: Infinity, keepsLastReport: true });
    for (const record of recordRun([`@1000 ${line}`], { untilMs: 15_000 })) room.read(record);
    const fromMs = listElections(room.timeline.explained).elections[1]?.fromMs ?? NaN;
    const replay = buildReplay(room.timeline, { kind: 'election', fromMs });
    checkReplay(replay);
    const [fault, wait] = replay.steps;
    expect(fault?.title).toBe(title);
    expect(Math.min(...(wait?.waitsMs?.values() ?? []))).toBeCloseTo(fromMs - 1_000, 0);
    for (const { cutLinks, messages } of replay.steps) {
      expect(cutLinks).toHaveLength(cutCount);
      expect(messages.filter(({ row }) => row.to === 3)).toEqual([]);
    }
  },
);

const perServer = (min: number, max: number) =>
  fc.array(fc.integer({ min, max }), { minLength: 3, maxLength: 3 });
const DELIVERIES = [
  {},
  // The others' history reaches the reopened tab before its own first event.
  { delaysMs: [651, 124, 239], skewsMs: [-4_999, -2, 4_998] },
  ...(await fc.sample(
    fc.record({ delaysMs: perServer(0, 800), skewsMs: perServer(-5_000, 5_000) }),
    { numRuns: sampleSize(2, 40) },
  )),
];

it.each(DELIVERIES)('real tabs are narrated without a contradiction: %j', (delivery) => {
  for (const name of ['survivor', 'reopened'] as const) {
    const onReport = (live: Timeline): void => checkHeadline(momentAt(live, Infinity, 'room'));
    const timeline = deliver(readTabFilm(name), { ...delivery, onReport });
    const replays = allReplays(timeline);
    for (const replay of replays) checkReplay(replay);
    for (const atMs of eventTimes(timeline)) checkHeadline(momentAt(timeline, atMs, 'room'));
    const closing = replays.find(({ steps }) => steps[0]?.title === 'Server 2 closes');
    expect(closing?.steps.map(({ kind }) => kind).join(' ')).toBe(
      'fault vote switch won epoch sync serving',
    );
    if (name === 'reopened') continue;
    const firstVote = momentAt(timeline, closing?.steps[1]?.atMs ?? NaN, 'room');
    expect(firstVote.servers[1]?.presence).toBe('closed');
  }
});

it('a follower is not shown in sync before it has caught up, whatever its tab last reported', () => {
  const timeline = deliver(readTabFilm('survivor'));
  const { fromMs = NaN } = listElections(timeline.explained).elections[1] ?? {};
  const sync = timeline.entries.find(
    ({ atMs, record }) => atMs > fromMs && record.event.type === 'synchronizing',
  );
  const moment = momentAt(timeline, sync?.atMs ?? NaN, 'room');
  const follower = moment.servers.find(({ sid }) => BigInt(sid) === sync?.record.sid);
  assert(follower !== undefined);
  moment.picture.seats.set(follower.sid, {
    ...follower,
    serving: true,
    zxid: null,
    loggedZxid: null,
  });
  const context = { ...moment, faults: showFaults([]), directionOf: () => 'open' as const };
  expect(describeCard(follower, context).line).toBe('syncing with the leader');
});

it('live, a vote flies only until the winner is announced', () => {
  const timeline = deliver(readTabFilm('survivor'));
  const { fromMs = NaN, untilMs = null } = listElections(timeline.explained).elections[1] ?? {};
  const votes = timeline.rows
    .filter((row) => row.type === 'message')
    .filter(({ kind, atMs }) => kind === 'vote' && atMs > fromMs && atMs < (untilMs ?? NaN));
  const outdatedAt = (atMs: number | null) =>
    votes.map((row) => isOutdated(row, momentAt(timeline, atMs ?? row.atMs).servers));
  expect(outdatedAt(null)).toEqual([false, false, false]);
  expect(outdatedAt(untilMs)).toEqual([true, true, true]);
});
