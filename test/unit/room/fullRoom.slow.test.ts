/** What watch-only guests receive about each other, in a room that fills up. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { isRare } from '../../../src/events/recording/thinning.ts';
import { classifyMessageEvent, isMessage } from '../../../src/events/model/timeline/messages.ts';
import { observerSids } from '../../../src/room/membership/seats/seats.ts';
import type { Traffic } from '../../sim/rooms/network.ts';
import type { SimTab } from '../../sim/rooms/tab.ts';
import { scene } from './scene.ts';

/** A whole number of ping intervals, and long enough for a guest to serve and open a session. */
const ARRIVAL_MS = 4_000;
/** The leader's outline and the forwarded zxids list every guest. Each is sent a few times for an arrival. */
const MAX_BYTES_PER_GUEST = 300;

async function openRoom() {
  const { room, a: host, serve } = scene(3, 'control');
  room.network.carriesEvents = true;
  const subscribe = async (tab: SimTab): Promise<SimTab> => {
    await room.until(() => tab.member !== null, ARRIVAL_MS);
    tab.seated.eventSharing.watch(['packet', 'txn'], 200);
    return tab;
  };
  const voters: SimTab[] = [];
  while (voters.length < 3) voters.push(await subscribe(room.open(host)));
  await serve(...voters);
  const addGuest = async (): Promise<SimTab> => {
    const browser = Object.assign(room.addBrowser(), { storeMs: 2 });
    const guest = await subscribe(room.open(browser, { secret: null, observer: true }));
    expect(await room.until(() => guest.isServing, ARRIVAL_MS)).toBe(true);
    return guest;
  };
  return { room, voters, addGuest };
}

function recordEvents(tab: SimTab): ProbeRecord[] {
  const heard: ProbeRecord[] = [];
  tab.seated.eventSharing.listen(({ records }) => heard.push(...records));
  return heard;
}

const listMessages = (heard: readonly ProbeRecord[], { sid }: SimTab): readonly ProbeRecord[] =>
  heard.filter(({ event }) => isMessage(event) && Number(event.peer) === sid);

test('the last guest of a full room costs a bystander no more messages than the second, and few more bytes', async () => {
  const { room, addGuest } = await openRoom();
  const bystander = await addGuest();
  async function measure(action: () => Promise<void>) {
    await room.run(2_000);
    const received = {
      signalling: { count: 0, bytes: 0 },
      keepAlive: { count: 0, bytes: 0 },
      events: { count: 0, bytes: 0 },
    } satisfies Record<Traffic, unknown>;
    room.network.onReceived = (tab, traffic, { length }) => {
      if (tab !== bystander) return;
      received[traffic].count++;
      received[traffic].bytes += length;
    };
    const endMs = room.time.nowMs + ARRIVAL_MS;
    await action();
    await room.run(endMs - room.time.nowMs);
    room.network.onReceived = undefined;
    return received;
  }
  const arrive = async (): Promise<void> => void room.write(await addGuest());
  const wait = (): Promise<void> => Promise.resolve();

  const [second, idleWithTwo] = [await measure(arrive), await measure(wait)];
  const guestCount = observerSids(3).length;
  for (let count = 3; count < guestCount; count++) await addGuest();
  const [last, idleWhenFull] = [await measure(arrive), await measure(wait)];

  for (const traffic of ['signalling', 'keepAlive', 'events'] as const) {
    // A timer can fall on either side of the measured period.
    expect(last[traffic].count, traffic).toBeLessThanOrEqual(1.25 * second[traffic].count);
    expect(idleWhenFull[traffic].bytes, traffic).toBeLessThanOrEqual(
      1.25 * idleWithTwo[traffic].bytes,
    );
  }
  expect(last.signalling.bytes).toBeLessThan(1.25 * second.signalling.bytes);
  expect(last.events.bytes).toBeLessThan(1.25 * second.events.bytes);
  expect(last.keepAlive.bytes - second.keepAlive.bytes).toBeLessThan(
    guestCount * MAX_BYTES_PER_GUEST,
  );
  const observers = bystander.seated.members().filter(({ state }) => state === 'OBSERVING');
  expect(observers).toHaveLength(guestCount);
  expect(new Set(observers.map(({ zxid }) => zxid))).toEqual(
    new Set([bystander.seated.status().zxid]),
  );
});

test('a guest hears of another’s visit and write, and gets its handshake but not its pings', async () => {
  const { room, voters, addGuest } = await openRoom();
  const bystander = await addGuest();
  const observer = room.open(room.addBrowser(), { observer: true });
  await room.run(ARRIVAL_MS);
  const [heard, heardByOthers] = [recordEvents(bystander), [...voters, observer].map(recordEvents)];
  const guest = await addGuest();
  void room.write(guest);
  await room.run(1_000);
  // Without pings, a follower has no other events that the news could travel with.
  bystander.seated.eventSharing.watch([], 0);
  await room.run(1_000);
  guest.close();
  await room.run(1_000);

  const events = heard.map(({ event }) => event);
  const sid = BigInt(guest.seated.sid);
  expect(events).toContainEqual(
    expect.objectContaining({ type: 'learnerRegistered', learner: sid }),
  );
  expect(events).toContainEqual(expect.objectContaining({ type: 'learnerDropped', learner: sid }));
  const witnesses = heard.filter(
    ({ event }) => event.type === 'presence' && event.state === 'closed',
  );
  expect(new Set(witnesses.map((record) => Number(record.sid)))).toEqual(
    new Set([1, 2, 3, bystander.sid]),
  );
  const messages = listMessages(heard, guest);
  expect(messages.map(({ event }) => event.type)).toContain('notificationSent');
  const frequent = messages.filter(({ event }) => !isRare(event));
  const kinds = frequent.map((record) => classifyMessageEvent(record)?.kind);
  expect(new Set(kinds)).toEqual(new Set(['request']));
  for (const own of [bystander, observer]) expect(listMessages(heard, own)).not.toEqual([]);
  for (const records of heardByOthers)
    expect(listMessages(records, guest).map(({ event }) => event.type)).toContain(
      'notificationSent',
    );
});
