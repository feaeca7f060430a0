/**
 * Tests written against release 365a8b7, with all that `tabkeeper/playwright`, `window.tabkeeper` and the room server's
 * addresses had there. Do not adapt them: what fails here breaks somebody's tests.
 */

import {
  type Automation,
  type AutomationMember,
  type AutomationStatus,
  closeTab,
  crash,
  expect,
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
  type TabEnsemble,
  test,
  thaw,
  type VoterCount,
  write,
} from 'tabkeeper/playwright';

test.use({ tabkeeperEmbedders: ['http://127.0.0.1:3000'] });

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
