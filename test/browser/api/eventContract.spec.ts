/** Runs the contract of events and failpoints against `TabEnsemble`. The unit tests run it in Node and over HTTP. */

import { expect } from '@playwright/test';
import {
  linked,
  seated,
  sees,
  servesWithout,
  serving,
  test,
} from '../../../src/testing/playwright/fixtures.ts';
import { CASES, TOPICS } from '../../unit/testing/contract/cases.ts';
import { built } from '../harness/built.ts';
import { readHistory } from '../harness/history.ts';

test.use({ tabkeeperApp: built('app') });

for (const [title, run] of Object.entries(CASES)) {
  test(title, { tag: '@gate' }, async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({
      shared: true,
      ui: false,
      topics: TOPICS,
    });
    await run({
      leader: async () => ensemble.id(await ensemble.leader()),
      followers: async () => (await ensemble.followers()).map((tab) => ensemble.id(tab)),
      waitForQuorum: () => ensemble.waitForQuorum(),
      connect: (server) => ensemble.connect(server === undefined ? {} : { server }),
      fault: (line) => ensemble.fault(line),
      events: (name, filter) => ensemble.events(name as never, filter as never),
      waitForEvent: (name, filter, options) =>
        ensemble.waitForEvent(name as never, filter, options),
      clearEvents: () => ensemble.clearEvents(),
      failpoint: (server, step, options) => ensemble.failpoint(server, step as never, options),
      lose: (method, options) => ensemble[method](options),
      connectStringFor: (name, options) => ensemble.connectStringFor(name, options),
      note: (client, text) => ensemble.note(client, text),
      report: () => readHistory(ensemble),
    });
  });
}

test('a server’s status includes the write that it has just acknowledged', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ shared: true, ui: false, topics: TOPICS });
  for (const server of ensemble.servers) {
    const zk = await ensemble.connect({ server });
    for (let count = 0; count < 5; count++) {
      const { mzxid } = await zk.setData('/', 'x');
      expect(BigInt((await ensemble.status(server)).zxid)).toBeGreaterThanOrEqual(mzxid);
    }
  }
});

test('every wait takes a timeout', async ({ openEnsemble, page }) => {
  const ensemble = await openEnsemble({ shared: true, ui: false, topics: TOPICS });
  // The index that `map` passes must not become a timeout.
  await Promise.all(ensemble.tabs.map(serving));
  for (const server of [1, 2]) await ensemble.kill(server);
  await ensemble.closeTab(3);
  const [tab, briefly] = [ensemble.tab(1), { timeout: 123 }];
  for (const wait of [
    () => ensemble.leader(briefly),
    () => ensemble.followers(briefly),
    () => ensemble.waitForQuorum(briefly),
    () => ensemble.closeLeader(briefly),
    () => ensemble.reopen(3, briefly),
    () => ensemble.closeTab(3).then(() => ensemble.reopen(briefly)),
    () => seated(page, briefly),
    () => serving(tab, briefly),
    () => servesWithout(tab, 3, briefly),
    () => sees(tab, 4, 'here', briefly),
    () => linked(tab, 2, 'relay', briefly),
  ]) {
    await expect(wait()).rejects.toThrow(/123 ?ms/);
  }
});
