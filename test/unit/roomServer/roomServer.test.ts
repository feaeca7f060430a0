import { X509Certificate } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';
import { mkdir, mkdtemp, readdir, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { request as secureRequest } from 'node:https';
import { Server } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { encodeRecords, SHARED_RELAY } from '../../../src/room/transport/sharedRecords.ts';
import type { RoomServer } from '../../../src/roomServer/roomServer.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { selfSignedCertificate } from '../../../src/roomServer/selfSignedCertificate.ts';
import { DEFAULT_RELAY_LIMITS } from '../../../src/roomServer/relayLimits.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 20_000 };
vi.setConfig({ testTimeout: 60_000 });

const LIMITS = { ...DEFAULT_RELAY_LIMITS, maxConnectionsPerRoom: 5, messageBurstCount: 50 };

let folder: string;
const running: RoomServer[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabkeeper-'));
  await mkdir(join(folder, 'app/assets'), { recursive: true });
  await writeFile(join(folder, 'app/index.html'), '<!doctype html>the app');
  await writeFile(join(folder, 'app/assets/a-1234.js'), 'export {}');
  await writeFile(join(folder, 'secret.txt'), 'not for you');
});

afterEach(async () => {
  for (const server of running.splice(0)) await server.close();
  await rm(folder, { recursive: true });
});

async function start(options: Partial<Parameters<typeof startRoomServer>[0]> = {}) {
  const server = await startRoomServer({
    appFolder: join(folder, 'app'),
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
    ...options,
  });
  running.push(server);
  return server;
}

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

/** Sends the path unchanged, which `fetch` would normalise. */
function get(port: number, path: string, method = 'GET'): Promise<Answer> {
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, path, method }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text }),
      );
    })
      .on('error', reject)
      .end();
  });
}

/** How often this process has the file open; 0 where that cannot be determined. */
async function openFiles(name: string): Promise<number> {
  const links = await readdir('/proc/self/fd').catch(() => []);
  const paths = await Promise.all(
    links.map((link) => readlink(`/proc/self/fd/${link}`).catch(() => '')),
  );
  return paths.filter((path) => path.endsWith(name)).length;
}

describe('the files of the app', () => {
  it('redirect a link whose # was encoded to the real link', async () => {
    const { port } = await start();
    const answer = await get(port, '/%23room=x&servers=1&key=y');
    expect(answer).toMatchObject({
      status: 302,
      headers: { location: './#room=x&servers=1&key=y' },
    });
    expect(answer.text).not.toContain('key=');
    const encoded = await get(port, '/%23room%3Dx%26servers%3D1');
    expect(encoded.headers).toMatchObject({ location: './#room=x&servers=1' });
    expect((await get(port, '/%23other')).status).toBe(404);
  });

  it.each([
    ['/lab%23run=a_b-c', './lab#run=a_b-c'],
    ['/lab.html%23lesson=leader-crashes', './lab.html#lesson=leader-crashes'],
    ['/lab.html%23challenge%3Dsplit', './lab.html#challenge=split'],
    ['/learn%23lesson%3Dpartition%26step%3D2', './learn#lesson=partition&step=2'],
    ['/inspect%23show=shown/x', './../inspect#show=shown/x'],
    ['/lab%23run=a?b/c', './lab#run=a?b/c'],
  ])('redirect %s to the real link', async (path, location) => {
    const { port } = await start();
    expect(await get(port, path)).toMatchObject({ status: 302, headers: { location } });
  });

  it('have the right types, and browsers may cache only hashed ones', async () => {
    const { port } = await start();
    const page = await get(port, '/?x=1');
    expect(page).toMatchObject({ status: 200, text: '<!doctype html>the app' });
    expect(page.headers).toMatchObject({
      'content-type': 'text/html; charset=utf-8',
      'cache-control': 'no-cache',
      'x-content-type-options': 'nosniff',
    });
    expect(page.headers['content-security-policy']).toContain("object-src 'none'");
    const script = await get(port, '/assets/a-1234.js');
    expect(script.headers['content-type']).toBe('text/javascript; charset=utf-8');
    expect(script.headers['cache-control']).toContain('immutable');
  });

  it('are compressed for browsers that accept it, even after a change', async () => {
    const { port } = await start();
    const page = join(folder, 'app/index.html');
    const fetched = async (): Promise<{ encoding: string | null; text: string }> => {
      // Fetch asks for gzip and unpacks it.
      const response = await fetch(`http://127.0.0.1:${port}/`);
      return { encoding: response.headers.get('content-encoding'), text: await response.text() };
    };
    expect(await fetched()).toEqual({ encoding: 'gzip', text: '<!doctype html>the app' });
    await writeFile(page, '<!doctype html>the next app');
    expect(await fetched()).toEqual({ encoding: 'gzip', text: '<!doctype html>the next app' });
    expect((await get(port, '/')).headers['content-encoding']).toBeUndefined();
  });

  it('come from their Brotli copies, for browsers that accept those', async () => {
    const { port } = await start();
    await writeFile(join(folder, 'app/assets/a-1234.js.br'), brotliCompressSync('export {}'));
    async function fetched(path: string, accepted: string): Promise<unknown[]> {
      const headers = { 'Accept-Encoding': accepted };
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
      const names = ['content-encoding', 'content-type', 'vary'];
      return [...names.map((name) => response.headers.get(name)), await response.text()];
    }
    const script = ['text/javascript; charset=utf-8', 'Accept-Encoding', 'export {}'];
    expect(await fetched('/assets/a-1234.js', 'gzip, br')).toEqual(['br', ...script]);
    expect(await fetched('/assets/a-1234.js', 'gzip')).toEqual(['gzip', ...script]);
    expect(await fetched('/assets/a-1234.js', 'gzip, br;q=0')).toEqual(['gzip', ...script]);
    expect(await fetched('/', 'gzip, br')).toContain('gzip');
  });

  it('can be embedded and opened only by named sites', async () => {
    const policyOf = ({ headers }: Answer) => String(headers['content-security-policy']);
    const usual = await get((await start()).port, '/');
    expect(policyOf(usual)).toMatch(/frame-ancestors 'self'$/);
    expect(usual.headers['cross-origin-opener-policy']).toBe('same-origin');
    const embedders = ['https://app.example', 'http://127.0.0.1:3000'];
    const open = await get((await start({ embedders })).port, '/');
    expect(policyOf(open)).toMatch(
      /frame-ancestors 'self' https:\/\/app.example http:\/\/127.0.0.1:3000$/,
    );
    expect(open.headers['cross-origin-opener-policy']).toBeUndefined();
  });

  it('are the only files: no path leads out of their folder', async () => {
    const { port } = await start();
    await mkdir(join(folder, 'private'));
    await writeFile(join(folder, 'private/secret.txt'), 'not for you');
    // On Windows, any other kind of link needs special rights.
    await symlink(join(folder, 'private'), join(folder, 'app/leak'), 'junction');
    const paths = [
      '/../secret.txt',
      '/assets/../../secret.txt',
      '/%2e%2e/secret.txt',
      '/..%2fsecret.txt',
      '/assets/..%5c..%5csecret.txt',
      '/leak/secret.txt',
      '//etc/passwd',
      '/%00',
      '/%',
      '/assets',
      '/.git/config',
    ];
    for (const path of paths) {
      const answer = await get(port, path);
      expect({ path, status: answer.status }).toEqual({ path, status: 404 });
      expect(answer.text).not.toContain('not for you');
    }
  });

  it('include the file that the inspector opens, at an address that nobody can guess', async () => {
    const shown = { address: '/shown/a-secret/name.gz', path: join(folder, 'secret.txt') };
    const { port } = await start({ shown });
    expect((await get(port, shown.address)).text).toBe('not for you');
    for (const path of ['/shown/', '/shown/name.gz', '/secret.txt']) {
      expect((await get(port, path)).status).toBe(404);
    }
  });

  it('are closed when the browser hangs up', async () => {
    await writeFile(join(folder, 'app/large.png'), Buffer.alloc(16 * 1024 * 1024));
    const { port } = await start();
    for (let count = 0; count < 5; count++) {
      await new Promise<void>((resolve) => {
        const asking = request({ host: '127.0.0.1', port, path: '/large.png' }, (response) => {
          response.once('data', () => asking.destroy());
          response.on('error', () => undefined);
          response.on('close', () => resolve());
        });
        asking.on('error', () => undefined);
        asking.end();
      });
    }
    await expect.poll(() => openFiles('large.png'), WITHIN).toBe(0);
    expect((await get(port, '/')).status).toBe(200);
  });

  it('are read-only', async () => {
    const { port } = await start();
    expect((await get(port, '/', 'POST')).status).toBe(405);
    expect(await get(port, '/', 'HEAD')).toMatchObject({ status: 200, text: '' });
  });
});

describe('the port of a room server', () => {
  it('stays open after it failed to accept a connection', async () => {
    const complaint = vi.spyOn(console, 'error').mockReturnValue();
    const servers = new Set<EventEmitter>();
    const accepted = (message: unknown): void => {
      const { socket } = message as { readonly socket: { readonly server: EventEmitter } };
      servers.add(socket.server);
    };
    subscribe('net.server.socket', accepted);
    const { port } = await start();
    await get(port, '/');
    unsubscribe('net.server.socket', accepted);
    expect(servers.size).toBe(1);
    for (const server of servers) server.emit('error', new Error('accept EMFILE'));
    expect(complaint).toHaveBeenCalledWith('A connection was lost: accept EMFILE');
    expect((await get(port, '/')).status).toBe(200);
    complaint.mockRestore();
  });

  it('counts as taken if another program answers on it at localhost', async () => {
    const hasIpv6 = Object.values(networkInterfaces())
      .flat()
      .some((each) => each?.address === '::1');
    const { port } = await start({ host: hasIpv6 ? '::1' : '127.0.0.1' });
    expect((await start({ port, nextIfTaken: true })).port).toBeGreaterThan(port);
  });

  it.each([
    [80, 'special rights'],
    [8080, 'reserved this port'],
  ])('%i is refused with its cause', async (port, cause) => {
    const listen = vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (
      this: Server,
    ) {
      this.emit('error', Object.assign(new Error('permission denied'), { code: 'EACCES', port }));
      return this;
    });
    await expect(start({ port })).rejects.toThrow(cause);
    listen.mockRestore();
  });

  it('is the next free one when the first is taken, if that is allowed', async () => {
    const first = await start();
    const second = await start({ port: first.port, nextIfTaken: true });
    expect(second.port).toBeGreaterThan(first.port);
    await expect(start({ port: first.port })).rejects.toThrow(`Port ${first.port} is taken`);
  });
});

class Tab {
  readonly socket: WebSocket;
  readonly heard: (string | Buffer)[] = [];
  closeCode: number | null = null;

  constructor(port: number, path: string, headers: Record<string, string> = {}, autoPong = true) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, { headers, autoPong });
    this.socket.on('message', (data, isBinary) => {
      if (Buffer.isBuffer(data)) this.heard.push(isBinary ? data : data.toString());
    });
    this.socket.on('close', (code) => (this.closeCode = code));
    this.socket.on('error', () => {});
  }

  get bytes(): Buffer[] {
    return this.heard.filter((one): one is Buffer => typeof one !== 'string');
  }
}

const EVERYBODY = 0;

/** A message as tabs send it: the receiver's number, then content that only tabs can read. */
function addressed(connection: number, text: string): Buffer {
  const message = Buffer.alloc(4 + text.length);
  message.writeUInt32BE(connection, 0);
  message.write(text, 4);
  return message;
}

const ROOM = `/signal/${'0123456789abcdef'.repeat(2)}`;
const OTHER_ROOM = `/signal/${'f'.repeat(32)}`;

describe('the signalling relay', () => {
  async function tab(port: number, path = ROOM): Promise<Tab> {
    const made = new Tab(port, path);
    await expect.poll(() => made.heard.length, WITHIN).toBe(1);
    return made;
  }

  it('passes a tab’s message to the others of its room, with the number of the sender’s connection', async () => {
    const { port } = await start();
    const one = await tab(port);
    const two = await tab(port);
    const three = await tab(port);
    const outsider = await tab(port, OTHER_ROOM);
    expect([one, two, three, outsider].map(({ heard }) => heard[0])).toEqual([
      'welcome 0',
      'welcome 1',
      'welcome 2',
      'welcome 0',
    ]);
    one.socket.send(addressed(EVERYBODY, 'sealed'));
    two.socket.send(addressed(EVERYBODY, 'more'));
    await expect.poll(() => three.bytes.length, WITHIN).toBe(2);
    const said = three.bytes.map((bytes) => bytes.subarray(4).toString()).sort();
    expect(said).toEqual(['more', 'sealed']);
    expect(new Set(three.bytes.map((bytes) => bytes.readUInt32BE(0))).size).toBe(2);
    await expect.poll(() => one.bytes.length, WITHIN).toBe(1);
    expect(outsider.bytes).toEqual([]);
  });

  it('passes an addressed message to that tab only, and drops it when the tab has gone', async () => {
    const { port } = await start();
    const one = await tab(port);
    const two = await tab(port);
    const three = await tab(port);
    two.socket.send(addressed(EVERYBODY, 'hello'));
    await expect.poll(() => one.bytes.length, WITHIN).toBe(1);
    const connection = one.bytes[0]?.readUInt32BE(0) ?? 0;
    one.socket.send(addressed(connection + 1_000, 'to nobody'));
    one.socket.send(addressed(connection, 'to two'));
    one.socket.send(addressed(EVERYBODY, 'to all'));
    const heardBy = ({ bytes }: Tab) => bytes.map((each) => each.subarray(4).toString());
    await expect.poll(() => heardBy(two), WITHIN).toEqual(['to two', 'to all']);
    await expect.poll(() => heardBy(three), WITHIN).toEqual(['hello', 'to all']);
  });

  it('ends a connection that sends a message without an address', async () => {
    const { port } = await start();
    const one = await tab(port);
    one.socket.send(Buffer.alloc(4));
    await expect.poll(() => one.closeCode, WITHIN).toBe(1008);
  });

  it('ends a connection that sends a truncated message for a relayed link', async () => {
    const one = await tab((await start()).port);
    one.socket.send(addressed(SHARED_RELAY, 'x'));
    await expect.poll(() => one.closeCode, WITHIN).toBe(1008);
  });

  it('says which tab left', async () => {
    const { port } = await start();
    const one = await tab(port);
    const two = await tab(port);
    two.socket.send(addressed(EVERYBODY, 'x'));
    await expect.poll(() => one.bytes.length, WITHIN).toBe(1);
    const connection = one.bytes[0]?.readUInt32BE(0);
    two.socket.close();
    await expect.poll(() => one.heard.at(-1), WITHIN).toBe(`left ${connection}`);
  });

  it('ends a connection that sends too much at once, and no other', async () => {
    const { port } = await start({ relayLimits: { ...LIMITS, messagesPerSecond: 0 } });
    const one = await tab(port);
    const two = await tab(port);
    one.socket.send(Buffer.alloc(LIMITS.maxMessageBytes + 1));
    await expect.poll(() => one.closeCode, WITHIN).toBe(1009);
    const three = await tab(port);
    for (let count = 0; count <= LIMITS.messageBurstCount; count++) {
      three.socket.send(addressed(EVERYBODY, 'x'));
    }
    await expect.poll(() => three.closeCode, WITHIN).toBe(1008);
    expect(two.closeCode).toBeNull();
  });

  it('drops a connection that stops reading, instead of buffering for it', async () => {
    const limits = { ...DEFAULT_RELAY_LIMITS, bytesPerSecond: 2 ** 30, pingIntervalMs: 600_000 };
    const { port } = await start({ relayLimits: { ...limits, maxBufferedBytes: 1_024 } });
    const [sender, deaf] = [await tab(port), await tab(port)];
    deaf.socket.pause();
    // Far more than the kernel's socket buffers take.
    const message = addressed(EVERYBODY, 'x'.repeat(60_000));
    for (let count = 0; count < 500; count++) sender.socket.send(message);
    await expect.poll(() => sender.heard.at(-1), WITHIN).toMatch(/^left /);
    deaf.socket.terminate();
  });

  it('slows down a server that sends too much to its phones, and keeps it connected', async () => {
    // A hub may send 16 times as much, and each message counts as 512 bytes.
    const { port } = await start({ relayLimits: { ...LIMITS, bytesPerSecond: 64 } });
    const hub = await tab(port, `${ROOM}/hub`);
    const pause = vi.spyOn(WebSocket.prototype, 'pause');
    onTestFinished(() => pause.mockRestore());
    const [message = ''] = encodeRecords([{ kind: 'close', link: 'a'.repeat(32) }]);
    for (let count = 0; count < 3; count++) hub.socket.send(message);
    await expect.poll(() => pause.mock.calls.length, WITHIN).toBe(1);
    hub.socket.send('ping');
    await expect.poll(() => hub.heard.at(-1), WITHIN).toBe('pong');
  });

  it('answers a page’s ping', async () => {
    const { port } = await start();
    const one = await tab(port);
    const two = await tab(port);
    one.socket.send('ping');
    one.socket.send('ping');
    await expect.poll(() => one.heard.slice(1), WITHIN).toEqual(['pong', 'pong']);
    one.socket.send('ping 1');
    await expect.poll(() => one.closeCode, WITHIN).toBe(1008);
    expect(two.heard).not.toContain('pong');
  });

  it('drops a connection that does not answer the protocol’s pings, and says which tab left', async () => {
    const { port } = await start({ relayLimits: { ...LIMITS, pingIntervalMs: 100 } });
    const one = await tab(port);
    const silent = new Tab(port, ROOM, {}, false);
    silent.socket.on('open', () => silent.socket.send(addressed(EVERYBODY, 'x')));
    await expect.poll(() => one.bytes.length, WITHIN).toBe(1);
    const connection = one.bytes[0]?.readUInt32BE(0);
    await expect.poll(() => one.heard.at(-1), WITHIN).toBe(`left ${connection}`);
    expect(one.closeCode).toBeNull();
  });

  it('limits the number of tabs in a room', async () => {
    const { port } = await start({ relayLimits: LIMITS });
    const tabs = [];
    for (let count = 0; count < LIMITS.maxConnectionsPerRoom; count++) {
      tabs.push(await tab(port));
    }
    const late = new Tab(port, ROOM);
    await expect.poll(() => late.closeCode, WITHIN).toBe(1013);
  });

  it('does not count clients as tabs, and passes them only messages addressed to them', async () => {
    const { port } = await start({ relayLimits: { ...LIMITS, maxClientsPerRoom: 2 } });
    const server = await tab(port);
    const [one, two] = [await tab(port, `${ROOM}/client`), await tab(port, `${ROOM}/client`)];
    expect(two.heard).toEqual(['welcome 1']);
    expect((await tab(port)).heard).toEqual(['welcome 1']);
    one.socket.send(addressed(EVERYBODY, 'hello'));
    two.socket.send(addressed(EVERYBODY, 'hello'));
    await expect.poll(() => server.bytes.length, WITHIN).toBe(2);
    const [first = 0, second = 0] = server.bytes.map((bytes) => bytes.readUInt32BE(0));
    one.socket.send(addressed(first, 'to a client'));
    one.socket.send(addressed(second, 'to a client'));
    server.socket.send(addressed(EVERYBODY, 'to all servers'));
    server.socket.send(addressed(first, 'an answer'));
    server.socket.send(addressed(second, 'an answer'));
    const late = new Tab(port, `${ROOM}/client`);
    await expect.poll(() => late.closeCode, WITHIN).toBe(1013);
    for (const { bytes } of [one, two]) {
      await expect.poll(() => bytes.length, WITHIN).toBe(1);
      expect(bytes[0]?.subarray(4).toString()).toBe('an answer');
    }
  });

  it('passes a viewer the tabs’ broadcasts and departures, but not those of other viewers', async () => {
    const { port } = await start();
    const server = await tab(port);
    const [one, two] = [await tab(port, `${ROOM}/viewer`), await tab(port, `${ROOM}/viewer`)];
    two.socket.send(addressed(EVERYBODY, 'from a viewer'));
    two.socket.close();
    await expect.poll(() => server.heard.at(-1), WITHIN).toMatch(/^left/);
    server.socket.send(addressed(EVERYBODY, 'from a server'));
    await expect.poll(() => one.bytes.length, WITHIN).toBe(1);
    server.socket.close();
    await expect.poll(() => one.heard.length, WITHIN).toBe(3);
    expect(one.heard).toEqual(['welcome 1', expect.any(Buffer), expect.stringMatching(/^left/)]);
    expect(one.bytes.map((bytes) => bytes.subarray(4).toString())).toEqual(['from a server']);
  });

  it('survives an oversized frame from a connection that it has just refused', async () => {
    const { port } = await start({ relayLimits: { ...LIMITS, maxConnectionsPerRoom: 1 } });
    const one = await tab(port);
    const late = new Tab(port, ROOM);
    late.socket.on('open', () => late.socket.send(Buffer.alloc(LIMITS.maxMessageBytes + 1)));
    await expect.poll(() => late.closeCode, WITHIN).not.toBeNull();
    one.socket.send('ping');
    await expect.poll(() => one.heard.at(-1), WITHIN).toBe('pong');
  });

  it('accepts only pages of its own origin, and only rooms', async () => {
    const { port } = await start();
    const other = new Tab(port, ROOM, { Origin: 'https://elsewhere.example' });
    const path = new Tab(port, '/signal/../../x');
    await expect.poll(() => other.closeCode, WITHIN).toBe(1008);
    expect(other.heard).toEqual([]);
    await expect.poll(() => path.closeCode, WITHIN).toBe(1006);
    const own = new Tab(port, ROOM, { Origin: `http://127.0.0.1:${port}` });
    await expect.poll(() => own.heard[0], WITHIN).toBe('welcome 0');
  });
});

describe('https', () => {
  it('uses a self-signed certificate for the requested names', async () => {
    const certificate = await selfSignedCertificate(['localhost', '127.0.0.1'], Date.now());
    const parsed = new X509Certificate(certificate.cert);
    expect(parsed.subjectAltName).toBe('DNS:localhost, IP Address:127.0.0.1');
    expect(parsed.verify(parsed.publicKey)).toBe(true);
    expect(parsed.ca).toBe(false);
    const { port } = await start({ certificate });
    const status = await new Promise((resolve, reject) => {
      secureRequest({ host: '127.0.0.1', port, path: '/', ca: certificate.cert }, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
        .on('error', reject)
        .end();
    });
    expect(status).toBe(200);
  });
});
