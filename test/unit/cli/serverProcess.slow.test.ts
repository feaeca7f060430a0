/** `tabkeeper server` and the room server in processes of their own, built from the current sources. */

import { type ChildProcess, spawn } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import { nodeClock, nodeRandom } from '../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../src/platform/node/tcpNetwork.ts';
import { until } from '../../interop/frame/until.ts';
import { type PortBlock, reservePorts } from '../../interop/frame/ports.ts';
import { configPath } from './configPath.ts';
import { type FailureId, FAILURES } from '../../../src/extras/diagnose/failures.ts';
import { DirectoryLocks } from '../../../src/platform/node/directoryLock.ts';

const TIMEOUT_MS = 120_000;
const HOST = '127.0.0.1';
const WRITE_COUNT = 200;

let folder: string;
let program: string;
let block: PortBlock;
const children: ChildProcess[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-server-'));
  block = await reservePorts();
  // The packages that the build leaves out are found here.
  program = mkdtempSync(join('node_modules', '.server-'));
  await build({
    configFile: 'scripts/config/vite.node.config.ts',
    logLevel: 'error',
    build: { outDir: program },
  });
}, TIMEOUT_MS);

afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await block.release();
  rmSync(program, { recursive: true, force: true });
  rmSync(folder, { recursive: true, force: true });
});

const port = (index: number): number => block.ports[index] ?? 0;

interface Run {
  readonly child: ChildProcess;
  log(): string;
  /** Its exit code, when it has ended. */
  readonly ended: Promise<number | null>;
}

/** Each run gets a folder of its own unless it is given one. `DIR` in a line stands for it. */
function run(
  lines: readonly string[],
  environment = {},
  own = mkdtempSync(join(folder, 'run-')),
): Run {
  const config = join(own, 'zoo.cfg');
  writeFileSync(config, lines.map((line) => line.replace('DIR', configPath(own))).join('\n'));
  const child = spawn(process.execPath, [join(program, 'tabkeeper.js'), 'server', config], {
    env: { ...process.env, ...environment },
  });
  children.push(child);
  let text = '';
  child.stdout.on('data', (chunk) => (text += String(chunk)));
  child.stderr.on('data', (chunk) => (text += String(chunk)));
  const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
  return { child, log: () => text, ended };
}

function seat(myid: string | null): string {
  const own = mkdtempSync(join(folder, 'run-'));
  if (myid !== null) writeFileSync(join(own, 'myid'), myid);
  return own;
}

const alone = (clientPort: number): string[] => ['dataDir=DIR', `clientPort=${clientPort}`];
const LIMITS = ['tickTime=500', 'initLimit=10', 'syncLimit=5'];
const members = (electionPort = port(5), clientPort = port(6)): string[] => [
  `server.1=${HOST}:${port(4)}:${electionPort}:participant;${HOST}:${clientPort}`,
  `server.2=${HOST}:${port(7)}:${port(8)}:participant;${HOST}:${port(9)}`,
  `server.3=${HOST}:${port(10)}:${port(11)}:participant;${HOST}:${port(12)}`,
];

function ask(
  clientPort: number,
  word: string,
  host = HOST,
  then: 'go on' | 'and nothing more' = 'go on',
): Promise<string | null> {
  return new Promise((resolve) => {
    const allowHalfOpen = then === 'and nothing more';
    const socket = connect({ host, port: clientPort, allowHalfOpen });
    let answer = '';
    socket.on('connect', () => {
      if (allowHalfOpen) socket.end(word);
      else socket.write(word);
    });
    socket.on('data', (chunk) => (answer += String(chunk)));
    socket.on('error', () => resolve(null));
    socket.on('end', () => resolve(answer));
  });
}

const serving = (clientPort: number, host = HOST): Promise<true> =>
  until('it serves', async () => ((await ask(clientPort, 'srvr', host)) ?? '').includes('Mode:'));

function listenOn(taken: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(taken, HOST, () => resolve(server));
  });
}

test('clientPort=0 listens on a free port, which the log and `conf` show', async () => {
  const server = run([...alone(0), `clientPortAddress=${HOST}`, '4lw.commands.whitelist=conf']);
  const chosen = Number(
    await until(
      'it names its port',
      () => /binding to port [\d.]+:(\d+)/.exec(server.log())?.[1] ?? null,
    ),
  );
  await serving(chosen);
  expect(await ask(chosen, 'conf')).toContain(`clientPort=${chosen}\n`);
});

const newClient = (clientPort: number, host = HOST): ZooKeeper =>
  new ZooKeeper(
    { clock: nodeClock, random: nodeRandom, network: new TcpNetwork() },
    { addresses: [`${host}:${clientPort}`], sessionTimeoutMs: 30_000 },
  );

test(
  'a server reports a wrong configuration in one line, and exits with ZooKeeper’s code for it',
  { timeout: TIMEOUT_MS },
  async () => {
    const cases: readonly (readonly [readonly string[], string | null, number, RegExp])[] = [
      [['clientPort=1'], null, 2, /dataDir is not set/],
      [['dataDir=DIR', 'tickTime=abc'], null, 2, /line 2: tickTime=abc: expected an integer/],
      [['dataDir=DIR', 'electionAlg=1'], null, 2, /only 3/],
      [['dataDir=DIR', ...LIMITS, ...members()], null, 2, /myid file is missing; .*run-.*\/myid/],
      [['dataDir=DIR', 'tickTime=2 # s'], null, 2, /comment must be on its own line/],
      [['dataDir=DIR', ...LIMITS, ...members()], 'one', 2, /myid contains "one"/],
      [['dataDir=DIR', ...LIMITS, ...members()], '9', 1, /no line server.9/],
      [['dataDir=DIR', ...LIMITS, ...members()], '300', 1, /no line server.300/],
      [['dataDir=DIR', ...members()], '1', 2, /initLimit is not set/],
      [['dataDir=DIR', ...LIMITS, 'dynamicConfigFile=none'], '1', 2, /there is no such file/],
      [['dataDir=DIR/zoo.cfg'], null, 3, /data directory .*zoo.cfg.* cannot be used/],
      [['dataDir=DIR', 'dataLogDir=DIR/zoo.cfg'], null, 3, /cannot be used/],
    ];
    await Promise.all(
      cases.map(async ([lines, myid, exitCode, message]) => {
        const { ended, log } = run(lines, {}, seat(myid));
        expect({ exitCode: await ended, lines, log: log() }).toMatchObject({ exitCode });
        const errors = log()
          .split('\n')
          .filter((line) => line.includes(' ERROR '));
        expect(errors).toEqual([expect.stringMatching(message)]);
      }),
    );
  },
);

test(
  'a missing configuration file counts as an invalid invocation',
  { timeout: TIMEOUT_MS },
  async () => {
    const child = spawn(process.execPath, [
      join(program, 'tabkeeper.js'),
      'server',
      join(folder, 'none.cfg'),
    ]);
    children.push(child);
    expect(await new Promise((resolve) => child.once('close', resolve))).toBe(2);
  },
);

test(
  'a server exits with 1 if its client port is in use and with 14 for its election port, and names the port',
  { timeout: TIMEOUT_MS },
  async () => {
    const taken = await Promise.all([listenOn(port(0)), listenOn(port(1))]);
    const client = run(alone(port(0)));
    const election = run(
      ['dataDir=DIR', ...LIMITS, 'electionPortBindRetry=1', ...members(port(1), port(2))],
      {},
      seat('1'),
    );
    expect(await client.ended, client.log()).toBe(1);
    expect(client.log()).toMatch(new RegExp(`ERROR .*clients cannot connect.*${port(0)}`));
    expect(await election.ended, election.log()).toBe(14);
    expect(election.log()).toMatch(new RegExp(`ERROR .*election port.*${port(1)}`));
    for (const server of taken) server.close();
  },
);

test(
  'SIGTERM stops a server cleanly with 0, SIGKILL loses no acknowledged write, and both find their data again',
  { timeout: TIMEOUT_MS },
  async () => {
    const own = seat(null);
    const lines = alone(port(3));
    for (const [round, signal] of (['SIGTERM', 'SIGKILL', 'SIGTERM'] as const).entries()) {
      const server = run(lines, {}, own);
      await serving(port(3));
      const client = newClient(port(3));
      await client.connected();
      for (let earlier = 0; earlier < round; earlier++) {
        expect((await client.getChildren(`/round${earlier}`)).children).toHaveLength(WRITE_COUNT);
      }
      await client.create(`/round${round}`);
      await Promise.all(
        Array.from({ length: WRITE_COUNT }, (_, i) => client.create(`/round${round}/${i}`, 'x')),
      );
      server.child.kill(signal);
      expect(await server.ended).toBe(signal === 'SIGTERM' ? 0 : null);
      if (signal === 'SIGTERM') expect(server.log()).toMatch(/Stopped on request/);
      void client.close();
    }
  },
);

test(
  'a server started a second time by mistake, even at another port, ends and changes nothing in the data directory',
  { timeout: TIMEOUT_MS },
  async () => {
    const own = seat(null);
    const first = run([...alone(port(3)), 'dataLogDir=DIR/'], {}, own);
    await serving(port(3));
    const data = join(own, 'version-2');
    // As if the first server were writing them at the moment.
    writeFileSync(join(data, 'snapshot.ff.tmp'), 'ZKSN');
    writeFileSync(join(data, 'log.ff'), 'ZKLG');
    const before = contentsOf(data);
    const again = run(alone(port(3)), {}, own);
    expect(await again.ended, again.log()).toBe(1);
    expect(again.log()).toMatch(new RegExp(`ERROR .*clients cannot connect.*${port(3)}`));
    const elsewhere = run([...alone(port(2)), 'dataLogDir=DIR/logs'], {}, own);
    expect(await elsewhere.ended, elsewhere.log()).toBe(3);
    expect(elsewhere.log()).toMatch(/ERROR .*another server uses .*; stop that one, or give each/);
    expect(contentsOf(data)).toEqual(before);
    first.child.kill('SIGTERM');
    expect(await first.ended).toBe(0);
  },
);

const contentsOf = (data: string): readonly (readonly [string, Buffer])[] =>
  readdirSync(data).map((name) => [name, readFileSync(join(data, name))]);

test(
  'a server reads properties from the environment, prefers zoo.cfg, and warns of settings without effect',
  { timeout: TIMEOUT_MS },
  async () => {
    const server = run(
      [...alone(port(13)), 'snapCount=500', 'mystery=7', 'dataDir=DIR', 'flushDelay=1'],
      {
        zookeeper_4lw_commands_whitelist: 'ruok,conf,srvr',
        zookeeper_snapCount: 'not read, as the file says better',
        zookeeper_tickTime: '1',
        zookeeper_admin_enableServer: 'false',
      },
    );
    await serving(port(13));
    expect(await ask(port(13), 'ruok')).toBe('imok');
    expect(await ask(port(13), 'conf')).toMatch(/tickTime=3000/);
    // A client that closes its sending side after the word, as `nc -N` does, still gets the answer.
    expect(await ask(port(13), 'conf', HOST, 'and nothing more')).toMatch(/tickTime=3000/);
    const warnings = server
      .log()
      .split('\n')
      .filter((line) => line.includes(' WARN '));
    for (const said of [
      /line 4: mystery is not a known key/,
      /line 1: dataDir is set again on line 5/,
      /line 6: flushDelay has no effect/,
      /tickTime in the environment has no effect/,
    ]) {
      expect(warnings).toEqual(expect.arrayContaining([expect.stringMatching(said)]));
    }
    server.child.kill('SIGTERM');
    expect(await server.ended).toBe(0);
  },
);

test(
  'the log names the clients that a server turns away, and the server survives the end of its log’s reader',
  { timeout: TIMEOUT_MS },
  async () => {
    const server = run([...alone(port(13)), 'maxClientCnxns=1']);
    const says = (text: RegExp): Promise<boolean> =>
      until(String(text), () => Promise.resolve(text.test(server.log())));
    await serving(port(13));
    const send = (bytes: Uint8Array): Promise<void> =>
      new Promise((resolve) => {
        const socket = connect({ host: HOST, port: port(13) }, () => socket.write(bytes));
        socket.on('error', () => undefined);
        socket.on('close', () => resolve());
      });
    await send(Buffer.of(0x7f, 0, 0, 0));
    await says(/WARN .*Refused a client at 127\.0\.0\.1: it sent a frame of 2130706432 bytes/);
    const client = newClient(port(13));
    await client.connected();
    await send(Buffer.alloc(1));
    await says(/WARN .*127\.0\.0\.1: it has 1 connections, and maxClientCnxns allows no more/);
    const log = { path: 'server.log', content: new Blob([server.log()]) };
    const { finding } = await new IncidentHost().read([log], () => {});
    expect(finding.causes.map(({ kind }) => kind)).toContain('tooManyConnections');
    server.child.stdout?.destroy();
    void client.close();
    await serving(port(13));
    await send(Buffer.of(0x7e, 0, 0, 0));
    await serving(port(13));
    server.child.kill('SIGTERM');
    expect(await server.ended).toBe(0);
  },
);

test(
  'a server reads its members from a dynamic configuration file beside zoo.cfg, and writes logs to dataLogDir',
  { timeout: TIMEOUT_MS },
  async () => {
    const own = seat('1');
    mkdirSync(join(own, 'logs'));
    writeFileSync(join(own, 'zoo.cfg.dynamic'), members(port(14), port(15))[0] ?? '');
    const server = run(
      [
        'dataDir=DIR',
        'dataLogDir=DIR/logs',
        ...LIMITS,
        'standaloneEnabled=false',
        'dynamicConfigFile=zoo.cfg.dynamic',
      ],
      {},
      own,
    );
    await serving(port(15));
    expect(await ask(port(15), 'srvr')).toMatch(/Mode: leader/);
    server.child.kill('SIGTERM');
    expect(await server.ended).toBe(0);
  },
);

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((one) => one?.address === '::1');

test.runIf(hasIpv6)(
  'two servers at IPv6 addresses form a quorum, and one reads what the other wrote',
  { timeout: TIMEOUT_MS },
  async () => {
    const lines = [4, 7].map((first, index) => {
      const [quorum, election, client] = [first, first + 1, first + 2].map(port);
      return `server.${index + 1}=[::1]:${quorum}:${election};[::1]:${client}`;
    });
    const clientPorts = [port(6), port(9)];
    const config = ['dataDir=DIR', ...LIMITS, ...lines];
    const servers = ['1', '2'].map((myid) => run(config, {}, seat(myid)));
    for (const clientPort of clientPorts) await serving(clientPort, '::1');
    const [first, second] = clientPorts.map((clientPort) => newClient(clientPort, '[::1]'));
    await first?.create('/six', 'hello');
    await second?.sync('/six');
    expect((await second?.getData('/six'))?.data).toEqual(new TextEncoder().encode('hello'));
    for (const client of [first, second]) void client?.close();
    for (const server of servers) server.child.kill('SIGTERM');
    for (const server of servers) expect(await server.ended, server.log()).toBe(0);
  },
);

test.runIf(hasIpv6)(
  'an IPv4 and an IPv6 server form a quorum with quorumListenOnAllIPs',
  { timeout: TIMEOUT_MS },
  async () => {
    const line = (sid: number, host: string, first: number): string =>
      `server.${sid}=${host}:${port(first)}:${port(first + 1)};${HOST}:${port(first + 2)}`;
    const config = ['dataDir=DIR', ...LIMITS, 'quorumListenOnAllIPs=true'];
    // Each server has an IPv4 address for itself and an IPv6 one for the other, so both families must reach every port.
    const servers = [
      run([...config, line(1, HOST, 4), line(2, '[::1]', 7)], {}, seat('1')),
      run([...config, line(1, '[::1]', 4), line(2, HOST, 7)], {}, seat('2')),
    ];
    for (const clientPort of [port(6), port(9)]) await serving(clientPort);
    expect(await ask(port(9), 'srvr')).toMatch(/Mode: leader/);
    expect(await ask(port(6), 'srvr')).toMatch(/Mode: follower/);
    for (const server of servers) server.child.kill('SIGTERM');
    for (const server of servers) expect(await server.ended, server.log()).toBe(0);
  },
);

test(
  'a server that cannot resolve the name of its only peer serves no clients, and names that peer',
  { timeout: TIMEOUT_MS },
  async () => {
    const lost = 'server.2=fee.fii.foo.invalid:2888:3888;2181';
    const own = `server.3=${HOST}:${port(4)}:${port(5)};${HOST}:${port(6)}`;
    const server = run(['dataDir=DIR', ...LIMITS, own, lost], {}, seat('3'));
    await until('it says so', () => Promise.resolve(/fee\.fii\.foo\.invalid/.test(server.log())));
    expect((await ask(port(6), 'srvr')) ?? '').not.toContain('Mode:');
    server.child.kill('SIGTERM');
    expect(await server.ended, server.log()).toBe(0);
    expect(server.log()).toMatch(/WARN .*Cannot reach server 2 at fee\.fii\.foo\.invalid/);
  },
);

// Windows has no such signal, and Node can send none there.
test.skipIf(process.platform === 'win32')(
  'SIGUSR2 sends the tabs of a room server away to connect again, and the server goes on',
  { timeout: TIMEOUT_MS },
  async () => {
    const server = spawn(process.execPath, [join(program, 'tabkeeper.js'), '--port', '0']);
    children.push(server);
    let text = '';
    server.stdout.on('data', (chunk) => (text += String(chunk)));
    await until('it is ready', () => Promise.resolve(/http:\S+/.test(text)));
    const [address = ''] = /(?<=http:)\S+/.exec(text) ?? [];
    const tabs = ['1', '2'].map((room) => new RoomTab(`ws:${address}signal/${room.repeat(32)}`));
    for (const tab of tabs) expect(await tab.welcome).toBe('welcome 0');

    server.kill('SIGUSR2');
    for (const tab of tabs) expect(await tab.closeCode).toBe(SERVICE_RESTART);
    const again = new RoomTab(`ws:${address}signal/${'1'.repeat(32)}`);
    expect(await again.welcome).toBe('welcome 0');

    server.kill('SIGTERM');
    expect(await again.closeCode).toBe(SERVICE_RESTART);
    expect(await new Promise((resolve) => server.once('close', resolve))).toBe(0);
  },
);

/** The WebSocket close code for "connect again", from the registry of RFC 6455. */
const SERVICE_RESTART = 1012;

class RoomTab {
  readonly welcome: Promise<string>;
  readonly closeCode: Promise<number>;

  constructor(url: string) {
    const socket = new WebSocket(url);
    this.welcome = new Promise((resolve) =>
      socket.once('message', (data: Buffer) => resolve(data.toString())),
    );
    this.closeCode = new Promise((resolve) => socket.once('close', resolve));
  }
}

test('a Prometheus port that is in use stops the server with exit code 1', async () => {
  const taken = await listenOn(port(20));
  onTestFinished(() => void taken.close());
  const server = run([
    ...alone(0),
    `clientPortAddress=${HOST}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpHost=${HOST}`,
    `metricsProvider.httpPort=${port(20)}`,
  ]);
  expect(await server.ended).toBe(1);
  expect(server.log()).toMatch(/ERROR.*EADDRINUSE.*metricsProvider\.httpPort/);
});

test('a member whose AdminServer port is in use warns and keeps running', async () => {
  const taken = await listenOn(port(21));
  onTestFinished(() => void taken.close());
  const admin = [
    'admin.enableServer=true',
    `admin.serverAddress=${HOST}`,
    `admin.serverPort=${port(21)}`,
  ];
  const server = run(['dataDir=DIR', ...LIMITS, ...members(), ...admin], {}, seat('1'));
  await until('it warns', () => /WARN.*AdminServer cannot listen/.test(server.log()));
  await until(
    'it answers',
    async () => (await ask(port(6), 'srvr'))?.includes('not currently') === true,
  );
  server.child.kill('SIGTERM');
  expect(await server.ended).toBe(0);
});

test(
  'a downloaded snapshot restores the tree under its own name, and is reported under another',
  { timeout: TIMEOUT_MS },
  async () => {
    const lines = [
      ...alone(0),
      `clientPortAddress=${HOST}`,
      'admin.enableServer=true',
      'admin.serverPort=0',
      `admin.serverAddress=${HOST}`,
    ];
    const start = async (own: string) => {
      const server = run(lines, {}, own);
      const admin = await until(
        'the AdminServer listens',
        () => /AdminServer listens on \S*:(\d+)/.exec(server.log())?.[1] ?? null,
      );
      const clientPort = Number(/binding to port [\d.]+:(\d+)/.exec(server.log())?.[1]);
      await serving(clientPort);
      const zk = newClient(clientPort);
      onTestFinished(() => zk.close());
      return { ...server, admin, zk };
    };
    const original = await start(seat(null));
    await original.zk.create('/kept');
    const response = await fetch(`http://${HOST}:${original.admin}/commands/snapshot`, {
      headers: { Authorization: 'ip' },
    });
    const [, name = ''] =
      /filename="(.+)"/.exec(response.headers.get('Content-Disposition') ?? '') ?? [];
    const backup = Buffer.from(await response.arrayBuffer());
    const restoreAs = (file: string) => {
      const own = seat(null);
      mkdirSync(join(own, 'version-2'));
      writeFileSync(join(own, file), backup);
      return start(own);
    };
    const restored = await restoreAs(join('version-2', name));
    expect(await restored.zk.exists('/kept')).toEqual(await original.zk.exists('/kept'));
    expect(await restored.zk.create('/kept/new')).toBe('/kept/new');
    expect(original.log() + restored.log()).not.toContain('WARN');
    const misnamed = join('version-2', 'backup.bin');
    expect((await restoreAs(misnamed)).log()).toContain(`${misnamed} looks like a snapshot`);
  },
);

const LOCAL = [...alone(0), `clientPortAddress=${HOST}`, 'preAllocSize=1'];

/** Runs a standalone server until `work` is done. Returns its log. */
async function runWhile(
  own: string,
  lines: readonly string[],
  work: (zk: ZooKeeper) => Promise<unknown>,
): Promise<string> {
  const server = run([...LOCAL, ...lines], {}, own);
  await until('it serves', () => server.log().includes('Serving clients'));
  const zk = newClient(Number(/binding to port [\d.]+:(\d+)/.exec(server.log())?.[1]));
  await work(zk);
  await zk.close();
  server.child.kill('SIGKILL');
  await server.ended;
  return server.log();
}

const findingOf = async (log: string) =>
  (await new IncidentHost().read([{ path: 'zk.log', content: new Blob([log]) }], () => {})).finding;

test('a lost log volume loses only the writes since the last start, and is diagnosed', async () => {
  const [own, lines] = [seat(null), ['dataLogDir=DIR/logs']];
  let log = await runWhile(own, lines, (zk) => zk.create('/early'));
  log += await runWhile(own, lines, (zk) => zk.create('/late'));
  const findKinds = async () => new Set((await findingOf(log)).causes.map(({ kind }) => kind));
  // Each run ends with SIGKILL.
  expect(await findKinds()).toEqual(new Set(['crashedServer']));
  rmSync(join(own, 'logs'), { recursive: true });
  log += await runWhile(own, lines, async (zk) => {
    expect((await zk.getChildren('/')).children.toSorted()).toEqual(['early', 'zookeeper']);
  });
  expect(log.match(/Snapshot taken .* snapshot\.3/g)).toHaveLength(1);
  expect(await findKinds()).toEqual(new Set(['crashedServer', 'lostData']));
});

test(
  'a server refuses data with a TTL znode until extendedTypesEnabled is set',
  { timeout: 30_000 },
  async () => {
    const [own, enabled] = [seat(null), ['extendedTypesEnabled=true']];
    await runWhile(own, enabled, (zk) =>
      zk.create('/lease', '', { mode: CreateMode.PERSISTENT_WITH_TTL, ttlMs: 86_400_000 }),
    );
    const { ended, log } = run(LOCAL, {}, own);
    expect(await ended, log()).toBe(1);
    expect((await findingOf(log())).causes).toMatchObject([
      { remedy: FAILURES.disabledTTLs.remedy },
    ]);
    await runWhile(own, enabled, (zk) => zk.getData('/lease'));
  },
);

describe('a used data directory', () => {
  let used: string;
  beforeAll(async () => {
    used = seat('1');
    await runWhile(used, [], (zk) => zk.create('/a'));
    const taken = await listenOn(port(22));
    return () => void taken.close();
  });

  /** Null deletes a file. */
  type Changes = Readonly<Record<string, string | null>>;

  function copyWith(changes: Changes): string {
    const own = seat(null);
    cpSync(used, own, { recursive: true });
    for (const [name, text] of Object.entries(changes)) {
      const file = join(own, 'version-2', name);
      if (text === null) rmSync(file);
      else writeFileSync(file, text);
    }
    return own;
  }

  test.for([{ 'snapshot.3': 'damaged' }, { 'log.4': '' }] as Changes[])(
    'gets no snapshot at a start with %j',
    async (changes) => {
      expect(await runWhile(copyWith(changes), [], (zk) => zk.getData('/a'))).not.toContain(
        'Snapshot taken',
      );
    },
  );

  const member = (electionPort?: number): string[] => [
    'dataDir=DIR',
    ...LIMITS,
    ...members(electionPort),
  ];
  const local = (...lines: string[]): string[] => [...LOCAL, ...lines];
  const PROMETHEUS =
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';

  test.for<[FailureId, exitCode: number, () => string[], Changes?]>([
    ['invalidConfig', 2, () => local('tickTime=abc')],
    [
      'invalidConfig',
      2,
      () => local(`secureClientPort=${port(21)}`, 'ssl.keyStore.location=DIR/none.pem'),
    ],
    ['invalidConfig', 2, local, { '../java.env': 'eval x' }],
    ['badMyid', 2, member, { '../myid': null }],
    ['badMyid', 2, member, { '../myid': 'one' }],
    ['notMember', 1, member, { '../myid': '9' }],
    ['clientPortInUse', 1, () => local(`clientPort=${port(22)}`)],
    ['quorumPortInUse', 14, () => [...member(port(22)), 'electionPortBindRetry=1']],
    [
      'adminServer',
      4,
      () =>
        local(
          'admin.enableServer=true',
          `admin.serverAddress=${HOST}`,
          `admin.serverPort=${port(22)}`,
        ),
    ],
    [
      'metricsPort',
      1,
      () =>
        local(
          PROMETHEUS,
          `metricsProvider.httpHost=${HOST}`,
          `metricsProvider.httpPort=${port(22)}`,
        ),
    ],
    ['dataDirNotWritable', 3, () => local('dataDir=DIR/zoo.cfg')],
    ['directoryInUse', 3, local],
    ['swappedDirectories', 3, () => local('dataLogDir=DIR/logs')],
    ['swappedDirectories', 3, () => local('dataDir=DIR/new', 'dataLogDir=DIR')],
    ['snapshotBeside', 3, local, { 'log.1': null, '../snapshot.3': 'ZKSN' }],
    ['missingSnapshot', 1, local, { 'snapshot.0': null }],
    ['damagedData', 1, local, { 'snapshot.0': 'damaged' }],
    ['damagedData', 1, local, { 'snapshot.9': 'damaged' }],
    ['damagedData', 1, local, { 'log.1': 'this is not a transaction log' }],
    ['snappySnapshot', 1, local, { 'snapshot.9.snappy': 'compressed' }],
    ['epochFiles', 1, member, { currentEpoch: 'x' }],
    ['epochFiles', 1, member, { currentEpoch: '5', acceptedEpoch: '4' }],
  ])(
    'refusal %# to start is diagnosed as %s, and exits with %i',
    { timeout: 30_000 },
    async ([id, exitCode, lines, changes = {}]) => {
      const own = copyWith(changes);
      const locks = new DirectoryLocks(() => {});
      onTestFinished(() => locks.releaseAll());
      if (id === 'directoryInUse') locks.acquire(own);
      const { ended, log } = run(lines(), {}, own);
      expect(await ended, log()).toBe(exitCode);
      expect(await findingOf(log()), log()).toMatchObject({
        outcome: 'found',
        causes: [{ remedy: FAILURES[id].remedy }],
      });
    },
  );
});

test.for<[FailureId, string]>([
  ['addressNotLocal', 'listen EADDRNOTAVAIL: address not available'],
  ['ownNameUnresolved', 'getaddrinfo ENOTFOUND zk1'],
  ['portForbidden', 'listen EACCES: permission denied'],
])('a client port that the system refuses is diagnosed as %s', async ([id, message]) => {
  const refuse = `import { Server } from 'node:net';
    Server.prototype.listen = function () { process.nextTick(() => this.emit('error', new Error('${message}'))); return this; };`;
  const { ended, log } = run(LOCAL, {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(refuse)}`,
  });
  await ended;
  expect((await findingOf(log())).causes, log()).toMatchObject([{ remedy: FAILURES[id].remedy }]);
});
