/** What a viewer's tab can and cannot do to the other members of a room. */

import { expect, it } from 'vitest';
import { Op } from '../../../../src/client/multi.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { ErrorCode, hasCode } from '../../../../src/core/wire/errorCodes.ts';
import {
  toObserverLink,
  withoutControl,
} from '../../../../src/room/membership/invites/invitations.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { scene } from '../scene.ts';

async function roomWithViewer() {
  const { room, a, b, c, open, serve, write } = scene(3, 'control');
  const [host, voter] = [await open(a), room.open(b, withoutControl(room.link))];
  await serve(host, voter);
  const viewer = room.open(c, toObserverLink(room.link));
  await room.until(() => viewer.isReading, 10_000);
  return { room, host, voter, viewer, hostsBrowser: a, serve, write };
}

const connect = ({ present }: SimTab, sid = present.sid): ZooKeeper =>
  new ZooKeeper(present.clientWorld, { addresses: [`tab-${sid}`] });

const toText = (events: readonly ProbeEvent[]): string =>
  JSON.stringify(events, (_key, value: unknown) => {
    if (value instanceof Uint8Array) return new TextDecoder().decode(value);
    return typeof value === 'bigint' ? String(value) : value;
  });

it.each([1, 2])('no event repeats what a viewer sends to server %i', async (sid) => {
  const { room, host, viewer } = await roomWithViewer();
  const events: ProbeEvent[] = [];
  for (const { eventSharing } of room.tabs.map(({ present }) => present)) {
    eventSharing.listen(({ records }) => events.push(...records.map(({ event }) => event)));
    eventSharing.watchAlways(['packet', 'txn', 'request']);
  }
  await room.run(2_000);
  const client = connect(viewer, sid);
  const outcomes = Promise.allSettled([
    client.create('/RUDE', 'RUDE'),
    client.setData('/RUDE', 'RUDE'),
    client.delete('/RUDE'),
    client.multi([Op.check('/RUDE')]),
    client.sync('/RUDE'),
    connect(host).create('/missing/POLITE'),
  ]);
  await room.run(5_000);
  const [created] = await outcomes;
  expect(created?.status === 'rejected' && hasCode(created.reason, ErrorCode.NoAuth)).toBe(true);
  expect(toText(events)).toContain('"path":"/missing/POLITE"');
  expect(toText(events).match(/.{80}RUDE/g)).toBeNull();
});

it('Stop sharing ends the links of viewers in other browsers, until the host shares again', async () => {
  const { room, host, voter, viewer, hostsBrowser, serve, write } = await roomWithViewer();
  void host.seated.control.setShared(false);
  await room.run(2_000);
  await write(voter);
  const late = room.open(room.addBrowser(), toObserverLink(room.link));
  await room.run(60_000);
  expect([viewer.isReading, late.isReading]).toEqual([false, false]);
  expect(viewer.present.status().zxid).toBeLessThan(voter.seated.status().zxid);
  expect(viewer.present.control.isShared).toBe(false);
  await serve(host, voter, room.open(hostsBrowser, { sid: null }));

  void host.seated.control.setShared(true);
  await room.run(30_000);
  expect([viewer.isReading, late.isReading]).toEqual([true, true]);
});

it('a voting guest gets the settings over its peer link, once the room server is closed to it', async () => {
  const { room, host, voter, viewer, hostsBrowser, write } = await roomWithViewer();
  void host.seated.control.setViewersCannotEdit(false);
  await room.run(2_000);
  expect(voter.seated.control.viewersCannotEdit).toBe(false);
  room.setSharing(hostsBrowser, false);
  await room.run(2_000);
  void host.seated.control.setViewersCannotEdit(true);
  void host.seated.control.setShared(false);
  await room.run(2_000);
  expect(voter.seated.control).toMatchObject({ viewersCannotEdit: true, isShared: false });
  await write(voter);
  await room.run(2_000);
  expect(viewer.present.status().zxid).toBeLessThan(voter.seated.status().zxid);
});
