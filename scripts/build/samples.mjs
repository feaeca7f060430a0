/**
 * Records the samples of the Inspect page by running the real servers in the simulator. The seeds are fixed, so the
 * output changes only when the servers do.
 *
 *   node scripts/build/samples.mjs && npm run format
 */

import { writeFileSync } from 'node:fs';
import { createServer } from 'vite';

const vite = await createServer({
  configFile: false,
  logLevel: 'error',
  server: { middlewareMode: true, watch: null, ws: false },
  optimizeDeps: { noDiscovery: true },
});
const { LabWorld, NO_LISTENER } = await vite.ssrLoadModule('/src/extras/lab/labWorld.ts');
const { LogProbe, logStart } = await vite.ssrLoadModule('/src/cli/serverLog.ts');
await vite.close();

const SETUP = { participantCount: 3, observerCount: 0, seed: 7, pace: 'real', withoutRule: null };
/** The settings that the pace `real` uses. */
const TIMING = { tickTimeMs: 2_000, initLimit: 10, syncLimit: 5 };
const LOG_TOPICS = ['peer', 'election', 'zab', 'storage', 'session', 'connection'];
const LOG_START_MS = Date.UTC(2026, 2, 4, 3, 11);

/** The leader freezes for 25 seconds. The others elect a new one, and it comes back as a follower. */
async function recordIncident() {
  const { ensemble } = new LabWorld(SETUP, NO_LISTENER);
  const { simulation } = ensemble;
  const logs = {};
  const probes = new Map();
  ensemble.startAll();
  for (const sid of ensemble.sids) {
    const lines = [];
    logs[`zk${sid}.log`] = lines;
    const output = {
      clock: ensemble.machine(sid).world.clock,
      write: (line) =>
        lines.push(`${new Date(LOG_START_MS + simulation.time.nowMs).toISOString()} ${line}`),
    };
    logStart({ sid, ...TIMING }, output);
    probes.set(sid, new LogProbe(sid, () => {}, output));
  }
  simulation.subscribe(LOG_TOPICS, ({ sid, event }) => probes.get(sid)?.emit(event));
  await ensemble.untilServing();
  await simulation.sleep(20_000);
  const leader = ensemble.machine(ensemble.leader());
  leader.freeze();
  await simulation.sleep(25_000);
  leader.thaw();
  await simulation.sleep(10_000);
  await ensemble.untilServing();
  return logs;
}

/** Workers come and go and the leader crashes. Then a session on server 2 sets the pool size to 0. */
async function recordDataDirectory() {
  const world = new LabWorld(SETUP, NO_LISTENER);
  const { ensemble } = world;
  const pause = (ms = 4_000) => ensemble.simulation.sleep(ms);
  const connect = (name, sid) => {
    world.connect(name, sid);
    return pause();
  };
  const send = (name, request) => {
    world.withClient(name, (client) => client.ask(request));
    return pause();
  };
  const create = (name, path, data, kind = 'persistent') =>
    send(name, { op: 'create', path, data, kind });
  const configure = (name, data) => send(name, { op: 'set', path: '/app/config', data });

  ensemble.startAll();
  await ensemble.untilServing();
  await connect('deploy', 1);
  await create('deploy', '/app', '');
  await create('deploy', '/app/config', 'poolSize=10');
  await create('deploy', '/app/workers', '');
  await create('deploy', '/app/jobs', '');
  for (const name of ['worker-a', 'worker-b']) {
    await connect(name, 1);
    await create(name, `/app/workers/${name}`, 'idle', 'ephemeral');
  }
  await create('deploy', '/app/jobs/job-', 'resize images', 'sequential');
  await create('deploy', '/app/jobs/job-', 'send invoices', 'sequential');
  await send('worker-a', { op: 'delete', path: '/app/jobs/job-0000000000' });
  await configure('deploy', 'poolSize=20');
  ensemble.crash(ensemble.leader());
  await pause();
  await ensemble.untilServing();
  await send('worker-b', { op: 'delete', path: '/app/jobs/job-0000000001' });
  await connect('script', 2);
  await configure('script', 'poolSize=0');
  for (const name of ['script', 'worker-a', 'worker-b']) {
    world.withClient(name, (client) => client.leave());
    await pause();
  }
  await pause(15_000);
  await create('deploy', '/app/jobs/job-', 'nightly backup', 'sequential');

  const [sid] = ensemble.sids;
  const files = [...world.durableDisks([sid]).get(sid)];
  return Object.fromEntries(
    files.map(([name, bytes]) => [`version-2/${name}`, Buffer.from(bytes).toString('base64')]),
  );
}

function save(name, content) {
  const url = new URL(`../../src/entries/inspector/samples/${name}.json`, import.meta.url);
  writeFileSync(url, `${JSON.stringify(content, null, 2)}\n`);
}

save('incident', await recordIncident());
save('dataDirectory', await recordDataDirectory());
