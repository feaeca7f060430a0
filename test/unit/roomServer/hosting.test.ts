/** The room server where others use it: TURN credentials, limits, proxies, its health, its log and its stop. */

import { createHmac } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { Callers } from '../../../src/roomServer/callers.ts';
import { readCommand } from '../../../src/cli/commandLine.ts';
import {
  DEFAULT_RELAY_LIMITS,
  DEFAULT_STREAM_LIMITS,
} from '../../../src/roomServer/relayLimits.ts';
import { RoomLog, roomLabel } from '../../../src/roomServer/roomLog.ts';
import { RoomAdmission } from '../../../src/roomServer/roomAdmission.ts';
import { type RoomServer, startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { readIceServers } from '../../../src/room/membership/signalling/iceServers.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 20_000 };
vi.setConfig({ testTimeout: 60_000 });

const ROOM = '0123456789abcdef'.repeat(2);
const SECRET = 'north-of-the-river';
const HOUR_MS = 60 * 60 * 1000;

let folder: string;
const running: RoomServer[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabkeeper-'));
  await writeFile(join(folder, 'index.html'), '<!doctype html>the app');
});

afterEach(async () => {
  vi.useRealTimers();
  for (const server of running.splice(0)) await server.close();
  await rm(folder, { recursive: true });
});

async function start(options: Partial<Parameters<typeof startRoomServer>[0]> = {}) {
  const server = await startRoomServer({
    appFolder: folder,
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
    ...options,
  });
  running.push(server);
  return server;
}

interface Ending {
  readonly code: number;
  readonly reason: string;
}

class Tab {
  readonly socket: WebSocket;
  readonly heard: string[] = [];
  ending: Ending | null = null;

  constructor(port: number, headers: Record<string, string> = {}, room = ROOM) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}/signal/${room}`, { headers });
    this.socket.on('message', (data: Buffer) => this.heard.push(String(data)));
    this.socket.on('close', (code, reason) => (this.ending = { code, reason: String(reason) }));
    this.socket.on('error', () => {});
  }

  async welcomed(): Promise<this> {
    await expect
      .poll(() => this.heard.some((text) => text.startsWith('welcome')), WITHIN)
      .toBe(true);
    return this;
  }

  async refused(): Promise<Ending> {
    await expect.poll(() => this.ending, WITHIN).not.toBeNull();
    if (this.ending === null) throw new Error('it is open');
    return this.ending;
  }

  get ice(): string | undefined {
    return this.heard.find((text) => text.startsWith('ice '))?.slice(4);
  }
}

const roomOf = (number: number): string => number.toString(16).padStart(32, '0');

describe('STUN and TURN servers', () => {
  const ice = {
    stunUrls: ['stun:stun.example.org'],
    turnUrls: ['turn:turn.example.org:3478', 'turn:turn.example.org:3478?transport=tcp'],
    turnSecret: SECRET,
  };

  it('come from the operator’s options, with credentials that the TURN server can check and that expire', async () => {
    const { port } = await start({ ice });
    const tab = await new Tab(port, { Origin: `http://127.0.0.1:${port}` }).welcomed();
    const [stun, turn] = readIceServers(tab.ice ?? '');
    expect(stun).toEqual({ urls: ice.stunUrls });
    expect(turn?.urls).toEqual(ice.turnUrls);
    const { username = '', credential } = turn ?? {};
    expect(credential).toBe(createHmac('sha1', SECRET).update(username).digest('base64'));
    const [expiry, id] = username.split(':');
    expect(Number(expiry) - Date.now() / 1000).toBeGreaterThan(3_000);
    expect(Number(expiry) - Date.now() / 1000).toBeLessThanOrEqual(3_600);
    expect(id).toBe(roomLabel(ROOM));
    expect(tab.heard.join()).not.toContain(SECRET);
  });

  it('have valid credentials in a tab that has been open for hours', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] });
    const untilMs = Date.now() + 5 * HOUR_MS;
    // Pings get no answer while time is faked.
    const relayLimits = { ...DEFAULT_RELAY_LIMITS, pingIntervalMs: 10 * HOUR_MS };
    const { port } = await start({ ice, relayLimits });
    const tab = await new Tab(port, { Origin: `http://127.0.0.1:${port}` }).welcomed();
    vi.advanceTimersByTime(untilMs - Date.now());
    const expiryMs = (): number => {
      const newest = tab.heard.findLast((text) => text.startsWith('ice ')) ?? '';
      const [, turn] = readIceServers(newest.slice('ice '.length));
      return Number(turn?.username?.split(':')[0]) * 1000;
    };
    await expect.poll(expiryMs, WITHIN).toBeGreaterThan(untilMs + HOUR_MS / 2);
  });

  it('go to pages in a room and not to programs, and are never there by default', async () => {
    const withTurn = await start({ ice });
    expect((await new Tab(withTurn.port).welcomed()).ice).toBeUndefined();
    const { port } = await start();
    const page = await new Tab(port, { Origin: `http://127.0.0.1:${port}` }).welcomed();
    expect(page.ice).toBeUndefined();
  });

  it('reach the browser only if it accepts them', () => {
    const good = { urls: ['stun:[2001:db8::1]:3478'] };
    const turn = { urls: ['turns:a.example?transport=tcp'], username: 'u', credential: 'c' };
    const bad = [
      { urls: ['https://a.example'] },
      { urls: ['stun:a.example?transport=udp'] },
      { urls: ['turn:a.example:70000'], username: 'u', credential: 'c' },
      { urls: ['turn:a.example'] },
      { urls: [] },
      7,
    ];
    expect(readIceServers(JSON.stringify([...bad, good, turn]))).toEqual([good, turn]);
    for (const text of ['', '{}', 'null', '[[]]']) expect(readIceServers(text)).toEqual([]);
  });
});

describe('the limits of a room server', () => {
  it('are named in the refusal', async () => {
    const { port } = await start({
      relayLimits: { ...DEFAULT_RELAY_LIMITS, maxConnectionsPerRoom: 1, maxRoomCount: 2 },
    });
    await new Tab(port).welcomed();
    expect(await new Tab(port).refused()).toEqual({
      code: 1013,
      reason: 'this room is full (limit: 1 tabs); see --max-tabs-per-room',
    });
    expect(await new Tab(port, {}, roomOf(2)).refused()).toEqual({
      code: 1013,
      reason:
        'your address already has half of this server’s rooms; see --max-rooms and --behind-proxy',
    });
  });

  it('end a socket that sends too many bytes, and no other of its room or address', async () => {
    const { port } = await start({ relayLimits: { ...DEFAULT_RELAY_LIMITS, bytesPerSecond: 100 } });
    const neighbour = await new Tab(port).welcomed();
    const greedy = await new Tab(port).welcomed();
    greedy.socket.send(Buffer.alloc(2_000));
    expect(await greedy.refused()).toEqual({ code: 1008, reason: 'more than 100 bytes a second' });
    neighbour.socket.send('ping');
    await expect.poll(() => neighbour.heard, WITHIN).toContain('pong');
    await new Tab(port).welcomed();
  });

  it('end a socket whose message is too large, and tell the operator', async () => {
    const lines: string[] = [];
    const { port } = await start({
      relayLimits: { ...DEFAULT_RELAY_LIMITS, maxMessageBytes: 100 },
      log: (line) => lines.push(line),
    });
    const tab = await new Tab(port).welcomed();
    tab.socket.send(Buffer.alloc(101));
    expect(await tab.refused()).toMatchObject({ code: 1009 });
    expect(lines).toContain('refused 127.0.0.1: more than 100 bytes in a message');
  });

  it('refuse a tab when the whole server is full of rooms or of tabs, and say so', () => {
    const places = new RoomAdmission({
      ...DEFAULT_RELAY_LIMITS,
      maxRoomCount: 2,
      maxConnectionCount: 4,
    });
    places.enter(roomOf(1), 'one');
    places.enter(roomOf(2), 'two');
    expect(places.refusal(roomOf(3), 'three')).toBe(
      'this server has reached its limit of rooms; see --max-rooms',
    );
    expect(places.refusal(roomOf(1), 'three')).toBeNull();
    places.enter(roomOf(1), 'one');
    places.enter(roomOf(2), 'two');
    expect(places.refusal(roomOf(1), 'three')).toBe(
      'this server has reached its limit of tabs; see --max-tabs',
    );
  });

  it('refuse more tabs from an address that has used its share of them', () => {
    const admission = new RoomAdmission({ ...DEFAULT_RELAY_LIMITS, maxConnectionCount: 2 });
    admission.enter(ROOM, '192.0.2.1');
    expect(admission.refusal(ROOM, '192.0.2.1')).toContain('--max-tabs and --behind-proxy');
    expect(admission.refusal(ROOM, '192.0.2.2')).toBeNull();
  });

  it('leave room for an audience behind one address when another address uses its whole share', () => {
    const places = new RoomAdmission({
      maxRoomCount: 100,
      maxConnectionCount: 1_000,
      maxConnectionsPerRoom: 64,
      maxClientsPerRoom: 0,
    });
    let room = 0;
    while (places.refusal(roomOf(room), 'greedy') === null) places.enter(roomOf(room++), 'greedy');
    expect(places.refusal(roomOf(room), 'greedy')).toContain('half of this server’s rooms');
    for (let tab = 0; tab < 50 * 9; tab++) {
      const audience = roomOf(1_000 + (tab % 50));
      expect(places.refusal(audience, 'audience')).toBeNull();
      places.enter(audience, 'audience');
    }
    for (let each = 0; each < room; each++) places.leave(roomOf(each), 'greedy');
    expect(places).toMatchObject({ roomCount: 50, connectionCount: 450 });
    expect(places.refusal(roomOf(0), 'greedy')).toBeNull();
  });

  it('stop one room from using up the connections of other rooms at the same address', () => {
    const places = new RoomAdmission({ ...DEFAULT_RELAY_LIMITS, maxConnectionsPerRoom: 3 });
    for (let tab = 0; tab < 3; tab++) places.enter(roomOf(1), 'audience');
    expect(places.refusal(roomOf(1), 'audience')).toBe(
      'this room is full (limit: 3 tabs); see --max-tabs-per-room',
    );
    expect(places.refusal(roomOf(2), 'audience')).toBeNull();
  });
});

describe('the callers of a room server', () => {
  const behind = {
    'x-forwarded-for': '10.9.9.9, 203.0.113.7',
    'x-forwarded-host': 'rooms.example',
  };
  const asked = (headers: Record<string, string>, remoteAddress = '::ffff:10.0.0.1') =>
    ({ headers, socket: { remoteAddress } }) as unknown as Parameters<Callers['addressOf']>[0];

  it('are identified by the proxy’s headers behind a proxy, and otherwise by their socket', () => {
    const proxied = new Callers({ origins: [], behindProxy: true });
    expect(proxied.addressOf(asked(behind))).toBe('203.0.113.7');
    expect(proxied.addressOf(asked({}))).toBe('10.0.0.1');
    expect(new Callers().addressOf(asked(behind))).toBe('10.0.0.1');
  });

  it.each([
    ['203.0.113.7:51234', '203.0.113.7'],
    ['10.9.9.9:1, 203.0.113.7:443', '203.0.113.7'],
    ['[2001:db8:1:2::9]:51234', '2001:db8:1:2::/64'],
    ['[2001:db8:1:2::9]', '2001:db8:1:2::/64'],
    ['[2001:db8::1:2:3:4]:51234', '2001:db8:0:0::/64'],
    ['2001:db8:1:2::80', '2001:db8:1:2::/64'],
    ['[::ffff:203.0.113.7]:51234', '203.0.113.7'],
    ['::ffff:203.0.113.7:51234', '203.0.113.7'],
  ])('are counted without the port when a proxy forwards %s', (forwarded, address) => {
    const proxied = new Callers({ origins: [], behindProxy: true });
    expect(proxied.addressOf(asked({ 'x-forwarded-for': forwarded }))).toBe(address);
  });

  it('count as one per network with IPv6', () => {
    const addressOf = (address: string) => new Callers().addressOf(asked({}, address));
    expect(addressOf('2001:db8:1:2:3:4:5:6')).toBe('2001:db8:1:2::/64');
    expect(addressOf('2001:db8:1:2::9')).toBe(addressOf('2001:db8:1:2:3:4:5:6'));
    expect(addressOf('fe80::1%eth0')).toBe('fe80:0:0:0::/64');
    expect(addressOf('::1')).toBe('0:0:0:0::/64');
  });

  it('may come from the page’s own origin and from allowed origins', () => {
    const callers = new Callers({ origins: ['https://zk.example'], behindProxy: true });
    const isOriginAllowed = (origin: string) =>
      callers.isOriginAllowed(asked({ ...behind, origin }));
    expect(isOriginAllowed('https://rooms.example')).toBe(true);
    expect(isOriginAllowed('https://zk.example')).toBe(true);
    expect(isOriginAllowed('https://other.example')).toBe(false);
    expect(isOriginAllowed('null')).toBe(false);
    expect(callers.isOriginAllowed(asked(behind))).toBe(true);
  });
});

describe('a room server and its operator:', () => {
  it('the server reports its health and the number of rooms and tabs', async () => {
    const { port } = await start();
    await new Tab(port).welcomed();
    const response = await fetch(`http://127.0.0.1:${port}/health`);
    expect(response.status).toBe(200);
    expect(response.headers.get('cache-control')).toBe('no-store');
    expect(await response.json()).toMatchObject({ status: 'ok', rooms: 1, tabs: 1, refused: 0 });
  });

  it('the log names rooms and refusals, and holds nothing that opens a room', async () => {
    const lines: string[] = [];
    const { port } = await start({ log: (line) => lines.push(line) });
    const tab = await new Tab(port).welcomed();
    tab.socket.send(Buffer.from('\0\0\0\0what is said'));
    await new Tab(port, { Origin: 'https://other.example' }).refused();
    tab.socket.close();
    await expect.poll(() => lines, WITHIN).toHaveLength(3);
    expect(lines).toEqual([
      `room ${roomLabel(ROOM)} opened`,
      `refused 127.0.0.1: a page of https://other.example asked for 127.0.0.1:${port}. If that address is yours, pass it as --public-url, or use --allow-origin for another site`,
      `room ${roomLabel(ROOM)} closed after 0 min, with at most 1 tab`,
    ]);
    expect(lines.join()).not.toContain(ROOM);
    expect(lines.join()).not.toContain('what is said');
  });

  it('the log has one line for a repeated refusal', () => {
    const lines: string[] = [];
    const log = new RoomLog((line) => lines.push(line));
    for (let time = 0; time < 1_000; time++) log.refused('203.0.113.7', 'too many messages');
    expect(lines).toEqual(['refused 203.0.113.7: too many messages']);
    expect(log.refusedCount).toBe(1_000);
  });

  it('a stopping server tells its tabs that it restarts, and finishes sending files', async () => {
    await writeFile(join(folder, 'large.png'), Buffer.alloc(8 * 1024 * 1024));
    const server = await start();
    const tab = await new Tab(server.port).welcomed();
    const file = await fetch(`http://127.0.0.1:${server.port}/large.png`);
    const stopped = server.close();
    running.length = 0;
    expect(await tab.refused()).toEqual({ code: 1012, reason: 'it restarts' });
    expect((await file.arrayBuffer()).byteLength).toBe(8 * 1024 * 1024);
    await stopped;
    await expect(fetch(`http://127.0.0.1:${server.port}/`)).rejects.toThrow();
  });
});

describe('the options for hosts', () => {
  const TURN = ['--turn', 'turn:turn.example.org:3478', '--turn-secret-file', '/etc/turn-secret'];
  const hostingOf = (...args: string[]) => {
    const command = readCommand(args, undefined);
    if (command.kind !== 'rooms') throw new Error(`understood as ${command.kind}`);
    return command.hosting;
  };
  const problemOf = (...args: string[]) => {
    const command = readCommand(args, undefined);
    return command.kind === 'bad' ? command.problem : `understood as ${command.kind}`;
  };

  it('add no STUN or TURN server and keep the usual limits by default', () => {
    expect(hostingOf()).toEqual({
      startsTunnel: false,
      publicUrl: null,
      stunUrls: [],
      turnUrls: [],
      turnSecretFile: null,
      origins: [],
      behindProxy: false,
      logs: false,
      limits: DEFAULT_RELAY_LIMITS,
      streamLimits: DEFAULT_STREAM_LIMITS,
    });
  });

  it('set servers, origins and limits', () => {
    const args = ['--stun', 'stun:stun.example.org', '--allow-origin', 'https://zk.example'];
    const limits = [
      '--max-rooms=5',
      '--max-tabs',
      '50',
      '--max-bytes-per-second',
      '1000',
      '--max-relayed-links=7',
    ];
    expect(hostingOf(...TURN, ...args, ...limits, '--behind-proxy', '--log')).toMatchObject({
      stunUrls: ['stun:stun.example.org'],
      turnUrls: ['turn:turn.example.org:3478'],
      turnSecretFile: '/etc/turn-secret',
      origins: ['https://zk.example'],
      behindProxy: true,
      logs: true,
      limits: { maxRoomCount: 5, maxConnectionCount: 50, bytesPerSecond: 1_000 },
      streamLimits: { ...DEFAULT_STREAM_LIMITS, maxLinkCount: 7 },
    });
  });

  it('say what is wrong with them', () => {
    expect(problemOf('--stun', 'stun.example.org')).toContain('stun:stun.example.org:3478');
    expect(problemOf('--turn', 'turn:turn.example.org')).toContain('needs --turn-secret-file');
    expect(problemOf('--turn-secret-file', '/etc/x')).toContain('--turn-secret-file needs --turn');
    expect(problemOf('--max-rooms', '0')).toContain('--max-rooms is "0"');
    expect(problemOf('--allow-origin', 'zk.example')).toContain('--allow-origin is "zk.example"');
  });

  it('never print a secret that was put in the wrong place', () => {
    const mistakes = [
      ['--turn-secret', SECRET],
      [`--turn-secret=${SECRET}`],
      ['--turn', SECRET],
      ['--turn', `turn:user:${SECRET}@turn.example.org`],
      ['--stun', SECRET],
      [...TURN, SECRET],
      ['--turn-secret-file', SECRET],
    ];
    for (const args of mistakes) {
      const problem = problemOf(...args);
      expect(problem).not.toContain('understood as');
      expect(problem).not.toContain(SECRET);
    }
  });
});
