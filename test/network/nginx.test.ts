/** nginx in front of two room servers, with the configuration from docs/hosting.md, on this machine's loopback. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { type RoomServer, startRoomServer } from '../../src/roomServer/roomServer.ts';
import { selfSignedCertificate } from '../../src/roomServer/selfSignedCertificate.ts';

const WITHIN = { timeout: 30_000 };
const ROOM_COUNT = 12;
/** 1,200 tabs in all, more than nginx’s default limits allow. */
const CROWD = { roomCount: 40, tabsPerRoom: 30 };

let folder: string;
let nginx: ChildProcess;
let servers: RoomServer[];
let origin: string;
const sockets: WebSocket[] = [];

const start = (port: number): Promise<RoomServer> =>
  startRoomServer({
    appFolder: folder,
    host: '127.0.0.1',
    port,
    nextIfTaken: false,
    certificate: null,
    callers: { origins: [], behindProxy: true },
  });

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-nginx-'));
  writeFileSync(join(folder, 'index.html'), '<!doctype html>the app');
  servers = [await start(0), await start(0)];
  const free = await start(0);
  await free.close();
  origin = `https://127.0.0.1:${free.port}`;
  nginx = await startNginx(free.port);
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.terminate();
  const ended = once(nginx, 'exit');
  nginx.kill('SIGQUIT');
  await ended;
  for (const server of servers) await server.close();
  rmSync(folder, { recursive: true });
});

/** Starts nginx with the documented files, substituting this test's ports and certificate. */
async function startNginx(port: number): Promise<ChildProcess> {
  const blocks = readFileSync('docs/hosting.md', 'utf8').matchAll(/```nginx\n([^]*?)```/g);
  const [server = '', upstream = '', limits = 'events {}'] = Array.from(blocks, ([, text]) => text);
  // The changes that the page describes for two room servers, and for a path prefix.
  const documented =
    upstream +
    server
      .replace('http://127.0.0.1:8081/', 'http://rooms/')
      .replace('location / ', 'location /whiteboard/ ');
  const { key, cert } = await selfSignedCertificate(['127.0.0.1'], Date.now());
  mkdirSync(join(folder, 'logs'));
  writeFileSync(join(folder, 'rooms.key'), key);
  writeFileSync(join(folder, 'rooms.crt'), cert);
  const site = documented
    .replace('127.0.0.1:8081', `127.0.0.1:${servers[0]?.port}`)
    .replace('127.0.0.1:8082', `127.0.0.1:${servers[1]?.port}`)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll('/etc/ssl/', `${folder}/`);
  const places = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  const temporary = places.map((name) => `${name}_temp_path ${folder}/${name};`).join('\n');
  const http = `http {\n${temporary}\naccess_log off;\n${site}\n}`;
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off;\npid ${folder}/pid;\nerror_log stderr;\n${limits}\n${http}\n`,
  );
  const child = spawn('/usr/sbin/nginx', ['-p', folder, '-c', join(folder, 'nginx.conf')], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await expect.poll(() => connect(0).then(({ length }) => length), WITHIN).toBeGreaterThan(0);
  for (const socket of sockets.splice(0)) socket.terminate();
  await expect.poll(roomCounts, WITHIN).toEqual([0, 0]);
  return child;
}

const roomOf = (number: number): string => (number * 7919).toString(16).padStart(32, '0');

/**
 * Connects as a tab of that room. Resolves with the welcome message, or an empty string if
 * rejected.
 */
function connect(room: number): Promise<string> {
  const url = `${origin.replace('https', 'wss')}/whiteboard/signal/${roomOf(room)}`;
  const socket = new WebSocket(url, { rejectUnauthorized: false, headers: { Origin: origin } });
  sockets.push(socket);
  return new Promise((resolve) => {
    socket.once('message', (data: Buffer) => resolve(String(data)));
    socket.once('error', () => resolve(''));
    socket.once('close', () => resolve(''));
  });
}

const rooms = Array.from({ length: ROOM_COUNT }, (_, number) => number + 1);

async function roomCounts(): Promise<readonly number[]> {
  return Promise.all(
    servers.map(async ({ port }) => {
      const response = await fetch(`http://127.0.0.1:${port}/health`);
      const { rooms: count }: { rooms: number } = await response.json();
      return count;
    }),
  );
}

test('rooms work behind TLS and under a subpath, with all tabs of a room routed to the same server', async () => {
  for (const room of rooms) expect(await connect(room)).toBe('welcome 0');
  for (const room of rooms) expect(await connect(room)).toBe('welcome 1');
  const counts = await roomCounts();
  expect(Math.min(...counts)).toBeGreaterThan(0);
});

test('the rooms of a stopped server move to the other, and return after a signal', async () => {
  for (const room of rooms) await connect(room);
  const before = await roomCounts();
  const [first, second] = servers;
  if (first === undefined || second === undefined) throw new Error('a server is missing');
  await first.close();
  for (const room of rooms) expect(await connect(room)).toMatch(/^welcome/);
  servers = [await start(first.port), second];
  await second.sendAway();
  for (const room of rooms) expect(await connect(room)).toBe('welcome 0');
  for (const room of rooms) expect(await connect(room)).toBe('welcome 1');
  expect(await roomCounts()).toEqual(before);
});

test('nginx holds more than a thousand tabs', async () => {
  const crowded = Array.from({ length: CROWD.roomCount }, (_, number) => number + 1);
  for (let tab = 0; tab < CROWD.tabsPerRoom; tab++) {
    const welcomes = await Promise.all(crowded.map(connect));
    expect(welcomes).toEqual(crowded.map(() => `welcome ${tab}`));
  }
});
