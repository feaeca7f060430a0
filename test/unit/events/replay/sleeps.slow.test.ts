/** A recording of real tabs keeps its order when machines sleep, tabs reload and wall clocks disagree. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { sampleSize } from '../../seed.ts';
import { readTabFilm } from './tabFilms.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

const { self, membership, records } = readTabFilm('survivor');
const EPOCH_MS = 1_700_000_000_000;
const QUIET_MS = 300;

/** The moments at which nothing has happened for a while. */
const PAUSES = records.flatMap(({ timeMs }, at) => {
  const beforeMs = records[at - 1]?.timeMs ?? Infinity;
  return timeMs - beforeMs > QUIET_MS ? [timeMs - QUIET_MS / 2] : [];
});

interface Clocks {
  /** The whole room pauses. Machines that are asleep stop their tabs' clocks, and the others' run on. */
  readonly sleeps: readonly { atMs: number; forMs: number; isAwake: readonly boolean[] }[];
  /** When each server's tab is reloaded. */
  readonly reloadsMs: readonly (readonly number[])[];
  /** How long each first tab had been asleep before the recording. */
  readonly earlierSleepsMs: readonly number[];
  readonly wallErrorsMs: readonly number[];
  readonly delaysMs: readonly number[];
}

const perServer = <T>(each: fc.Arbitrary<T>) => fc.array(each, { minLength: 3, maxLength: 3 });
const pause = fc.constantFrom(...PAUSES);
const sleepMs = fc.integer({ min: 10_000, max: 86_400_000 });
const clocks = fc.record({
  sleeps: fc.uniqueArray(
    fc.record({ atMs: pause, forMs: sleepMs, isAwake: perServer(fc.boolean()) }),
    {
      maxLength: 3,
      selector: ({ atMs }) => atMs,
    },
  ),
  reloadsMs: perServer(fc.array(pause, { maxLength: 2 })),
  earlierSleepsMs: perServer(fc.oneof(fc.constant(0), sleepMs)),
  wallErrorsMs: perServer(fc.oneof(fc.constant(0), fc.integer({ min: -500, max: 500 }))),
  delaysMs: perServer(fc.integer({ min: 0, max: 100 })),
});

function play({ sleeps, reloadsMs, earlierSleepsMs, wallErrorsMs, delaysMs }: Clocks): Timeline {
  const timeline = new Timeline({ self, membership });
  const counts = new Map<string, number>();
  const arrivalMs = ({ sid, timeMs }: ProbeRecord) => timeMs + (delaysMs[Number(sid) - 1] ?? 0);
  for (const record of records.toSorted((one, other) => arrivalMs(one) - arrivalMs(other))) {
    const index = Number(record.sid) - 1;
    const past = sleeps.filter(({ atMs }) => atMs < record.timeMs);
    const total = (some: typeof past) => some.reduce((sum, { forMs }) => sum + forMs, 0);
    // The viewer's own reload would start a new timeline.
    const reloads = Number(record.sid) === self ? [] : (reloadsMs[index] ?? []);
    const loadedMs = Math.max(-1, ...reloads.filter((atMs) => atMs < record.timeMs));
    const asleepMs =
      total(past.filter(({ atMs, isAwake }) => atMs > loadedMs && isAwake[index] !== true)) +
      (loadedMs < 0 ? (earlierSleepsMs[index] ?? 0) : 0);
    const wallTimeMs = EPOCH_MS + record.timeMs + total(past) + (wallErrorsMs[index] ?? 0);
    const run = `${record.sid} ${loadedMs}`;
    counts.set(run, (counts.get(run) ?? 0) + 1);
    const sequence = record.sequence === 0 ? 0 : (counts.get(run) ?? 0);
    const timed = { ...record, wallTimeMs, timeMs: wallTimeMs - asleepMs, sequence };
    timeline.add({ sid: record.sid, records: [timed], missedCount: 0 });
    // A page draws as the events arrive.
    if (record.event.type === 'serving') void timeline.entries;
  }
  return timeline;
}

function summarize(timeline: Timeline) {
  const replays = listElections(timeline.explained).elections.map(({ fromMs }) =>
    buildReplay(timeline, { kind: 'election', fromMs }),
  );
  const flights = timeline.rows.flatMap((row) =>
    row.type === 'message' && row.sentMs !== null && row.receivedMs !== null
      ? [{ kind: row.kind, tookMs: row.receivedMs - row.sentMs }]
      : [],
  );
  return {
    firstSteps: replays.map(({ steps }) => steps[0]?.title),
    pairedVoteCount: flights.filter(({ kind }) => kind === 'vote').length,
    backwards: flights.filter(({ tookMs }) => tookMs <= 0),
  };
}

const hasOwnEvent = (fromMs: number, toMs: number): boolean =>
  records.some(
    ({ sid, sequence, timeMs }) =>
      Number(sid) === self && sequence > 0 && timeMs > fromMs && timeMs < toMs,
  );

/** Two sleeps look like one if the viewer has no event between them, so it cannot tell when the others' events happened. */
const hasMergedSleeps = ({ sleeps }: Clocks): boolean =>
  sleeps.some((one) => sleeps.some(({ atMs }) => one.atMs < atMs && !hasOwnEvent(one.atMs, atMs)));

const STEADY = { sleeps: [], reloadsMs: [], earlierSleepsMs: [], wallErrorsMs: [], delaysMs: [] };

it('every message is sent before it is received, and each election starts with its fault', async () => {
  const expected = summarize(play(STEADY));
  expect(expected).toMatchObject({
    firstSteps: expect.arrayContaining(['Server 2 closes']),
    backwards: [],
  });
  await fc.assert(
    fc.property(clocks, (drawn) => {
      // A viewer that stays awake sees the pause, which parts a fault from its election and a vote from its arrival.
      const seesPause = drawn.sleeps.some(({ isAwake }) => isAwake[self - 1]);
      expect(summarize(play(drawn))).toMatchObject(
        seesPause || hasMergedSleeps(drawn) ? { backwards: [] } : expected,
      );
    }),
    { numRuns: sampleSize(25, 500) },
  );
});

it('a leader’s last ping check does not undo its closing when its clock is known only roughly', () => {
  const after = (timeMs: number): number => PAUSES.find((atMs) => atMs > timeMs) ?? NaN;
  const timeline = play({
    ...STEADY,
    sleeps: [{ atMs: after(3_390), forMs: 10_000, isAwake: [] }],
    reloadsMs: [[], [after(9_830)], [after(7_010)]],
    earlierSleepsMs: [10_000, 10_000, 10_000],
    wallErrorsMs: [0, 0, 378],
  });
  expect(summarize(timeline).firstSteps).toContain('Server 2 closes');
});

it('two sleeps with no event between them leave no message out of order', () => {
  const merged = PAUSES.map((_, at) => ({
    ...STEADY,
    sleeps: PAUSES.slice(at, at + 2).map((atMs) => ({ atMs, forMs: 20_000, isAwake: [] })),
  })).filter(hasMergedSleeps);
  expect(merged).not.toEqual([]);
  for (const each of merged) expect(summarize(play(each)).backwards).toEqual([]);
});

it('a machine that once slept as long as the viewer does later keeps its events in place', () => {
  const timeline = play({
    ...STEADY,
    sleeps: [{ atMs: PAUSES.find((atMs) => atMs > 33_860) ?? NaN, forMs: 10_000, isAwake: [] }],
    earlierSleepsMs: [0, 10_000, 0],
  });
  expect(summarize(timeline)).toEqual(summarize(play(STEADY)));
});
