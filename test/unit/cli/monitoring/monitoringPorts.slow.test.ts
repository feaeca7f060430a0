/** The AdminServer and the Prometheus endpoint of a standalone server in this process, on real sockets. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as httpsRequest } from 'node:https';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { listenHttp, MAX_CONNECTION_COUNT } from '../../../../src/cli/monitoring/httpListener.ts';
import {
  adminHandshake,
  startAdminServer,
  startPrometheus,
} from '../../../../src/cli/monitoring/monitoringPorts.ts';
import { parseZooCfg } from '../../../../src/core/config/zooCfg.ts';
import { startPeer } from '../../../../src/core/quorum/quorumPeerMain.ts';
import { generateDigest } from '../../../../src/core/tree/passwordDigest.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { Perms } from '../../../../src/core/wire/dataRecords.ts';
import { FileDisk } from '../../../../src/platform/node/fileDisk.ts';
import { nodeClock, nodeRandom } from '../../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../../src/platform/node/tcpNetwork.ts';
import { newClient } from '../../../interop/frame/client.ts';
import { until } from '../../../interop/frame/until.ts';
import { type Identity, issue } from '../../platform/node/tls/certificates.ts';
import { freePorts, HOST, storeLines, temporaryFile } from '../../platform/node/tls/tlsServers.ts';
import { configPath } from '../configPath.ts';

async function start(...lines: readonly string[]) {
  const dataDir = dirname(temporaryFile('myid', '127'));
  const clientPort = (await freePorts())();
  const configText = [
    `dataDir=${configPath(dataDir)}\nclientPortAddress=${HOST}\nclientPort=${clientPort}\npreAllocSize=1`,
    `admin.enableServer=true\nadmin.serverAddress=${HOST}\nadmin.serverPort=0`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpHost=${HOST}\nmetricsProvider.httpPort=0`,
    ...lines,
  ].join('\n');
  const parsed = parseZooCfg(configText, { myid: '127', dynamicConfig: null });
  const { config, monitoring } = parsed;
  const settings = monitoring.admin ?? expect.unreachable();
  const probe = { watches: () => false, emit: () => {} };
  const ports = { clock: nodeClock, random: nodeRandom, network: new TcpNetwork(), probe };
  const peer = startPeer(config, { ...ports, disk: new FileDisk(config) }, { environment: [] });
  onTestFinished(() => new Promise<void>((resolve) => peer.stop(resolve)));
  const warnings = parsed.warnings.map(({ message }) => message);
  const warn = (message: string): void => void warnings.push(message);
  const properties = [
    ['zookeeper.snapCount', '500'],
    ['zookeeper.ssl.trustStore.password', 'hunter2'],
  ] as const;
  const host = { environment: [], properties, configText, dataDir };
  const handshake = adminHandshake(settings, warn);
  const admin = await startAdminServer(peer, { ...host, settings, handshake }, warn);
  const metrics = await startPrometheus(peer, monitoring.prometheus ?? expect.unreachable(), warn);
  onTestFinished(() => [admin, metrics].forEach((listener) => listener.close()));
  await until('the server serves', () => peer.status().serving);
  return {
    dataDir,
    warnings,
    port: Number(admin.address.split(':')[1]),
    metricsUrl: `http://${metrics.address}`,
    client: () => newClient([`${HOST}:${clientPort}`]),
    get: (path: string, init?: RequestInit) => fetch(`http://${admin.address}${path}`, init),
  };
}

/** Sends the text and resolves with everything received until the server closes the connection. */
function exchange(port: number, request: string): Promise<string> {
  const socket = connect(port, HOST, () => socket.write(request));
  let received = '';
  socket.on('data', (chunk) => (received += String(chunk)));
  socket.on('error', (error) => (received += error.message));
  return new Promise((resolve) => socket.once('close', () => resolve(received)));
}

describe('the AdminServer', () => {
  test('answers in Jackson’s layout, at the configured URL', async () => {
    const { get } = await start('admin.commandURL=/zk/');
    expect(await (await get('/zk/ruok')).text()).toBe(
      '{\n  "command" : "ruok",\n  "error" : null\n}',
    );
    expect(await (await get('/zk')).text()).toContain('<a href="/zk/ruok">ruok</a>');
    const paths = ['/commands/ruok', '/zkruok', '/zk/%zz', '/zk/gtmk'];
    const responses = await Promise.all(paths.map((path) => get(path)));
    expect(responses.map(({ status }) => status)).toEqual([404, 404, 400, 501]);
    expect((await get('/zk/srst', { method: 'DELETE' })).status).toBe(405);
  });

  test('writes session ids exactly, and paths as text', async () => {
    const server = await start();
    const client = server.client();
    await client.create('/"é\\', '', { mode: CreateMode.EPHEMERAL });
    await client.exists('/"é\\', true);
    const id = client.sessionId;
    expect(id).toBeGreaterThan(2n ** 53n);
    expect(await (await server.get('/commands/cons')).text()).toContain(`"session_id" : ${id},`);
    expect(await (await server.get('/commands/wchp')).text()).toContain(`[ ${id} ]`);
    expect(await (await server.get('/commands/dump')).json()).toMatchObject({
      session_id_to_ephemeral_paths: { [String(id)]: ['/"é\\'] },
    });
  });

  test('shows settings, but no secrets', async () => {
    const digest = generateDigest('super:hunter2');
    const { get } = await start(
      'ssl.keyStore.password : hun\\\n  ter2',
      '# ssl.keyStore.password=hunter2',
      'ssl.keyStore.location=/k ssl.keyStore.password=hunter2',
      `DigestAuthenticationProvider.superDigest=${digest}`,
    );
    const settings = await Promise.all(
      ['icfg', 'sysp'].map(async (name) => (await get(`/commands/${name}`)).text()),
    );
    expect(settings[0]).toContain('preAllocSize=1');
    expect(settings[1]).toContain('"zookeeper.snapCount" : "500"');
    expect(settings.join()).not.toContain('ter2');
    expect(settings.join()).not.toContain(digest);
  });

  test('sheds connections only for a valid POST from a caller with every permission on the root', async () => {
    const server = await start();
    const client = server.client();
    const id = { scheme: 'digest', id: generateDigest('root:pw') };
    await client.setACL('/', [{ perms: Perms.ALL, id }]);
    const shed = (body: string, authorization = 'digest root:pw') =>
      server.get('/commands/shed', { method: 'POST', body, headers: { authorization } });
    const all = '{"percentage": 100}';
    const invalid = [
      '',
      '{',
      '[]',
      ...['101', '-1', '"all"', 'null'].map((value) => `{"percentage": ${value}}`),
    ];
    for (const body of invalid) expect((await shed(body)).status, body).toBe(400);
    expect((await shed(all, 'digest root:no')).status).toBe(403);
    expect((await shed(all + ' '.repeat(9_000))).status).toBe(413);
    expect((await server.get('/commands/shed')).status).toBe(405);
    expect(await (await shed('{"percentage": 0}')).json()).toMatchObject({ connections_shed: 0 });

    const { sessionId } = client;
    expect(await (await shed(all)).json()).toEqual({
      connections_shed: 1,
      percentage_requested: 100,
      command: 'shed_connections',
      error: null,
    });
    await until('the client is back', async () =>
      (await (await server.get('/commands/cons')).text()).includes(String(sessionId)),
    );
  });

  test('closes a connection whose request body stalls', async () => {
    const { port } = await start('admin.idleTimeout=200');
    const request = 'POST /commands/shed HTTP/1.1\r\nHost: a\r\nContent-Length: 20\r\n\r\n{';
    expect(await exchange(port, request)).not.toContain('HTTP/1.1 200');
  });

  test('sends a snapshot only to a caller with every permission on the root', async () => {
    const server = await start('admin.rateLimiterIntervalInMS=2000000000');
    const acl = (user: string, perms: number) => ({
      perms,
      id: { scheme: 'digest', id: generateDigest(`${user}:pw`) },
    });
    await server
      .client()
      .setACL('/', [acl('root', Perms.ALL), acl('ops', Perms.ALL - Perms.DELETE)]);
    const run = (name: string, authorization: string) =>
      server.get(`/commands/${name}`, { headers: { authorization } });
    const headers = [
      'Basic cm9vdDpwdw==',
      'digest',
      'x509',
      'digest root:no',
      'digest ops:pw',
      'ip',
    ];
    const refusals = await Promise.all(headers.map((header) => run('snapshot', header)));
    expect(refusals.map(({ status }) => status)).toEqual([401, 401, 401, 403, 403, 403]);

    const response = await run('snapshot', 'digest root:pw');
    expect(response.headers.get('last_zxid')).toBe('0x2');
    const file = readFileSync(join(server.dataDir, 'version-2/snapshot.2'));
    expect(Buffer.from(await response.arrayBuffer())).toEqual(file);
    expect((await run('snapshot', 'digest root:pw')).status).toBe(429);
    expect((await run('restore', 'digest root:pw')).status).toBe(503);
  });

  test('sends a snapshot only to a caller with a required scheme', async () => {
    const { get } = await start('enforce.auth.enabled=true', 'enforce.auth.schemes=digest');
    const run = (authorization: string) => get('/commands/snap', { headers: { authorization } });
    expect((await run('ip')).status).toBe(401);
    expect((await run('digest root:pw')).status).toBe(200);
  });

  test('sends no snapshot if the command is disabled', async () => {
    const { get } = await start('admin.snapshot.enabled=false');
    expect((await get('/commands/snap', { headers: { authorization: 'ip' } })).status).toBe(503);
  });
});

describe('a bad HTTP request affects nobody else', () => {
  test.for([
    [`GET /commands/${'a'.repeat(9000)} HTTP/1.1\r\nHost: a\r\n\r\n`, 431],
    ['ruok\r\n\r\n', 400],
    ['POST /commands/restore HTTP/1.1\r\nHost: a\r\nContent-Length: 9000000000\r\n\r\n', 401],
  ] as const)('case %# gets an error and is closed', async ([request, status]) => {
    const { port, get } = await start();
    expect(await exchange(port, request)).toContain(`HTTP/1.1 ${status}`);
    expect((await get('/commands/ruok')).status).toBe(200);
  });

  test('a pipeline of requests gets one answer', async () => {
    const { port } = await start();
    const answers = await exchange(
      port,
      'GET /commands/mntr HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(50),
    );
    expect(answers.match(/HTTP\/1.1 200/g)).toHaveLength(1);
  });

  test('a request that never ends is closed after admin.idleTimeout', async () => {
    const { port } = await start('admin.idleTimeout=50');
    expect(await exchange(port, 'GET /commands/ruok HTTP/1.1\r\n')).not.toContain('200');
  });

  test('idle connections do not interrupt a download', async () => {
    let finish = (): void => {};
    const listener = await listenHttp(
      { host: HOST, port: 0, idleTimeoutMs: 60_000 },
      null,
      (_, response) => {
        response.write('first ');
        finish = () => void response.end('last');
      },
      expect.unreachable,
    );
    onTestFinished(() => listener.close());
    const download = (await fetch(`http://${listener.address}`)).text().catch(String);
    const port = Number(listener.address.split(':')[1]);
    const idle = Array.from({ length: MAX_CONNECTION_COUNT }, () => exchange(port, 'GET'));
    await Promise.race([download, ...idle]);
    finish();
    expect(await download).toBe('first last');
  });

  test('stalled connections make room for a probe', async () => {
    const { port, get } = await start();
    const oldest = connect(port, HOST).resume();
    const closed = once(oldest, 'close');
    await once(oldest, 'connect');
    for (let i = 0; i < MAX_CONNECTION_COUNT; i++) void exchange(port, 'GET');
    await closed;
    expect((await get('/commands/ruok')).status).toBe(200);
  });
});

describe('HTTPS', () => {
  const ca = issue('ca', { isCa: true });
  const stores = () =>
    storeLines('ssl.quorum', issue('zk', { issuer: ca, hosts: [HOST] }), ca.cert);

  function getSecurely(port: number, path: string, own?: Identity): Promise<string> {
    const options = { host: HOST, port, path, ca: ca.cert, key: own?.key, cert: own?.cert };
    return new Promise((resolve, reject) => {
      httpsRequest({ ...options, headers: { authorization: 'x509' } }, (response) =>
        resolve(text(response)),
      )
        .on('error', reject)
        .end();
    });
  }

  test('admin.portUnification serves both HTTP and HTTPS', async () => {
    const { port, get, warnings } = await start('admin.portUnification=true', ...stores());
    expect(await getSecurely(port, '/commands/ruok')).toContain('"error" : null');
    expect((await get('/commands/ruok')).status).toBe(200);
    expect(warnings).toEqual([]);
  });

  test('admin.forceHttps with needClientAuth admits only trusted certificates', async () => {
    const lines = ['admin.forceHttps=true', 'admin.needClientAuth=true', ...stores()];
    const { port, get, warnings } = await start(...lines);
    await expect(get('/commands/ruok')).rejects.toThrow('fetch failed');
    await expect(getSecurely(port, '/commands/ruok')).rejects.toThrow(Error);
    await expect(getSecurely(port, '/commands/ruok', issue('other'))).rejects.toThrow(Error);
    const trusted = issue('ops', { issuer: ca });
    const answer = await getSecurely(port, '/commands/snapshot?streaming=false', trusted);
    expect(answer).toContain('"error" : null');
    expect(warnings).toEqual([expect.stringContaining('it sent plaintext to a TLS port')]);
  });
});

test('the Prometheus endpoint serves the text format, and can filter by name', async () => {
  const { metricsUrl, client } = await start();
  await client().create('/a', '');
  const response = await fetch(`${metricsUrl}/metrics`);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  const all = await response.text();
  expect(all).toContain('updatelatency_count 2.0\n');
  expect(all).toMatch(/^process_resident_memory_bytes [1-9]/m);
  expect(await (await fetch(`${metricsUrl}/metrics?name[]=znode_count`)).text()).toBe(
    '# HELP znode_count znode_count\n# TYPE znode_count gauge\nznode_count 6.0\n',
  );
  expect((await fetch(metricsUrl)).status).toBe(404);
});
