/** What tabs add to failpoints, events and settings. The steps themselves are tested in Node, and the examples use them in tabs. */

import { formatRoomLink, parseRoomLink } from '../../../src/room/membership/invites/roomLink.ts';
import {
  closeTab,
  freeze,
  openTab,
  seated,
  thaw,
  write,
} from '../../../src/testing/playwright/fixtures.ts';
import { withoutControl } from '../../../src/room/membership/invites/invitations.ts';
import { expect, test } from '../harness/servers.ts';

test('a failpoint cuts a tab’s batch at its step, and its crash is a fault of the room @gate', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ topics: ['packet'], autoHeal: false, ui: false });
  const leader = ensemble.id(await ensemble.leader());
  const zk = await ensemble.connect({ server: leader });
  const failpoint = await ensemble.failpoint(leader, 'afterFirstCommit');
  await expect(zk.create('/a')).rejects.toThrow();
  await failpoint.reached();
  expect(await ensemble.tab(leader).evaluate(() => globalThis.tabkeeper?.faults())).toMatchObject([
    { server: leader, part: 'life' },
  ]);

  await expect(ensemble).toHaveZnode('/a');
  const { zxid } =
    (await ensemble.events('packet.sent', { server: leader, packet: 'COMMIT' })).at(-1) ?? {};
  const got = await ensemble.events(
    'packet.received',
    (event) => event.peer === leader && event.zxid === zxid,
  );
  expect(
    got
      .map(({ packet }) => packet)
      .filter((packet) => packet !== 'PING')
      .sort(),
  ).toEqual(['COMMIT', 'PROPOSAL', 'PROPOSAL']);

  await test.step('reset disarms failpoints and clears the events', async () => {
    const unused = await ensemble.failpoint(leader, 'afterNewLeaderAck');
    await ensemble.reset();
    await expect(unused.reached()).rejects.toThrow('was disarmed');
    expect(await ensemble.events('zab.established')).toEqual([]);
  });
});

test('settings reach reopened and reloaded tabs, but no link, and a failpoint needs the control right', async ({
  openEnsemble,
  context,
}) => {
  const ensemble = await openEnsemble({
    servers: 1,
    tickTimeMs: 400,
    settings: { syncLimit: 30 },
    ui: false,
  });
  const link = parseRoomLink(ensemble.url);
  if (link.kind !== 'room') throw new Error('the ensemble has no room link');

  const observer = ensemble.id(await ensemble.addServer({ observer: true }));
  for (const restart of [
    () => ensemble.closeTab(observer).then(() => ensemble.restart(observer)),
    () => ensemble.tab(observer).reload(),
  ]) {
    await ensemble.clearEvents();
    await restart();
    const { timeoutMs } = await ensemble.waitForEvent('zab.upToDate', { server: observer });
    expect(timeoutMs).toBe(12_000);
  }
  expect(ensemble.tab(observer).url()).not.toMatch(/tick|syncLimit/i);
  for (const [asked, granted] of [
    [1_000, 4_000],
    [60_000, 40_000],
  ] as const) {
    expect((await ensemble.connect({ sessionTimeoutMs: asked })).sessionTimeoutMs).toBe(granted);
  }

  const guestLink = `${formatRoomLink(withoutControl(link.link))}&observer`;
  const guest = await seated(await openTab(context, new URL(guestLink, ensemble.url).href));
  await expect(ensemble.failpoint(guest, 'afterElection')).rejects.toThrow(
    'needs the control right',
  );
});

test('a failpoint stays disarmed after a refused attempt, and in a tab that was still joining', async ({
  openEnsemble,
  context,
}) => {
  const ensemble = await openEnsemble({ servers: 1, autoHeal: false, ui: false });
  const tab = ensemble.tab(1);
  const failpoint = await ensemble.failpoint(tab, 'beforeCommit');
  await freeze(tab);
  await expect(failpoint.disarm()).rejects.toThrow('thaw it first');
  await thaw(tab);
  await failpoint.disarm();
  await ensemble.waitForQuorum();
  expect(await write(tab, '/passes', '')).toBe('/passes');

  // The tab has its setup before it opens signalling, and cannot take a seat without that.
  await closeTab(tab);
  const atStart = await ensemble.failpoint(1, 'afterElection');
  await context.routeWebSocket(/\/signal\//, async (socket) => {
    await atStart.disarm();
    socket.connectToServer();
  });
  expect(await write(await ensemble.reopen(1), '/again', '')).toBe('/again');
});

test('a filter takes a tab as a server, and a timeout points at the test’s line', async ({
  openEnsemble,
  page,
}) => {
  const ensemble = await openEnsemble({ servers: 1, observers: 1, ui: false, timeoutMs: 30_000 });
  const [leader, observer] = [ensemble.tab(1), ensemble.tab(2)];
  await ensemble.closeTab(observer);
  const filter = { server: leader, learner: observer };
  expect(await ensemble.events('zab.syncChosen', filter)).toMatchObject([
    { server: 1, learner: 2 },
  ]);
  await ensemble.waitForEvent('election.decided', { vote: { leader }, supporters: [leader] });
  await expect(ensemble.events('zab.syncChosen', { learner: page })).rejects.toThrow('a server');
  await expect(ensemble.waitForEvent('session.expired', { timeout: 1 })).rejects.toMatchObject({
    stack: expect.stringMatching(/^Error: Timed out after 1 ms[^]*failpoints\.spec\.ts/),
  });
});

test('timeoutMs limits the waits of a room', async ({ openEnsemble }) => {
  await expect(openEnsemble({ ui: false, timeoutMs: 1 })).rejects.toThrow(
    'Timed out after 1 ms while waiting for a quorum',
  );
});
