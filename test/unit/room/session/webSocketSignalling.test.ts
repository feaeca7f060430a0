/** The page's connection to the room server on networks that change or fail silently. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocketSignalling } from '../../../../src/room/session/webSocketSignalling.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { encodeEnvelope } from '../../../../src/room/membership/signalling/messages.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId, Signalling } from '../../../../src/room/membership/signalling/signalling.ts';
import { testRandom } from '../membership/testWorld.ts';

/** A socket whose other end is the test. */
class FakeSocket {
  static readonly all: FakeSocket[] = [];
  readyState: 1 | 2 = 1;
  binaryType: BinaryType = 'blob';
  readonly said: unknown[] = [];
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onclose: ((event: Pick<CloseEvent, 'code' | 'reason'>) => void) | null = null;
  /** The answer to a ping; null: nothing arrives any more. */
  pong: string | null = 'pong';

  constructor() {
    FakeSocket.all.push(this);
  }

  send(data: unknown): void {
    this.said.push(data);
    if (data === 'ping' && this.pong !== null) this.says(this.pong);
  }

  /** Like a lost network: the browser waits for an answer that never comes. */
  close(): void {
    this.readyState = 2;
  }

  says(data: unknown): void {
    this.onmessage?.({ data });
  }
}

const newest = (): FakeSocket => {
  const socket = FakeSocket.all.at(-1);
  if (socket === undefined) throw new Error('there is no socket');
  return socket;
};

it('a reply goes to the connection of its request, also the first one and after a reconnect', () => {
  const random = testRandom(1);
  const sealer = new Sealer('a', random.bytes(16), random);
  const server: Signalling = new Signalling(newId(random), sealer, {
    received: ({ from }) => server.send(from, { type: 'hello' }),
    receivedAgain: () => {},
  });
  const socket = new FakeSocket();
  server.addChannel(
    new WebSocketSignalling(() => socket, new SimClock(new SimTime()), {
      received: (sealed, identified) => server.received(sealed, 'server', identified),
      connected: () => {},
      away: () => {},
      left: () => {},
    }),
  );
  const from = newId(random);
  for (const connection of [7, 8]) {
    const hello = encodeEnvelope({
      from,
      to: null,
      sequence: connection,
      message: { type: 'hello' },
    });
    socket.says(Uint8Array.of(0, 0, 0, connection, ...sealer.seal(hello)).buffer);
  }
  expect(socket.said.map((reply) => (reply as Uint8Array)[3])).toEqual([7, 8]);
});

describe('the connection to the room server', () => {
  let time: SimTime;
  let reported: string[];
  let signalling: WebSocketSignalling;
  const connect = (openSocket: () => FakeSocket): WebSocketSignalling =>
    new WebSocketSignalling(openSocket, new SimClock(time), {
      received: () => {},
      connected: (peerCount) => reported.push(`connected ${peerCount}`),
      away: (reason) => reported.push(reason),
      left: () => {},
    });
  beforeEach(() => {
    FakeSocket.all.length = 0;
    time = new SimTime();
    reported = [];
    signalling = connect(() => new FakeSocket());
  });
  afterEach(() => {
    signalling.close();
  });

  it('stays open as long as the room server answers', () => {
    newest().says('welcome 2 pings');
    time.runFor(10 * 60_000);
    signalling.networkChanged();
    time.runFor(60_000);
    expect(FakeSocket.all).toHaveLength(1);
    expect(reported).toEqual(['connected 2']);
  });

  it('is replaced within 16 seconds when nothing arrives any more', () => {
    newest().says('welcome 0 pings');
    time.runFor(60_000);
    newest().pong = null;
    time.runFor(16_000);
    expect(FakeSocket.all).toHaveLength(2);
    newest().says('welcome 1 pings');
    expect(reported).toEqual(['connected 0', 'it does not answer any more', 'connected 1']);
  });

  it('is replaced within three seconds after a change of network breaks it', () => {
    newest().says('welcome 0 pings');
    newest().pong = null;
    signalling.networkChanged();
    time.runFor(3_000);
    expect(FakeSocket.all).toHaveLength(2);
  });

  it('is tried again if the room server does not answer', () => {
    time.runFor(16_000);
    expect(reported).toEqual(['it does not answer']);
    expect(FakeSocket.all).toHaveLength(2);
  });

  it('is tried at once when the network returns, and reports why it was refused', () => {
    for (let tries = 0; tries < 8; tries++) {
      newest().onclose?.({ code: 1013, reason: 'no place left' });
      if (tries < 7) time.runFor(10_000);
    }
    expect(reported.at(-1)).toBe('it says: no place left');
    const count = FakeSocket.all.length;
    signalling.networkChanged();
    expect(FakeSocket.all).toHaveLength(count + 1);
  });

  describe('when the page is shown', () => {
    /** Returns the connection, which answers nothing from now on. */
    function showWithSilentConnection(): FakeSocket {
      const first = newest();
      first.says('welcome 0 pings');
      first.pong = null;
      signalling.pageShown();
      time.runFor(250);
      expect(FakeSocket.all).toHaveLength(2);
      return first;
    }

    it('is replaced as soon as a spare one is welcomed', () => {
      const first = showWithSilentConnection();
      newest().says('welcome 1 pings');
      expect(first.readyState).toBe(2);
      time.runFor(60_000);
      expect(reported).toEqual(['connected 0', 'it does not answer any more', 'connected 1']);
    });

    it('stays if its pong is only late', () => {
      showWithSilentConnection().says('pong');
      expect([reported, newest().readyState]).toEqual([['connected 0'], 2]);
    });

    it('stays if the spare one is refused', () => {
      const first = showWithSilentConnection();
      newest().onclose?.({ code: 1013, reason: 'no place left' });
      expect([reported, first.readyState]).toEqual([['connected 0'], 1]);
    });

    it('is not saved by a pong that has waited since before', () => {
      newest().says('welcome 0 pings');
      newest().pong = null;
      time.runFor(5_000);
      signalling.pageShown();
      newest().says('pong');
      time.runFor(250);
      expect(FakeSocket.all).toHaveLength(2);
    });

    it('is replaced if it was still opening, and never does', () => {
      signalling.pageShown();
      time.runFor(250);
      newest().says('welcome 1 pings');
      expect(FakeSocket.all.map(({ readyState }) => readyState)).toEqual([2, 1]);
    });

    it('is tried again at once if it was away', () => {
      newest().onclose?.({ code: 1006, reason: '' });
      signalling.pageShown();
      expect(FakeSocket.all).toHaveLength(2);
    });

    it('stays closed in a page that has left the room', () => {
      signalling.close();
      signalling.pageShown();
      time.runFor(60_000);
      expect(FakeSocket.all).toHaveLength(1);
    });
  });

  it('explains a refusal for a message that is too large', () => {
    newest().onclose?.({ code: 1009, reason: '' });
    expect(reported).toEqual(['it takes no messages as large as one of this tab']);
  });

  it('counts as away while the browser refuses to make a socket, and is tried again', () => {
    signalling.close();
    let isAllowed = false;
    signalling = connect(() => {
      if (isAllowed) return new FakeSocket();
      throw new DOMException('An insecure connection', 'SecurityError');
    });
    expect(reported).toEqual([]);
    time.runFor(1);
    expect(reported).toEqual([
      'the browser does not allow the connection (SecurityError: An insecure connection)',
    ]);
    isAllowed = true;
    signalling.networkChanged();
    newest().says('welcome 0 pings');
    expect(reported.at(-1)).toBe('connected 0');
  });
});
