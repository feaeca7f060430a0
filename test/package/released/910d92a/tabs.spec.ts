/** A test written against release 910d92a, with what that release added to `tabkeeper/playwright`. Do not adapt it. */

import { CreateMode } from 'tabkeeper/client';
import { expect, test } from 'tabkeeper/playwright';

test.describe.configure({ timeout: 180_000 });

test('options, clients, faults and matchers', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({
    servers: 3,
    observers: 0,
    autoHeal: false,
    transport: 'auto',
    separateContexts: false,
    shared: true,
  });
  const leader = await ensemble.leader();
  const [one = 0, other = 0] = (await ensemble.followers()).map((tab) => ensemble.id(tab));
  expect((await ensemble.connectString()).split(',')).toHaveLength(3);
  const zk = await ensemble.connect({ server: leader });
  await zk.create('/kept', 'v1');
  await zk.create('/owned', '', { mode: CreateMode.EPHEMERAL });
  await ensemble.expire(zk.sessionId);
  await expect(ensemble).not.toHaveZnode('/owned');

  await ensemble.kill(one);
  await expect(ensemble).toHaveRole(one, 'down');
  await expect(ensemble).toHaveLeader(leader);
  expect(await ensemble.tab(one).evaluate(() => globalThis.tabkeeper?.faults())).toMatchObject([
    { server: one, part: 'life', state: 'broken', isTimed: false },
  ]);
  await ensemble.closeTab(other);
  await expect(ensemble).not.toHaveLeader();

  await ensemble.reset();
  await expect(ensemble.tab(other)).toHaveZnode('/kept', /^v/);
  await expect(ensemble).toBeConsistent();
});
