/** Runs the worker beside one voter: paces it, publishes its state for the pages, and audits its jobs. */

import { retry } from '../../client/recipes/retry.ts';
import { Wakeup } from '../../client/recipes/waiting.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock } from '../../core/ports/clock.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import { type Acknowledgement, findJobProblem, identifyCounter } from './jobs.ts';
import { JOBS, LOCK, PROBLEM, WORKERS } from '../../events/recording/index.ts';
import { Participant } from './participant.ts';
import { readStatus, type WorkerStatus } from './snapshot.ts';
import { runWorker } from './worker.ts';

const JOB_INTERVAL_MS = 1_500;
/**
 * How long the worker in the leader's tab waits for another worker to take the lock first. The wait
 * is limited because there may be no other worker: voters in Node processes have none.
 */
const HEAD_START_MS = 5_000;
const NAMES = ['Alice', 'Bob', 'Carol', 'Dave', 'Erin', 'Frank', 'Grace'];

/** What `worker.ts` needs from its host. */
export interface Worker {
  readonly name: string;
  setColour(colour: string): void;
  /** Resolves when the next job is due. */
  rest(): Promise<void>;
  acknowledged(job: number, counter: Stat): void;
  readonly fail: (error: unknown) => void;
}

/**
 * Each worker's latest job, stored outside the ensemble. A copy in a znode would be rolled back too
 * when a backup is restored.
 */
export interface AcknowledgementStore {
  read(): readonly Acknowledgement[];
  save(latest: Acknowledgement): void;
}

export interface WorkerWorld {
  readonly clock: Clock;
  readonly home: number;
  readonly acknowledgements: AcknowledgementStore;
  open(): ZooKeeper;
  /** The server of the latest connection. */
  server(): number;
  /** Whether this tab's server is the leader, and another voter is running. */
  leadsOthers(): boolean;
  changed(): void;
}

export function startWorker(world: WorkerWorld): Participant {
  const { clock, home, acknowledgements } = world;
  const name = NAMES[home - 1] ?? `Worker-${home}`;
  const entry = `${WORKERS}/${name}`;
  let known: readonly Acknowledgement[] = [];

  function open(): ZooKeeper {
    // Read the acknowledgements before opening the session. Opening a session is a write, so the
    // session's server then has every job that was acknowledged earlier.
    known = acknowledgements.read();
    return world.open();
  }

  async function run(zk: ZooKeeper, fail: (error: unknown) => void): Promise<void> {
    let colour: string | null = null;
    let published = '';

    const publish = (): void => {
      if (colour === null) return;
      const status = JSON.stringify({
        home,
        server: world.server(),
        colour,
      } satisfies WorkerStatus);
      if (status === published) return;
      published = status;
      retry(() => zk.setData(entry, published)).catch(fail);
    };
    const audit = (): void => {
      const acknowledged = known;
      retry(async () => {
        const problem = findJobProblem(await zk.getData(JOBS), acknowledged);
        if (problem !== null && (await zk.exists(PROBLEM))?.dataLength === 0)
          await zk.setData(PROBLEM, problem);
      }).catch(fail);
    };
    zk.on('state', (state) => {
      if (state !== 'connected') return;
      publish();
      audit();
    });
    audit();
    await retry(() => markAbandoned(zk, entry, home));
    if (world.leadsOthers()) await waitForContender(zk, clock);
    return runWorker(zk, {
      name,
      fail,
      setColour: (value) => {
        colour = value;
        publish();
      },
      rest: async () => {
        await new Promise<void>((resolve) => clock.after(JOB_INTERVAL_MS, resolve));
        audit();
      },
      acknowledged: (job, counter) => {
        const latest = { worker: name, job, counter: identifyCounter(counter) };
        known = [...known.filter(({ worker }) => worker !== name), latest];
        acknowledgements.save(latest);
      },
    });
  }

  return new Participant({ ...world, open, run });
}

/**
 * Lets another worker take the lock first. Closing the leader's tab also stops the worker in that
 * tab. If that worker held the lock, the audience would think that the election had moved the lock.
 */
async function waitForContender(zk: ZooKeeper, clock: Clock): Promise<void> {
  const wakeup = new Wakeup();
  const { children } = await retry(() => zk.getChildren(LOCK, wakeup.notify));
  if (children.length > 0) return;
  const timer = clock.after(HEAD_START_MS, wakeup.notify);
  await wakeup.wait(undefined);
  timer.cancel();
}

/**
 * Marks the znode of the worker that this tab ran before a reload as abandoned. The other pages
 * cannot tell that the worker is gone, because its session has not expired yet.
 */
async function markAbandoned(zk: ZooKeeper, entry: string, home: number): Promise<void> {
  const found = await zk.getData(entry).catch(nullOn(ErrorCode.NoNode));
  if (found === null) return;
  const status = readStatus(found.data) ?? { home, server: home, colour: '' };
  const marked = JSON.stringify({ ...status, isAbandoned: true } satisfies WorkerStatus);
  await zk.setData(entry, marked).catch(nullOn(ErrorCode.NoNode));
}
