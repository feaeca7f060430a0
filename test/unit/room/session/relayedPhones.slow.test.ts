/** Phones whose links travel on the room server's shared relay. */

import { expect, it } from 'vitest';
import { TestClient, TestAudience } from './testAudience.ts';

const PHONE_COUNT = 10;

async function openAudience({ hasWebRtc = false } = {}) {
  const audience = new TestAudience();
  audience.relay.sharesLinks = true;
  if (!hasWebRtc) audience.relayMs = 100;
  const servers = [await audience.open(1), await audience.open(2)] as const;
  const phones = Array.from({ length: PHONE_COUNT }, () => new TestClient(audience));
  const transports = () => new Set(phones.map(({ member }) => member.server?.via));
  await audience.run(200);
  expect(transports()).toEqual(new Set(['relay']));
  // Until the timeouts of new links have shrunk.
  await audience.run(60_000, 20);
  const connectedCount = () => phones.filter(({ isConnected }) => isConnected).length;
  return { audience, servers, phones, transports, connectedCount };
}

it('an idle phone stays connected with fewer than three messages in two seconds', async () => {
  const { audience, phones } = await openAudience();
  const before = audience.relay.sharedCount;
  await audience.run(30_000, 20);
  expect((audience.relay.sharedCount - before) / PHONE_COUNT / 30).toBeLessThan(1.5);
  expect(phones.flatMap(({ closed }) => closed)).toEqual([]);
});

it('phones leave a frozen server in time to keep a session of 10 s', async () => {
  const { audience, servers, connectedCount } = await openAudience();
  expect(servers[0].clientCount).toBeGreaterThan(0);
  servers[0].freeze();
  // The last ping may already be a third of the session old.
  await audience.run(6_000, 10);
  expect([servers[1].clientCount, connectedCount()]).toEqual([PHONE_COUNT, PHONE_COUNT]);
});

it('phones reconnect within a second after an election in slow motion', async () => {
  const { audience, servers, connectedCount } = await openAudience();
  for (const server of servers) {
    server.serve(false);
    server.hangUp();
  }
  await audience.run(7_500, 10);
  for (const server of servers) server.serve(true);
  await audience.run(1_000, 10);
  expect(connectedCount()).toBe(PHONE_COUNT);
});

it.each([100, 400, 700])(
  'phones wait out an election without a search, and reconnect at once (offset %i ms)',
  async (offsetMs) => {
    const { audience, servers, connectedCount } = await openAudience();
    await audience.run(offsetMs, 10);
    const before = audience.relay.toClientsCount;
    for (const server of servers) {
      server.serve(false);
      server.hangUp();
    }
    await audience.run(1_800, 10);
    expect(connectedCount()).toBe(0);
    for (const server of servers) server.serve(true);
    await audience.run(50);
    expect(connectedCount()).toBe(PHONE_COUNT);
    // Only offers of WebRTC are left.
    expect(audience.relay.toClientsCount - before).toBeLessThan(PHONE_COUNT);
  },
);

it('phones move to WebRTC without losing a connection', async () => {
  const { phones, transports } = await openAudience({ hasWebRtc: true });
  expect(transports()).toEqual(new Set(['webrtc']));
  expect(phones.flatMap(({ closed }) => closed)).toEqual([]);
});

it.each([true, false])(
  'phones know that sharing has stopped, until it resumes (WebRTC: %s)',
  async (hasWebRtc) => {
    const { audience, servers, phones } = await openAudience({ hasWebRtc });
    const readStates = () => new Set(phones.map(({ member }) => member.isShutOut));
    for (const { session } of servers) session.shutOutViewers(true);
    await audience.run(200);
    expect(readStates()).toEqual(new Set([true]));
    phones.push(new TestClient(audience));
    await audience.run(5_000, 20);
    expect(readStates()).toEqual(new Set([true]));
    for (const { session } of servers) session.shutOutViewers(false);
    await audience.run(30_000, 20);
    expect(readStates()).toEqual(new Set([false]));
  },
);
