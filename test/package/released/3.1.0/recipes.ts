/** Uses what docs/api.md names of the recipes, reconfiguration and `simulate` in 3.1.0. Change it only by the changelog's upgrade steps. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { AddWatchMode, connect, ErrorCode, type WatchedEvent, WatcherType } from 'tabkeeper/client';
import {
  type CachedTree,
  type Connect,
  getLeader,
  increment,
  joinGroup,
  type Leadership,
  type Lease,
  retry,
  runForLeader,
  UnknownOutcomeError,
  update,
  waitForDeletion,
  watchTree,
  withLock,
} from 'tabkeeper/recipes';
import {
  Ensemble,
  type Program,
  type Progress,
  simulate,
  type SimulateOptions,
  SimulationError,
  type Summary,
} from 'tabkeeper/testing';

export type {
  NodeClientOptions,
  ReconfigRequest,
  SaslCredentials,
  TlsOptions,
} from 'tabkeeper/client';
export type { AbortOptions, ElectionOptions, GroupOptions, LockOptions } from 'tabkeeper/recipes';
export type {
  AccountStep,
  ClientContext,
  ClientEvent,
  Failure,
  FailureKind,
  FaultKind,
  ProgramContext,
  Recording,
  Remote,
  Schedule,
  ScheduledFault,
} from 'tabkeeper/testing';

const text = (data?: Uint8Array | null): string => Buffer.from(data ?? []).toString();

async function recipes(ensemble: Ensemble): Promise<void> {
  const newSession: Connect = () => connect(ensemble.connectString, { tls: false });
  const zk = await ensemble.connect();
  const tokenOf = ({ token, signal }: Lease): bigint => (signal.aborted ? -1n : token);
  const first = await withLock(zk, '/locks/a', tokenOf, {
    data: 'me',
    signal: AbortSignal.timeout(60_000),
  });
  assert.ok((await withLock(zk, '/locks/a', tokenOf)) > first);

  const leaders: (string | null)[] = [];
  const lead = async (leadership: Leadership): Promise<void> => {
    leaders.push(await getLeader(leadership.zk, '/election'));
  };
  await runForLeader(newSession, '/election', lead, { id: 'worker-1' });
  assert.deepEqual(leaders, ['worker-1']);

  await retry(() => zk.create('/visits'));
  assert.equal(await increment(zk, '/visits'), 1);
  assert.equal(await increment(zk, '/visits', 2), 3);
  assert.equal(await update(zk, '/visits', (data) => `${text(data)}0`), '30');
  assert.ok(UnknownOutcomeError.prototype instanceof Error);

  const shutdown = new AbortController();
  const { signal } = shutdown;
  const stopOnceJoined = (tree: CachedTree): void => {
    if (text(tree.get('/workers/a')?.data) === 'port 8080') shutdown.abort();
  };
  await Promise.all([
    joinGroup(newSession, '/workers', 'a', { data: 'port 8080', signal }),
    watchTree(newSession, '/workers', stopOnceJoined, { signal }),
  ]);
  await zk.sync();
  await waitForDeletion(zk, '/workers/a');
  assert.equal(await zk.exists('/workers/a'), null);
}

async function watches(ensemble: Ensemble): Promise<void> {
  const zk = await ensemble.connect();
  const events: WatchedEvent[] = [];
  await zk.addWatch('/watched', AddWatchMode.PERSISTENT, (event) => events.push(event));
  const { stat } = await zk.create2('/watched');
  await zk.sync();
  assert.equal(events[0]?.zxid, stat.czxid);
  await assert.rejects(zk.removeWatches('/watched', WatcherType.PersistentRecursive), {
    code: ErrorCode.NoWatcher,
  });
  await zk.removeWatches('/watched', WatcherType.Persistent);
}

async function members(ensemble: Ensemble): Promise<void> {
  const zk = await ensemble.connect({ sessionTimeoutMs: 30_000 });
  const added: number = await ensemble.addServer({ observer: true });
  assert.deepEqual([added, ensemble.voters], [4, [1, 2, 3]]);
  zk.updateServerList(ensemble.clientAddress(added));
  assert.match(await retry(async () => text((await zk.getConfig()).data)), /server\.1=/);
  await zk.close();
  await ensemble.promote(added);
  await ensemble.demote(1);
  await ensemble.removeServer(1);
  assert.deepEqual(ensemble.voters, [2, 3, 4]);
}

async function readOnlyMode(ensemble: Ensemble): Promise<void> {
  await ensemble.waitForServing();
  await ensemble.kill(3);
  await ensemble.kill(4);
  const zk = await connect(ensemble.clientAddress(2), {
    canBeReadOnly: true,
    connectTimeoutMs: 60_000,
  });
  assert.equal(zk.readOnly, true);
  assert.equal(text((await zk.getData('/visits')).data), '30');
  await assert.rejects(zk.create('/refused'), { code: ErrorCode.NotReadOnly });
  const changed = new Promise<boolean>((resolve) => zk.on('readOnly', resolve));
  await ensemble.restart(3);
  assert.equal(await changed, false);
  await zk.close();
}

const retriesBlindly: Program = async (context) => {
  const { admin, clients, CreateMode } = context;
  await admin((zk) => zk.create('/jobs'));
  await clients(1, async ({ zk }) => {
    const submit = () => zk.create('/jobs/n-', 'work', { mode: CreateMode.PERSISTENT_SEQUENTIAL });
    await submit().catch(submit);
  });
  assert.equal(await admin((zk) => zk.getAllChildrenNumber('/jobs')), 1, 'queued twice');
};

const usesItsContext: Program = async ({ clients, observe, isExpired, stopFaults, log }) => {
  let eventCount = 0;
  observe(() => void eventCount++);
  const names = await clients(
    ['Ann', 'Ben'],
    async ({ zk, name, index, sleep, random, remote }) => {
      await sleep(random(1, 100));
      await zk.exists('/');
      assert.equal(isExpired(zk), false);
      return remote({ label: () => `${name} ${index}` }).label();
    },
  );
  await stopFaults();
  log(names);
  assert.deepEqual(names, ['Ann 0', 'Ben 1']);
  assert.ok(eventCount > 0);
};

async function simulation(): Promise<void> {
  const error: unknown = await simulate(retriesBlindly, { faults: ['lostReply'] }).catch(
    (thrown: unknown) => thrown,
  );
  assert.ok(error instanceof SimulationError);
  assert.equal(error.failure.kind, 'assertion');
  assert.ok(error.failure.account.length > 0 && existsSync(error.filmFile ?? ''));
  await assert.rejects(simulate(retriesBlindly, { replay: error.failure.replay }), /queued twice/);

  const progress: Progress[] = [];
  const options: SimulateOptions = {
    runs: 2,
    seed: 7,
    faults: [],
    servers: 5,
    sessionTimeoutMs: 4_000,
    timeLimitMs: 60_000,
    sourceFile: 'program',
    signal: new AbortController().signal,
    onProgress: (step) => progress.push(step),
  };
  const summary: Summary = await simulate(usesItsContext, options);
  assert.equal(typeof summary.text, 'string');
  assert.equal(progress.at(-1)?.run, 2);
}

export async function run(): Promise<void> {
  const ensemble = await Ensemble.start({
    servers: 3,
    clientPort: 0,
    tickTimeMs: 500,
    settings: { reconfigEnabled: true, readOnlyModeEnabled: true, localSessionsEnabled: true },
  });
  try {
    for (const part of [recipes, watches, members, readOnlyMode]) await part(ensemble);
  } finally {
    await ensemble.close();
  }
  await simulation();
}
