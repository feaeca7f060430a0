import { expect } from 'tabkeeper/playwright';
import { test } from './backendFixture';

test('a worker has the latest configuration', async ({ openEnsemble, startBackend }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const zk = await ensemble.connect();
  await zk.create('/config', 'v1');
  const ZK_HOSTS = await ensemble.connectStringFor('w1');
  const url = await startBackend('w1', 'worker.mjs', { ZK_HOSTS });

  for (const config of ['v2', 'v3']) {
    await zk.setData('/config', config);
    await expect.poll(async () => (await fetch(url)).json()).toMatchObject({ config });
  }
});
