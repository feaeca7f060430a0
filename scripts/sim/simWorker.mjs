/** A worker thread of `npm run sim`: runs or shrinks the seeds it is sent and posts the results. */
import { parentPort, workerData } from 'node:worker_threads';

const { runSeed, shrinkPlan } = await import(workerData.library);

function run(seed) {
  const { failure, eventCount, virtualMs, checkCount, acknowledgedCount, coverage } = runSeed(
    seed,
    workerData.options,
  );
  return {
    kind: 'ran',
    seed,
    failure,
    eventCount,
    virtualMs,
    checkCount,
    acknowledgedCount,
    counts: [...coverage.counts],
  };
}

function shrink(seed) {
  const { triesCount, limitMs } = workerData.shrink;
  const endMs = performance.now() + limitMs;
  const shouldContinue = () => performance.now() < endMs;
  return {
    kind: 'shrunk',
    shrunk: shrinkPlan(runSeed(seed, workerData.options), { triesCount, shouldContinue }),
  };
}

parentPort.on('message', ({ kind, seed }) => {
  parentPort.postMessage(kind === 'run' ? run(seed) : shrink(seed));
});
parentPort.postMessage({ kind: 'ready' });
