/** However long a page stays open, the memory of its timeline levels off. */

import { expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { epoch, makeZxid, sessionId, sid } from '../../../src/core/wire/ids.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';
import { Checkpoints } from '../../../src/events/model/timeline/checkpoints.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { MAX_LABEL_COUNT, TxnLabels } from '../../../src/events/model/writes/txnLabels.ts';
import { MAX_RUN_COUNT, TxnLogs } from '../../../src/events/model/writes/txnLogs.ts';

const CAPACITY_COUNT = 100;
/** The most that any list may hold, as a multiple of the capacity. */
const MAX_FACTOR = 7;

const recordAt = (timeMs: number, event: ProbeEvent): ProbeRecord => ({
  sid: sid(1),
  timeMs,
  wallTimeMs: timeMs,
  sequence: timeMs,
  event,
});

const nth = (counter: number, of = 1) => makeZxid(epoch(of), BigInt(counter));

const applied = (counter: number): ProbeEvent => ({
  topic: 'txn',
  type: 'applied',
  zxid: nth(counter),
  sessionId: sessionId(1n),
  txnType: OpCode.setData,
  path: '/x',
});

const unanswered = (packetType: number, counter: number): ProbeEvent => ({
  topic: 'packet',
  type: 'sent',
  connection: 1,
  peer: sid(2),
  offsetBytes: counter,
  packetType,
  zxid: nth(counter),
  data: null,
  dataBytes: 0,
});

it.each<[string, (index: number) => ProbeEvent]>([
  ['writes', (index) => unanswered(PacketType.PROPOSAL, index)],
  ['isolated writes', applied],
  ['rare messages', (index) => unanswered(PacketType.NEWLEADER, index)],
  ['pings', (index) => unanswered(PacketType.PING, index)],
  ['quorum checks', () => ({ topic: 'zab', type: 'pingCheck', synced: [], voterCount: 3 })],
])('a timeline stays bounded under endless %s', (_, eventOf) => {
  const membership = Membership.ofCount(3);
  const timeline = new Timeline({ self: 1, membership, capacityCount: CAPACITY_COUNT });
  let mostCount = 0;
  for (let index = 1; index <= 100 * CAPACITY_COUNT; index++) {
    const records = [recordAt(index * 2_000, eventOf(index))];
    timeline.add({ sid: sid(1), records, missedCount: 1 });
    const { rows, commits, gaps, explained } = timeline;
    const counts = [rows, commits, gaps, explained].map(({ length }) => length);
    mostCount = Math.max(mostCount, timeline.countAt(Infinity), ...counts);
  }
  expect(mostCount).toBeGreaterThan(CAPACITY_COUNT);
  expect(mostCount).toBeLessThanOrEqual(MAX_FACTOR * CAPACITY_COUNT);
  expect(timeline.takeFresh().length).toBeLessThanOrEqual(MAX_FACTOR * CAPACITY_COUNT);
});

it('steady writes leave little behind once the timeline is full', () => {
  const timeline = new Timeline({
    self: 1,
    membership: Membership.ofCount(3),
    capacityCount: 1_000,
  });
  const check: ProbeEvent = { topic: 'zab', type: 'pingCheck', synced: [], voterCount: 3 };
  // Ten writes a second for 20 minutes.
  for (let index = 1; index <= 12_000; index++) {
    const events = [
      unanswered(PacketType.PROPOSAL, index),
      applied(index),
      ...(index % 20 === 0 ? [check] : []),
    ];
    timeline.add({
      sid: sid(1),
      records: events.map((event) => recordAt(index * 100, event)),
      missedCount: 0,
    });
  }
  expect(timeline.countAt(timeline.thinnedUntilMs - 1)).toBeLessThanOrEqual(20);
  expect(timeline.labels.size).toBeLessThanOrEqual(2_500);
  const pathsOf = (index: number) => timeline.labels.findFacts(nth(index), Infinity)?.paths;
  expect([pathsOf(5_000), pathsOf(11_000)]).toEqual([undefined, ['/x']]);
});

it('the pings and quorum checks of an idle room push out no writes', () => {
  const membership = Membership.ofCount(3);
  const timeline = new Timeline({ self: 1, membership, capacityCount: CAPACITY_COUNT });
  const check: ProbeEvent = { topic: 'zab', type: 'pingCheck', synced: [], voterCount: 3 };
  for (let index = 1; index <= 20 * CAPACITY_COUNT; index++) {
    const events =
      index <= 30
        ? [unanswered(PacketType.PROPOSAL, index), applied(index)]
        : [unanswered(PacketType.PING, index), check];
    const records = events.map((event) => recordAt(index * 1_000, event));
    timeline.add({ sid: sid(1), records, missedCount: 0 });
    timeline.takeFresh();
  }
  const kinds = timeline.rows.flatMap((row) => (row.type === 'message' ? row.kind : []));
  expect(kinds.filter((kind) => kind === 'proposal')).toHaveLength(30);
  expect(kinds.at(-1)).toBe('ping');
  expect([timeline.commits.length, timeline.thinnedUntilMs]).toEqual([30, -Infinity]);
});

it('checkpoints go with the events that they cover', () => {
  const checkpoints = new Checkpoints(new TxnLogs());
  const events = Array.from({ length: 1_024 }, (_, index) => ({
    record: recordAt(index, applied(index + 1)),
    missed: null,
    why: null,
  }));
  for (let round = 0; round < 10; round++) {
    checkpoints.stateAfter(events, events.length);
    checkpoints.thin(events, () => false);
  }
  expect(checkpoints.size).toBe(1);
});

it('only the newest labels are kept', () => {
  const labels = new TxnLabels();
  const count = 2 * MAX_LABEL_COUNT;
  for (let index = 1; index <= count; index++) labels.read(recordAt(index, applied(index)));
  expect(labels.size).toBeLessThanOrEqual(MAX_LABEL_COUNT);
  expect(labels.find(nth(count), Infinity)?.path).toBe('/x');
});

it('a log of many epochs forgets the oldest, and says that it is incomplete', () => {
  const logs = new TxnLogs();
  for (let each = 1; each <= 3 * MAX_RUN_COUNT; each++) {
    const flush = { zxid: nth(5, each), groupCount: 5, tookMs: 1 };
    logs.read(
      recordAt(each, { topic: 'zab', type: 'established', epoch: epoch(each), supporters: [] }),
    );
    logs.read(recordAt(each, { topic: 'txn', type: 'flushed', ...flush }));
  }
  expect(logs.logs.get(1)?.runs).toHaveLength(MAX_RUN_COUNT);
  expect(logs.logs.get(1)?.isComplete).toBe(false);
});
