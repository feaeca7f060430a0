/** Which STUN and TURN servers a tab asks. */

import { afterEach, expect, it, vi } from 'vitest';
import { createRoomTransports } from '../../../../src/platform/browser/net/peerLinks.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { testRandom } from '../../room/membership/testWorld.ts';

afterEach(() => {
  vi.unstubAllGlobals();
});

it('a link asks the STUN and TURN servers that the room server names, and no others', () => {
  const asked: RTCConfiguration[] = [];
  /** A browser that refuses more connections. The test only needs what it was asked for. */
  class Refused {
    constructor(configuration: RTCConfiguration) {
      asked.push(configuration);
      throw new Error('no more connections');
    }
  }
  vi.stubGlobal('RTCPeerConnection', Refused);
  const handler = {
    up: vi.fn(),
    incoming: vi.fn(),
    moving: vi.fn(),
    control: vi.fn(),
    events: vi.fn(),
    signal: vi.fn(),
    hopeless: vi.fn(),
    closed: vi.fn(),
  };
  const socket = Object.assign(new EventTarget(), {
    onmessage: (_event: { data: string }): void => {},
  });
  vi.stubGlobal('WebSocket', function () {
    return socket;
  });
  const clock = new SimClock(new SimTime());
  const network = createRoomTransports(
    'ws://localhost/signal',
    'a',
    new Uint8Array(32),
    clock,
    testRandom(1),
  );
  network.roomServer?.({ received: vi.fn(), connected: vi.fn(), away: vi.fn(), left: vi.fn() });
  const link = (): unknown => network.makeLink('webrtc', 'link', true, handler);
  expect(link()).toEqual({ refused: 'this browser blocks WebRTC (no more connections)' });
  socket.onmessage({ data: 'ice [{"urls":["stun:stun.example.org"]}]' });
  expect(link()).toEqual({ refused: 'this browser blocks WebRTC (no more connections)' });
  expect(asked).toEqual([
    { iceServers: [] },
    { iceServers: [{ urls: ['stun:stun.example.org'] }] },
  ]);
});
