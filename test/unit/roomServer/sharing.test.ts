/** Sharing a running room server: who may do it, the LAN listener, and the public address. */

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import {
  type SharingCommand,
  sharingInfoField,
  sharingMessageField,
  type SharingStatus,
} from '../../../src/room/membership/signalling/sharingMessages.ts';
import { Callers } from '../../../src/roomServer/callers.ts';
import { listLanAddresses } from '../../../src/roomServer/lanAddresses.ts';
import { RoomLog } from '../../../src/roomServer/roomLog.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { startProxy } from './testProxy.ts';

const ROOM = 'ab'.repeat(16);
const SHARE: SharingCommand = { kind: 'shareOnLan', address: null };
/** Loopback stands in for the LAN, so the second listener takes the next free port. */
const LAN = [{ address: '127.0.0.1', name: 'wlan0' }];

const infoAt = async (url: string, headers = {}) =>
  sharingInfoField.read(await (await fetch(`${url}sharing`, { headers })).json());

/** Starts a room server, and connects to its control port as its page. */
async function start({ host = '127.0.0.1', addresses = LAN } = {}) {
  const lines: string[] = [];
  const report = (line: string): void => void lines.push(line);
  const server = await startRoomServer({
    appFolder: 'public',
    host,
    port: 0,
    nextIfTaken: false,
    certificate: null,
    logRefusal: report,
    sharing: { listAddresses: () => addresses, publicUrl: () => null, report },
  });
  onTestFinished(() => server.close());
  const origin = `http://127.0.0.1:${server.port}`;
  const controlUrl = `${(await infoAt(`${origin}/`)).controlUrl}${ROOM}`;
  const socket = new WebSocket(controlUrl, { origin });
  const waiting: ((problem: string | null) => void)[] = [];
  let status: SharingStatus | undefined;
  socket.on('message', (data: Buffer) => {
    const message = sharingMessageField.read(JSON.parse(String(data)));
    if (message.kind === 'status') status = message.status;
    else waiting.shift()?.(message.problem);
  });
  await once(socket, 'message');
  const run = (command: SharingCommand): Promise<string | null> => {
    socket.send(JSON.stringify(command));
    return new Promise((resolve) => waiting.push(resolve));
  };
  return { port: server.port, origin, controlUrl, lines, run, status: () => status };
}

const openTab = (url: string, room = ROOM): WebSocket =>
  new WebSocket(`${url}signal/${room}`, { origin: new URL(url).origin });

describe('the control port', () => {
  it.each([
    ['another site', { Origin: 'https://other.example' }],
    ['another local app', { Origin: 'http://localhost:1' }],
    ['a sandboxed frame', { Origin: 'null' }],
    ['a rebound DNS name', { Host: 'rebound.example' }],
    ['a proxy', { 'X-Forwarded-For': '203.0.113.7' }],
  ])('refuses %s, even with the secret', async (_who, headers) => {
    const { controlUrl, origin } = await start();
    const socket = new WebSocket(controlUrl, { headers: { Origin: origin, ...headers } });
    await expect(once(socket, 'open')).rejects.toThrow('403');
  });

  it('needs the secret and an origin, and has no counterpart on the port that a tunnel reaches', async () => {
    const { controlUrl, origin } = await start();
    const open = (url: string, options = {}) => once(new WebSocket(url, options), 'open');
    const control = new URL(controlUrl);
    await expect(open(controlUrl)).rejects.toThrow('403');
    await expect(open(`${control.origin}/${ROOM}`, { origin })).rejects.toThrow('403');
    await expect(open(origin + control.pathname, { origin })).rejects.toThrow('404');
    expect((await infoAt(`${origin}/`, { Forwarded: 'for=_guest' })).controlUrl).toBeNull();
  });
});

describe('sharing on the network', () => {
  it('lets guests into the same rooms until it stops, and reports both changes', async () => {
    const { origin, run, status, lines } = await start();
    const own = openTab(`${origin}/`);
    await once(own, 'message');
    expect(status()?.lanUrl).toBeNull();
    expect(await Promise.all([run(SHARE), run(SHARE)])).toEqual([null, null]);
    const url = status()?.lanUrl ?? '';
    expect((await infoAt(url)).controlUrl).toBeNull();
    const guest = openTab(url);
    expect(String((await once(guest, 'message'))[0])).toBe('welcome 1');
    await Promise.all([run({ kind: 'stop' }), once(guest, 'close')]);
    await expect(once(openTab(url), 'open')).rejects.toThrow('ECONNREFUSED');
    expect(own.readyState).toBe(WebSocket.OPEN);
    expect(lines).toEqual([
      `Sharing on this network at ${url}`,
      'Stopped sharing on this network.',
    ]);
  });

  it('needs one of this machine’s network addresses', async () => {
    const { run } = await start({ addresses: [] });
    expect(await run(SHARE)).toContain('not on a network');
    expect(await run({ kind: 'shareOnLan', address: '127.0.0.1' })).toContain('has no address');
  });

  it('is on from the start with --host', async () => {
    const { port, status } = await start({
      host: '0.0.0.0',
      addresses: [{ address: '192.0.2.20', name: 'en0' }],
    });
    expect(status()).toMatchObject({ lanUrl: `http://192.0.2.20:${port}/`, isAlwaysOnLan: true });
  });

  it.each([
    ['docker0', 'tun0', 'br-1f2e', 'enp3s0'],
    ['utun4', 'bridge100', 'en7', 'en0'],
    ['vEthernet (WSL)', 'Tailscale', 'VMware Network Adapter VMnet8', 'Ethernet'],
  ])('prefers the last of %s, %s, %s and %s', (...names) => {
    const info = { address: '10.0.0.7', family: 'IPv4', internal: false, mac: '02:00' } as const;
    const found = listLanAddresses(Object.fromEntries(names.map((name) => [name, [info]])));
    expect([found[0]?.name, found.length]).toEqual([names.at(-1), names.length]);
  });
});

describe('a public address', () => {
  it('is refused with advice until it is set, and then counts this room’s guests', async () => {
    const { port, run, status, lines } = await start();
    const { url, close } = await startProxy(port);
    onTestFinished(close);
    expect(String(await once(openTab(`${url}/`), 'close'))).toMatch(/Host header.*--public-url/);
    expect(lines).toEqual([expect.stringContaining('--public-url, or use --behind-proxy')]);
    expect(await run({ kind: 'setPublicUrl', url: 'not an address' })).toContain('such as');
    expect(await run({ kind: 'setPublicUrl', url })).toBeNull();
    for (const [room, deviceCount] of [
      ['cd'.repeat(16), 0],
      [ROOM, 1],
      [ROOM, 1],
    ] as const) {
      await once(openTab(`${url}/`, room), 'message');
      expect(await run({ kind: 'checkPublicUrl' })).toBeNull();
      expect(status()).toMatchObject({ publicUrl: `${url}/`, deviceCount });
    }
  });

  it('that is this server’s own does not count the host as a guest', async () => {
    const { origin, run, status } = await start();
    expect(await run({ kind: 'setPublicUrl', url: origin })).toBeNull();
    await once(openTab(`${origin}/`), 'message');
    expect(await run({ kind: 'checkPublicUrl' })).toBeNull();
    expect(status()).toMatchObject({ publicUrl: `${origin}/`, deviceCount: 0 });
  });

  it.each([
    ['http://localhost:8080', '127.0.0.1', 8080, '127.0.0.1', false],
    ['http://192.0.2.20:8080', '192.0.2.20', 8080, '192.0.2.20', false],
    ['http://192.0.2.20', '192.0.2.20', 80, '192.0.2.20', false],
    ['http://192.0.2.20:8080', '192.0.2.20', 8080, '192.0.2.21', true],
    // `ssh -g` and other tunnels connect from loopback, and add no headers.
    ['http://192.0.2.20:8080', '127.0.0.1', 8080, '127.0.0.1', true],
    ['https://rooms.example', '127.0.0.1', 8080, '127.0.0.1', true],
  ])(
    '%s, reached at %s:%i from %s, has a guest: %s',
    (origin, localAddress, localPort, remoteAddress, isGuest) => {
      const socket = { localAddress, localPort, remoteAddress };
      const request = { headers: { origin }, socket } as IncomingMessage;
      expect(new Callers(undefined, () => `${origin}/`).deviceOf(request) !== null).toBe(isGuest);
    },
  );

  it('that does not reach this server is explained', async () => {
    const { port, run } = await start();
    const check = async (url: string): Promise<string | null> => {
      await run({ kind: 'setPublicUrl', url });
      return run({ kind: 'checkPublicUrl' });
    };
    const proxy = await startProxy(port, { forwardsWebSockets: false });
    expect(await check(proxy.url)).toContain('does not forward WebSockets');
    expect(await check(new URL(proxy.url).origin)).toContain('HTTP 404');
    expect(await check((await start()).origin)).toContain('Another server');
    await proxy.close();
    expect(await check(proxy.url)).toContain('ECONNREFUSED');
  });
});

describe('behind a proxy', () => {
  const callers = new Callers({ origins: [], behindProxy: true });
  const request = (headers: object) =>
    ({ headers: { host: 'localhost:8080', ...headers }, socket: {} }) as IncomingMessage;

  it.each([
    ['https://rooms.example', { 'x-forwarded-host': 'Rooms.Example:443' }],
    ['https://rooms.example', { 'x-forwarded-host': 'rooms.example, inner:81' }],
    ['https://rooms.example', { forwarded: 'for=_a;Host="rooms.example";proto=https, for=_b' }],
    ['https://rooms.example:8443', { host: 'rooms.example', 'x-forwarded-port': '8443' }],
  ])('%s is recognised in %j', (origin, headers) => {
    expect(callers.isPage(request({ ...headers, origin }))).toBe(true);
    expect(callers.isPage(request({ ...headers, origin: 'https://rooms.example:1' }))).toBe(false);
    expect(new Callers().isPage(request({ ...headers, origin }))).toBe(false);
  });

  it.each([true, false])(
    'a codespace admits only its own page, with behindProxy %s',
    (behindProxy) => {
      const own = 'mine-8080.app.github.dev';
      const codespace = new Callers({
        origins: [],
        behindProxy,
        codespaceUrl: () => `https://${own}/`,
      });
      const admits = (headers: object, by = codespace): boolean =>
        by.isPage(
          Object.assign(request({ 'x-forwarded-host': own, ...headers }), {
            socket: { localPort: 8080 },
          }),
        );
      const origin = 'http://localhost:8080';
      expect(admits({ origin })).toBe(true);
      expect(admits({ origin, host: own })).toBe(true);
      expect(admits({ origin }, callers)).toBe(false);
      expect(admits({ origin, host: 'a.example', 'x-forwarded-host': 'a.example' })).toBe(false);
      for (const other of ['http://localhost:3000', 'https://other-8080.app.github.dev', 'null']) {
        expect(admits({ origin: other })).toBe(false);
      }
    },
  );

  it('the client is the last one that Forwarded names', () => {
    const forwarded = 'for=192.0.2.1, for="[2001:db8:1:2::9]:4711";proto=https';
    expect(callers.addressOf(request({ forwarded }))).toBe('2001:db8:1:2::/64');
  });
});

it('refusals of many origins do not fill the terminal', () => {
  const lines: string[] = [];
  const log = new RoomLog((line) => lines.push(line));
  for (let site = 0; site < 100; site++) log.refused('127.0.0.1', `site ${site}`);
  expect([lines.length, log.refusedCount]).toEqual([20, 100]);
});
