/** A room has ZooKeeper's limits for a test's clients, and `productionLike` shows the bugs that show on ZooKeeper. */

import { expect, test } from '../../../src/testing/playwright/fixtures.ts';
import { BUGGY_CLIENTS, listHiddenBugs } from '../../interop/clients/buggyClients.ts';
import { built } from '../harness/built.ts';
import { readHistory } from '../harness/history.ts';

test.use({ tabkeeperApp: built('app') });

test('every buggy client fails, and the report names the limits that they met', async ({
  openEnsemble,
}) => {
  test.slow();
  const ensemble = await openEnsemble({ productionLike: true, ui: false });
  const leader = await ensemble.leader();
  const tabs = [leader, ...(await ensemble.followers())];
  const addresses = await Promise.all(tabs.map((tab) => ensemble.connectString(tab)));
  const servers = { addresses, killLeader: () => ensemble.kill(leader) };
  expect(await listHiddenBugs(servers, BUGGY_CLIENTS)).toEqual([]);
  const history = await readHistory(ensemble);
  expect(history).toMatch(/started to refuse connections.*maxClientCnxns/);
  expect(history).toMatch(/60000 ms and got 40000 ms.*maxSessionTimeoutMs/);
});
