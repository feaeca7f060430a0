/** Every tab records a room's faults and their ends, from signed commands and from the servers' reports. */

import { expect, it } from 'vitest';
import {
  recordFromJson,
  recordToJson,
} from '../../../../src/events/recording/codecs/eventCodec.ts';
import { controlledRoom, type Member } from './controlledRoom.ts';

const listCommands = ({ records }: Member) =>
  records
    .map((record) => recordFromJson(JSON.parse(JSON.stringify(recordToJson(record)))))
    .flatMap(({ event, timeMs }) =>
      event.type === 'deed' && event.command !== '' ? [{ ...event, timeMs }] : [],
    );
const listLines = (member: Member) => listCommands(member).map(({ command }) => command);

const LASTING = [
  ['partition 3 | 1 2 4', 'partition 1 2 | 3 4', 'release 1 3', 'heal'],
  ['hold 1 2', 'slow 1 2 50', 'hold 4 > 3', 'release 1 2', 'heal'],
  ['disk 1 slow', 'disk 1 full', 'disk 1 normal', 'clock 2 +500', 'clock 2 -700', 'clock 2 +200'],
];

it.each([
  ...LASTING,
  ['freeze 2', 'thaw 2', 'crash 2', 'wipe 2', 'start 2', 'powerOff 3', 'stop 4'],
])('records each command once, at its time, also in a tab that stalls: %s, …', async (...lines) => {
  const { room, host, leader, third, viewer, stall, give } = await controlledRoom();
  const times: number[] = [];
  for (const line of lines) {
    if (line !== 'stop 4') stall(viewer, 4_000);
    // A wipe first waits for the answer of the tab that stalls.
    times.push(room.time.nowMs + (line === 'wipe 2' ? 4_000 : 0));
    expect((await give(line)).answer).toBeNull();
    await room.run(5_000);
  }
  for (const member of [host, leader, third, viewer]) {
    expect(listLines(member)).toEqual(lines);
    const recorded = listCommands(member).map(({ timeMs }) => timeMs);
    expect(recorded).toEqual(times.map((timeMs) => expect.closeTo(timeMs, -3)));
  }
});

it('records a partition as one command, although one of its sides is slow to enforce it', async () => {
  const { room, leader, third, stall, give } = await controlledRoom();
  stall(third, 6_000);
  await give('partition 3 | 1', 20_000);
  expect(listCommands(leader)).toMatchObject([{ command: 'partition 1 | 3 | 2 4', by: 1 }]);
  await room.run(20_000);
  expect(listLines(leader).slice(1)).toEqual(['heal']);
});

it('corrects for a member whose clock is behind', async () => {
  const { room, host, leader, join, give } = await controlledRoom();
  const { clock } = host.tab;
  const wallTime = clock.wallTime.bind(clock);
  clock.wallTime = () => wallTime() - 5_000;
  const late = await join();
  await room.run(10_000);
  const timeMs = room.time.nowMs;
  await give('disk 2 slow');
  await room.run(1_000);
  expect(leader.server.condition.disk).toBe('slow');
  expect(listCommands(late)).toMatchObject([{ timeMs: expect.closeTo(timeMs, -3) }]);
});

it('says nothing when a partitioned observer leaves, or a frozen server’s tab closes', async () => {
  const { room, host, third, viewer, give } = await controlledRoom();
  const lines = ['partition 4 | 1 2 3', 'freeze 3'];
  for (const line of lines) await give(line);
  for (const { tab } of [third, viewer]) tab.close();
  await room.run(1_000);
  expect(listLines(host)).toEqual(lines);
  expect(host.records.at(-1)?.event).toMatchObject({ faults: [] });
});

it('learns from another tab when an earlier fault began, whatever that tab’s clock shows', async () => {
  const { room, host, join, give } = await controlledRoom();
  await give('hold 1 3');
  await room.run(4_000);
  const late = await join();
  expect(listLines(late)).toEqual([]);
  const { history } = host.events;
  for (const behindMs of [2_500, 3_000]) late.events.adopt(history, host.events.nowMs - behindMs);
  expect(listCommands(late)).toMatchObject([
    { command: 'hold 1 3', timeMs: expect.closeTo((host.records[0]?.timeMs ?? 0) + 2_500) },
  ]);
});
