/** Two protocols in one room, as after an update between opening two tabs. */

import { describe, expect, test, vi } from 'vitest';
import { LEGACY_HISTORY } from '../../../../src/room/membership/seats/legacyRooms.ts';
import { OTHER_VERSION_TEXT } from '../../../../src/room/membership/seats/refusals.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { OtherVersions } from '../../../../src/room/session/otherVersions.ts';
import type { RoomServerChannel } from '../../../../src/room/session/sessionWorld.ts';
import { TestBrowser } from '../membership/testWorld.ts';
import { stateWith } from '../memberStates.ts';
import { TestClient, TestAudience, TestServer } from './testAudience.ts';

const ANY_SEAT = { sid: null, observer: false, lastSid: null };

/** A tab with another protocol. It says hello when it connects, and answers each broadcast. */
class OtherTab {
  readonly tab: string;
  readonly heard: unknown[] = [];
  readonly #sealer: Sealer;
  readonly #channel: RoomServerChannel;
  readonly #protocol: number | undefined;

  /** Protocol 1 has no number. */
  constructor({ link, random, relay }: TestAudience, protocol?: number) {
    this.tab = newId(random);
    this.#protocol = protocol;
    this.#sealer = new Sealer(link.room, link.key, random);
    this.#channel = relay.connect(this.tab, false, {
      connected: () => this.say(null),
      received: (sealed) => {
        const envelope = JSON.parse(this.#sealer.open(sealed) ?? '');
        this.heard.push({ to: envelope.to, protocol: envelope.protocol });
        if (envelope.to === null) this.say(envelope.from);
      },
      away: () => {},
      left: () => {},
    });
  }

  seal(to: string | null, message: object = { type: 'hello' }): Uint8Array {
    const envelope = { from: this.tab, to, sequence: 1, protocol: this.#protocol, message };
    return this.#sealer.seal(JSON.stringify(envelope));
  }

  say(to: string | null, message?: object): void {
    this.#channel.send(this.seal(to, message), to);
  }

  close(): void {
    this.#channel.close();
  }
}

test.each([undefined, 3, 5])(
  'a server ignores a tab with protocol %s, and tells it and its own user once',
  async (protocol) => {
    const audience = new TestAudience();
    const { session, events } = await audience.open(1);
    const other = new OtherTab(audience, protocol);
    await audience.run(100);
    other.say(session.tab, { type: 'state', state: stateWith(), answer: true });
    await audience.run(100);
    expect(session.roster.members.size).toBe(0);
    expect(events.filter(({ type }) => type === 'problem')).toEqual([
      { topic: 'room', type: 'problem', message: OTHER_VERSION_TEXT },
    ]);
    expect(other.heard).toEqual([{ to: other.tab, protocol: 4 }]);
  },
);

test('a forgotten guest with another protocol keeps no voter out', async () => {
  const audience = new TestAudience();
  await audience.open(1);
  const guest = new OtherTab(audience);
  expect((await audience.open(2)).session.seat?.sid).toBe(2);
  expect(guest.heard).not.toEqual([]);
});

test('a tab starts no second copy of the room while a member with another protocol is there or reloads', async () => {
  const audience = new TestAudience();
  const other = new OtherTab(audience);
  await audience.run(100);
  const server = new TestServer(audience, 1);
  void server.session.join(ANY_SEAT);
  await audience.run(6_000, 10);
  expect([server.waitReason, server.session.roster.view.history]).toEqual(['otherVersion', null]);
  other.close();
  await audience.run(6_000, 10);
  expect([server.waitReason, server.session.roster.view.history]).toEqual(['nobody', null]);
});

test.each([
  ['starts anew if it is alone', false],
  ['keeps its history beside a member with another protocol, which may have the quorum', true],
])('a room of 0.1.0 that has seen no quorum %s', async (_, hasOther) => {
  const audience = new TestAudience();
  if (hasOther) new OtherTab(audience).say(null);
  await audience.run(100);
  const browser = new TestBrowser(3);
  browser.store({ ...browser.record, history: { id: LEGACY_HISTORY, isFounder: false } });
  void new TestServer(audience, 1, browser).session.join(ANY_SEAT);
  await audience.run(6_000, 10);
  expect(browser.record.history?.id === LEGACY_HISTORY).toBe(hasOther);
});

test('a tab waits for the other protocol’s tabs of its browser, and joins once the last has gone', async () => {
  const audience = new TestAudience();
  await audience.open(1);
  const others = [new OtherTab(audience), new OtherTab(audience)];
  const server = new TestServer(audience, 2);
  void server.session.join(ANY_SEAT);
  for (const other of others) server.hearNearby(other.seal(null));
  for (const other of others) {
    await audience.run(2_000, 10);
    expect([server.waitReason, server.session.seat]).toEqual(['otherVersionNearby', null]);
    server.watchedTabs.get(other.tab)?.();
  }
  await audience.run(2_000, 10);
  expect(server.session.seat?.sid).toBe(2);
});

test('a phone knows of the other protocol until it finds a server with its own', async () => {
  const audience = new TestAudience();
  const other = new OtherTab(audience);
  await audience.run(100);
  const phone = new TestClient(audience);
  await audience.run(100);
  expect([phone.member.hasMetOtherVersion, other.heard.length > 0]).toEqual([true, true]);
  other.close();
  await audience.open(1);
  await audience.run(10_000, 10);
  expect([phone.member.hasMetOtherVersion, phone.isConnected]).toEqual([false, true]);
});

describe('a tab of this browser that leaves the room server', () => {
  const track = (areReal: boolean) => {
    const locks = { areReal, seat: vi.fn(), watch: () => () => {} };
    const others = new OtherVersions(locks, { met: () => {}, left: () => {} });
    others.heard('near', 'broadcast');
    others.heard('far', 'server');
    return others;
  };

  test('still counts while it holds its lock', () => {
    const others = track(true);
    others.leftRoomServer('near');
    others.aloneAtRoomServer();
    expect([others.isNearby, others.count]).toEqual([true, 1]);
  });

  test('is gone if the browser has no locks', () => {
    const others = track(false);
    others.leftRoomServer('near');
    expect([others.isNearby, others.count]).toEqual([false, 1]);
  });
});
