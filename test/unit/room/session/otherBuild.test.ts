/** Two incompatible builds in one room, as after an update between opening two tabs. */

import { expect, test } from 'vitest';
import type { RoomServerChannel } from '../../../../src/room/session/sessionWorld.ts';
import { incompatibleSender } from '../../../../src/room/membership/signalling/messages.ts';
import { INCOMPATIBLE_BUILD_TEXT } from '../../../../src/room/membership/seats/refusals.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { TestHall, TestServer } from './testHall.ts';

/** A tab of a later build. It answers everybody in its own protocol, and says hello when it connects. */
class LaterTab {
  readonly tab: string;
  readonly heard: unknown[] = [];
  readonly #sealer: Sealer;
  readonly #channel: RoomServerChannel;

  constructor({ link, random, relay }: TestHall) {
    this.tab = newId(random);
    this.#sealer = new Sealer(link.room, link.key, random);
    this.#channel = relay.connect(this.tab, false, {
      connected: () => this.#say(null),
      received: (sealed) => {
        const { from, to, protocol } = JSON.parse(this.#sealer.open(sealed) ?? '');
        this.heard.push({ to, protocol });
        if (to === null) this.#say(from);
        return from;
      },
      away: () => {},
      left: () => {},
    });
  }

  #say(to: string | null): void {
    const text = { from: this.tab, to, sequence: 1, protocol: 2, message: { type: 'news' } };
    this.#channel.send(this.#sealer.seal(JSON.stringify(text)), to);
  }
}

test('a server reports a tab of another build once, and replies to it', async () => {
  const hall = new TestHall();
  const server = await hall.open(1);
  const later = new LaterTab(hall);
  await hall.run(100);
  expect(server.events).toContainEqual({
    topic: 'room',
    type: 'problem',
    message: INCOMPATIBLE_BUILD_TEXT,
  });
  expect(server.events.filter(({ type }) => type === 'problem')).toHaveLength(1);
  expect(later.heard).toEqual([{ to: later.tab, protocol: undefined }]);
});

test('a tab takes no seat beside incompatible servers, and says what to do', async () => {
  const hall = new TestHall();
  const later = new LaterTab(hall);
  await hall.run(100);
  const { session } = new TestServer(hall, 1);
  const joined = session.join({ sid: null, observer: false, lastSid: null });
  await hall.run(1_500);
  expect(await joined).toEqual({ kind: 'refused', reason: INCOMPATIBLE_BUILD_TEXT });
  expect(INCOMPATIBLE_BUILD_TEXT).toContain('Reload every tab of the room');
  expect(later.heard.length).toBeGreaterThan(0);
});

/** Says hello as release 11b265f does, and returns the protocol version of each reply. */
async function helloFromRelease(hall: TestHall): Promise<readonly unknown[]> {
  const { link, random, relay } = hall;
  const [from, sealer] = [newId(random), new Sealer(link.room, link.key, random)];
  const hello = JSON.stringify({ from, to: null, sequence: 1, message: { type: 'hello' } });
  const protocols: unknown[] = [];
  const channel: RoomServerChannel = relay.connect(from, false, {
    connected: () => channel.send(sealer.seal(hello), null),
    received: (sealed) => {
      const envelope = JSON.parse(sealer.open(sealed) ?? '');
      protocols.push(envelope.protocol ?? 1);
      // Tabs of one browser receive each other's messages, whoever they are for.
      expect(incompatibleSender(JSON.stringify(envelope))).toBeNull();
      return envelope.from;
    },
    away: () => {},
    left: () => {},
  });
  await hall.run(100);
  channel.close();
  return protocols;
}

test('a reconfigured room tells an older newcomer that their versions differ, before it asks for a seat', async () => {
  const hall = new TestHall();
  const { session } = await hall.open(1);
  expect(await helloFromRelease(hall)).toEqual([1]);
  session.roster.voters.learn({ version: '100000007', voters: [1, 2, 4], removed: [] });
  // The usual answer follows, because an older bridge or phone needs no seat and keeps working.
  expect(await helloFromRelease(hall)).toEqual([2, 1]);
  expect((await hall.open(2)).session.seat?.sid).toBe(2);
});
