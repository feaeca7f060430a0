/**
 * Uses every function, method, address and test id that docs/api.md names for tabs in release 45c8cfa7 (3.1.0). The `guest-*`
 * buttons are in `page.spec.ts`. Change it only by the changelog's upgrade steps.
 */

import type { Page } from '@playwright/test';
import { CreateMode } from 'tabkeeper/client';
import {
  type Automation,
  type AutomationMember,
  type AutomationStatus,
  closeTab,
  crash,
  type EnsembleEvent,
  expect as baseExpect,
  type Failpoint,
  freeze,
  linked,
  newLink,
  openTab,
  PATIENCE_MS,
  read,
  seated,
  sees,
  servesWithout,
  serving,
  status,
  TabEnsemble,
  test,
  thaw,
  type VoterCount,
  write,
} from 'tabkeeper/playwright';

test.use({ tabkeeperEmbedders: ['http://127.0.0.1:3000'], filmData: true });
test.describe.configure({ timeout: 180_000 });
const expect = baseExpect.configure({ timeout: 60_000 });
const LONG = { timeout: 60_000 };
const SHORT = { timeout: 100 };

const button = (page: Page, name: string) => page.getByRole('button', { name });
const member = (page: Page, sid: number) =>
  page.getByTestId('members').locator(`[data-testid=member][data-sid="${sid}"]`);

async function expectVisible(page: Page, ...testIds: readonly string[]): Promise<void> {
  for (const testId of testIds) await expect(page.getByTestId(testId).first()).toBeVisible();
}

test('a room of tabs, by the functions for tests', async ({ openEnsemble }) => {
  const voters: VoterCount = 3;
  const ensemble: TabEnsemble = await openEnsemble(voters);
  expect(ensemble.tabs).toHaveLength(3);
  expect(ensemble.url).toMatch(/#room=[\w-]+&servers=3&key=[\w-]{22}(&control=[\w-]+)?$/);
  const leader = await ensemble.leader();
  const [one, other] = await ensemble.followers();
  if (one === undefined || other === undefined) throw new Error('three tabs, and not two follow');
  const { sid, state } = await status(leader);
  expect(state).toBe('LEADING');
  expect(await write(one, '/a', 'text')).toBe('/a');
  expect(await read(other, '/a')).toBe('text');
  expect(await read(other, '/none')).toBeNull();
  await linked(one, sid, 'webrtc');

  const frozen = await seated(other);
  await freeze(other);
  await sees(leader, frozen, 'silent');
  await thaw(other);
  await sees(leader, frozen, 'here');
  await ensemble.waitForQuorum();

  expect(await ensemble.crash(leader)).toBe(sid);
  await servesWithout(one, sid);
  await ensemble.reopen();
  await ensemble.waitForQuorum();
  expect(PATIENCE_MS).toBeGreaterThan(10_000);
});

test('one tab, by window.tabkeeper', async ({ context, tabkeeperUrl }) => {
  const tab = await openTab(context, `${tabkeeperUrl}${newLink(1)}`);
  const said: AutomationStatus = await serving(tab);
  expect(said).toEqual({
    ...said,
    sid: 1,
    state: 'LEADING',
    leader: 1,
    servers: [1],
    serving: true,
    stopped: null,
  });
  expect([typeof said.epoch, said.zxid.slice(0, 2)]).toEqual(['number', '0x']);

  const found = await tab.evaluate(async () => {
    const { tabkeeper } = window;
    if (tabkeeper === undefined) throw new Error('no window.tabkeeper');
    const automation: Automation = tabkeeper;
    const members: readonly AutomationMember[] = automation.members();
    const { client } = automation;
    await client.connected();
    await client.create('/greeting', 'hello', { mode: 0 });
    await client.transaction().setData('/greeting', 'again').check('/greeting', 1).commit();
    await client.multi([{ type: 13, path: '/greeting', version: 1 }]);
    await client.sync('/');
    const { data, stat } = await client.getData('/greeting');
    const { children } = await client.getChildren('/');
    automation.watch(['txn', 'request', 'packet']);
    await client.setData('/greeting', null);
    const heard = automation.events.map(({ event }) => event.topic);
    return {
      members: members.map(({ sid, presence, state, link }) => ({ sid, presence, state, link })),
      text: new TextDecoder().decode(data ?? undefined),
      version: stat.version,
      children: [...children].sort(),
      states: [client.state, typeof client.sessionId, typeof client.lastZxid],
      heard: ['election', 'peer', 'session', 'storage'].every((topic) =>
        heard.some((each) => each === topic),
      ),
    };
  });
  expect(found).toEqual({
    members: [{ sid: 1, presence: 'here', state: 'LEADING', link: null }],
    text: 'again',
    version: 1,
    children: ['greeting', 'zookeeper'],
    states: ['connected', 'bigint', 'bigint'],
    heard: true,
  });

  await tab.evaluate(() => window.tabkeeper?.stop());
  await expect.poll(async () => (await status(tab)).stopped).not.toBeNull();
  await tab.evaluate(() => window.tabkeeper?.start());
  expect((await serving(tab)).stopped).toBeNull();
  expect(await read(tab, '/greeting')).toBe('');
  await closeTab(tab);
  const gone = await openTab(context, tabkeeperUrl);
  await expect(gone.getByTestId('open-room')).toBeVisible();
  await crash(gone);
});

test('the addresses of the room server', async ({ page, tabkeeperUrl }) => {
  const titles = { '': /^Tabkeeper/, inspect: /^Inspector · Tabkeeper$/ };
  for (const [address, title] of Object.entries(titles)) {
    const answer = await page.goto(`${tabkeeperUrl}${address}`);
    expect(answer?.status()).toBe(200);
    const policy = answer?.headers()['content-security-policy'];
    expect(policy).toContain("frame-ancestors 'self' http://127.0.0.1:3000");
    await expect(page).toHaveTitle(title);
  }
  const opened = page.evaluate((url) => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}signal/${'0'.repeat(32)}`);
    return new Promise((resolve) => {
      socket.onopen = () => resolve('open');
      socket.onerror = () => resolve('refused');
    });
  }, tabkeeperUrl);
  expect(await opened).toBe('open');
});

test('the faults of a room', async ({ context, tabkeeperUrl }) => {
  const ensemble = await TabEnsemble.open(context, tabkeeperUrl, 3);
  const leader = await ensemble.leader();
  const [follower] = await ensemble.followers();
  if (follower === undefined) throw new Error('no follower');
  const { server: one, stopped } = await status(follower);
  const { server: other } = await status(leader);
  expect(stopped).toBeNull();
  await write(leader, '/a', 'text');

  await ensemble.freeze(one);
  await sees(leader, one, 'silent');
  await ensemble.thaw(one);
  await sees(leader, one, 'here');
  await ensemble.disk(one, 'slow');
  await ensemble.disk(one, 'normal');
  await ensemble.clock(one, 5_000);
  await ensemble.hold(one, other, { oneWay: true });
  await ensemble.release(one, other, { oneWay: true });
  await ensemble.slow(one, other, 5);
  await ensemble.break(one, other);
  await ensemble.partition(
    [one],
    [1, 2, 3].filter((server) => server !== one),
  );
  await ensemble.heal();
  await ensemble.waitForQuorum();
  await expect(ensemble.fault('freeze 9')).rejects.toThrow();

  await ensemble.powerOff(one);
  await sees(leader, one, 'silent');
  await ensemble.heal();
  await sees(leader, one, 'here');
  await expect(async () => expect(await read(follower, '/a')).toBe('text')).toPass();
  await ensemble.wipe(one);
  await follower.waitForFunction(() => window.tabkeeper?.status().stopped !== null);
  await ensemble.fault(`start ${one}`);
  await serving(follower);
  await expect(async () => expect(await read(follower, '/a')).toBe('text')).toPass();
  expect(await ensemble.closeLeader()).toBeGreaterThan(0);
  await ensemble.waitForQuorum();
});

test('window.tabkeeper', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(1);
  const tab = await ensemble.leader();
  const found = await tab.evaluate(async () => {
    const { tabkeeper } = window;
    if (tabkeeper === undefined) throw new Error('no window.tabkeeper');
    const { client, Op } = tabkeeper;
    await client.multi([Op.create('/a'), Op.check('/a', 0)]);
    await tabkeeper.fault('disk 1 slow', 1_000);
    return {
      session: String(client.sessionId),
      servers: [tabkeeper.members()[0]?.server, tabkeeper.events[0]?.server],
      firstLine: (await tabkeeper.film('a title')).split('\n')[0],
    };
  });
  expect(found.servers).toEqual([1, 1]);
  expect(found.firstLine).toContain('a title');

  await ensemble.expire(BigInt(found.session));
  const currentSession = (): Promise<string> =>
    tab.evaluate(async () => {
      await window.tabkeeper?.client.connected();
      return String(window.tabkeeper?.client.sessionId);
    });
  await expect(async () => expect(await currentSession()).not.toBe(found.session)).toPass();
  await ensemble.cut(BigInt(await currentSession()));
  await tab.waitForFunction(() => window.tabkeeper?.client.state !== 'connected');
});

test('changing the voters', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(1);
  const first = await ensemble.leader();
  const voters = expect.poll(async () => (await status(first)).servers);
  await write(first, '/a', 'text');

  const second = await ensemble.addServer();
  await voters.toEqual([1, 2]);
  const third = await ensemble.addServer({ observer: true });
  expect(await status(third)).toMatchObject({ sid: 3, state: 'OBSERVING', readOnly: false });
  await ensemble.promote(3);
  await voters.toEqual([1, 2, 3]);
  await ensemble.demote(3);
  await voters.toEqual([1, 2]);
  await ensemble.removeServer(2);
  await voters.toEqual([1]);
  expect(second.isClosed()).toBe(true);
  await expect(async () => expect(await read(third, '/a')).toBe('text')).toPass();
});

test('a server without a quorum is read-only with ?readonlymode', async ({
  context,
  tabkeeperUrl,
}) => {
  const url = `${tabkeeperUrl}?readonlymode${newLink(3)}`;
  const first = await openTab(context, url);
  await seated(first);
  const second = await openTab(context, url);
  await expect.poll(() => status(first)).toMatchObject({ serving: true, readOnly: false });
  await second.close();
  await expect.poll(() => status(first)).toMatchObject({ serving: false, readOnly: true });
});

test('the pages of the room server', async ({ page, request, tabkeeperUrl }) => {
  for (const route of ['learn', 'code', 'docs']) {
    await expect(await request.get(tabkeeperUrl + route)).toBeOK();
  }
  await page.goto(`${tabkeeperUrl}#new`);
  expect(await seated(page)).toBe(1);
});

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

test('a failpoint, events and settings', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({
    autoHeal: false,
    tickTimeMs: 1_000,
    settings: { syncLimit: 20, forceSnapshotSync: true },
    topics: ['packet'],
  });
  const leader = ensemble.id(await ensemble.leader());
  const zk = await ensemble.connect({ server: leader });
  await (await ensemble.failpoint(leader, 'afterProposal')).disarm();
  await ensemble.clearEvents();
  const failpoint: Failpoint = await ensemble.failpoint(leader, 'beforeCommit');
  await expect(zk.create('/order', 'one')).rejects.toThrow();
  await failpoint.reached();
  await expect(ensemble).toHaveRole(leader, 'down');
  const established: EnsembleEvent<'zab.established'> = await ensemble.waitForEvent(
    'zab.established',
    (event) => event.server !== leader,
  );
  expect(established.supporters).not.toContain(leader);
  await expect(ensemble).toHaveZnode('/order', 'one');
  expect(await ensemble.events('packet.sent', { server: leader, packet: 'PROPOSAL' })).not.toEqual(
    [],
  );

  await ensemble.restart(leader);
  const { sync } = await ensemble.waitForEvent('zab.syncChosen', { learner: leader });
  expect(sync).toBe('SNAP');
});

test('tabs without views, a failpoint for one path, and views on demand', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false });
  const leader = ensemble.id(await ensemble.leader());
  const zk = await ensemble.connect({ server: leader });
  const failpoint = await ensemble.failpoint(leader, 'beforeCommit', { path: '/order' });
  await zk.create('/other');
  await expect(zk.create('/order', 'one')).rejects.toThrow();
  await failpoint.reached();
  await expect(ensemble).toHaveZnode('/order', 'one');

  const next = await ensemble.leader();
  await expect(next.getByTestId('tree')).toHaveCount(0);
  const page = await ensemble.showViews(next);
  await expect(page.getByRole('treeitem', { name: 'order' })).toBeVisible({ timeout: 45_000 });
});

test('waits with their own timeouts, and the standing of a frozen tab', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 600_000 });
  const former = await ensemble.closeLeader(LONG);
  const leader = await ensemble.leader(LONG);
  await servesWithout(leader, former, LONG);
  await sees(leader, former, 'closed', LONG);
  const [follower = leader] = await ensemble.followers(LONG);
  const standing = (await ensemble.showViews(follower)).getByTestId('standing');
  await expect(standing).toHaveAttribute('data-standing', 'serving', LONG);

  await ensemble.freeze(follower);
  await expect(standing).toHaveAttribute('data-standing', 'stopped', LONG);
  await expect(ensemble.leader(SHORT)).rejects.toThrow();
  await expect(ensemble.followers(SHORT)).rejects.toThrow();
  await expect(ensemble.waitForQuorum(SHORT)).rejects.toThrow();

  await ensemble.thaw(follower);
  const reopened = await ensemble.reopen(LONG);
  expect(await seated(reopened, LONG)).toBe(former);
  expect((await serving(reopened, LONG)).sid).toBe(former);
  await ensemble.waitForQuorum(LONG);
});

test.describe('with ensembleOptions', () => {
  test.use({ ensembleOptions: { servers: 1, ui: false } });

  test('a named session, waitForServing, and the link of a tab', async ({ openEnsemble }) => {
    const ensemble = await openEnsemble();
    await ensemble.waitForServing(1, LONG);
    ensemble.nameSession((await ensemble.connect()).sessionId, 'billing');
    ensemble.note('billing', 'started');
    expect(await ensemble.connectStringFor('w1', { server: 1 })).toMatch(/:\d+$/);
    const tab = ensemble.tab(1);
    expect(await tab.evaluate(() => window.tabkeeper?.link)).toContain('&control=');
    expect(tab.url()).not.toContain('&control=');
    expect(await status(tab)).toMatchObject({ sid: 1, server: 1, servers: [1] });
  });
});

test('the roles and settings in Invite', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1 });
  const page = await ensemble.leader(LONG);
  await page.getByTestId('share').click();
  await page.getByTestId('change-role').click(); // The upgrade step of 4.0.
  await page.getByTestId('invite-watch').check();
  await expect(page.getByTestId('room-link')).toHaveValue(/&observer$/);
  await page.keyboard.press('Escape');
  await page.getByTestId('share').click();
  await page.getByTestId('more-options').click();
  await page.getByTestId('close-room').check();
  await expect(page.getByTestId('close-room')).toBeChecked();
});

test('toHaveQuorum, and a fault that outlives a tab', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, autoHeal: false });
  await expect(ensemble).toHaveQuorum();
  const [one = 0, other = 0] = (await ensemble.followers()).map((tab) => ensemble.id(tab));
  await ensemble.slow(one, other, 5);
  await ensemble.closeTab(one);
  await ensemble.kill(other);
  await expect(ensemble).not.toHaveQuorum();

  await ensemble.restart(one);
  await expect(ensemble).toHaveQuorum();
  expect(await ensemble.tab(one).evaluate(() => globalThis.tabkeeper?.faults())).toContainEqual(
    expect.objectContaining({ server: one, part: `from ${other}`, state: 'slow', delayMs: 5 }),
  );
});

test('one client’s network, and the list of sessions', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false, autoHeal: false });
  const zk = await ensemble.connect({ sessionTimeoutMs: 40_000 });
  const other = await ensemble.connect({ sessionTimeoutMs: 40_000 });
  const name = `0x${zk.sessionId.toString(16)}`;
  expect((await ensemble.sessions()).get(name)).toBe(1);

  await ensemble.holdClient(zk.sessionId);
  const held = zk.create('/held');
  await other.create('/passed');
  expect(await other.exists('/held')).toBeNull();
  await ensemble.releaseClient(String(zk.sessionId));
  await held;

  await ensemble.slowClient(name, 200);
  const startMs = performance.now();
  await zk.exists('/');
  expect(performance.now() - startMs).toBeGreaterThan(300);

  await ensemble.expire(Buffer.from(name.slice(2).padStart(16, '0'), 'hex'));
  await expect.poll(async () => (await ensemble.sessions()).has(name)).toBe(false);
});

test('slow motion, its stages and the topic of the headline', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ui: false, timeoutMs: 60_000 });
  const [follower = await ensemble.leader()] = await ensemble.followers();
  const page = await ensemble.showViews(follower);
  const toggle = page.getByTestId('slow-motion');
  const isSlowed = () => page.evaluate(() => globalThis.tabkeeper?.slowMotion());
  await toggle.click();
  await expect.poll(isSlowed).toBe(true);
  await page.evaluate(() => globalThis.tabkeeper?.setSlowMotion(false));
  await expect(toggle).not.toBeChecked();
  await ensemble.setSlowMotion(true);
  await ensemble.heal();
  await expect(toggle).toBeChecked();

  await Promise.all([
    expect(page.getByTestId('election-stage')).toHaveAttribute(
      'data-stage',
      /^(vote|epoch|sync|serve)$/,
    ),
    ensemble.closeLeader(),
  ]);
  await ensemble.leader();
  await expect(page.getByTestId('why-now')).toHaveAttribute(
    'data-topic',
    /^(news|missing|leading)$/,
  );
  await ensemble.reset();
  expect(await isSlowed()).toBe(false);
});

test('the results of a slowed election, and the topics of the headline', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const [follower = await ensemble.leader()] = await ensemble.followers();
  const page = await ensemble.showViews(follower);
  const expectTopic = (topic: string | RegExp) =>
    expect(page.getByTestId('why-now')).toHaveAttribute('data-topic', topic);
  await expectTopic(/^(news|leading)$/);
  await ensemble.setSlowMotion(true);
  await Promise.all([expectTopic('electing'), ensemble.closeLeader()]);
  await expect(page.getByTestId('election-results')).toContainText('DIFF');
  await expectTopic(/^(news|missing)$/);

  for (const tab of ensemble.tabs) if (tab !== page) await ensemble.closeTab(tab);
  await expectTopic('noQuorum');
  await ensemble.stop(page);
  await expectTopic('stopped');
});

test('a znode with new parents, a watch-only guest, and a fault for a reloading tab', async ({
  browser,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const page = await ensemble.showViews(await ensemble.leader());
  await page.getByRole('button', { name: 'Create a node' }).click();
  await page.getByTestId('create-path').fill('/shop/config');
  await page.getByTestId('create-data').fill('1.7.0');
  await page.getByTestId('create-confirm').click();
  await expect(page.getByTestId('node-path')).toHaveText('/shop/config');
  await expect(ensemble).toHaveZnode('/shop/config', '1.7.0');

  await page.getByTestId('share').click();
  await page.getByTestId('change-role').click(); // The upgrade step of 4.0.
  await page.getByTestId('invite-watch').check();
  const link = await page.getByTestId('room-link').inputValue();
  await page.keyboard.press('Escape');
  const guests = await browser.newContext();
  await openTab(guests, link);
  await expect(page.getByTestId('watchers')).toHaveText('1 viewer'); // The upgrade step of 4.0.
  await guests.close();

  const [follower = page] = await ensemble.followers();
  await follower.reload({ waitUntil: 'commit' });
  await ensemble.kill(follower);
  await expect(page.getByTestId('why-now')).toHaveAttribute('data-topic', /^(news|missing)$/);
});

test('a failed `toHaveZnode` lists the writes, and an observer’s link returns to a promoted seat', async ({
  context,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false, timeoutMs: 60_000 });
  const zk = await ensemble.connect({ name: 'admin' });
  await zk.create('/release', '1.11.0');
  await expect(expect(ensemble).toHaveZnode('/release', 'other', { timeout: 500 })).rejects.toThrow(
    /admin/,
  );

  await ensemble.addServer();
  await ensemble.closeTab(await ensemble.addServer());
  await ensemble.waitForQuorum();
  expect(ensemble.id(await ensemble.addServer({ observer: true }))).toBe(4);
  const returned = await openTab(context, `${ensemble.url}&observer`);
  await serving(returned);
  expect((await status(returned)).sid).toBe(3);
});

test('opening a room and inviting others', async ({ context, tabkeeperUrl }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  const page = await openTab(context, tabkeeperUrl);
  await page.getByTestId('open-room').click();
  expect(await seated(page)).toBe(1);
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'lostQuorum');
  await expect(page.getByTestId('my-state')).toHaveAttribute('data-state', 'LOOKING');

  await page.getByTestId('share').click();
  await page.getByTestId('change-role').click(); // The upgrade step of 4.0.
  await page.getByTestId('invite-control').check();
  const link = await page.getByTestId('room-link').inputValue();
  expect(link).toMatch(/#room=/);
  await page.keyboard.press('Escape');
  await button(page, 'Invite').click();
  await page.getByTestId('change-role').click(); // The upgrade step of 4.0.
  await page.getByTestId('invite-control').check();
  await expect(page.getByRole('dialog').getByRole('textbox', { name: 'Room link' })).toHaveValue(
    link,
  );
  await button(page, 'Copy').click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(link);
});

test('a tab that cannot join', async ({ page, tabkeeperUrl }) => {
  await page.goto(tabkeeperUrl + newLink(3).replace('servers=3', 'servers=4'));
  await expectVisible(page, 'link-problem');

  await page.addInitScript(() => {
    if (sessionStorage.getItem('allowed') !== null) return;
    IDBFactory.prototype.open = () => {
      throw new DOMException('The operation is insecure.', 'SecurityError');
    };
  });
  await page.goto('about:blank');
  await page.goto(tabkeeperUrl + newLink(1));
  await expectVisible(page, 'refused');
  await page.evaluate(() => sessionStorage.setItem('allowed', 'yes'));
  await page.getByTestId('try-again').click();
  expect(await seated(page)).toBe(1);
});

test('a first visit without a room server', async ({ page, tabkeeperUrl }) => {
  await page.addInitScript(() => {
    window.WebSocket = class extends WebSocket {
      constructor(url: string | URL) {
        super(String(url).replace('/signal/', '/nothing/'));
      }
    };
  });
  await page.goto(tabkeeperUrl + newLink(1));
  await serving(page);
  await page.getByTestId('tab-storage').click();
  await expectVisible(page, 'room-server-away', 'first-visit');
  await expect(page.getByTestId('storage')).toHaveAttribute(
    'data-promise',
    /^(kept|mayBeDropped|unknown)$/,
  );
  await page.evaluate(() => window.tabkeeper?.stop());
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'stopped');
});

test('a room whose data is in another browser', async ({ browser, openEnsemble }) => {
  const ensemble = await openEnsemble(1);
  const elsewhere = await browser.newContext();
  const observer = await openTab(elsewhere, ensemble.url);
  await serving(observer);
  await ensemble.closeLeader();
  await expect(observer.getByTestId('standing')).toHaveAttribute('data-standing', 'lostData');
  await elsewhere.close();
});

test('the data tree, by test ids', async ({ openEnsemble }) => {
  const page = await (await openEnsemble(1)).leader();
  await page.getByTestId('create').click();
  await page.getByTestId('create-path').fill('/color');
  await page.getByTestId('create-data').fill('red');
  await page.getByTestId('create-mode').selectOption('1');
  await page.getByTestId('create-confirm').click();
  await page.getByTestId('tree').locator('[data-testid=znode][data-path="/color"]').click();
  await expect(page.getByTestId('node-path')).toHaveText('/color');
  await expect(page.getByTestId('data')).toHaveValue('red');
  await expect(page.getByTestId('stat-ephemeralOwner')).toContainText(/0x0*[1-9a-f]/);

  await page.getByTestId('watch-data').click();
  await page.getByTestId('watch-children').click();
  await page.getByTestId('data').fill('blue');
  await page.getByTestId('save').click();
  await expect(page.getByTestId('fired-watches')).toContainText('NodeDataChanged');
  await expect(page.getByTestId('stat').getByTestId('stat-version')).toHaveText('1');
  const fields = await page.evaluate(async () =>
    Object.keys((await window.tabkeeper?.client.exists('/color')) ?? {}),
  );
  expect(fields).toHaveLength(11);
  await expectVisible(page, ...fields.map((field) => `stat-${field}`));

  await page.getByTestId('delete').click();
  await page.getByTestId('delete-confirm').click();
  await expect.poll(() => read(page, '/color')).toBeNull();

  await page.evaluate(async () => {
    const writeOnly = [{ perms: 2, id: { scheme: 'world', id: 'anyone' } }];
    await window.tabkeeper?.client.create('/secret', '', { acl: writeOnly });
  });
  await page.locator('[data-testid=znode][data-path="/secret"]').click();
  await expectVisible(page, 'problem');
});

test('the data tree, by roles and button names', async ({ openEnsemble }) => {
  const page = await (await openEnsemble(1)).leader();
  await button(page, 'Create a node').click();
  await page.getByRole('dialog').getByTestId('create-path').fill('/color');
  await page.getByTestId('create-confirm').click();
  const item = page.getByRole('tree').getByRole('treeitem', { name: 'color' });
  await item.click();
  await button(page, 'Watch data').click();
  await page.getByTestId('data').fill('blue');
  await button(page, 'Save').click();
  await expect.poll(() => read(page, '/color')).toBe('blue');
  await expect(page.getByTestId('fired-watches')).toContainText('/color');
  await button(page, 'Delete').click();
  await page.getByTestId('delete-confirm').click();
  await expect(item).toHaveCount(0);
  await page.getByTestId('tab-events').click();
  await expect(page.getByRole('log').first()).toBeAttached();
});

test('the ensemble, its election and the timeline', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(3);
  const [page] = await ensemble.followers();
  if (page === undefined) throw new Error('no follower');
  await page.bringToFront();
  const { sid, leader, epoch } = await status(page);
  await expectVisible(page, 'who-am-i', 'stage', 'ring', 'why-now', 'ribbon', 'moment');
  await expect(page.getByTestId('my-sid')).toContainText(String(sid));
  await expect(page.getByTestId('my-state')).toHaveAttribute('data-state', 'FOLLOWING');
  await expect(page.getByTestId('my-leader')).toContainText(String(leader));
  await expect(page.getByTestId('my-epoch')).toContainText(String(epoch));
  await expect(page.getByTestId('my-zxid')).toContainText('0x');
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'serving');
  await expect(page.getByTestId('member')).toHaveCount(3);
  await expect(member(page, sid)).toHaveAttribute('data-state', 'FOLLOWING');
  await expect(member(page, sid)).toHaveAttribute('data-presence', 'here');
  await expect(page.locator('[data-testid=link][data-state=up]').first()).toBeAttached();

  const former = await ensemble.closeLeader();
  await servesWithout(page, former);
  await expect(member(page, former)).toHaveAttribute('data-presence', 'closed');
  await page.getByTestId('tab-events').click();
  await page.getByTestId('details').check();
  await page.getByTestId('whose').selectOption(String(sid));
  const reason = page
    .getByTestId('reasons')
    .getByTestId('reason')
    .filter({ hasText: /vote/i })
    .last();
  await reason.click();
  await expect(reason.getByTestId('source')).toContainText(/[A-Z]\w+/);

  await page.getByTestId('election').last().click();
  await expectVisible(page, 'back-to-live');
  await page.getByTestId('play').click();
  await page.getByTestId('next-decision').click();
  await page.getByTestId('election').last().click();
  await page.getByTestId('back-to-live').click();
  await expect(page.getByTestId('back-to-live')).toBeHidden();
});

test('messages and the message sequence', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(3);
  const page = await ensemble.leader();
  await page.bringToFront();
  await page.getByTestId('tab-messages').click();
  await page.getByTestId('every-message').check();
  const writeMany = (count: number): Promise<unknown> =>
    page.evaluate(async (length) => {
      const writes = Array.from({ length }, () => window.tabkeeper?.client.setData('/', 'x'));
      await Promise.all(writes);
    }, count);
  const briefly = { timeout: 2_000 };
  await expect(async () => {
    await writeMany(1);
    await expect(page.locator('[data-testid=message][data-kind]').first()).toBeAttached(briefly);
  }).toPass();

  await expectVisible(page, 'sequence');
  await expect(page.getByTestId('sequence-count')).toHaveText(/^[1-9]/);
  await page.getByTestId('sequence-rows').press('End');
  await expectVisible(page, 'message-detail');
  await page.getByTestId('sequence-path').fill('/');
  await page.getByTestId('sequence-session').fill('0xdead');
  await expect(page.getByTestId('sequence-count')).toHaveText(/^0/);

  await page.getByTestId('tab-events').click();
  await expect(async () => {
    await writeMany(1_000);
    await expect(page.getByTestId('missed')).toHaveText(/\d/, briefly);
  }).toPass();
  await expect(page.getByTestId('drawn')).toBeAttached();
});
