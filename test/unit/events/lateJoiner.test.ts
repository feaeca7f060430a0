/** The timeline of a tab that joins late, and so receives each server's history in one piece. */

import { expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';
import { Membership } from '../../../src/events/membership.ts';
import { Timeline } from '../../../src/events/timeline/timeline.ts';
import { findJoinMs } from '../../../src/ui/state/joinTime.ts';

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

it('knows from when on it has seen everything', () => {
  const warning = { topic: 'peer', type: 'warning', message: 'slow disk' } as const;
  const records = [recordOf(1, 1_000, warning), recordOf(2, 9_000, warning)];
  expect([1, 2].map((self) => findJoinMs(timelineOf(self, records)))).toEqual([null, 9_000]);
});
