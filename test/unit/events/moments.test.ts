/** The picture of a past moment: every server as it was known then, every election, and the position of each moment on the timeline bar. */

import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { Membership } from '../../../src/events/recording/membership.ts';
import {
  findBurstBoundaries,
  TimelineScale,
} from '../../../src/events/model/timeline/timelineScale.ts';
import { type ServerView, serverViews } from '../../../src/events/model/servers/serverViews.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import type { ProbeRecord, RoomEvent } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { recordFailover } from './simulatedEvents.ts';
import { listElections } from '../../../src/events/model/elections/elections.ts';

const ENSEMBLE = { self: 1, membership: Membership.ofCount(3) };
let eventLog: readonly ProbeRecord[] = [];
beforeAll(async () => {
  eventLog = await recordFailover();
});

const timelineOf = (records: readonly ProbeRecord[]): Timeline => {
  const timeline = new Timeline(ENSEMBLE);
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  return timeline;
};

const viewsAt = (timeline: Timeline, atMs: number): readonly ServerView[] =>
  serverViews(timeline.pictureAt(atMs), timeline);

const roomRecord = (event: RoomEvent, timeMs: number): ProbeRecord => ({
  sid: sid(1),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 1,
  event,
});

const establishedMs = (timeline: Timeline): readonly number[] =>
  timeline.explained
    .filter(({ record }) => record.event.type === 'established')
    .map(({ atMs }) => atMs);

describe('the picture of a server at a moment', () => {
  it('shows the last known state of a silent server, which no longer counts as leader', () => {
    const timeline = timelineOf(eventLog);
    const [firstMs = 0] = establishedMs(timeline);
    const records = [
      ...eventLog.filter(({ timeMs }) => timeMs <= firstMs + 10),
      roomRecord({ topic: 'room', type: 'presence', peer: sid(3), state: 'silent' }, firstMs + 10),
    ];
    const frozen = timelineOf(records);
    expect(viewsAt(frozen, firstMs + 5)[2]).toMatchObject({ state: 'LEADING', lastState: null });
    expect(viewsAt(frozen, Infinity)[2]).toMatchObject({ state: null, lastState: 'LEADING' });
  });

  it('gives the leader’s star to the next leader if the old one fell silent', () => {
    const old = viewsAt(timelineOf(eventLog), Infinity)[2];
    expect(old).toMatchObject({ presence: 'silent', state: null, lastState: 'LEADING' });
  });

  it('shows the same saved transaction on all servers once they are up to date', () => {
    const timeline = timelineOf(eventLog);
    const views = viewsAt(timeline, Infinity).filter(({ state }) => state !== null);
    expect(views.map(({ state }) => state).sort()).toEqual(['FOLLOWING', 'LEADING']);
    expect(new Set(views.map(({ saved }) => saved)).size).toBe(1);
    expect(new Set(views.map(({ epoch }) => epoch)).size).toBe(1);
  });

  it('shows no leader in a closed tab, whatever the room reported before', () => {
    const seat = { kind: 'participant', disk: 'here', presence: 'here', state: 'LEADING' } as const;
    const numbers = { serving: true, zxid: null, loggedZxid: null, epoch: null };
    const timeline = timelineOf([
      roomRecord({ topic: 'room', type: 'seat', peer: sid(3), seat: { ...seat, ...numbers } }, 1),
      roomRecord({ topic: 'room', type: 'presence', peer: sid(3), state: 'closed' }, 2),
    ]);
    expect(viewsAt(timeline, 1.5)[2]).toMatchObject({ presence: 'here', state: 'LEADING' });
    expect(viewsAt(timeline, 3)[2]).toMatchObject({ presence: 'closed', state: null });
  });

  it('shows a free seat before anybody has taken it', () => {
    expect(viewsAt(timelineOf([]), Infinity).map(({ presence }) => presence)).toEqual([
      'absent',
      'absent',
      'absent',
    ]);
  });
});

it('the timeline finds every election and its winner; one under way has no end', () => {
  const timeline = timelineOf(eventLog);
  const elections = listElections(timeline.explained).elections;
  expect(elections.map(({ untilMs }) => untilMs)).toEqual(establishedMs(timeline));
  expect(elections.map(({ leader }) => leader)).toEqual([3, expect.any(Number)]);
  const [, second] = elections;
  const cut = timelineOf(eventLog.filter(({ timeMs }) => timeMs < (second?.untilMs ?? 0) - 1));
  expect(listElections(cut.explained).elections.at(-1)).toMatchObject({
    untilMs: null,
    leader: null,
  });
});

describe('the scale of the timeline bar', () => {
  const times = fc
    .array(fc.double({ min: 0, max: 1e7, noNaN: true }), { minLength: 2, maxLength: 200 })
    .map((all) => [...all].sort((a, b) => a - b));

  it('follows time from start to end, and maps each position back to its moment', async () => {
    await fc.assert(
      fc.property(times, fc.double({ min: 0, max: 1, noNaN: true }), (all, part) => {
        const scale = new TimelineScale(all);
        const [first = 0, last = 0] = [all[0], all.at(-1)];
        fc.pre(last - first > 1);
        const atMs = first + part * (last - first);
        expect(scale.positionOf(first)).toBe(0);
        expect(scale.positionOf(last)).toBe(1);
        expect(scale.positionOf(atMs)).toBeLessThanOrEqual(scale.positionOf((atMs + last) / 2));
        expect(Math.abs(scale.timeAt(scale.positionOf(atMs)) - atMs)).toBeLessThan(1e-3);
      }),
    );
  });

  it('gives a short election enough space beside quiet hours', () => {
    const election = Array.from({ length: 40 }, (_, index) => 3_600_000 + 3 * index);
    const scale = new TimelineScale([0, ...election, 7_200_000]);
    const width = scale.positionOf(3_600_117) - scale.positionOf(3_600_000);
    expect(width).toBeGreaterThan(0.5);
  });

  it('leaves space for single writes beside a flood of writes', () => {
    const calm = [0, 10_000, 20_000, 30_000];
    const flood = Array.from({ length: 50_000 }, (_, index) => 40_000 + 2 * index);
    const writes = [...calm, ...flood].map((atMs) => ({ atMs }));
    const scale = new TimelineScale(findBurstBoundaries(writes).map(({ atMs }) => atMs));
    expect(scale.positionOf(30_000)).toBeGreaterThan(0.4);
    expect(scale.positionOf(140_000)).toBe(1);
  });
});
