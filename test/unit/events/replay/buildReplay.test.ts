/** What the narrated replay says about each kind of election, join and write. */

import { describe, expect, it } from 'vitest';
import { sid as toSid, zxid } from '../../../../src/core/wire/ids.ts';
import { findCell } from '../../../../src/events/model/writes/logGrid.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type {
  Replay,
  ReplayStep,
  StepKind,
} from '../../../../src/events/narration/replay/replay.ts';
import { findProcessors } from '../../../../src/events/narration/replay/stepProcessors.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { playRun, recordRun } from '../labRun.ts';
import { deliver, readTabFilm } from './tabFilms.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

const WRITE = ['@400 client Alice 1', '@450 create Alice /a 1'];
const UNCOMMITTED = [
  '@400 client Alice 3',
  '@440 partition 3 | 1 2',
  '@450 create Alice /a 1',
  '@3000 heal',
];
const CREATE = { kind: 'write', zxid: zxid(0x100000002n), atMs: Infinity } as const;

const run = (lines: readonly string[], voterCount = 3): Timeline =>
  playRun(lines, { voterCount, untilMs: 4_000 });

const election = (timeline: Timeline, index = -1): Replay =>
  buildReplay(timeline, {
    kind: 'election',
    fromMs: listElections(timeline.explained).elections.at(index)?.fromMs ?? NaN,
  });

function join(timeline: Timeline, index = -1): Replay {
  const { sid = NaN, fromMs = NaN } = listElections(timeline.explained).joins.at(index) ?? {};
  return buildReplay(timeline, { kind: 'join', sid, fromMs });
}

const texts = ({ steps }: Replay): string[] =>
  steps.map(({ title, detail }) => `${title}. ${detail}`);
const kinds = ({ steps }: Replay): string => steps.map(({ kind }) => kind).join(' ');
const stepOf = ({ steps }: Replay, kind: StepKind) => steps.findLast((step) => step.kind === kind);

function cellOf(step: ReplayStep | undefined, sid: number): string | undefined {
  const log = step?.logs.logs.get(sid);
  return log && findCell(log, { kind: 'txn', zxid: CREATE.zxid }, [log])?.state;
}

describe('in real tabs', () => {
  const film = readTabFilm('survivor');
  const tabs = deliver(film);

  it('closing the leader’s tab takes seven steps, although the news of it came after the votes', () => {
    const replay = election(tabs, 1);
    expect(texts(replay)).toEqual([
      'Server 2 closes. It was the leader, and nothing can be written without one.',
      'Servers 1 and 3 vote for themselves. They have lost their leader, server 2. This starts a round: one attempt to elect a leader.',
      'Server 1 switches its vote to server 3. The logs are tied, so the higher id wins.',
      'Server 3 wins with a majority. It has the votes of servers 1 and 3: 2 of 3 servers.',
      'Server 3 proposes epoch 2. A server that accepts this message (LEADERINFO) refuses any earlier leader.',
      'Server 3 checks the log of server 1. Nothing is missing, so the list of changes (DIFF) is empty.',
      'Writes can resume. A majority has the log of server 3, which tells each follower to serve (UPTODATE).',
    ]);
    const boxes = stepOf(replay, 'switch')?.servers.map(
      ({ ballots }) => ballots && Object.fromEntries(ballots),
    );
    expect(boxes).toEqual([{ 1: 3, 3: 3 }, null, { 1: 1, 3: 3 }]);
    expect(replay.caveats).toEqual([]);
  });

  it('a machine that is ten times slower gives the same steps', () => {
    const records = film.records.map((record) => ({
      ...record,
      timeMs: 10 * record.timeMs,
      wallTimeMs: 10 * record.wallTimeMs,
    }));
    expect(texts(election(deliver({ ...film, records }), 1))).toEqual(texts(election(tabs, 1)));
  });

  it('the first tab waits for a second one', () => {
    expect(kinds(election(tabs, 0))).toBe(
      'load vote noQuorum load vote kept switch won epoch sync serving',
    );
  });

  it('a silent leader is not called frozen, and followers that notice late share a step', () => {
    expect(texts(election(tabs, 3))[0]).toMatch('Server 2 stops responding.');
    expect(kinds(election(tabs, 3))).toBe(kinds(election(tabs, 1)));
  });

  it('the wait for a better vote is claimed only where the winner waited', () => {
    const noteOf = (index: number): string =>
      JSON.stringify(stepOf(election(tabs, index), 'won')?.evidence);
    expect(noteOf(1)).toMatch('ended that wait early');
    expect(noteOf(4)).toMatch('Server 2 then waited 200 ms');
  });

  it('a leader’s reloaded tab, which has lost its own events, knows from its followers that it led', () => {
    const reloaded = deliver(readTabFilm('reopened'));
    const causes = listElections(reloaded.explained).elections.map(
      (_, at) => texts(election(reloaded, at))[0],
    );
    expect(causes.filter((text) => text?.startsWith('Server 2 closes'))).toEqual([
      'Server 2 closes. It was the leader, and nothing can be written without one.',
    ]);
  });

  it('a reopened tab drops its own connection and gets a DIFF, and a new one gets a snapshot', () => {
    expect(kinds(join(tabs, 1))).toBe('load vote dropped found epoch sync joined');
    expect(texts(join(tabs, 1))).toContain(
      'Server 3 brings server 2 up to date. It sends 1 missing transaction (DIFF).',
    );
    expect(stepOf(join(tabs, 0), 'sync')?.title).toBe('Server 2 sends server 3 a snapshot');
  });

  it('a first recorded vote for another server, as in a text log, is not called a vote for itself', () => {
    const records = film.records.map(({ event, ...record }) => ({
      ...record,
      event:
        event.type === 'roundStarted'
          ? { ...event, vote: { ...event.vote, leader: toSid(3) } }
          : event,
    }));
    expect(texts(election(deliver({ ...film, records }), 1))).toContain(
      'Server 1 votes for server 3. No earlier vote is recorded.',
    );
  });

  it('missing events are named, and no step is made up for them', () => {
    const records = film.records.filter(({ sid }) => sid !== 1n);
    const replay = election(deliver({ ...film, self: 3, records }), 1);
    expect(replay.caveats).toEqual([
      'Some events of server 1 were not recorded here, so steps are missing.',
    ]);
    expect(kinds(replay)).not.toContain('switch');
    expect(kinds(buildReplay(tabs, CREATE))).toBe('gap');
  });
});

describe('in the lab', () => {
  it.each([
    ['crash 3', 'Server 3 crashes.', 'have lost their leader'],
    ['freeze 3', 'Server 3 freezes.', 'heard nothing from their leader, server 3, for 1 s'],
    ['partition 3 | 1 2', 'The network splits. Server 3 is cut off', 'heard nothing'],
  ])('an election after “%s” starts with its cause', (command, cause, notice) => {
    const replay = election(run([`@500 ${command}`]), 1);
    const [first] = texts(replay);
    expect(kinds(replay)).toMatch(command === 'crash 3' ? /^fault vote/ : /^fault wait vote/);
    expect(first).toMatch(cause);
    expect(replay.steps.find(({ kind }) => kind === 'vote')?.detail).toMatch(notice);
  });

  it('a newer log beats a higher id, in a later round', () => {
    const replay = election(run(['@300 crash 2', ...WRITE, '@500 crash 3', '@1600 start 2']));
    expect(kinds(replay)).toBe(
      'fault vote noQuorum load vote kept round switch won epoch sync serving',
    );
    expect(stepOf(replay, 'switch')?.evidence).toMatchObject({
      decidedBy: 'zxid',
      rows: [{ vote: { leader: 2n } }, { vote: { leader: 1n, zxid: CREATE.zxid } }],
    });
  });

  it('a winner that crashes is followed by another vote', () => {
    expect(kinds(election(run(['@500 crash 5', '@502 crash 4'], 5)))).toMatch(
      /won fault vote.* won epoch/,
    );
  });

  it('without a quorum, nobody wins', () => {
    expect(kinds(election(run(['@500 crash 2 3'])))).toBe('fault vote noQuorum');
  });

  it.each([5, 7])('%i voters that vote alike share steps', (count) => {
    const replay = election(run([`@500 crash ${count}`], count));
    expect(replay.steps.length).toBeLessThanOrEqual(9);
    expect(stepOf(replay, 'switch')?.sids).toHaveLength(count - 2);
  });

  it('an observer casts no vote, and catches up after the election', () => {
    const replay = election(
      playRun(['@0 start 4', '@500 crash 3'], { settings: '1', untilMs: 2_000 }),
    );
    expect(texts(replay).at(-1)).toBe(
      'Server 4 has caught up. It can serve clients, but has no vote.',
    );
    expect(replay.steps.filter(({ sids }) => sids.includes(4))).toHaveLength(1);
  });

  it('the future of a run is not given away', () => {
    const timeline = run(['@500 crash 3']);
    const seenMs = stepOf(election(timeline), 'vote')?.atMs;
    const replay = buildReplay(timeline, { kind: 'election', fromMs: 500 }, seenMs);
    expect(kinds(replay)).toBe('fault vote');
  });

  it('a write is on disk before it is committed', () => {
    const replay = buildReplay(run(WRITE), CREATE);
    expect(kinds(replay)).toBe('request forward propose ack commit apply reply');
    expect(replay.steps.map((step) => cellOf(step, 1))).toEqual([
      undefined,
      undefined,
      undefined,
      'logged',
      'logged',
      'committed',
      'committed',
    ]);
  });

  it('a client that has gone gets no reply', () => {
    const proposedMs = stepOf(buildReplay(run(WRITE), CREATE), 'propose')?.atMs ?? NaN;
    const replay = buildReplay(run([...WRITE, `@${proposedMs} leave Alice`]), CREATE);
    expect(kinds(replay)).toBe('request forward propose ack commit apply');
  });

  it('the write of a cut-off leader is never called committed or applied, and TRUNC removes it', () => {
    const timeline = run(UNCOMMITTED);
    expect(kinds(buildReplay(timeline, CREATE))).toBe('request propose ack lost serving');
    const [sync, joined] = join(timeline).steps.slice(-2);
    expect(sync?.detail).toMatch('(TRUNC)');
    expect([cellOf(sync, 3), cellOf(joined, 3)]).toEqual(['logged', 'removed']);
  });
});

describe('a leader that loses its last follower', () => {
  /** With a room's tick, the leader's next count is long enough away to get a step. */
  const options = { settings: 'pace=real', untilMs: 32_000 };
  const lastElection = (timeline: Timeline): Replay =>
    buildReplay(timeline, { kind: 'election', fromMs: options.untilMs });

  it.each([
    ['crash 1', 'crash 2'],
    ['partition 1 | 2 3', 'crash 2'],
  ])('after “%s” and “%s” notices at once, and steps down at its next count', (first, last) => {
    const replay = lastElection(playRun([`@500 ${first}`, `@15300 ${last}`], options));
    expect(texts(replay)[1]).toMatch(
      /^[\d.]+ m?s pass before server 3 steps down. It lost server 2 after [\d.]{1,3} ms, but counts its followers only once per tick.$/,
    );
    expect(replay.steps[1]?.waitsMs?.size).toBe(0);
  });

  it('is not said to need that time to notice in the summary either', () => {
    const lines = ['@500 crash 1', '@15300 crash 2', '@20000 start 2'];
    expect(lastElection(playRun(lines, options)).summary).toMatch(/s to step down, /);
  });

  it('waits for a timeout if that follower is frozen', () => {
    expect(texts(lastElection(playRun(['@500 crash 1', '@15300 freeze 2'], options)))[1]).toMatch(
      'server 3 steps down. Only a timeout can reveal silence.',
    );
  });

  it('gets no reason for the wait if the disconnection is not recorded', () => {
    const records = recordRun(['@500 crash 1', '@15300 crash 2'], options).filter(
      ({ event }) => event.type !== 'learnerDropped',
    );
    const timeline = deliver({ self: 0, membership: Membership.ofCount(3), records });
    expect(stepOf(lastElection(timeline), 'wait')?.detail).toBe('Until then it keeps its role.');
  });
});

describe('the start-up', () => {
  const returned = (sid: number): Replay =>
    join(run([...WRITE, `@500 crash ${sid}`, '@900 client Bob 1', `@1500 start ${sid}`]));

  it('shows what a server loaded, which is what its first vote carries', () => {
    const replay = returned(2);
    expect(stepOf(replay, 'load')?.evidence).toMatchObject({
      rows: [['2', 'snapshot.0', '2 transactions', '0x100000002', '1']],
    });
    expect(stepOf(replay, 'vote')?.evidence).toMatchObject({
      rows: [{ vote: { zxid: CREATE.zxid, peerEpoch: 1n } }],
    });
  });

  it('drops the connection of a lower id, and keeps that of a higher one', () => {
    expect(stepOf(returned(2), 'dropped')?.title).toBe(
      'Server 2’s connection is dropped, and server 3 connects back',
    );
    expect(stepOf(returned(3), 'kept')?.title).toBe('Server 3 connects to servers 1 and 2');
  });

  it.each([
    [3, 1, 2, 'Server 1’s connection is dropped, and server 2’s is kept'],
    [9, 2, 3, 'Server 2’s connection is dropped, and server 3 connects back'],
  ])(
    'draws the kept connection too if it came first, or after a changed vote (seed %i)',
    (seed, low, high, title) => {
      expect(stepOf(election(playRun([], { seed, untilMs: 500 })), 'dropped')).toMatchObject({
        title,
        dials: [
          { from: low, to: high },
          { from: high, to: low },
        ],
      });
    },
  );

  it('knows of the connection back from the lower id, if the events of the higher one are gone', () => {
    const film = readTabFilm('survivor');
    const records = film.records.filter(
      ({ sid, event }) => sid !== 3n || event.topic !== 'connection',
    );
    expect(stepOf(join(deliver({ ...film, records }), 1), 'dropped')?.dials).toHaveLength(2);
  });

  it('gives each looking server its own round, and computes the epoch from the accepted ones', () => {
    const replay = election(run(['@300 crash 3', '@900 crash 2', '@2000 start 3']));
    expect(stepOf(replay, 'vote')?.servers.map(({ round }) => round)).toEqual([3n, null, 1n]);
    expect(stepOf(replay, 'epoch')?.evidence).toMatchObject({ rows: [['2', '1', '2 + 1 = 3']] });
  });

  it('leaves out repeated steps first when many servers start one by one', () => {
    const starts = [1, 2, 3, 4, 5].map((sid) => `@${sid * 3_000} start ${sid}`);
    const lines = ['@300 crash 1 2 3 4 5 6 7', '@400 partition 1 | 2 3 4 5 6 7', ...starts];
    const replay = election(playRun(lines, { voterCount: 7, untilMs: 17_000 }));
    expect(kinds(replay)).toMatch(/^load .*(kept|dropped) .*serving/);
    expect(kinds(replay)).not.toContain('gap');
  });

  it('says why DIFF was chosen, and shows a missed session', () => {
    expect(stepOf(returned(2), 'sync')?.evidence).toMatchObject({
      zxids: [0x100000003n],
      reason: {
        text: 'Server 2 is at 0x100000002, and the leader still has everything from there to 0x100000003.',
      },
    });
  });

  it.each([
    ['TRUNC', UNCOMMITTED, 'beyond the leader’s last commit, 0x100000001'],
    ['SNAP', UNCOMMITTED.toSpliced(3, 0, '@2500 client Bob 1'), 'TRUNC cannot cross epochs'],
  ])(
    'says why %s removes the write of a cut-off leader, and keeps that write in view',
    (sync, lines, text) => {
      const [chosen, joined] = join(run(lines)).steps.slice(-2);
      const zxids: unknown = expect.arrayContaining([CREATE.zxid]);
      expect(chosen?.evidence).toMatchObject({ zxids, reason: { heading: `Why ${sync}` } });
      expect(JSON.stringify(chosen?.evidence, ['reason', 'text'])).toContain(text);
      expect(joined?.evidence).toMatchObject({ zxids });
    },
  );

  it('does not call two logs tied because a vote was cast before its candidate’s last writes', () => {
    const film = readTabFilm('survivor');
    const records = film.records.map(({ event, ...record }) => ({
      ...record,
      event:
        event.type === 'roundStarted' && record.sid === 3n
          ? { ...event, vote: { ...event.vote, zxid: zxid(event.vote.zxid + 1n) } }
          : event,
    }));
    expect(stepOf(election(deliver({ ...film, records }), 1), 'switch')?.detail).toMatch(
      /^The two votes are tied/,
    );
  });
});

it('each step of a write names its request processors, and no step of an election does', () => {
  const timeline = run(WRITE);
  const { steps } = buildReplay(timeline, CREATE);
  const named = (kind: StepKind): string[] =>
    [...new Set(steps.filter((step) => step.kind === kind).flatMap(findProcessors))].sort();
  expect(named('request')).toEqual(['FollowerRequestProcessor']);
  expect(named('forward')).toEqual(['FollowerRequestProcessor']);
  expect(named('propose')).toEqual(['PrepRequestProcessor', 'ProposalRequestProcessor']);
  expect(named('ack')).toEqual([
    'AckRequestProcessor',
    'SendAckRequestProcessor',
    'SyncRequestProcessor',
  ]);
  expect(named('commit')).toEqual(['CommitProcessor']);
  expect(named('apply')).toEqual(['CommitProcessor', 'FinalRequestProcessor']);
  expect(named('reply')).toEqual(['FinalRequestProcessor']);
  expect(election(timeline).steps.flatMap(findProcessors)).toEqual([]);
});

it('shows the survivors in the old epoch, and then in the new one', () => {
  const { steps } = election(run([...WRITE, '@1000 crash 3']));
  const epochs = steps.map(({ servers }) => `${servers[0]?.epoch},${servers[1]?.epoch}`);
  expect([...new Set(epochs)]).toEqual(['1,1', '2,2']);
});
