/** Background tabs: hidden, frozen by the browser, or restored with the back button. */

import type { PlainChromium, PlainTab } from '../harness/plainChromium.ts';
import { newLink, openTab, seated } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

// These tests wait for several ticks, however fast the machine is.
test.describe.configure({ timeout: 240_000 });

const serves = (tab: PlainTab): Promise<void> =>
  tab.until('it serves', () => globalThis.tabkeeper?.status().serving === true, null);

const isConnected = (tab: PlainTab): Promise<void> =>
  tab.until(
    'its client is connected',
    () => globalThis.tabkeeper?.client.state === 'connected',
    null,
  );

const statusOf = (tab: PlainTab) =>
  tab.evaluate(() => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    return globalThis.tabkeeper.status();
  });

const create = (tab: PlainTab, path: string): Promise<string> =>
  tab.evaluate(async (at) => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    return globalThis.tabkeeper.client.create(at, at);
  }, path);

/** Which of these nodes the tab's server has, once it has caught up with the leader. */
const found = (tab: PlainTab, paths: readonly string[]): Promise<string[]> =>
  tab.evaluate(async (wanted) => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    const { client } = globalThis.tabkeeper;
    await client.sync('/');
    const there = await Promise.all(wanted.map((path) => client.exists(path)));
    return wanted.filter((_path, index) => there[index] !== null);
  }, paths);

/** A node's data on the tab's server, once it has caught up with the leader. */
const read = (tab: PlainTab, path: string): Promise<string> =>
  tab.evaluate(async (at) => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    const { client } = globalThis.tabkeeper;
    await client.sync('/');
    return new TextDecoder().decode((await client.getData(at)).data ?? undefined);
  }, path);

const seesAs = (tab: PlainTab, sid: number, presence: string): Promise<void> =>
  tab.until(
    `it sees server ${sid} as ${presence}`,
    ([wanted, as]) =>
      globalThis.tabkeeper?.members().some((one) => one.sid === wanted && one.presence === as) ===
      true,
    [sid, presence] as const,
  );

interface Room {
  readonly url: string;
  readonly leader: PlainTab;
  readonly followers: readonly [PlainTab, PlainTab];
}

/** Opens a room of three background tabs behind a fourth, empty tab. */
async function hiddenRoom(browser: PlainChromium, appUrl: string): Promise<Room> {
  const url = appUrl + newLink(3);
  const tabs = [];
  for (let count = 0; count < 3; count++) tabs.push(await browser.open(url));
  await browser.open(`${appUrl}nothing-here`);
  await Promise.all(tabs.map(serves));
  const states = await Promise.all(tabs.map(statusOf));
  const leader = tabs[states.findIndex(({ state }) => state === 'LEADING')];
  const [one, other] = tabs.filter((tab) => tab !== leader);
  if (leader === undefined || one === undefined || other === undefined) {
    throw new Error(`no tab is the leader: ${JSON.stringify(states)}`);
  }
  for (const tab of tabs) expect(await tab.evaluate(() => document.visibilityState)).toBe('hidden');
  return { url, leader, followers: [one, other] };
}

test(
  'ten tabs opened at once in one window become three voters and seven observers, and all serve',
  { tag: '@demanding' },
  async ({ plainBrowser, appUrl }) => {
    const url = appUrl + newLink(3);
    const tabs = await Promise.all(Array.from({ length: 10 }, () => plainBrowser.open(url)));
    await Promise.all(tabs.map(serves));
    const sids = (await Promise.all(tabs.map(statusOf))).map(({ sid }) => sid);
    expect(sids.sort((left, right) => left - right)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    await Promise.all(tabs.map(isConnected));
    await create(tabs[9] as PlainTab, '/of-ten');
    for (const tab of tabs) expect(await read(tab, '/of-ten')).toBe('/of-ten');
  },
);

test('hidden tabs keep leading and following, and accept a new tab', async ({
  plainBrowser,
  appUrl,
}) => {
  const { url, leader, followers } = await hiddenRoom(plainBrowser, appUrl);
  const before = await statusOf(leader);
  const isChecked = (count: number): boolean => {
    const checks = (globalThis.tabkeeper?.events ?? []).filter(
      ({ event }) => event.topic === 'zab' && event.type === 'pingCheck',
    );
    return checks.length >= count;
  };
  await leader.until('six ticks have gone by', isChecked, 6);
  await create(followers[0], '/hidden');
  expect(await found(followers[1], ['/hidden'])).toEqual(['/hidden']);
  const isShown = (path: string): boolean =>
    document.querySelector(`[data-testid=znode][data-path="${path}"]`) !== null;
  await followers[1].until('the hidden tree shows the znode', isShown, '/hidden');
  const newcomer = await plainBrowser.open(url);
  await serves(newcomer);
  await create(newcomer, '/new');
  expect(await found(leader, ['/hidden', '/new'])).toEqual(['/hidden', '/new']);
  const { state, leader: sid, epoch } = await statusOf(leader);
  expect({ state, leader: sid, epoch }).toEqual({
    state: 'LEADING',
    leader: before.leader,
    epoch: before.epoch,
  });
});

const click = (tab: PlainTab, selector: string): Promise<void> =>
  tab.until(
    `${selector} is clicked`,
    (wanted) => {
      const element = document.querySelector<HTMLElement>(wanted);
      // A hidden page draws late, so a button can still be disabled when its server already serves.
      if (element === null || element.matches(':disabled')) return false;
      element.click();
      return true;
    },
    selector,
  );

const shows = (tab: PlainTab, selector: string): Promise<void> =>
  tab.until(`it shows ${selector}`, (wanted) => document.querySelector(wanted) !== null, selector);

test(
  'tabs replay a write and an election that happened while they were hidden',
  { tag: '@journey' },
  async ({ plainBrowser, appUrl }) => {
    const { leader, followers } = await hiddenRoom(plainBrowser, appUrl);
    const [writer, reader] = followers;
    for (const tab of [leader, writer, reader]) await shows(tab, '[data-testid=log-row]');
    await writer.front();
    await isConnected(writer);
    await create(writer, '/hello');
    for (const tab of [reader, leader]) {
      await shows(tab, '[data-testid=znode][data-path="/hello"]');
      expect(await tab.evaluate(() => document.visibilityState)).toBe('hidden');
      await tab.front();
      await click(tab, 'button[title*="create /hello"]');
      await shows(tab, '[data-testid=replay-step][data-kind=reply]');
      await click(tab, '[data-testid=back-to-live]');
    }
    const { epoch } = await statusOf(leader);
    await leader.close();
    for (const tab of followers) {
      await tab.until(
        'it serves in a later epoch',
        (former) => {
          const now = globalThis.tabkeeper?.status();
          return now?.serving === true && now.epoch > former;
        },
        epoch,
      );
    }
    await reader.front();
    await shows(reader, '[data-testid=member][data-state=ABSENT]');
    await click(reader, '[data-testid=watch-election]');
    for (const kind of ['fault', 'won'])
      await shows(reader, `[data-testid=replay-step][data-kind=${kind}]`);
    await isConnected(reader);
    expect(await read(reader, '/hello')).toBe('/hello');
  },
);

test('the demo keeps doing jobs in hidden tabs, and after the holder’s tab closes', async ({
  plainBrowser,
  appUrl,
}) => {
  const { leader, followers } = await hiddenRoom(plainBrowser, appUrl);
  const tabs = [leader, ...followers];
  await click(leader, '[data-testid=tab-demo]');
  await click(leader, '[data-testid=start-demo]');
  await expect.poll(() => found(leader, ['/demo/jobs'])).toHaveLength(1);
  const jobs = async (tab: PlainTab) => JSON.parse(await read(tab, '/demo/jobs'));
  await expect.poll(async () => (await jobs(leader)).done).toBeGreaterThan(1);

  const [holder] = Object.keys((await jobs(leader)).last);
  const { home } = JSON.parse(await read(leader, `/demo/workers/${holder}`));
  const sids = (await Promise.all(tabs.map(statusOf))).map(({ sid }) => sid);
  await tabs.splice(sids.indexOf(home), 1)[0]?.close();
  const other = tabs[0] as PlainTab;
  await expect(async () => expect(Object.keys((await jobs(other)).last)).toHaveLength(2)).toPass({
    timeout: 45_000,
  });
  expect(await read(other, '/demo/problem')).toBe('');
  expect(await other.evaluate(() => document.visibilityState)).toBe('hidden');
});

test(
  'the room replaces a frozen leader, which follows when it thaws',
  { tag: '@durability' },
  async ({ plainBrowser, appUrl }) => {
    const { leader, followers } = await hiddenRoom(plainBrowser, appUrl);
    const { sid, epoch } = await statusOf(leader);
    await create(leader, '/before');
    await leader.freeze();
    for (const tab of followers) {
      await seesAs(tab, sid, 'silent');
      await tab.until(
        'it serves under another leader',
        (former) => {
          const now = globalThis.tabkeeper?.status();
          return now?.serving === true && now.leader !== former;
        },
        sid,
      );
    }
    await followers[0].until(
      'the page says so',
      (former) => {
        const member = document.querySelector(`[data-testid="member"][data-sid="${former}"]`);
        return /not answering|no answer/i.test(member?.textContent ?? '');
      },
      sid,
    );
    await create(followers[0], '/while');
    // This runs as soon as the tab thaws, when its server still believes that it leads.
    const late = create(leader, '/late').then(
      () => true,
      () => false,
    );
    await leader.thaw();
    const acknowledged = await late;
    await leader.until(
      'it follows',
      () => {
        const now = globalThis.tabkeeper?.status();
        return now?.serving === true && now.state === 'FOLLOWING';
      },
      null,
    );
    expect((await statusOf(leader)).epoch).toBeGreaterThan(epoch);
    for (const tab of followers) await seesAs(tab, sid, 'here');
    const paths = ['/before', '/while', '/late'];
    const kept = await found(followers[0], paths);
    expect(kept).toEqual(paths.slice(0, kept.length));
    expect(kept.length).toBeGreaterThanOrEqual(acknowledged ? 3 : 2);
    for (const tab of [leader, followers[1]]) expect(await found(tab, paths)).toEqual(kept);
  },
);

test('the room keeps working without a frozen follower, which catches up when it thaws', async ({
  plainBrowser,
  appUrl,
}) => {
  const { leader, followers } = await hiddenRoom(plainBrowser, appUrl);
  const [frozen, other] = followers;
  const { sid } = await statusOf(frozen);
  const { epoch } = await statusOf(leader);
  await frozen.freeze();
  await seesAs(leader, sid, 'silent');
  await create(other, '/while');
  await frozen.thaw();
  await seesAs(leader, sid, 'here');
  await serves(frozen);
  // If the freeze outlasted the session, the page first has to replace its client.
  await isConnected(frozen);
  expect(await found(frozen, ['/while'])).toEqual(['/while']);
  for (const tab of [leader, other, frozen]) expect((await statusOf(tab)).epoch).toBe(epoch);
});

test('a page restored from the back/forward cache is the same server', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(1));
  expect(await seated(page)).toBe(1);
  const reloaded = page.waitForEvent('load');
  await page.evaluate(() => {
    document.body.setAttribute('data-old', '');
    dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }));
    dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }));
  });
  await reloaded;
  await expect(page.locator('body[data-old]')).toHaveCount(0);
  expect(await seated(page)).toBe(1);
});

test(
  'a tab that leaves the page and comes back is the same server, with its data',
  { tag: '@durability' },
  async ({ plainBrowser, appUrl }) => {
    const tab = await plainBrowser.open(appUrl + newLink(1));
    await serves(tab);
    await create(tab, '/kept');
    await tab.evaluate((elsewhere) => {
      document.body.setAttribute('data-old', '');
      location.assign(elsewhere);
    }, `${appUrl}nothing-here`);
    await tab.until('it is elsewhere', () => globalThis.tabkeeper === undefined, null);
    await tab.evaluate(() => history.back());
    // A page restored from the back/forward cache briefly shows its old state.
    await tab.until(
      'a new page serves',
      () =>
        document.querySelector('[data-old]') === null &&
        globalThis.tabkeeper?.status().serving === true,
      null,
    );
    expect((await statusOf(tab)).sid).toBe(1);
    expect(await found(tab, ['/kept'])).toEqual(['/kept']);
  },
);
