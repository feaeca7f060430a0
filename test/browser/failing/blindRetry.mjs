/** Fails on purpose, for `failedTest.spec.ts`: another library retries a create, and a hook cleans up after the failure. */

import zookeeper from 'node-zookeeper-client';
import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

const { EPHEMERAL_SEQUENTIAL, PERSISTENT } = zookeeper.CreateMode;
let cleanUp = async () => {};

test.use({ ensembleOptions: { servers: 1, ui: false } });
test.afterEach(() => cleanUp());

test('a job is queued once', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble();
  const zk = zookeeper.createClient(await ensemble.connectString(), { sessionTimeout: 30_000 });
  const create = (path, mode) =>
    new Promise((done) => zk.create(path, mode, (error, created) => done(error ? null : created)));
  zk.connect();
  await create('/jobs', PERSISTENT);
  ensemble.nameSession(zk.getSessionId(), 'scheduler');
  await ensemble.loseReply({ path: '/jobs' });
  const submit = () => create('/jobs/job-', EPHEMERAL_SEQUENTIAL);
  const job = (await submit()) ?? (await submit());
  cleanUp = async () => {
    await new Promise((done) => zk.remove(job, done));
    zk.close();
  };
  expect(job).toBe('/jobs/job-0000000000');
});
