/** The timeline of a tab that joins late, and so receives each server's history in one piece. */

import { expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { findJoinMs } from '../../../src/events/model/timeline/joinTime.ts';

const recordOf = (server: number, timeMs: number, event: ProbeEvent): ProbeRecord => ({
  sid: sid(server),
  timeMs,
  wallTimeMs: timeMs,
  sequence: timeMs,
  event,
});

const upToDate = (type: 'sent' | 'received', peer: number): ProbeEvent => ({
  topic: 'packet',
  type,
  peer: sid(peer),
  packetType: PacketType.UPTODATE,
  zxid: zxid(-1n),
  offsetBytes: 64,
  connection: 1,
  dataBytes: 0,
  data: null,
});

function timelineOf(self: number, records: readonly ProbeRecord[]): Timeline {
  const timeline = new Timeline({ self, membership: Membership.ofCount(3) });
  for (const record of records)
    timeline.add({ sid: record.sid, records: [record], missedCount: 0 });
  return timeline;
}

it('does not pair an old packet with an equal one that a reopened tab sent later', () => {
  const { rows } = timelineOf(3, [
    recordOf(2, 60_000, upToDate('sent', 1)),
    recordOf(1, 1_000, upToDate('received', 2)),
    recordOf(1, 60_001, upToDate('received', 2)),
  ]);
  expect(rows).toMatchObject([
    { sentMs: null, receivedMs: 1_000 },
    { sentMs: 60_000, receivedMs: 60_001 },
  ]);
});

const loaded = {
  topic: 'storage',
  type: 'loaded',
  snapshot: 'snapshot.0',
  zxid: zxid(7n),
  nodeCount: 5,
  replayedCount: 7,
  tookMs: 1,
} as const;
const ack = (type: 'sent' | 'received', peer: number) =>
  ({ ...upToDate(type, peer), packetType: PacketType.ACK, zxid: zxid(7n) }) as ProbeEvent;
const dropped = {
  topic: 'zab',
  type: 'learnerDropped',
  learner: sid(2),
  reason: 'closed',
} as const;

it('does not pair them either if the tab was reopened within a second', () => {
  const { rows } = timelineOf(2, [
    recordOf(2, 1_500, loaded),
    recordOf(1, 1_000, ack('received', 2)),
    recordOf(1, 1_100, dropped),
    recordOf(2, 1_800, ack('sent', 1)),
    recordOf(1, 1_801, ack('received', 2)),
  ]);
  expect(rows.filter(({ type }) => type === 'message')).toMatchObject([
    { sentMs: null, receivedMs: 1_000 },
    { sentMs: 1_800, receivedMs: 1_801 },
  ]);
});

it('pairs a reopened tab’s packet with its receipt by a leader whose clock is behind', () => {
  const { rows } = timelineOf(2, [
    recordOf(2, 1_500, loaded),
    recordOf(1, 900, dropped),
    recordOf(2, 1_800, ack('sent', 1)),
    recordOf(1, 1_000, ack('received', 2)),
  ]);
  expect(rows.filter(({ type }) => type === 'message')).toMatchObject([{ sentMs: 1_800 }]);
});

it('knows from when on it has seen everything', () => {
  const warning = { topic: 'peer', type: 'warning', message: 'slow disk' } as const;
  const records = [recordOf(1, 1_000, warning), recordOf(2, 9_000, warning)];
  expect([1, 2].map((self) => findJoinMs(timelineOf(self, records)))).toEqual([null, 9_000]);
});
