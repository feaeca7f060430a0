import { randomUUID } from 'node:crypto';
import { CreateMode, type ZooKeeper } from 'tabkeeper/client';
import { expect, type TabEnsemble, test } from 'tabkeeper/playwright';
import { retry } from 'tabkeeper/recipes';

const SEQUENTIAL = { mode: CreateMode.PERSISTENT_SEQUENTIAL };

// The bug: after ConnectionLoss, the first create may have been applied.
function submitBlindly(zk: ZooKeeper, job: string) {
  return retry(() => zk.create('/jobs/job-', job, SEQUENTIAL));
}

// The fix: give the job an id, and look for it before each attempt.
function submitOnce(zk: ZooKeeper, job: string) {
  const prefix = `job-${randomUUID()}-`;
  return retry(async () => {
    await zk.sync('/jobs');
    const { children } = await zk.getChildren('/jobs');
    const found = children.find((name) => name.startsWith(prefix));
    return found === undefined ? zk.create(`/jobs/${prefix}`, job, SEQUENTIAL) : `/jobs/${found}`;
  });
}

/** Submits one job while its reply or its request is lost, and returns the queue. */
async function queueAfter(
  ensemble: TabEnsemble,
  loss: 'loseReply' | 'loseRequest',
  submit: typeof submitOnce,
) {
  const zk = await ensemble.connect({ name: 'scheduler' });
  await zk.create('/jobs');
  const lost = await ensemble[loss]({ childrenOf: '/jobs', op: 'create' });
  await submit(zk, 'send the invoice');
  await lost.reached(); // otherwise the test has proved nothing
  return (await zk.getChildren('/jobs')).children;
}

test.use({ ensembleOptions: { servers: 1, ui: false } });

test('the bug: a blind retry queues the job twice', async ({ openEnsemble }) => {
  // Expect one job here, and the report of the failure shows both creates.
  expect(await queueAfter(await openEnsemble(), 'loseReply', submitBlindly)).toHaveLength(2);
});

for (const loss of ['loseReply', 'loseRequest'] as const) {
  test(`the fix: a retry that looks first queues it once after ${loss}`, async ({
    openEnsemble,
  }) => {
    expect(await queueAfter(await openEnsemble(), loss, submitOnce)).toHaveLength(1);
  });
}
