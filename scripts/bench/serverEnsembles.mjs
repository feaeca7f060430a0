/** Runs Tabkeeper and Apache ZooKeeper servers as local processes and reads their resource use. Linux only. */
import { spawn } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const HOST = '127.0.0.1';
const SIDS = [1, 2, 3];
const TIMEOUT_MS = 30_000;
const POLL_MS = 1;
/** While starting, Apache's server can accept a connection and never answer or close it. */
const ANSWER_MS = 1_000;
/** The unit of CPU time in `/proc` (`getconf CLK_TCK`). */
const CPU_TICK_MS = 10;
/** A server's `secureClientPort` is this far above its plain client port. */
const SECURE_PORT_OFFSET = 5;

/** Sends a four-letter word. Resolves to an empty string on an error or a timeout. */
function ask({ host, port }, word) {
  return new Promise((answer) => {
    let text = '';
    const socket = connect({ host, port }, () => socket.write(word));
    socket.setTimeout(ANSWER_MS, () => socket.destroy());
    socket.on('data', (bytes) => (text += bytes));
    socket.on('error', () => undefined);
    socket.on('close', () => answer(text));
  });
}

/** `leader`, `follower` or `standalone`, or null if the server is not serving. */
async function modeOf(address) {
  return /^Mode: (.*)$/m.exec(await ask(address, 'srvr'))?.[1] ?? null;
}

async function until(condition, what) {
  const endMs = performance.now() + TIMEOUT_MS;
  while (!(await condition())) {
    if (performance.now() > endMs)
      throw new Error(`timed out after ${TIMEOUT_MS} ms waiting until ${what}`);
    await sleep(POLL_MS);
  }
}

/** A null `sid` configures a standalone server. `settings` are extra lines. */
function zooCfg(folder, basePort, sid, settings) {
  const common = [
    'tickTime=2000',
    `dataDir=${join(folder, 'data')}`,
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    ...settings,
  ];
  const alone = [`clientPort=${basePort}`, `clientPortAddress=${HOST}`];
  const members = SIDS.map((each) => {
    const [client, quorum, election] = [0, 100, 200].map((range) => basePort + range + each);
    return `server.${each}=${HOST}:${quorum}:${election};${HOST}:${client}`;
  });
  const rest = sid === null ? alone : ['initLimit=10', 'syncLimit=5', ...members];
  return `${[...common, ...rest].join('\n')}\n`;
}

/** Killed when the benchmark exits. */
const running = new Set();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class ServerProcess {
  address;
  #command;
  #folder;
  #child = null;
  #ended = Promise.resolve();

  /** `kind` is from `parseKinds`. `flags` are for its runtime. */
  constructor(kind, folder, basePort, sid, flags, settings = []) {
    this.#folder = folder;
    this.address = { host: HOST, port: basePort + (sid ?? 0) };
    mkdirSync(join(folder, 'data'), { recursive: true });
    const config = join(folder, 'zoo.cfg');
    writeFileSync(config, zooCfg(folder, basePort, sid, settings));
    if (sid !== null) writeFileSync(join(folder, 'data', 'myid'), `${sid}\n`);
    this.#command = { folder, words: [...kind.command(folder, flags), config] };
  }

  start() {
    const { folder, words } = this.#command;
    const log = openSync(join(folder, 'out.log'), 'a');
    const [program, ...args] = words;
    const child = spawn(program, args, { cwd: folder, stdio: ['ignore', log, log] });
    closeSync(log);
    this.#child = child;
    running.add(child);
    child.once('exit', () => running.delete(child));
    this.#ended = new Promise((resolve) => child.once('exit', resolve));
  }

  signal(name) {
    this.#child?.kill(name);
  }

  async stop(signal = 'SIGTERM') {
    this.signal(signal);
    await this.#ended;
  }

  mode() {
    return modeOf(this.address);
  }

  /** The `mntr` values by name, or none if the server does not answer. `settings` must allow `mntr`. */
  async monitor() {
    const lines = (await ask(this.address, 'mntr')).split('\n');
    return new Map(lines.map((line) => line.split('\t')));
  }

  async serving() {
    await until(async () => (await this.mode()) !== null, `port ${this.address.port} serves`);
  }

  /** The current size of each snapshot file, by name. */
  snapshots() {
    const data = join(this.#folder, 'data', 'version-2');
    const names = readdirSync(data).filter((name) => /^snapshot\.[0-9a-f]+$/.test(name));
    return new Map(names.map((name) => [name, statSync(join(data, name)).size]));
  }

  get pid() {
    return this.#child.pid;
  }

  /** User and system time so far. */
  get cpuMs() {
    const [user, system] = this.#proc('stat').split(') ')[1].split(' ').slice(11, 13);
    return (Number(user) + Number(system)) * CPU_TICK_MS;
  }

  get residentMb() {
    return Number(/^VmRSS:\s+(\d+)/m.exec(this.#proc('status'))[1]) / 1024;
  }

  #proc(file) {
    return readFileSync(`/proc/${this.pid}/${file}`, 'utf8');
  }
}

export class Ensemble {
  kind;
  servers;
  /** Where clients connect. */
  addresses;

  /** `flags` are for `node` or `java`. `tls` is from `createTls`; four-letter words still use the plain ports. */
  constructor(kind, folder, basePort, flags, tls) {
    const securePort = (sid) => basePort + sid + SECURE_PORT_OFFSET;
    const settings = (sid) =>
      tls === undefined
        ? []
        : [
            ...tls.settings,
            `secureClientPort=${securePort(sid)}`,
            `secureClientPortAddress=${HOST}`,
          ];
    this.kind = kind;
    this.servers = SIDS.map(
      (sid) =>
        new ServerProcess(kind, join(folder, `server.${sid}`), basePort, sid, flags, settings(sid)),
    );
    this.addresses =
      tls === undefined
        ? this.servers.map((server) => server.address)
        : SIDS.map((sid) => ({ host: HOST, port: securePort(sid), tls: tls.client }));
  }

  async start() {
    for (const server of this.servers) server.start();
    await Promise.all(this.servers.map((server) => server.serving()));
  }

  async stop(signal) {
    await Promise.all(this.servers.map((server) => server.stop(signal)));
  }

  async leader() {
    const modes = await Promise.all(this.servers.map((server) => server.mode()));
    return this.servers[modes.indexOf('leader')];
  }
}
