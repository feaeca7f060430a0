/** Runs the worker beside one voter: paces it, publishes its state for the pages, and audits its jobs. */

import { retry } from '../../client/recipes/retry.ts';
import { Wakeup } from '../../client/recipes/waiting.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { type Acknowledgement, findJobProblem } from './jobs.ts';
import { JOBS, LOCK, PROBLEM, WORKERS } from './layout.ts';
import { Participant } from './participant.ts';
import { runWorker } from './worker.ts';

const JOB_INTERVAL_MS = 1_500;
const NAMES = ['Alice', 'Bob', 'Carol', 'Dave', 'Erin', 'Frank', 'Grace'];

/** What `worker.ts` needs from its host. */
export interface Worker {
  readonly name: string;
  setColour(colour: string): void;
  isPhoneWaiting(): Promise<boolean>;
  /** Resolves when the next job is due, or the queue has changed. */
  rest(): Promise<void>;
  acknowledged(job: Acknowledgement): void;
  readonly fail: (error: unknown) => void;
}

/** The data of a worker's entry. */
export interface WorkerStatus {
  /** The server in whose tab it runs. */
  readonly home: number;
  /** The server that it is connected to. */
  readonly server: number;
  readonly colour: string;
}

export interface WorkerWorld {
  readonly clock: Clock;
  readonly home: number;
  open(): ZooKeeper;
  /** The server of the latest connection. */
  server(): number;
  changed(): void;
}

export function startWorker(world: WorkerWorld): Participant {
  const { clock, home } = world;
  const name = NAMES[home - 1] ?? `Worker-${home}`;
  /** It outlives the session, because a loss would show only after a failure. */
  let latest: Acknowledgement | null = null;

  function run(zk: ZooKeeper, fail: (error: unknown) => void): Promise<void> {
    const wakeup = new Wakeup();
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
      retry(() => zk.setData(`${WORKERS}/${name}`, published)).catch(fail);
    };
    const audit = (): void => {
      const acknowledged = latest;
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
    return runWorker(zk, {
      name,
      fail,
      setColour: (value) => {
        colour = value;
        publish();
      },
      isPhoneWaiting: () => retry(() => hasPhoneInQueue(zk, wakeup.notify)),
      rest: async () => {
        const timer = clock.after(JOB_INTERVAL_MS, wakeup.notify);
        await wakeup.wait(undefined);
        timer.cancel();
        audit();
      },
      acknowledged: (job) => void (latest = job),
    });
  }

  return new Participant({ ...world, run });
}

/** A phone's znode is empty, and a worker's has its name. So this reads at most one more znode than there are workers. */
async function hasPhoneInQueue(zk: ZooKeeper, changed: () => void): Promise<boolean> {
  for (const child of (await zk.getChildren(LOCK, changed)).children) {
    if ((await zk.exists(`${LOCK}/${child}`))?.dataLength === 0) return true;
  }
  return false;
}
