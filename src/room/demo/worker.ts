/** A worker of the demo. Paths are relative to /demo. */

import { withLock } from '../../client/recipes/lock.ts';
import { retry } from '../../client/recipes/retry.ts';
import { waitForDeletion } from '../../client/recipes/waiting.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import { addJob, readJobs } from './jobs.ts';
import { COLOUR, JOBS, LOCK, WORKERS } from '../../events/recording/index.ts';
import { decodeText } from './layout.ts';
import type { Worker } from './workerHost.ts';

/** Runs until the session ends. */
export async function runWorker(zk: ZooKeeper, worker: Worker): Promise<void> {
  // Service discovery: an ephemeral znode lasts as long as its session.
  const entry = `${WORKERS}/${worker.name}`;
  await waitForDeletion(zk, entry);
  const register = () => zk.create(entry, '', { mode: CreateMode.EPHEMERAL });
  await retry(register).catch(nullOn(ErrorCode.NodeExists));

  // Configuration: a watch fires once, so each read sets the next one.
  const readColour = (): void =>
    void retry(() => zk.getData(COLOUR, readColour))
      .then(({ data }) => worker.setColour(decodeText(data)))
      .catch(worker.fail);
  readColour();

  // The lock: wait in line and work. If it is lost, line up again.
  const options = { data: worker.name };
  for (;;) await withLock(zk, LOCK, ({ path }) => work(zk, worker, path), options);
}

/**
 * The lease's signal aborts on every disconnection, even for an election.
 * Ignoring it is safe only because each job is a ZooKeeper transaction that
 * checks the lock. Work on anything else must stop, or use the fencing token.
 */
async function work(zk: ZooKeeper, worker: Worker, lock: string): Promise<void> {
  // While disconnected, this waits. After a lost reply it reads again,
  // so a job that did commit is not repeated.
  while (await retry(() => doNextJob(zk, worker, lock))) await worker.rest();
}

/** Returns false if the lock is lost. */
async function doNextJob(zk: ZooKeeper, worker: Worker, lock: string): Promise<boolean> {
  await zk.sync(JOBS);
  const stored = await zk.getData(JOBS);
  const jobs = addJob(readJobs(stored), worker.name);
  const committed = await zk
    .transaction()
    .check(lock, -1) // Fails if the lock has passed to somebody else.
    .setData(JOBS, JSON.stringify(jobs), stored.stat.version) // Fails if the job is done.
    .commit()
    .catch(nullOn(ErrorCode.NoNode, ErrorCode.BadVersion));
  if (committed === null) return (await zk.exists(lock)) !== null;
  worker.acknowledged(jobs.done, stored.stat);
  return true;
}
