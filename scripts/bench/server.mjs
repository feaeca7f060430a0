/**
 * `npm run bench -- server`: puts the same load on three Tabkeeper servers and three Apache ZooKeeper servers in
 * turn, and prints the ratios. They are unreliable at a high load average.
 *
 *   npm run bench -- server --only set100,get100,failOver --seconds 2 --rounds 3 --profile <folder>
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { failOver } from './failOver.mjs';
import { load } from './load.mjs';
import { Ensemble, ServerProcess } from './serverEnsembles.mjs';
import { parseKinds } from './serverKinds.mjs';
import { createTls } from './serverTls.mjs';
import { printTable, quantile, spread } from './table.mjs';

const LOADS = {
  set100: { op: 'set', size: 100, title: 'setData 100 B' },
  set1k: { op: 'set', size: 1024, title: 'setData 1 KB' },
  get100: { op: 'get', size: 100, title: 'getData 100 B' },
  createDelete: { op: 'createDelete', size: 100, title: 'create, delete' },
  mixed: { op: 'mixed', size: 100, title: '70 % getData, 30 % setData' },
};
const TLS_LOADS = {
  tlsSet100: { ...LOADS.set100, title: 'TLS, setData 100 B' },
  tlsSet1k: { ...LOADS.set1k, title: 'TLS, setData 1 KB' },
  tlsGet100: { ...LOADS.get100, title: 'TLS, getData 100 B' },
};
const PARTS = [
  ...Object.keys({ ...LOADS, ...TLS_LOADS }),
  'restart',
  'failOver',
  'standalone',
  'snapshot',
];
const OUTSTANDING = [1, 100, 1000];
const WARM_UP_MS = 300;
/** Gives the JIT compilers time before the first measurement. Three JVMs on two cores need much longer. */
const FIRST_WARM_UP_MS = { node: 4000, java: 25_000 };
const ZNODES = 100_000;
/** Lets the ensemble settle before its leader is killed, as it would have in production. */
const SETTLE_MS = 2000;
/** The number of 500 KB znodes in the `snapshot` part. */
const SNAPSHOT_NODES = 800;
/** Its snapCount. Sequential writes take a few seconds to reach this. */
const SNAPSHOT_WRITES = 1000;
/** Starts the JVM with a small heap when memory is measured. */
const GROWING_HEAP = { java: ['-Xms16m', '-Xmx1g'], node: [] };

const options = readOptions();
const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
const { kinds } = options;
let portsUsed = 0;

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: 'string', default: PARTS.join(',') },
        outstanding: { type: 'string', default: OUTSTANDING.join(',') },
        kinds: { type: 'string', default: 'tabkeeper,apache' },
        seconds: { type: 'string', default: '2' },
        rounds: { type: 'string', default: '3' },
        port: { type: 'string', default: '28000' },
        profile: { type: 'string' },
      },
    });
    const only = values.only.split(',');
    const unknown = only.filter((part) => !PARTS.includes(part));
    if (unknown.length > 0) throw new Error(`unknown part: ${unknown.join(', ')}`);
    const numbers = { seconds: values.seconds, rounds: values.rounds, port: values.port };
    for (const [name, text] of Object.entries(numbers)) {
      if (!(Number(text) > 0))
        throw new Error(`--${name} must be a positive number, not "${text}"`);
    }
    return {
      only,
      outstanding: values.outstanding.split(',').map(Number),
      kinds: parseKinds(values.kinds),
      forMs: Number(values.seconds) * 1000,
      rounds: Number(values.rounds),
      port: Number(values.port),
      profile: values.profile === undefined ? null : resolve(values.profile),
    };
  } catch (error) {
    console.error(`${error.message}

npm run bench -- server [--only <parts>] [--outstanding 1,100,1000]
                        [--kinds tabkeeper,apache,<folder of another built checkout>]
                        [--seconds <per measurement>] [--rounds <number>] [--port <first port>]
                        [--profile <folder for V8 CPU profiles of the Tabkeeper servers>]
Parts: ${PARTS.join(', ')}
APACHE_VERSION=3.9.6 or 3.8.0 runs that Apache ZooKeeper instead of 3.10.0.`);
    process.exit(2);
  }
}

/** A fresh port range, because closed connections keep their ports busy for a while. */
function nextPorts() {
  portsUsed++;
  return options.port + portsUsed * 10;
}

function newEnsemble(kind, flags, tls) {
  const port = nextPorts();
  return new Ensemble(kind, join(folder, `ensemble.${port}`), port, flags, tls);
}

function profiling(kind) {
  if (kind.name !== 'tabkeeper' || options.profile === null) return undefined;
  mkdirSync(options.profile, { recursive: true });
  return ['--cpu-prof', `--cpu-prof-dir=${options.profile}`, '--cpu-prof-interval=200'];
}

/** Runs one load and adds each server's CPU time per 1,000 operations. */
async function measure(ensemble, point) {
  let before;
  let cpuMs;
  const figures = await load(ensemble.addresses, point, (isStart) => {
    const now = ensemble.servers.map((server) => server.cpuMs);
    if (isStart) before = now;
    else cpuMs = now.map((ms, index) => ms - before[index]);
  });
  const leader = ensemble.servers.indexOf(await ensemble.leader());
  const perThousand = (ms) => (ms / figures.operations) * 1000;
  const followers = cpuMs.filter((_, index) => index !== leader);
  return {
    ...figures,
    leaderCpu: perThousand(cpuMs[leader]),
    followerCpu: perThousand(followers.reduce((sum, ms) => sum + ms, 0) / followers.length),
    clientCpu: perThousand(figures.clientCpuMs),
    loadAverage: loadavg()[0],
  };
}

async function throughput(loads, tls) {
  const ensembles = kinds.map((kind) => newEnsemble(kind, profiling(kind), tls));
  for (const ensemble of ensembles) {
    await ensemble.start();
    const warmUpMs = FIRST_WARM_UP_MS[ensemble.kind.runtime] / loads.length;
    for (const each of loads) {
      await load(ensemble.addresses, { ...each, outstanding: 100, warmUpMs, forMs: 100 });
    }
  }
  const points = loads.flatMap((each) =>
    options.outstanding.map((outstanding) => ({
      ...each,
      outstanding,
      warmUpMs: WARM_UP_MS,
      forMs: options.forMs,
      runs: new Map(kinds.map((kind) => [kind, []])),
    })),
  );
  for (let round = 0; round < options.rounds; round++) {
    for (const point of points) {
      for (const ensemble of ensembles) {
        point.runs.get(ensemble.kind).push(await measure(ensemble, point));
      }
    }
    console.log(`round ${round + 1} of ${options.rounds} done, load average ${loadNow()}`);
  }
  printThroughput(points);
  for (const ensemble of ensembles) {
    console.log(`${ensemble.kind.name}: ${memoryText(ensemble)} resident after the load`);
    await ensemble.stop();
  }
}

const loadNow = () => loadavg()[0].toFixed(1);
const memoryText = (ensemble) =>
  `${ensemble.servers.map((server) => server.residentMb.toFixed(0)).join(', ')} MB`;
const median = (runs, name) =>
  quantile(
    runs.map((run) => run[name]),
    0.5,
  );
const formatInteger = (value) => Math.round(value).toLocaleString('en-US');

function printThroughput(points) {
  const latency = (runs) => `${median(runs, 'p50').toFixed(2)} / ${median(runs, 'p99').toFixed(2)}`;
  const cpu = (runs) =>
    ['leaderCpu', 'followerCpu', 'clientCpu'].map((name) => median(runs, name).toFixed(1));
  console.log(`\nMedians of ${options.rounds} rounds of ${options.forMs / 1000} s each.`);
  printTable(
    [
      'load',
      'in flight',
      ...kinds.map(({ name }) => `${name} /s`),
      ...kinds.slice(1).map(({ name }) => `ratio to ${name}`),
      ...kinds.map(({ name }) => `${name} p50 / p99 ms`),
      ...kinds.map(({ name }) => `${name} CPU ms for 1,000: leader, follower, client`),
    ],
    points.map(({ title, outstanding, runs }) => {
      const of = [...runs.values()];
      const rates = of.map((each) => median(each, 'perSecond'));
      return [
        title,
        outstanding,
        ...rates.map(formatInteger),
        ...rates.slice(1).map((rate) => (rates[0] / rate).toFixed(2)),
        ...of.map(latency),
        ...of.map((each) => cpu(each).join(', ')),
      ];
    }),
  );
}

async function restart() {
  const rows = [];
  for (const kind of kinds) {
    const ensemble = newEnsemble(kind, GROWING_HEAP[kind.runtime]);
    await ensemble.start();
    const resident = () => ensemble.servers.map((server) => server.residentMb);
    const idle = resident();
    const startMs = performance.now();
    await load(ensemble.addresses, {
      op: 'create',
      size: 100,
      outstanding: 1000,
      count: ZNODES,
    });
    const createMs = performance.now() - startMs;
    const full = resident();
    const restarts = [];
    for (let round = 0; round < options.rounds; round++) {
      await ensemble.stop();
      const restartMs = performance.now();
      await ensemble.start();
      restarts.push(performance.now() - restartMs);
    }
    rows.push([
      kind.name,
      formatInteger((ZNODES / createMs) * 1000),
      spread(idle),
      spread(full),
      spread(full.map((mb, index) => mb - idle[index])),
      spread(resident()),
      spread(restarts),
    ]);
    await ensemble.stop();
  }
  console.log(`\n${formatInteger(ZNODES)} znodes of 100 B, load average ${loadNow()}.`);
  printTable(
    [
      'servers',
      'created /s',
      'MB idle',
      'MB loaded',
      'MB growth',
      'MB after restart',
      'ms until all three serve again',
    ],
    rows,
  );
}

async function failOvers() {
  const rows = [];
  for (const kind of kinds) {
    const ensemble = newEnsemble(kind);
    await ensemble.start();
    await load(ensemble.addresses, { ...LOADS.set100, outstanding: 100, warmUpMs: 1000, forMs: 1 });
    await sleep(SETTLE_MS);
    for (const signal of ['SIGKILL', 'SIGTERM']) {
      const outages = [];
      for (let round = 0; round < options.rounds; round++) {
        const { outageMs, killed } = await failOver(ensemble, signal);
        outages.push(outageMs);
        killed.start();
        await killed.serving();
        await sleep(SETTLE_MS);
      }
      rows.push([kind.name, signal, spread(outages)]);
    }
    await ensemble.stop();
  }
  console.log(`\nLeader failover, tickTime 2000, load average ${loadNow()}.`);
  printTable(['servers', 'signal', 'ms without a write'], rows);
}

async function standalone() {
  const rows = [];
  for (const kind of kinds) {
    const took = [];
    for (let round = 0; round < options.rounds; round++) {
      const port = nextPorts();
      const server = new ServerProcess(kind, join(folder, `alone.${port}`), port, null);
      const startMs = performance.now();
      server.start();
      await server.serving();
      took.push(performance.now() - startMs);
      await server.stop('SIGKILL');
    }
    rows.push([kind.name, spread(took)]);
  }
  console.log(`\nA standalone server with an empty disk, load average ${loadNow()}.`);
  printTable(['server', 'ms from its start to its first answer'], rows);
}

/** Compares the longest write during a large snapshot with the longest write without one. */
async function snapshots() {
  const settings = [`snapCount=${SNAPSHOT_WRITES}`, 'autopurge.purgeInterval=0'];
  const rows = [];
  for (const kind of kinds) {
    const port = nextPorts();
    const heap = { java: ['-Xms2g', '-Xmx2g'], node: [] }[kind.runtime];
    const server = new ServerProcess(kind, join(folder, `big.${port}`), port, null, heap, settings);
    server.start();
    await server.serving();
    const { address } = server;
    const nodes = { op: 'create', size: 500_000, outstanding: 4, count: SNAPSHOT_NODES };
    await load([address], nodes);
    const longest = { with: [], without: [] };
    while (longest.with.length < options.rounds) {
      const before = server.snapshots();
      const point = { ...LOADS.set100, outstanding: 1, warmUpMs: 0, forMs: options.forMs };
      const { longestMs } = await load([address], point);
      const hadNoSnapshot = sameEntries(before, server.snapshots());
      longest[hadNoSnapshot ? 'without' : 'with'].push(longestMs);
    }
    const sizesMb = [...server.snapshots().values()].map((bytes) => bytes / 2 ** 20);
    const text = (values) => (values.length === 0 ? '' : spread(values));
    rows.push([
      kind.name,
      Math.max(...sizesMb).toFixed(0),
      text(longest.with),
      text(longest.without),
    ]);
    await server.stop();
  }
  console.log(`\nSequential writes in rounds of ${options.forMs} ms, load average ${loadNow()}.`);
  printTable(['server', 'MB of data', 'longest write with a snapshot, ms', 'without, ms'], rows);
}

const sameEntries = (one, other) =>
  one.size === other.size && [...one].every(([name, size]) => other.get(name) === size);

console.log(`${cpus().length} cores, Node ${process.version}, load average ${loadNow()}.`);
const [plainLoads, tlsLoads] = [LOADS, TLS_LOADS].map((loads) =>
  options.only.flatMap((part) => loads[part] ?? []),
);
if (plainLoads.length > 0) await throughput(plainLoads);
if (tlsLoads.length > 0) await throughput(tlsLoads, createTls(folder));
if (options.only.includes('restart')) await restart();
if (options.only.includes('failOver')) await failOvers();
if (options.only.includes('standalone')) await standalone();
if (options.only.includes('snapshot')) await snapshots();
