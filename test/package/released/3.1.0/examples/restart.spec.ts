import { expect, test } from 'tabkeeper/playwright';

test('data survives a restart of every server', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({
    servers: 3,
    separateContexts: true,
    ui: false,
  });
  const zk = await ensemble.connect();
  await zk.create('/config', 'v1');

  for (const server of ensemble.servers) await ensemble.closeTab(server);
  for (const server of ensemble.servers) await ensemble.restart(server);
  await expect(ensemble).toHaveZnode('/config', 'v1');
});
