/** An ensemble's methods, called just after a change. `readiness.test.ts` has every fault in every state. */

import { expect, TabEnsemble, test } from '../../../src/testing/playwright/fixtures.ts';
import { roomsByOwner } from '../../../src/testing/playwright/roomTabs.ts';
import { linked, seated, sees, serving } from '../../../src/testing/playwright/tabs.ts';
import { built } from '../harness/built.ts';

test.use({ tabkeeperApp: built('app') });

const OPTIONS = { autoHeal: false, ui: false } as const;

test('the methods work just after the only tab has reloaded', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ...OPTIONS, servers: 1 });
  const calls: (() => Promise<unknown>)[] = [
    () => ensemble.status(1),
    () => ensemble.kill(1).then(() => expect(ensemble.tab(1)).toHaveRole('down')),
    () => ensemble.restart(1),
    () => ensemble.leader(),
    () => ensemble.followers(),
    () => ensemble.waitForQuorum(),
    () => ensemble.connectString(),
    () => ensemble.connect(),
    () => ensemble.sessions(),
    () => ensemble.events(),
    () => ensemble.clearEvents(),
    () => ensemble.waitForEvent('peer.serving'),
    () => ensemble.failpoint(1, 'beforeCommit', { path: '/unused' }),
    () => ensemble.setSlowMotion(true),
    () => ensemble.reset(),
    () => ensemble.closeTab(1).then(() => ensemble.reopen()),
    () => ensemble.crash(1).then(() => ensemble.reopen(1)),
    () => expect(ensemble.removeServer(1)).rejects.toThrow('voter'),
    () => ensemble.addServer(),
    () => ensemble.removeServer(2),
    () => ensemble.showViews(1),
  ];
  for (const call of calls) {
    await ensemble.tab(1).reload();
    await call();
  }
});

test('a fault reaches a server that has just returned', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(OPTIONS);
  for (const change of [
    () => ensemble.tab(2).reload(),
    () => Promise.all(ensemble.tabs.map((tab) => tab.reload())),
    () => ensemble.closeTab(2).then(() => ensemble.restart(2)),
    () => ensemble.crash(2).then(() => ensemble.restart(2)),
    () => ensemble.heal(),
  ]) {
    await change();
    await ensemble.kill(2);
    await expect(ensemble.tab(2)).toHaveRole('down');
  }
  await ensemble.reset();
  for (const server of [1, 2, 3]) {
    await ensemble.wipe(server);
    await ensemble.restart(server);
  }
});

test('a session can be expired just after the leader was lost', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(OPTIONS);
  for (const change of [
    () => ensemble.closeLeader(),
    () => ensemble.crash(),
    async () => (await ensemble.leader()).reload(),
    async () => ensemble.kill(await ensemble.leader()),
    async () => ensemble.partition([await ensemble.leader()]),
    () => ensemble.fault('crash 1 2 3').then(() => ensemble.heal()),
  ]) {
    const { sessionId } = await ensemble.connect({ sessionTimeoutMs: 40_000 });
    await change();
    await ensemble.expire(sessionId);
    await ensemble.waitForEvent('session.closed', { sessionId });
    await ensemble.reset();
  }
  for (const server of [2, 3]) await ensemble.closeTab(server);
  await expect(ensemble.expire('0x7')).rejects.toThrow(/^(?!Timed out)/);
  await expect(ensemble.kill(2)).rejects.toThrow('Server 2 is not in the room');
});

test('the error says so if the tab that sends a fault ends', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ...OPTIONS, servers: 1 });
  await ensemble.tab(1).evaluate(() => {
    const fault = () => new Promise(() => location.reload());
    Object.assign(globalThis.tabkeeperTestPage ?? {}, { fault });
  });
  await expect(ensemble.kill(1)).rejects.toThrow(
    /server 1 .* "crash 1", which may have been applied/,
  );
});

test('a room reopens from its link after a restart of the browser', async ({
  playwright,
  tabkeeperUrl,
}) => {
  const launch = () =>
    playwright.chromium.launchPersistentContext(test.info().outputPath('profile'), {
      permissions: ['microphone'],
    });
  let context = await launch();
  try {
    const before = await TabEnsemble.open(context, tabkeeperUrl, { ...OPTIONS, servers: 1 });
    await before.addServer();
    await (await before.connect()).create('/kept', 'yes');
    await context.close();

    context = await launch();
    await expect(TabEnsemble.open(context, before.url, 3)).rejects.toThrow('servers must be 1');
    const after = await TabEnsemble.open(context, before.url, OPTIONS);
    await before.close();
    expect([after.url, after.servers]).toEqual([before.url, [1, 2]]);
    await expect(after).toHaveZnode('/kept', 'yes');
    const { sessionId } = await after.connect();
    await after.waitForEvent('session.opened', { sessionId });
    await after.close();
  } finally {
    await context.close();
  }
});

test('a timeout names its server and quotes its page, and the history omits a closed tab’s sessions', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(OPTIONS);
  await ensemble.tab(3).evaluate(() => globalThis.tabkeeper?.client.sync('/'));
  await ensemble.closeTab(3);
  await expect(ensemble.connect({ server: 3, connectTimeoutMs: 200 })).rejects.toThrow(
    'The tab of server 3 is closed; restart(3) opens it.',
  );
  await ensemble.waitForEvent('session.closed', { expired: true });
  await ensemble.closeTab(2);
  const tab = ensemble.tab(1);
  await expect(tab).toHaveRole('looking');
  const history = roomsByOwner.get(ensemble)?.channel.history(0);
  expect(history?.map(({ text }) => text).join()).not.toContain('expired');

  await expect(ensemble.leader({ timeout: 1 })).rejects.toThrow('The page of server 1 says: "');
  await expect(serving(tab, { timeout: 50 })).rejects.toThrow(
    /^Timed out after 50 ms while waiting for server 1 to serve\.\nThe page of server 1 says: "./,
  );
  await expect(sees(tab, 2, 'here', { timeout: 50 })).rejects.toThrow(
    'server 1 to see server 2 as here.\nThe page of server 1 says: "',
  );
  await expect(linked(tab, 2, 'webrtc', { timeout: 50 })).rejects.toThrow(
    'server 1 to link to server 2 by webrtc.\nThe page of server 1 says: "',
  );
  await tab.goto('data:text/html,Bad gateway');
  await expect(seated(tab, { timeout: 50 })).rejects.toThrow(
    'server 1 to take its seat.\nThe page of server 1 says: "Bad gateway"',
  );
});
