/** Fills one server with znodes and measures the load time, snapshot time, restart time and memory. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { load } from './load.mjs';
import { ServerProcess } from './serverEnsembles.mjs';
import { quantile } from './table.mjs';
import { requests, ZkSession } from './zkSession.mjs';

/** Starts the JVM with a small heap, so that its memory use reflects the data. */
const HEAP = { java: ['-Xms16m', '-Xmx4g'], node: [] };
const BASELINE_MS = 3_000;
const POLL_MS = 100;
/** Transactions before the measured snapshot. Sequential writes take a few seconds to reach this. */
const SNAPSHOT_WRITES = 2_000;

async function timed(action) {
  const startMs = performance.now();
  await action();
  return performance.now() - startMs;
}

async function start(kind, folder, port, snapCount) {
  const settings = [
    `snapCount=${snapCount}`,
    'autopurge.purgeInterval=0',
    '4lw.commands.whitelist=srvr,mntr',
  ];
  const server = new ServerProcess(kind, folder, port, null, HEAP[kind.runtime], settings);
  const tookMs = await timed(async () => {
    server.start();
    await server.serving();
  });
  return { server, tookMs };
}

/** Writes sequentially until `over` settles. Returns the start time and duration of each write. */
async function writeUntil(address, over) {
  const session = new ZkSession();
  await session.connect(address);
  await session.create('/growth');
  const request = requests.setData('/growth', Buffer.alloc(100));
  const writes = [];
  let isOver = false;
  const end = over.finally(() => (isOver = true));
  while (!isOver) {
    const startMs = performance.now();
    await session.call(request);
    writes.push({ startMs, tookMs: performance.now() - startMs });
  }
  await end;
  await session.closeSession();
  return writes;
}

/** Waits for the next snapshot and returns its end time and duration. */
async function nextSnapshot(server) {
  const count = async () => Number((await server.monitor()).get('zk_cnt_snapshottime'));
  const before = await count();
  while ((await count()) === before) await sleep(POLL_MS);
  const endedMs = performance.now();
  return { endedMs, tookMs: Number((await server.monitor()).get('zk_max_snapshottime')) };
}

function latencyOf(writes) {
  const tookMs = writes.map((write) => write.tookMs);
  return { p50: quantile(tookMs, 0.5), longest: Math.max(...tookMs) };
}

export async function growServer(kind, port, znodeCount) {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-growth-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  // A high snapCount prevents snapshots during the load.
  const { server } = await start(kind, folder, port, znodeCount * 4);
  const idleMb = server.residentMb;
  const creates = { op: 'create', size: 100, outstanding: 1000, count: znodeCount };
  const loadMs = await timed(() => load([server.address], creates));
  const addedMb = server.residentMb - idleMb;
  const baseline = latencyOf(await writeUntil(server.address, sleep(BASELINE_MS)));
  await server.stop();

  const replayed = await start(kind, folder, port, SNAPSHOT_WRITES);
  const snapshot = nextSnapshot(replayed.server);
  const writes = await writeUntil(replayed.server.address, snapshot);
  const { endedMs, tookMs } = await snapshot;
  const duringSnapshot = writes.filter(({ startMs }) => startMs > endedMs - tookMs);
  await replayed.server.stop();

  const restarted = await start(kind, folder, port, znodeCount * 4);
  const restartedMb = restarted.server.residentMb - idleMb;
  await restarted.server.stop();
  return {
    loadMs,
    addedMb,
    baseline,
    snapshotMs: tookMs,
    duringSnapshot: latencyOf(duringSnapshot),
    replayMs: replayed.tookMs,
    restartMs: restarted.tookMs,
    restartedMb,
  };
}
