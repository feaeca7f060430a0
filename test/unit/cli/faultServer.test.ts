import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';
import { request } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { serveFaults } from '../../../src/cli/faultServer.ts';
import { connect } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';

const LIMIT_MS = 60_000;

let ensemble: Ensemble;
let address: string;

beforeAll(async () => {
  ensemble = await Ensemble.start({ servers: 3, timeoutMs: LIMIT_MS });
  address = await serveFaults(ensemble, 'dist/app');
}, LIMIT_MS);
afterAll(() => ensemble.close());

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

/** Sends any headers, even those that `fetch` reserves for itself. */
function ask(
  method: string,
  path: string,
  headers: Record<string, string> = {},
  text = '',
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const asked = request(address + path, { method, headers }, (response) => {
      let answer = '';
      response.on('data', (chunk: Buffer) => (answer += chunk.toString()));
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, body: JSON.parse(answer) }),
      );
    });
    asked.on('error', reject).end(text);
  });
}

const post = (path: string, text = ''): Promise<Answer> => ask('POST', path, {}, text);

describe('Faults by HTTP', { timeout: LIMIT_MS }, () => {
  it('lists the servers, the sessions and the possible faults', async () => {
    const client = await ensemble.connect();
    const { status, body } = await ask('GET', '/');
    expect(status).toBe(200);
    expect(body).toMatchObject({
      connectString: ensemble.connectString,
      servers: [{ server: 1 }, { server: 2 }, { server: 3 }],
      sessions: { [`0x${client.sessionId.toString(16)}`]: expect.any(Number) },
    });
    expect(body['faults']).toContain('heal');
    await client.close();
  });

  it('opens ports for a name, which faults and losses then take', async () => {
    const { body } = await post('/clients/w1');
    await using zk = await connect(String(body['connectString']), { maxReconnectPauseMs: 50 });
    expect((await post('/loseRequest?client=w1')).status).toBe(200);
    await expect(zk.create('/named')).rejects.toThrow('ConnectionLoss');
    expect((await post('/sessions/w2/expire')).body['error']).toContain('Named clients: w1.');
    expect((await post('/sessions/w1/expire')).status).toBe(200);
    await vi.waitUntil(() => zk.state === 'expired', LIMIT_MS);
  });

  it('freezes and thaws a server, by number or as the leader', async () => {
    const leader = await ensemble.leader();
    expect((await post('/servers/leader/freeze')).status).toBe(200);
    expect(ensemble.status(leader).frozen).toBe(true);
    expect((await post(`/servers/${leader}/thaw`)).status).toBe(200);
    expect((await ask('GET', '/serving')).status).toBe(200);
  });

  it('expires a session', async () => {
    const client = await ensemble.connect();
    await post(`/sessions/0x${client.sessionId.toString(16)}/expire`);
    await expect.poll(() => client.state, { timeout: LIMIT_MS }).toBe('expired');
  });

  it('slows, holds and releases a session', async () => {
    const client = await ensemble.connect();
    const send = async (action: string) =>
      expect((await post(`/sessions/${client.sessionId}/${action}`)).status).toBe(200);
    await send('slow/100');
    const startMs = performance.now();
    await client.exists('/');
    expect(performance.now() - startMs).toBeGreaterThan(190);
    await send('hold');
    const created = client.create('/held');
    const other = await ensemble.connect();
    await other.create('/not-held');
    expect(await other.exists('/held')).toBeNull();
    await send('release');
    expect(await created).toBe('/held');
  });

  it('takes a fault with a value, and any fault as text', async () => {
    expect((await post('/servers/1/disk/slow')).status).toBe(200);
    expect((await post('/servers/1/disk/normal')).status).toBe(200);
    expect((await post('/servers/1/clock/+5000')).status).toBe(200);
    expect((await post('/faults', 'slow 1 > 2 5\n')).status).toBe(200);
    expect((await post('/faults', 'heal')).status).toBe(200);
  });

  it.each([
    ['/servers/7/freeze', 400, 'there is no server 7: this ensemble has 1 to 3.'],
    ['/servers/1/melt', 400, 'The faults are: start, stop, crash'],
    ['/servers/1/disk/wet', 400, 'Write it as: disk 3 slow (or full, normal)'],
    ['/servers/1/thaw', 400, 'server 1 is not frozen'],
    ['/sessions/0x7/expire', 400, 'there is no session 0x7. Open sessions: '],
    ['/sessions/Alice/cut', 400, '"Alice" is not a session id. Write it in hex or decimal'],
    ['/sessions/7.205779704943411e+16/cut', 400, 'with all its digits'],
    ['/sessions/0x7/hold', 400, 'there is no session 0x7'],
    ['/sessions/0x7/slow', 400, 'slow 0x... 50'],
    ['/servers/%zz/freeze', 400, 'is not a valid URL path segment'],
    ['/servers/1', 404, 'The routes are: GET /, GET /serving, POST /servers/2/freeze'],
    ['/', 404, 'The routes are: GET /'],
  ])('refuses POST %s, and says what is possible', async (path, status, error) => {
    expect(await post(path)).toEqual({
      status,
      body: { error: expect.stringContaining(error) },
    });
  });

  it('stay available after connections could not be accepted', async () => {
    const complaint = vi.spyOn(console, 'error').mockReturnValue();
    const servers = new Set<EventEmitter>();
    const accepted = (message: unknown): void => {
      const { socket } = message as { readonly socket: { readonly server: EventEmitter } };
      servers.add(socket.server);
    };
    subscribe('net.server.socket', accepted);
    await fetch(address);
    unsubscribe('net.server.socket', accepted);
    expect(servers.size).toBe(1);
    for (const server of servers) {
      for (let i = 0; i < 2; i++) server.emit('error', new Error('accept EMFILE'));
    }
    expect(complaint).toHaveBeenCalledWith('A connection was lost: accept EMFILE');
    expect((await ask('GET', '/')).status).toBe(200);
    complaint.mockRestore();
  });

  it('refuses a body that is too long', async () => {
    expect((await post('/faults', 'x'.repeat(5_000))).status).toBe(400);
  });

  it.each([
    ['the page of another site', { origin: 'https://app.example' }],
    ['a sandboxed page', { origin: 'null' }],
    ['a picture or a link in a page', { 'sec-fetch-site': 'cross-site' }],
    ['a page whose name leads to this machine', { host: 'app.example' }],
  ])('refuses %s', async (_who, headers) => {
    for (const method of ['GET', 'POST']) {
      expect((await ask(method, '/servers/1/freeze', headers)).status).toBe(403);
    }
    expect(ensemble.status(1).frozen).toBe(false);
  });
});
