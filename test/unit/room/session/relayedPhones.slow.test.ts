/** Phones whose links travel on the room server's shared relay. */

import { expect, it } from 'vitest';
import { TestClient, TestHall } from './testHall.ts';

const PHONE_COUNT = 10;

async function openHall({ hasWebRtc = false } = {}) {
  const hall = new TestHall();
  hall.relay.sharesLinks = true;
  if (!hasWebRtc) hall.relayMs = 100;
  const servers = [await hall.open(1), await hall.open(2)] as const;
  const phones = Array.from({ length: PHONE_COUNT }, () => new TestClient(hall));
  const transports = () => new Set(phones.map(({ member }) => member.server?.via));
  await hall.run(200);
  expect(transports()).toEqual(new Set(['relay']));
  // Until the timeouts of new links have shrunk.
  await hall.run(60_000, 20);
  const connectedCount = () => phones.filter(({ isConnected }) => isConnected).length;
  return { hall, servers, phones, transports, connectedCount };
}

it('an idle phone stays connected with fewer than three messages in two seconds', async () => {
  const { hall, phones } = await openHall();
  const before = hall.relay.sharedCount;
  await hall.run(30_000, 20);
  expect((hall.relay.sharedCount - before) / PHONE_COUNT / 30).toBeLessThan(1.5);
  expect(phones.flatMap(({ closed }) => closed)).toEqual([]);
});

it('phones leave a frozen server in time to keep a session of 10 s', async () => {
  const { hall, servers, connectedCount } = await openHall();
  expect(servers[0].clientCount).toBeGreaterThan(0);
  servers[0].freeze();
  // The last ping may already be a third of the session old.
  await hall.run(6_000, 10);
  expect([servers[1].clientCount, connectedCount()]).toEqual([PHONE_COUNT, PHONE_COUNT]);
});

it('phones reconnect within a second after an election in slow motion', async () => {
  const { hall, servers, connectedCount } = await openHall();
  for (const server of servers) {
    server.serve(false);
    server.hangUp();
  }
  await hall.run(7_500, 10);
  for (const server of servers) server.serve(true);
  await hall.run(1_000, 10);
  expect(connectedCount()).toBe(PHONE_COUNT);
});

it.each([100, 400, 700])(
  'phones wait out an election without a search, and reconnect at once (offset %i ms)',
  async (offsetMs) => {
    const { hall, servers, connectedCount } = await openHall();
    await hall.run(offsetMs, 10);
    const before = hall.relay.toClientsCount;
    for (const server of servers) {
      server.serve(false);
      server.hangUp();
    }
    await hall.run(1_800, 10);
    expect(connectedCount()).toBe(0);
    for (const server of servers) server.serve(true);
    await hall.run(50);
    expect(connectedCount()).toBe(PHONE_COUNT);
    // Only offers of WebRTC are left.
    expect(hall.relay.toClientsCount - before).toBeLessThan(PHONE_COUNT);
  },
);

it('phones move to WebRTC without losing a connection', async () => {
  const { phones, transports } = await openHall({ hasWebRtc: true });
  expect(transports()).toEqual(new Set(['webrtc']));
  expect(phones.flatMap(({ closed }) => closed)).toEqual([]);
});

it.each([true, false])(
  'phones know that sharing has stopped, until it resumes (WebRTC: %s)',
  async (hasWebRtc) => {
    const { hall, servers, phones } = await openHall({ hasWebRtc });
    const readStates = () => new Set(phones.map(({ member }) => member.isShutOut));
    for (const { session } of servers) session.shutOutViewers(true);
    await hall.run(200);
    expect(readStates()).toEqual(new Set([true]));
    phones.push(new TestClient(hall));
    await hall.run(5_000, 20);
    expect(readStates()).toEqual(new Set([true]));
    for (const { session } of servers) session.shutOutViewers(false);
    await hall.run(30_000, 20);
    expect(readStates()).toEqual(new Set([false]));
  },
);
