/** A snapshot from the start of an epoch ends a log at a zxid that is no transaction. Only that epoch's start shows what the log has. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { findCell } from '../../../src/events/model/writes/logGrid.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const [FIRST, MISSED, START] = [0x1_0000_0001n, 0x1_0000_0005n, 0x2_0000_0000n];

const seatOf = (loggedZxid: bigint, details = {}) => ({
  kind: 'participant',
  disk: 'here',
  presence: 'here',
  state: 'FOLLOWING',
  serving: true,
  epoch: loggedZxid >> 32n,
  zxid: loggedZxid,
  loggedZxid,
  ...details,
});

function readMissed(committedZxid: bigint) {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  const outline = { ranges: [{ first: FIRST, last: MISSED }], committedZxid, recentTxns: [] };
  const records = [
    [2n, seatOf(FIRST)],
    [1n, seatOf(MISSED, { outline })],
    [2n, seatOf(START)],
  ].map(([peer, seat], at) => ({
    sid: 1n,
    timeMs: at,
    wallTimeMs: at,
    sequence: at,
    event: { topic: 'room', type: 'seat', peer, seat },
  }));
  timeline.add({ sid: sid(1), records: records as ProbeRecord[], missedCount: 0 });
  const { logs } = timeline.logsAt(Infinity);
  const log = logs.get(2);
  return log && findCell(log, { kind: 'txn', zxid: zxid(MISSED) }, [...logs.values()])?.state;
}

test('a server has what it had missed, once a report names the start of its epoch', () => {
  expect(readMissed(START)).toBe('committed');
});

test('without that report, its old log is not taken for the start of the epoch', () => {
  expect(readMissed(MISSED)).toBe('committed');
});
