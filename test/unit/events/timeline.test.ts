/** Merges the events of several servers into one timeline, although clocks differ and events arrive in any order. */

import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { EnsemblePicture } from '../../../src/events/model/servers/ensemblePicture.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import type { MessageRow, TimelineRow } from '../../../src/events/model/timeline/rows.ts';
import { type Batch, Timeline } from '../../../src/events/model/timeline/timeline.ts';
import type { ProbeRecord, RoomEvent } from '../../../src/core/ports/probe.ts';
import { epoch, sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';
import { recordFailover } from './simulatedEvents.ts';
import { wordExplanation } from '../../../src/events/narration/sentences/explanationText.ts';

/** On a machine whose clock is wrong. `replay/sleeps.slow.test.ts` covers machines that sleep. */
const at = (record: ProbeRecord, timeMs: number) => ({ ...record, timeMs, wallTimeMs: timeMs });

const SEEDS = [7, 8, 9];
let eventLogs: readonly (readonly ProbeRecord[])[] = [];
let eventLog: readonly ProbeRecord[] = [];
beforeAll(async () => {
  eventLogs = await Promise.all(SEEDS.map(recordFailover));
  eventLog = eventLogs[0] ?? [];
});

const newTimeline = (capacityCount?: number): Timeline =>
  new Timeline({
    self: 1,
    membership: Membership.ofCount(3),
    ...(capacityCount === undefined ? {} : { capacityCount }),
  });

const messages = (timeline: Timeline): MessageRow[] =>
  timeline.rows.filter((row) => row.type === 'message');

const batchOf = (records: readonly ProbeRecord[], missedCount = 0): Batch => ({
  sid: records[0]?.sid ?? sid(1),
  records,
  missedCount,
});

function add(timeline: Timeline, records: readonly ProbeRecord[]): void {
  for (const record of records) timeline.add(batchOf([record]));
}

/** How events reach a page: in batches from each server, some later than others, with different clocks. */
interface Telling {
  readonly clockMs: readonly number[];
  readonly batchCount: readonly number[];
  /** The order in which the servers' batches arrive. */
  readonly turns: readonly number[];
}

const telling = fc.record<Telling>({
  clockMs: fc.array(fc.integer({ min: -5_000, max: 5_000 }), { minLength: 3, maxLength: 3 }),
  batchCount: fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 3, maxLength: 3 }),
  turns: fc.array(fc.nat(2), { maxLength: 60 }),
});

function feed(
  timeline: Timeline,
  records: readonly ProbeRecord[],
  { clockMs, batchCount, turns }: Telling,
): void {
  const queues = [1, 2, 3].map((each) =>
    records
      .filter((record) => Number(record.sid) === each)
      .map((record) => at(record, record.timeMs + (clockMs[each - 1] ?? 0))),
  );
  const come = (index: number): void => {
    const next = queues[index]?.splice(0, batchCount[index]) ?? [];
    if (next.length > 0) timeline.add(batchOf(next));
    // Sometimes the page reads the timeline in between.
    if (next.length % 3 === 0) expect(timeline.rows.length).toBeGreaterThanOrEqual(0);
  };
  for (const turn of turns) come(turn);
  while (queues.some(({ length }) => length > 0)) for (const index of [0, 1, 2]) come(index);
}

const packetOf = (row: TimelineRow): { type: number; zxid: bigint } | null => {
  const event = row.type === 'message' ? (row.sent ?? row.received)?.event : undefined;
  return event?.topic === 'packet' ? { type: event.packetType, zxid: event.zxid } : null;
};

/** The steps of each write: proposed, acknowledged, committed. */
function expectCausesFirst(timeline: Timeline): void {
  const proposedMs = new Map<bigint, number>();
  const ackedMs = new Map<bigint, number>();
  for (const row of messages(timeline)) {
    const packet = packetOf(row);
    if (packet === null || row.sentMs === null) continue;
    if (packet.type === PacketType.PROPOSAL) {
      proposedMs.set(packet.zxid, Math.min(row.sentMs, proposedMs.get(packet.zxid) ?? Infinity));
    } else if (packet.type === PacketType.ACK && row.receivedMs !== null) {
      const from = proposedMs.get(packet.zxid);
      if (from !== undefined) expect(row.sentMs).toBeGreaterThan(from);
      ackedMs.set(packet.zxid, Math.min(row.receivedMs, ackedMs.get(packet.zxid) ?? Infinity));
    } else if (packet.type === PacketType.COMMIT && proposedMs.has(packet.zxid)) {
      expect(row.sentMs).toBeGreaterThan(ackedMs.get(packet.zxid) ?? Infinity);
    }
  }
  expect(ackedMs.size).toBeGreaterThan(5);
}

describe('with any clocks and any order of arrival,', () => {
  it('no message arrives before it was sent, and no effect comes before its cause', async () => {
    await fc.assert(
      fc.property(telling, fc.constantFrom(...SEEDS.keys()), (how, index) => {
        const timeline = newTimeline();
        feed(timeline, eventLogs[index] ?? [], how);
        for (const { sentMs, receivedMs } of messages(timeline)) {
          if (sentMs !== null && receivedMs !== null) expect(receivedMs).toBeGreaterThan(sentMs);
        }
        expectCausesFirst(timeline);
        const times = timeline.rows.map(({ atMs }) => atMs);
        expect(times).toEqual([...times].sort((a, b) => a - b));
      }),
      { numRuns: 60 },
    );
  });

  it('the events of each server keep their order', async () => {
    await fc.assert(
      fc.property(telling, (how) => {
        const timeline = newTimeline();
        feed(timeline, eventLog, how);
        const last = new Map<number, number>();
        for (const row of timeline.rows) {
          if (row.type !== 'mark') continue;
          expect(row.record.timeMs).toBeGreaterThanOrEqual(last.get(row.sid) ?? -Infinity);
          last.set(row.sid, row.record.timeMs);
        }
      }),
      { numRuns: 30 },
    );
  });

  it('a few messages are enough to correct clocks that are seconds apart', () => {
    const timeline = newTimeline();
    feed(timeline, eventLog, { clockMs: [0, 4_000, -3_000], batchCount: [50, 50, 50], turns: [] });
    const truth = newTimeline();
    add(truth, eventLog);
    const established = ({ explained }: Timeline): number | undefined =>
      explained.find(({ record }) => record.event.type === 'established')?.atMs;
    // The error is up to half of a message's round trip, which nobody can measure better.
    expect(Math.abs((established(timeline) ?? 0) - (established(truth) ?? 0))).toBeLessThan(10);
  });

  it('a selected row stays selected when the timeline corrects a clock', () => {
    const timeline = newTimeline();
    const early = eventLog.filter(({ timeMs }) => timeMs < 3);
    const late = eventLog.filter(({ timeMs }) => timeMs >= 3);
    const how = { clockMs: [0, 4_000, -3_000], batchCount: [50, 50, 50], turns: [] };
    const idsOf = (): Map<string, number> =>
      new Map(
        messages(timeline).flatMap(({ id, sent }) =>
          sent === null
            ? []
            : [[JSON.stringify([`${sent.sid}`, sent.sequence, sent.timeMs]), id] as const],
        ),
      );
    feed(timeline, early, how);
    const before = idsOf();
    feed(timeline, late, how);
    const after = idsOf();
    expect(before.size).toBeGreaterThan(0);
    for (const [sent, id] of before) expect(after.get(sent)).toBe(id);
    const ids = timeline.rows.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('new messages have their corrected times when the timeline corrects a clock', () => {
    const timeline = newTimeline();
    const early = eventLog.filter(({ timeMs }) => timeMs < 3);
    const late = eventLog.filter(({ timeMs }) => timeMs >= 3);
    const how = { clockMs: [0, 4_000, -3_000], batchCount: [50, 50, 50], turns: [] };
    feed(timeline, early, how);
    const taken = new Set(timeline.takeFresh().map(({ id }) => id));
    feed(timeline, late, how);
    const untaken = messages(timeline).filter(({ id }) => !taken.has(id));
    const fresh = timeline.takeFresh();
    expect(taken.size).toBeGreaterThan(0);
    expect(fresh.map(({ id, atMs }) => [id, atMs])).toEqual(
      untaken.map(({ id, atMs }) => [id, atMs]),
    );
    expect(timeline.takeFresh()).toEqual([]);
  });

  it('any moment looks the same as after reading all events from the beginning', async () => {
    const timeline = newTimeline();
    feed(timeline, eventLog, {
      clockMs: [0, 0, 0],
      batchCount: [70, 90, 110],
      turns: [2, 2, 1, 0],
    });
    const truth = newTimeline();
    add(truth, eventLog);
    const { fromMs, toMs } = truth.span ?? { fromMs: 0, toMs: 0 };
    await fc.assert(
      fc.property(fc.double({ min: 0, max: 1, noNaN: true }), (part) => {
        const atMs = fromMs + part * (toMs - fromMs);
        const naive = new EnsemblePicture(1);
        for (const record of eventLog) if (record.timeMs <= atMs) naive.read(record);
        // Events of two servers may have the same time, so each server is compared alone.
        const states = (picture: EnsemblePicture) =>
          [1, 2, 3].map((each) => picture.servers.get(each)?.state);
        const shown = truth.pictureAt(atMs);
        expect(timeline.pictureAt(atMs).servers).toEqual(shown.servers);
        if (eventLog.every(({ timeMs }) => Math.abs(timeMs - atMs) > 1)) {
          expect(states(shown)).toEqual(states(naive));
        }
      }),
    );
  });
});

const message = (
  type: 'sent' | 'received',
  offsetBytes: number,
  timeMs = offsetBytes,
): ProbeRecord => ({
  sid: sid(type === 'sent' ? 1 : 2),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 1,
  event: {
    topic: 'packet',
    type,
    connection: 1,
    peer: sid(type === 'sent' ? 2 : 1),
    offsetBytes,
    packetType: 2,
    zxid: zxid(1n),
    data: null,
    dataBytes: 0,
  },
});

describe('a timeline', () => {
  it('joins each received message with its sending', () => {
    const timeline = newTimeline();
    add(timeline, eventLog);
    const packets = messages(timeline).filter(({ kind }) => kind !== 'vote');
    expect(packets.length).toBeGreaterThan(50);
    const joined = packets.filter(({ sent, received }) => sent !== null && received !== null);
    expect(packets.filter(({ sent }) => sent === null)).toEqual([]);
    expect(joined.length / packets.length).toBeGreaterThan(0.9);
    for (const row of joined) {
      expect(row.sent?.event).toMatchObject({ peer: BigInt(row.to) });
      expect(Number(row.received?.sid)).toBe(row.to);
    }
  });

  it('keeps the newest rows, counts the dropped ones and still shows their effect', () => {
    const timeline = newTimeline(100);
    add(timeline, eventLog);
    const whole = newTimeline();
    add(whole, eventLog);
    expect(timeline.rows.length).toBeLessThanOrEqual(150);
    expect(timeline.rows.length + timeline.forgottenCount).toBe(whole.rows.length);
    expect(timeline.pictureAt(Infinity).servers).toEqual(whole.pictureAt(Infinity).servers);
    // A message whose sending was dropped starts a new row, and does not join an old one.
    const other = newTimeline(100);
    for (let index = 0; index < 1_000; index++) add(other, [message('sent', index)]);
    expect(other.rows.length).toBeLessThanOrEqual(150);
    add(other, [message('received', 0, 1_000)]);
    expect(other.rows.at(-1)).toMatchObject({ sent: null });
  });

  it('drops the new messages that nobody takes together with their rows', () => {
    const timeline = newTimeline(100);
    for (let index = 0; index < 1_000; index++) add(timeline, [message('sent', index)]);
    expect(timeline.takeFresh().map(({ id }) => id)).toEqual(timeline.rows.map(({ id }) => id));
  });

  it('keeps elections during a flood of writes', () => {
    const timeline = newTimeline(1_000);
    add(timeline, eventLog);
    const reasons = timeline.reasonsUntil(Infinity);
    const { toMs } = timeline.span ?? { toMs: 0 };
    const before = timeline.pictureAt(toMs).servers;
    for (let index = 1; index < 20_000; index++) add(timeline, [message('sent', toMs + index)]);
    expect(timeline.forgottenCount).toBeGreaterThan(18_000);
    expect(timeline.thinnedUntilMs).toBeGreaterThan(toMs);
    expect(timeline.reasonsUntil(Infinity)).toEqual(reasons);
    expect(timeline.pictureAt(toMs).servers).toEqual(before);
  });

  it('keeps marks for the single writes before a flood, and a limited number from the flood', () => {
    const timeline = newTimeline(1_000);
    const write = (index: number, timeMs: number): ProbeRecord => ({
      ...message('sent', index, timeMs),
      event: { topic: 'txn', type: 'committed', zxid: zxid(BigInt(index)), supporters: [] },
    });
    const calm = [1, 2, 3, 4, 5].map((index) => write(index, index * 10_000));
    add(timeline, calm);
    for (let index = 6; index < 20_000; index++) {
      timeline.add(batchOf([write(index, 60_000 + index)], 1));
    }
    const { commits, gaps } = timeline;
    expect(gaps.length).toBeLessThan(2_000);
    expect(commits.slice(0, 5).map(({ atMs }) => atMs)).toEqual(calm.map(({ timeMs }) => timeMs));
    expect(commits.length).toBeLessThan(2_000);
  });

  it('does not join a vote with a much older one that was lost', () => {
    const timeline = newTimeline();
    const vote = (
      type: 'notificationSent' | 'notificationReceived',
      timeMs: number,
    ): ProbeRecord => {
      const record = message(type === 'notificationSent' ? 'sent' : 'received', 0, timeMs);
      const peer = sid(type === 'notificationSent' ? 2 : 1);
      const proposed = { leader: sid(1), zxid: zxid(0n), peerEpoch: epoch(0) };
      const said = { peer, state: 'LOOKING', vote: proposed, round: 1n } as const;
      return { ...record, event: { topic: 'election', type, ...said } };
    };
    add(timeline, [
      vote('notificationSent', 0),
      vote('notificationSent', 3_000),
      vote('notificationReceived', 3_001),
      vote('notificationReceived', 9_000),
    ]);
    expect(messages(timeline).map((row) => [row.sent?.timeMs, row.received?.timeMs])).toEqual([
      [0, undefined],
      [3_000, 3_001],
      [undefined, 9_000],
    ]);
  });

  it('marks missing events as a gap of their server, and counts them', () => {
    const timeline = newTimeline();
    timeline.add(batchOf([message('sent', 0, 100)]));
    timeline.add(batchOf([message('sent', 1, 200)], 7));
    expect(timeline.gaps).toEqual([{ sid: 1, fromMs: 100, atMs: 200, count: 7 }]);
    expect([...timeline.missed]).toEqual([[1, 7]]);
  });

  describe('that receives the seats before earlier events', () => {
    const ofRoom = (timeMs: number, event: RoomEvent): ProbeRecord => ({
      ...message('sent', 0, timeMs),
      event,
    });
    const seat = ofRoom(900, { topic: 'room', type: 'seat', peer: sid(3), seat: null });

    it('leaves the departure of a server where it happened', () => {
      const timeline = newTimeline();
      const left = ofRoom(100, { topic: 'room', type: 'presence', peer: sid(3), state: 'closed' });
      add(timeline, [seat, left, message('sent', 0, 200)]);
      expect(timeline.rows.map(({ type, atMs }) => [type, atMs])).toEqual([
        ['mark', 100],
        ['message', 200],
      ]);
    });

    it('lets a gap reach from one event of the server to its next', () => {
      const timeline = newTimeline();
      add(timeline, [message('sent', 0, 100)]);
      timeline.add(batchOf([], 7));
      add(timeline, [seat, message('sent', 1, 200)]);
      expect(timeline.gaps).toEqual([{ sid: 1, fromMs: 100, atMs: 200, count: 7 }]);
    });
  });

  it('marks each write once, and can step by event or by decision', () => {
    const timeline = newTimeline();
    add(timeline, eventLog);
    const commits = timeline.commits.map(({ zxid: each }) => each);
    expect(commits.length).toBeGreaterThan(12);
    expect(new Set(commits).size).toBe(commits.length);
    const { fromMs, toMs } = timeline.span ?? { fromMs: 0, toMs: 0 };
    const walk = (way: 'next' | 'back', by: 'event' | 'decision'): number[] => {
      const met: number[] = [];
      let atMs: number | null = way === 'next' ? fromMs - 1 : toMs + 1;
      while ((atMs = timeline.step(atMs, way, by)) !== null) met.push(atMs);
      return met;
    };
    expect(walk('back', 'decision').reverse()).toEqual(walk('next', 'decision'));
    expect(walk('back', 'event').reverse()).toEqual(walk('next', 'event'));
    expect(walk('next', 'event').length).toBeGreaterThan(walk('next', 'decision').length);
  });

  it('shows a message in flight only between its sending and its arrival', () => {
    const timeline = newTimeline();
    add(timeline, eventLog);
    const row = messages(timeline).find(
      ({ sentMs, receivedMs }) =>
        sentMs !== null && receivedMs !== null && receivedMs - sentMs > 0.5,
    );
    const { sentMs = null, receivedMs = null } = row ?? {};
    if (sentMs === null || receivedMs === null) throw new Error('all were too fast');
    const ids = (atMs: number): number[] => timeline.inFlightAt(atMs).map(({ id }) => id);
    expect(ids(sentMs)).toContain(row?.id);
    expect(ids((sentMs + receivedMs) / 2)).toContain(row?.id);
    expect(ids(receivedMs)).not.toContain(row?.id);
    expect(ids(sentMs - 0.01)).not.toContain(row?.id);
  });
});

it('forgets an evicted session expiry, so that the next one carries the explanation', () => {
  const expiry = (count: number): ProbeRecord => ({
    sid: sid(1),
    timeMs: count,
    wallTimeMs: count,
    sequence: count,
    event: {
      topic: 'session',
      type: 'expired',
      sessionId: sessionId((1n << 56n) + BigInt(count)),
      timeoutMs: 4_000,
    },
  });
  const timeline = newTimeline(10);
  add(
    timeline,
    Array.from({ length: 100 }, (_, index) => expiry(index + 1)),
  );
  expect(timeline.span?.fromMs).toBeGreaterThan(1);
  add(timeline, [expiry(101)]);
  expect(
    timeline.reasonsUntil(101, Infinity, Infinity).map((why) => wordExplanation(why).sentence),
  ).toEqual([expect.stringContaining('101 sessions')]);
});
