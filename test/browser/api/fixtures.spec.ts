/** What only `tabkeeper/playwright` has: its options, matchers and messages. */

import { CreateMode, ErrorCode, Perms } from '../../../src/platform/node/client.ts';
import { blockWebRtc } from '../../../src/testing/playwright/contexts.ts';
import {
  expect,
  freeze,
  openTab,
  read,
  status,
  type TabEnsemble,
  test,
  write,
} from '../../../src/testing/playwright/fixtures.ts';
import { built } from '../harness/built.ts';
import { stepLine } from '../harness/reportLines.ts';

test.use({ tabkeeperApp: built('app') });

const SHARED = { shared: true, ui: false };
const BRIEFLY = { timeout: 100 };

async function transportsOf({ tabs }: TabEnsemble): Promise<readonly unknown[]> {
  const members = await Promise.all(
    tabs.map((tab) => tab.evaluate(() => globalThis.tabkeeper?.members() ?? [])),
  );
  const links = members.flat().flatMap(({ link }) => (link?.state === 'up' ? [link] : []));
  return [...new Set(links.map(({ via, relayed }) => (relayed === true ? 'relay' : via)))];
}

for (const transport of ['webrtc', 'relay'] as const) {
  test(`separate contexts link over ${transport}, also after a crash`, async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({
      transport,
      separateContexts: true,
      observers: 1,
      ui: false,
    });
    expect(await transportsOf(ensemble)).toEqual([transport]);
    expect(new Set(ensemble.tabs.map((tab) => tab.context())).size).toBe(4);
    await expect(ensemble).toHaveRole(4, 'observer');

    const context = ensemble.tab(2).context();
    expect(await ensemble.crash(2)).toBe(2);
    const back = await ensemble.reopen();
    expect([ensemble.id(back), back.context() === context]).toEqual([2, true]);
    if (transport === 'webrtc') {
      await Promise.all([ensemble.closeTab(1), ensemble.closeTab(2)]);
      const both = await Promise.all([ensemble.reopen(), ensemble.reopen()]);
      expect(both.map((tab) => ensemble.id(tab))).toEqual([1, 2]);
    }
    expect(await transportsOf(ensemble)).toEqual([transport]);
  });
}

test('without views a tab shows one line and loads none of them, until the test asks @gate', async ({
  openEnsemble,
  context,
}) => {
  const loaded: string[] = [];
  context.on('request', (request) => loaded.push(request.url()));
  const hasLoadedViews = () => loaded.some((url) => /\/views-.*\.js$/.test(url));
  const ensemble = await openEnsemble({ servers: 1, observers: 1, ui: false });
  const [voter, observer] = [ensemble.tab(1), ensemble.tab(2)];
  await expect(voter.locator('#app')).toHaveText('Server 1: Leader');
  await ensemble.kill(2);
  await expect(observer.locator('#app')).toHaveText('Server 2: Crashed');
  await ensemble.closeTab(2);
  const reopened = await ensemble.reopen(2);
  await reopened.reload();
  await expect(reopened.locator('#app')).toHaveText('Server 2: Observer');
  expect(hasLoadedViews()).toBe(false);

  await write(voter, '/earlier', 'x');
  expect(await ensemble.showViews(1)).toBe(voter);
  expect(await voter.getByTestId('member').count()).toBe(2);
  expect(hasLoadedViews()).toBe(true);
  await voter.reload();
  await expect(voter.getByRole('treeitem', { name: 'earlier' })).toBeVisible();
  await expect(reopened.locator('#app')).toHaveText('Server 2: Observer');

  const own = await openTab(context, ensemble.url);
  await expect(own.locator('#app')).toHaveText('Server 3: Observer');
  await expect((await ensemble.showViews(own)).getByTestId('my-sid')).toHaveText('Server 3');
  const refused = await openTab(context, `${ensemble.url}&sid=1`);
  await expect(refused.getByTestId('refused')).toContainText('Server 1 is running in another tab');
});

test('a fallback from WebRTC is reported', async ({ openEnsemble, context }, testInfo) => {
  await blockWebRtc(context);
  await openEnsemble({ servers: 1, observers: 1, ui: false });
  expect(testInfo.annotations).toMatchObject([
    { type: 'warning', description: expect.stringContaining('1 to 2: broadcast') },
  ]);
});

test('waitForQuorum waits out only a fault with a duration of its own', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  const [follower = 0] = (await ensemble.followers()).map((tab) => ensemble.id(tab));
  const faults = () => ensemble.tab(follower).evaluate(() => globalThis.tabkeeper?.faults());
  await ensemble.fault(`freeze ${follower}`, 1_000);
  await ensemble.waitForQuorum();
  expect(await faults()).toEqual([]);

  await ensemble.freeze(follower);
  await ensemble.waitForQuorum();
  expect((await faults())?.[0]?.leftMs).toBeGreaterThan(30 * 60_000);
});

test('a matcher that fails describes the servers and the faults', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  await ensemble.stop(1);
  const leader = await ensemble.leader();
  await (await ensemble.connect({ server: leader })).create('/text', 'one');
  await expect(ensemble).toHaveLeader(leader);
  await expect(leader).toHaveZnode('/text', /^o/);
  await expect(ensemble).toBeConsistent();
  const failures: readonly (readonly [() => Promise<void>, RegExp])[] = [
    [() => expect(ensemble).toHaveLeader(1, BRIEFLY), /Received: server [23] is the leader/],
    [() => expect(ensemble).not.toHaveLeader(BRIEFLY), /: leader, epoch \d+, zxid 0x/],
    [() => expect(ensemble).toHaveRole(1, 'leader', BRIEFLY), /Received: down/],
    [() => expect(ensemble).toHaveZnode('/text', 'two', BRIEFLY), /Expected: \/text with 'two'/],
    [() => expect(ensemble).not.toHaveZnode('/text', BRIEFLY), /Expected: not \/text/],
    [() => expect(ensemble).not.toHaveQuorum(BRIEFLY), /Received: a quorum under server/],
    // A server that does not answer proves nothing.
    [() => expect(ensemble.tab(1)).not.toHaveZnode('/none', BRIEFLY), /server 1: down/],
    [() => expect(ensemble).not.toBeConsistent(BRIEFLY), /in force:\s+server 1 was stopped/],
  ];
  for (const [assertion, message] of failures) await expect(assertion()).rejects.toThrow(message);

  await ensemble.stop(2);
  await expect(ensemble).not.toHaveLeader();
  await expect(ensemble).not.toHaveQuorum();
  await expect(expect(ensemble).toBeConsistent(BRIEFLY)).rejects.toThrow('under one leader');
});

test('a partition isolates the leader from a tab that was closed, and the election is no loss of quorum', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  const former = await ensemble.leader();
  const [follower = 0] = await ensemble.followers();
  await ensemble.closeTab(follower);
  await ensemble.partition([former]);
  await expect(ensemble).not.toHaveQuorum();
  await ensemble.restart(follower);
  await expect(expect(ensemble).not.toHaveQuorum(BRIEFLY)).rejects.toThrow(/Received: .*a quorum/);
  expect(ensemble.id(await ensemble.leader())).not.toBe(ensemble.id(former));
});

test('a follower behind a link slower than syncLimit is skipped', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  const [slow = 0, other = 0] = await ensemble.followers();
  await ensemble.slow(await ensemble.leader(), slow, 30_000);
  expect((await ensemble.followers()).map((tab) => ensemble.id(tab))).toEqual([ensemble.id(other)]);
});

test('a fault lasts until it is healed, unless the test asks for autoHeal', async ({
  openEnsemble,
}) => {
  const minutesLeft = async (options: { autoHeal?: true }): Promise<unknown> => {
    const ensemble = await openEnsemble({ servers: 1, ui: false, ...options });
    await ensemble.disk(1, 'slow');
    const faults = await ensemble.tab(1).evaluate(async () => {
      await globalThis.tabkeeper?.fault('clock 1 +5');
      return globalThis.tabkeeper?.faults();
    });
    // A fault that was healed is not missed after the last tab.
    await ensemble.tab(1).evaluate(() => globalThis.tabkeeper?.fault('heal'));
    await ensemble.restart(await ensemble.closeTab(1));
    return Object.fromEntries(
      faults?.map(({ part, leftMs }) => [part, Math.ceil(leftMs / 60_000)]) ?? [],
    );
  };
  expect(await minutesLeft({})).toEqual({ disk: 60, clock: 60 });
  expect(await minutesLeft({ autoHeal: true })).toEqual({ disk: 1, clock: 60 });
});

test('a failed toHaveZnode lists who wrote the znode, and names a held client', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  const [alice, other] = [await ensemble.connect({ name: 'alice' }), await ensemble.connect()];
  await alice.create('/counter', '0');
  await other.setData('/counter', '1');
  await alice.setData('/counter', '1');
  await ensemble.holdClient('alice');
  const writes = [
    'alice: create /counter',
    'client 2: setData /counter: version 1',
    'alice: setData /counter: version 2',
  ].map(stepLine);
  await expect(expect(ensemble).toHaveZnode('/counter', '2', BRIEFLY)).rejects.toThrow(
    new RegExp(
      `writes to /counter in this test:${writes.join('')}\\n[^]*in force:\\s.* session 0x\\w+ "alice"`,
    ),
  );
});

test('a shared room forgets names, and a release by name ends the hold of an older session', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  await expect(ensemble.cut('alice')).rejects.toThrow('Named clients: none.');
  const held = await ensemble.connect({ name: 'w1', sessionTimeoutMs: 30_000 });
  await ensemble.holdClient('w1');
  const answered = held.exists('/');
  await ensemble.connect({ name: 'w1' });
  await ensemble.releaseClient('w1');
  expect(await answered).not.toBeNull();
});

test('toHaveZnode finds a protected znode, but says nothing of its data', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  const acl = [{ perms: Perms.ALL, id: { scheme: 'digest', id: 'owner:unknown' } }];
  await (await ensemble.connect()).create('/protected', 'secret', { acl });
  await expect(ensemble).toHaveZnode('/protected');
  await expect(
    expect(ensemble).not.toHaveZnode('/protected', 'other', { timeout: 1_000 }),
  ).rejects.toThrow('NoAuth');
});

test('reset ends the session of a client that closed while it was cut off', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble(SHARED);
  const zk = await ensemble.connect({ sessionTimeoutMs: 40_000 });
  await zk.create('/left', '', { mode: CreateMode.EPHEMERAL });
  await ensemble.cut(zk.sessionId);
  await zk.close();
  await ensemble.reset();
  for (const tab of ensemble.tabs) expect(await read(tab, '/left')).toBeNull();
});

test('toBeConsistent names the znode that differs', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  const zk = await ensemble.connect();
  await zk.transaction().create('/deep').create('/deep/leaf', 'a').commit();
  await ensemble.tab(2).evaluate(() => {
    const client = globalThis.tabkeeper?.client;
    if (client === undefined) throw new Error('this tab has no seat yet');
    const getData = client.getData.bind(client);
    client.getData = async (path) => ({
      ...(await getData(path)),
      ...(path === '/deep/leaf' ? { data: Uint8Array.of(98) } : {}),
    });
  });
  await expect(ensemble).not.toBeConsistent();
  await expect(expect(ensemble).toBeConsistent({ timeout: 1_000 })).rejects.toThrow(
    /the data of \/deep\/leaf is .*b on server 2/,
  );
  await zk.delete('/deep/leaf');
});

test('toHaveRole still checks the ARIA role of a locator', async ({ page }) => {
  await page.setContent('<button>Go</button>');
  const button = page.locator('button');
  await expect(button).toHaveRole('button');
  await expect(button).not.toHaveRole('link');
  await expect(expect(button).toHaveRole('link', BRIEFLY)).rejects.toThrow('link');
});

test('a wrong argument fails at once and says what is accepted', async ({ openEnsemble, page }) => {
  const ensemble = await openEnsemble(SHARED);
  const calls: readonly (readonly [() => Promise<unknown>, string])[] = [
    [() => openEnsemble(4 as never), 'servers must be one of 1, 3, 5, 7, not 4'],
    [() => openEnsemble({ voters: 3 } as never), 'its options are servers, observers'],
    [() => openEnsemble({ transport: 'tcp' as never }), 'one of auto, webrtc, relay'],
    [() => openEnsemble({ ui: 'no' as never }), 'ui must be one of true, false'],
    [() => openEnsemble({ observers: -1 }), 'from 0 to 32'],
    [() => openEnsemble({ tickTimeMs: 5 }), 'tickTimeMs must be a whole number from 50 to 2000'],
    [
      () => openEnsemble({ settings: { skipACL: true } as never }),
      'its options are initLimit, syncLimit',
    ],
    [() => openEnsemble({ settings: { syncLimit: 0 } }), 'syncLimit must be a whole number'],
    [() => openEnsemble({ settings: { maxSessionTimeoutMs: 1 } }), 'must not exceed'],
    [() => openEnsemble({ topics: ['packets' as never] }), "a list such as ['packet', 'txn']"],
    [() => ensemble.failpoint(1, 'beforeLunch' as never), 'there are beforeNewVote'],
    [() => ensemble.failpoint(9, 'afterAck'), 'an id (1, 2, 3) or a tab of this ensemble, not 9'],
    [() => ensemble.waitForEvent('txn.committed'), "only with the option topics: ['txn']"],
    [() => ensemble.crash(9), 'an id (1, 2, 3) or a tab of this ensemble, not 9'],
    [() => ensemble.freeze(page), 'a tab of this ensemble'],
    [() => ensemble.freeze(9), 'this ensemble has 1 to 3'],
    [() => ensemble.promote(Promise.resolve(1) as never), 'is an await missing?'],
    [() => ensemble.partition(1 as never), 'an array of ids or tabs'],
    [() => ensemble.connect(1 as never), '{ server: 2 }'],
    [() => ensemble.reopen(1), 'use restart()'],
    [() => status(2 as never), 'ensemble.tab(2)'],
    [async () => expect(ensemble).toHaveRole(1, 'LEADING' as never), 'one of leader, follower'],
    [async () => expect(ensemble).not.toHaveZnode('a'), 'a znode path'],
  ];
  for (const [call, message] of calls) await expect(call()).rejects.toThrow(message);
  await expect(write(ensemble.tab(1), '/no/parent', '')).rejects.toMatchObject({
    code: ErrorCode.NoNode,
    path: '/no/parent',
  });
});

test.describe.serial('a shared room', () => {
  test('can be left without a quorum', async ({ openEnsemble }) => {
    const ensemble = await openEnsemble(SHARED);
    const zk = await ensemble.connect();
    await zk.create('/persistent');
    await zk.create('/ephemeral', '', { mode: CreateMode.EPHEMERAL });
    await ensemble.kill(1);
    await ensemble.closeTab(2);
    await freeze(ensemble.tab(3));
    await expect(ensemble).not.toHaveLeader();
  });

  test('is healthy in the next test, and has its data', async ({ openEnsemble }) => {
    const ensemble = await openEnsemble(SHARED);
    expect(await ensemble.followers()).toHaveLength(2);
    await expect(ensemble).toHaveZnode('/persistent');
    await expect(ensemble).not.toHaveZnode('/ephemeral');
  });
});

test('a crashed server refuses a connection over WebRTC at once', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  const [follower = 0] = await ensemble.followers();
  await ensemble.kill(await ensemble.leader());
  await ensemble.leader();
  // The follower's election dials the crashed server.
  await ensemble.clearEvents();
  await ensemble.restart(follower);
  const server = ensemble.id(follower);
  const { reason } = await ensemble.waitForEvent('election.notReached', { server });
  expect(reason).not.toContain('no answer');
});
