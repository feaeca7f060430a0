/** The marks of the data tree, in a simulated room that server 2 leads. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../../src/core/wire/createModes.ts';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import {
  describeLag,
  describeReplicas,
  listReplicas,
} from '../../../../../src/ui/panels/data/marks/replicas.ts';
import { readRoomMarks } from '../../../../../src/ui/panels/data/marks/roomMarks.ts';
import { SessionOwners } from '../../../../../src/ui/state/sessionOwners.ts';
import { openRoom } from '../../truth/headlines.ts';
import type { WatchedRoom } from '../../truth/watchedRoom.ts';

/** For a znode that the room's write number `created` made, and number `changed` changed. */
function readMarks(room: WatchedRoom, viewer: number, changed: number, created = changed) {
  const zxidOf = (index: number) => zxid(room.writes[index]?.zxid ?? expect.fail());
  const version = { czxid: zxidOf(created), mzxid: zxidOf(changed) };
  const replicas = listReplicas(room.page(viewer).read().snapshot);
  return { row: describeLag(replicas, version), selected: describeReplicas(replicas, version) };
}

test.each([2, 3])('a row is marked while the closed server %i lacks it', async (sid) => {
  const room = await openRoom({ isSlow: false });
  const everywhere = { selected: 'This version is on servers 1, 2 and 3.' };
  expect(readMarks(room, 1, 0)).toEqual(everywhere);
  room.close(sid);
  await room.settle();
  await room.write(1, 'missed');
  const start = `This version is on servers 1 and ${5 - sid}. Server ${sid}`;
  expect(readMarks(room, 1, 0)).toEqual({ selected: `${start} had it when last heard.` });
  expect(readMarks(room, 1, 1)).toEqual({
    row: `missing on server ${sid}`,
    selected: `${start} lacked it when last heard.`,
  });
  expect(readMarks(room, 1, 1, 0).row).toBe(`outdated on server ${sid}`);
  await room.open(sid);
  expect(readMarks(room, 1, 1)).toEqual(everywhere);
});

test('a cut-off leader is marked in the other tabs despite a write of its own, and marks nothing itself', async () => {
  const room = await openRoom({ isSlow: false });
  await room.fault(1, 'partition 2 | 1 3');
  await room.write(2, 'lost');
  await room.settle();
  await room.write(1, 'missed');
  expect(readMarks(room, 1, 1)).toEqual({
    row: 'missing on server 2',
    selected: 'This version is on servers 1 and 3. It has not reached server 2.',
  });
  expect(readMarks(room, 2, 0)).toEqual({ selected: null });
});

test('a healthy room has no mark, even for a write that is on its way', async () => {
  const room = await openRoom({ isSlow: false });
  const next = zxid(0x1_0000_00ffn);
  const replicas = listReplicas(room.page(1).read().snapshot);
  expect(describeLag(replicas, { czxid: next, mzxid: next })).toBeUndefined();
});

test.each([true, false])(
  'a later tab does not mark what a closed server has (with the past: %s)',
  async (getsPast) => {
    const room = await openRoom({ isSlow: false });
    room.close(3);
    await room.settle();
    await room.open(4, { getsPast });
    expect(readMarks(room, 4, 0).row).toBeUndefined();
  },
);

/** Returns the time that tab 1 shows for an ephemeral znode of tab `sid`. */
async function watchEphemeral(room: WatchedRoom, sid: number) {
  const client = new ZooKeeper(room.page(sid).tab.seated.clientWorld, {
    addresses: [`tab-${sid}`],
    sessionTimeoutMs: 20_000,
  });
  void client.create('/lock', '', { mode: CreateMode.EPHEMERAL });
  await room.room.run(3_000);
  const owners = new SessionOwners();
  return () => {
    const page = room.page(1);
    const { snapshot } = page.read();
    owners.read(snapshot.room.members);
    const cluster = { timeline: page.timeline, liveMs: page.tab.input.nowMs };
    const marks = readRoomMarks(snapshot, cluster, { owners, holderOf: () => null });
    const expiry = marks.expiryOf(client.sessionId);
    return typeof expiry === 'object' ? expiry.endsAtMs - expiry.now() : expiry;
  };
}

test('the countdown of a closed tab’s znode stops without a leader, restarts with a new one, and ends with the znode', async () => {
  const room = await openRoom({ isSlow: false });
  const readLeftMs = await watchEphemeral(room, 3);
  expect(readLeftMs()).toBeUndefined();
  room.close(3);
  await room.room.run(10_000);
  expect(readLeftMs()).toBeLessThan(12_000);
  room.close(2);
  await room.room.run(1_000);
  expect(readLeftMs()).toBe('unknown');
  // The reopened tab has another session.
  await room.open(3);
  expect(readLeftMs()).toBeGreaterThan(16_000);
  // The leader rounds the expiry up to a tick, which its next ping check reports.
  await room.room.run(3_000);
  await room.room.run(Number(readLeftMs()) - 500);
  expect(room.peer(1)?.db.tree.getNode('/lock')).toBeTruthy();
  await room.room.run(1_000);
  expect(room.peer(1)?.db.tree.getNode('/lock')).toBeFalsy();
});

test('an observer counts among the servers that have a version, but marks no row once it has left', async () => {
  const room = await openRoom({ isSlow: false });
  await room.open(4);
  room.openViewer();
  await room.room.run(3_000);
  expect(readMarks(room, 1, 0)).toEqual({ selected: 'This version is on servers 1, 2, 3 and 4.' });
  room.close(4);
  await room.room.run(3_000);
  await room.write(1, 'missed');
  expect(readMarks(room, 1, 1).row).toBeUndefined();
  expect(readMarks(room, 1, 1).selected).toMatch(/^This version is on servers 1, 2 and 3\./);
});
