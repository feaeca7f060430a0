import { afterEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { type RoomServer, startRoomServer } from '../../../src/roomServer/roomServer.ts';
import {
  DEFAULT_RELAY_LIMITS,
  DEFAULT_STREAM_LIMITS,
  type StreamLimits,
} from '../../../src/roomServer/relayLimits.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 20_000 };
vi.setConfig({ testTimeout: 60_000 });

const LINK = `/relay/${'0123456789abcdef'.repeat(2)}`;
const OTHER_LINK = `/relay/${'f'.repeat(32)}`;

const running: RoomServer[] = [];
const ends: End[] = [];
afterEach(async () => {
  for (const { socket } of ends.splice(0)) socket.terminate();
  for (const server of running.splice(0)) await server.close();
});

async function start(limits: Partial<StreamLimits> = {}): Promise<number> {
  const server = await startRoomServer({
    appFolder: '.',
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
    streamLimits: { ...DEFAULT_STREAM_LIMITS, ...limits },
  });
  running.push(server);
  return server.port;
}

class End {
  readonly socket: WebSocket;
  readonly heard: (string | Buffer)[] = [];
  heardBytes = 0;
  closed: string | null = null;

  constructor(port: number, path = LINK, options: WebSocket.ClientOptions = {}) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, options);
    this.socket.on('message', (data, isBinary) => {
      if (!Buffer.isBuffer(data)) return;
      this.heard.push(isBinary ? data : data.toString());
      this.heardBytes += data.length;
    });
    this.socket.on('close', (code, reason) => (this.closed = `${code} ${reason.toString()}`));
    this.socket.on('error', () => undefined);
    ends.push(this);
  }
}

async function joined(port: number, path = LINK): Promise<readonly [End, End]> {
  const pair = [new End(port, path), new End(port, path)] as const;
  for (const { heard } of pair) await expect.poll(() => heard, WITHIN).toEqual(['joined']);
  return pair;
}

describe('the stream relay', () => {
  it('passes messages between the two ends of a link, in order, and to no third one', async () => {
    const port = await start();
    const [one, two] = await joined(port);
    const [outsider] = await joined(port, OTHER_LINK);
    for (let count = 0; count < 300; count++) one.socket.send(Buffer.of(count >> 8, count & 255));
    two.socket.send(Buffer.from('back'));
    await expect.poll(() => two.heard.length, WITHIN).toBe(301);
    const numbers = two.heard.slice(1).map((each) => Buffer.from(each).readUInt16BE());
    expect(numbers).toEqual(Array.from({ length: 300 }, (_, index) => index));
    await expect.poll(() => one.heard.slice(1).map(String), WITHIN).toEqual(['back']);
    expect(outsider.heard).toEqual(['joined']);
  });

  it('does not count against the messages that a tab may send to find others', async () => {
    const server = await startRoomServer({
      appFolder: '.',
      host: '127.0.0.1',
      port: 0,
      nextIfTaken: false,
      certificate: null,
      relayLimits: { ...DEFAULT_RELAY_LIMITS, messageBurstCount: 2, messagesPerSecond: 0 },
    });
    running.push(server);
    const tab = new End(server.port, LINK.replace('relay', 'signal'));
    await expect.poll(() => tab.heard.length, WITHIN).toBe(1);
    const [one, two] = await joined(server.port);
    for (let count = 0; count < 1_000; count++) one.socket.send(Buffer.of(1));
    await expect.poll(() => two.heard.length, WITHIN).toBe(1_001);
    for (const count of [2, 3]) {
      tab.socket.send('ping');
      await expect.poll(() => tab.heard.length, WITHIN).toBe(count);
    }
    tab.socket.send('ping');
    await expect.poll(() => tab.closed, WITHIN).toBe('1008 too many messages');
    expect(one.closed).toBeNull();
  });

  it('accepts no third end', async () => {
    const port = await start();
    const [one, two] = await joined(port);
    const third = new End(port);
    await expect.poll(() => third.closed, WITHIN).toBe('1008 this link already has two ends');
    one.socket.send(Buffer.from('still here'));
    await expect.poll(() => two.heard.length, WITHIN).toBe(2);
  });

  it('ends a link when one end leaves, after delivering what that end had sent', async () => {
    const port = await start();
    const [one, two] = await joined(port);
    one.socket.send(Buffer.from('last words'));
    one.socket.close();
    await expect.poll(() => two.closed, WITHIN).toBe('1000 the other end has left');
    expect(two.heard.map(String)).toEqual(['joined', 'last words']);
    // The name is free again.
    await joined(port);
  });

  it('stops waiting for a second end after a while, and limits the number of links', async () => {
    const port = await start({ joinWithinMs: 300, maxLinkCount: 1 });
    const alone = new End(port);
    await expect.poll(() => alone.socket.readyState, WITHIN).toBe(WebSocket.OPEN);
    const refused = new End(port, OTHER_LINK);
    await expect
      .poll(() => refused.closed, WITHIN)
      .toContain(
        '1013 this server has reached its limit of relayed links; see --max-relayed-links',
      );
    await expect.poll(() => alone.closed, WITHIN).toBe('1000 the other end did not connect');
    await joined(port, OTHER_LINK);
  });

  it('ends a link when an end sends text, too much at once, or anything before the other end is there', async () => {
    const port = await start({ maxMessageBytes: 1_000 });
    const bad: [string | Buffer, string][] = [
      ['a text', '1008 only sealed frames are relayed'],
      [Buffer.alloc(1_001), '1009 '],
    ];
    for (const [message, closed] of bad) {
      const [one, two] = await joined(port);
      one.socket.send(message);
      await expect.poll(() => one.closed, WITHIN).toBe(closed);
      await expect.poll(() => two.closed, WITHIN).toBe('1000 the other end has left');
      expect(two.heard).toEqual(['joined']);
    }
    const early = new End(port);
    early.socket.on('open', () => early.socket.send(Buffer.from('too early')));
    await expect.poll(() => early.closed, WITHIN).toBe('1008 the other end is not there');
  });

  it('stops reading from one end while the other does not read', async () => {
    const port = await start({ bytesPerSecond: 1024 ** 3 });
    const [one, two] = await joined(port);
    two.socket.pause();
    const message = Buffer.alloc(64 * 1024);
    const count = 1_000;
    for (let sent = 0; sent < count; sent++) one.socket.send(message);
    // All buffers on the way are full when nothing is read any more.
    let waitingBytes = Infinity;
    await expect
      .poll(
        () => {
          const before = waitingBytes;
          waitingBytes = one.socket.bufferedAmount;
          return waitingBytes === before;
        },
        { ...WITHIN, interval: 300 },
      )
      .toBe(true);
    expect(waitingBytes).toBeGreaterThan((count * message.length) / 2);
    two.socket.resume();
    await expect.poll(() => two.heardBytes, WITHIN).toBe('joined'.length + count * message.length);
    expect(one.closed).toBeNull();
  });

  it('ends a link when an end answers no ping', async () => {
    const port = await start({ pingIntervalMs: 100 });
    const silent = new End(port, LINK, { autoPong: false });
    const other = new End(port);
    await expect.poll(() => silent.closed, WITHIN).toBe('1006 ');
    await expect.poll(() => other.closed, WITHIN).toBe('1000 the other end has left');
  });

  it('accepts only pages of its own address', async () => {
    const port = await start();
    const foreign = new End(port, LINK, { headers: { origin: 'http://elsewhere.example' } });
    await expect.poll(() => foreign.closed, WITHIN).toBe('1006 ');
    const own = { headers: { origin: `http://127.0.0.1:${port}` } };
    const pair = [new End(port, LINK, own), new End(port, LINK, own)];
    for (const { heard } of pair) await expect.poll(() => heard, WITHIN).toEqual(['joined']);
  });

  it('throttles an end that exceeds its rate limit, and loses nothing', async () => {
    const port = await start({ bytesPerSecond: 400_000 });
    const [one, two] = await joined(port);
    const [three, four] = await joined(port, OTHER_LINK);
    const beganMs = performance.now();
    for (let count = 0; count < 60; count++) one.socket.send(Buffer.alloc(20_000));
    three.socket.send(Buffer.from('beside it'));
    await expect.poll(() => four.heard.length, WITHIN).toBe(2);
    await expect.poll(() => two.heardBytes, WITHIN).toBe('joined'.length + 1_200_000);
    // The first third is sent at once, and the test does not wait for the last packet.
    expect(performance.now() - beganMs).toBeGreaterThan(1_500);
  });

  it('reserves half of its links for other addresses', async () => {
    const port = await start({ maxLinkCount: 2 });
    await joined(port);
    const late = new End(port, OTHER_LINK);
    await expect
      .poll(() => late.closed, WITHIN)
      .toBe(
        '1013 your address already has half of the links this server relays; see --max-relayed-links',
      );
  });
});
