/** One timeline takes over the past of another. Whole rooms are in `test/unit/ui/truth/inheritedPast.slow.test.ts`. */

import { deflateSync, strToU8 } from 'fflate';
import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import type { Sliced } from '../../../src/events/recording/past/past.ts';
import { TimelinePast } from '../../../src/events/model/timeline/timelinePast.ts';
import { findJoinMs } from '../../../src/events/model/timeline/joinTime.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const HANDOVER = { shiftMs: 0, atMs: 100_000 };

function openTab(self: number, capacityCount = 20_000) {
  const timeline = new Timeline({ self, membership: Membership.ofCount(3), capacityCount });
  const add = (sid: number, sequence: number, timeMs: number, event: object) => {
    const record = { sid: BigInt(sid), sequence, timeMs, wallTimeMs: timeMs, event } as ProbeRecord;
    timeline.add({ sid: record.sid, records: [record], missedCount: 0 });
  };
  return {
    timeline,
    past: new TimelinePast(timeline, () => {}),
    add,
    warn: (sid: number, sequence: number, timeMs: number) =>
      add(sid, sequence, timeMs, { topic: 'peer', type: 'warning', message: 'hello' }),
    times: () => timeline.explained.map(({ atMs }) => atMs),
  };
}

function finish<Result>(work: Sliced<Result>, between = () => {}): Result {
  for (; ; between()) {
    const slice = work.next();
    if (slice.done === true) return slice.value;
  }
}

test('events that only one of the two tabs has are kept, in their order, and the others once', () => {
  const [donor, heir] = [openTab(1), openTab(2)];
  for (const sequence of [2, 3, 5]) donor.warn(3, sequence, sequence * 1_000);
  for (const sequence of [1, 3, 4, 6]) heir.warn(3, sequence, sequence * 1_000);
  finish(heir.past.take(finish(donor.past.write((record) => record)), HANDOVER));
  expect(heir.times()).toEqual([1_000, 2_000, 3_000, 4_000, 5_000, 6_000]);
});

test('inherited times are converted to the new tab’s clock, and so are that server’s next events', () => {
  const [donor, heir] = [openTab(1), openTab(2)];
  donor.warn(1, 1, 5_000);
  heir.warn(2, 1, 100_000);
  finish(
    heir.past.take(finish(donor.past.write((record) => record)), { ...HANDOVER, shiftMs: 90_000 }),
  );
  heir.warn(1, 2, 11_000);
  expect(heir.times()).toEqual([95_000, 100_000, 101_000]);
});

test('the newest 6,000 events are inherited in slices, between which no event is lost', () => {
  const [donor, heir] = [openTab(1), openTab(2)];
  for (let sequence = 1; sequence <= 6_500; sequence++) donor.warn(1, sequence, sequence);
  let sliceCount = 0;
  finish(heir.past.take(finish(donor.past.write((record) => record)), HANDOVER), () => {
    expect(heir.timeline.inheritance).toBeNull();
    heir.warn(2, ++sliceCount, 100_000 + sliceCount);
  });
  const inherited = heir.times().filter((atMs) => atMs < 100_000);
  expect(inherited.length).toBeGreaterThan(5_700);
  expect(inherited.length).toBeLessThanOrEqual(6_000);
  expect([inherited[0], inherited.at(-1)]).toEqual([findJoinMs(heir.timeline), 6_500]);
  expect(sliceCount).toBeGreaterThan(60);
  expect(heir.times()).toHaveLength(inherited.length + sliceCount);
});

test('seats and faults are the donor’s before the handover, and the tab’s own after it', () => {
  const [donor, heir] = [openTab(1), openTab(2)];
  const status = { state: null, serving: false, zxid: null, loggedZxid: null, epoch: null };
  const seat = { ...status, kind: 'observer', disk: 'none', presence: 'here' };
  const fault = { topic: 'room', type: 'deed', command: 'heal', faults: [] };
  donor.add(1, 0, 1_000, { topic: 'room', type: 'seat', peer: 4n, seat });
  heir.add(2, 0, 100_000, { topic: 'room', type: 'seat', peer: 5n, seat });
  for (const timeMs of [2_000, 101_000]) {
    donor.add(1, 0, timeMs, fault);
    heir.add(2, 0, timeMs + 1, fault);
  }
  finish(heir.past.take(finish(donor.past.write((record) => record)), HANDOVER));
  heir.add(2, 0, 2_002, fault);
  expect(heir.times()).toEqual([2_000, 101_001]);
  const seatsAt = (atMs: number) => [...heir.timeline.pictureAt(atMs).seats.keys()];
  expect([seatsAt(50_000), seatsAt(Infinity)]).toEqual([[4], [5]]);
});

test.each([
  ['no events', '[{}]'],
  ['no JSON', '['],
  ['a megabyte', `[${' '.repeat(1_000_000)}]`],
])('a part with %s leaves the timeline as it was', (_, text) => {
  const [donor, heir] = [openTab(1), openTab(2)];
  donor.warn(1, 1, 1_000);
  const parts = [...finish(donor.past.write((record) => record)), deflateSync(strToU8(text))];
  expect([finish(heir.past.take(parts, HANDOVER)), heir.times()]).toEqual([false, []]);
});

test('the past covers the late events of a seat’s tab, and none of its next tab, whose clock is behind', () => {
  const [donor, heir] = [openTab(1), openTab(2)];
  const here = { topic: 'room', type: 'presence', peer: 3n, state: 'here' };
  donor.add(1, 1, 1_000, { ...here, tab: 'first' });
  for (const sequence of [1, 2]) donor.warn(3, sequence, 50_000 + sequence);
  finish(heir.past.take(finish(donor.past.write((record) => record)), HANDOVER));
  const countEvents = () => heir.timeline.entries.filter(({ record }) => record.sid === 3n).length;
  heir.add(2, 1, 100_000, { ...here, tab: 'first' });
  heir.warn(3, 1, 50_001);
  expect(countEvents()).toBe(2);
  heir.add(2, 2, 101_000, { ...here, tab: 'second' });
  heir.warn(3, 1, 20_000);
  expect(countEvents()).toBe(3);
});

test('a timeline that is full inherits nothing', () => {
  const [donor, heir] = [openTab(1), openTab(2, 10)];
  donor.warn(1, 1, 1_000);
  for (let sequence = 1; sequence <= 30; sequence++) heir.warn(2, sequence, 100_000 + sequence);
  finish(heir.past.take(finish(donor.past.write((record) => record)), HANDOVER));
  expect(heir.timeline.inheritance).toBeNull();
});
