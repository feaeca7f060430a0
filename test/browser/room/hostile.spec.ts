/**
 * Impatient, unlucky and hostile users: they open links repeatedly, keep reloading, delete data and
 * stop servers.
 */

import type { BrowserContext, Page } from '@playwright/test';
import { openRoom, read, showViews, splitByLeader, write } from '../harness/ensemble.ts';
import {
  newLink,
  openTab,
  openWithoutViews,
  PATIENCE_MS,
  seated,
  sees,
  serving,
  status,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { clearSiteData } from '../harness/siteData.ts';
import { startRestartableServer } from '../harness/restartableServer.ts';

const RELOAD_COUNT = 20;

/** Does not wait for the page to load. The browser handles overlapping reloads. */
const reloadHastily = (page: Page): Promise<unknown> =>
  page.reload({ waitUntil: 'commit' }).catch(() => null);

const sidsOf = async (pages: readonly Page[]): Promise<number[]> => {
  const all = await Promise.all(pages.map(serving));
  return all.map(({ sid }) => sid).sort((left, right) => left - right);
};

test(
  'a tab reloaded twenty times in a row, before it has a seat, is the same server with its data',
  { tag: '@durability' },
  async ({ context, appUrl }) => {
    const { pages } = await openRoom(context, appUrl);
    const [hasty, other] = pages as [Page, Page, Page];
    const { sid } = await status(hasty);
    await write(other, '/kept', 'yes');
    for (let count = 0; count < RELOAD_COUNT; count++) {
      // The page has loaded, but has not joined the room yet.
      await hasty.reload();
    }
    expect(await seated(hasty)).toBe(sid);
    for (const page of pages) await serving(page);
    expect(await read(hasty, '/kept')).toBe('yes');
    expect(await sidsOf(pages)).toEqual([1, 2, 3]);
  },
);

test('all tabs form the same ensemble again after reloading at once, five times @gate', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl);
  const before = await Promise.all(pages.map(status));
  await write(pages[0] as Page, '/kept', 'yes');
  for (let count = 0; count < 5; count++) {
    await Promise.all(pages.map(reloadHastily));
  }
  const after = await Promise.all(pages.map(serving));
  expect(after.map(({ sid }) => sid)).toEqual(before.map(({ sid }) => sid));
  expect(await read(pages[2] as Page, '/kept')).toBe('yes');
});

test('when two tabs ask for the same seat, one gets it and the other waits until it is free', async ({
  context,
  appUrl,
}) => {
  const url = `${appUrl + newLink(3)}&sid=2`;
  const pages = await Promise.all([openWithoutViews(context, url), openWithoutViews(context, url)]);
  const [winner, loser] = await Promise.all(
    pages.map(async (page) => {
      await page.waitForFunction(
        () =>
          globalThis.tabkeeper !== undefined ||
          document.body.innerText.includes('is running in another tab'),
      );
      return page.evaluate(() => globalThis.tabkeeper !== undefined);
    }),
  ).then((seats) => [pages[seats.indexOf(true)], pages[seats.indexOf(false)]]);
  if (winner === undefined || loser === undefined) throw new Error('both or neither got the seat');
  await winner.close({ runBeforeUnload: true });
  await loser.reload();
  expect(await seated(loser)).toBe(2);
});

test(
  'seven servers keep serving with three of them closed, and stop with four',
  { tag: '@demanding' },
  async ({ context, appUrl }) => {
    const { url, pages } = await openRoom(context, appUrl, 7);
    const { others } = await splitByLeader(pages);
    const [kept, ...rest] = others as [Page, ...Page[]];
    await showViews(kept);
    const closing = pages.filter((page) => page !== kept).slice(0, 3);
    await Promise.all(closing.map((page) => page.close({ runBeforeUnload: true })));
    await expect
      .poll(async () => (await status(kept)).serving, { timeout: PATIENCE_MS })
      .toBe(true);
    // A write that the leader accepted before leaving may be committed without a reply, so a retry is
    // rejected.
    await expect(async () => {
      if ((await read(kept, '/four')) === null) await write(kept, '/four', 'of seven');
    }).toPass({ timeout: PATIENCE_MS });
    const fourth = rest.find((page) => !closing.includes(page));
    await fourth?.close({ runBeforeUnload: true });
    await expect(kept.getByTestId('standing')).toContainText(
      'Open one more to resume reads and writes',
      {
        timeout: PATIENCE_MS,
      },
    );
    const back = await openTab(context, url);
    await serving(back);
    expect(await read(back, '/four')).toBe('of seven');
  },
);

test('the other tabs keep serving while the leader visits another page and comes back', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl);
  const { leader, others } = await splitByLeader(pages);
  const { sid } = await status(leader);
  await write(leader, '/kept', 'yes');
  await leader.goto('about:blank');
  await Promise.all(others.map(serving));
  for (let count = 0; count < 3; count++) {
    await leader.goBack();
    await leader.goForward();
  }
  await leader.goBack();
  expect(await seated(leader)).toBe(sid);
  await serving(leader);
  expect(await read(leader, '/kept')).toBe('yes');
});

test('a server reconnects after the browser closes its connections, as when a machine sleeps', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(() => {
    let asleep = false;
    const connections = new Set<RTCPeerConnection>();
    addEventListener('slept', () => {
      asleep = true;
      for (const connection of connections) connection.close();
      connections.clear();
    });
    addEventListener('awake', () => (asleep = false));
    globalThis.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        connections.add(this);
      }

      override createDataChannel(label: string, init?: RTCDataChannelInit): RTCDataChannel {
        const channel = super.createDataChannel(label, init);
        // This side gets no close event.
        channel.addEventListener('close', (event) => {
          if (asleep) event.stopImmediatePropagation();
        });
        return channel;
      }
    };
  });
  const { pages } = await openRoom(context, appUrl);
  const errors: string[] = [];
  for (const page of pages) page.on('pageerror', (error) => errors.push(error.message));
  const all = await Promise.all(pages.map(status));
  // The server with the highest sid connects to the others.
  const sleeper = pages[all.findIndex(({ sid }) => sid === 3)] as Page;
  await sleeper.evaluate(() => globalThis.tabkeeper?.stop());
  await sleeper.waitForFunction(() => globalThis.tabkeeper?.status().stopped !== null);
  // Recovery must come well before the link would time out.
  await sleeper.evaluate(() => {
    dispatchEvent(new Event('slept'));
    globalThis.tabkeeper?.start();
  });
  await serving(sleeper);
  await sleeper.evaluate(() => dispatchEvent(new Event('awake')));
  for (const page of pages) await serving(page);
  await write(sleeper, '/awake', 'yes');
  for (const page of pages) expect(await read(page, '/awake')).toBe('yes');
  expect(errors).toEqual([]);
});

test('running servers stop and say why when the browser deletes their site data, and other browsers keep all data', async ({
  browser,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const [steady, careless] = await Promise.all([browser.newContext(), browser.newContext()]);
  const pages = [await openWithoutViews(steady, url), await openWithoutViews(steady, url)];
  await Promise.all(pages.map(serving));
  const victim = await openTab(careless, url);
  await serving(victim);
  await write(victim, '/kept', 'yes');
  await clearSiteData(victim);
  await write(pages[0] as Page, '/after', 'x');
  await victim.waitForFunction(() => globalThis.tabkeeper?.status().stopped !== null, null, {
    timeout: PATIENCE_MS,
  });
  // Depending on timing, the write either finds the data gone or is interrupted by the deletion.
  await expect(victim.getByTestId('standing')).toContainText(/has deleted|Force close delete/);
  for (const page of pages) await serving(page);
  await victim.reload();
  await serving(victim);
  // A server that returns without its disk cannot vote, because it may have forgotten what it
  // acknowledged.
  expect((await status(victim)).state).toBe('OBSERVING');
  expect(await read(victim, '/kept')).toBe('yes');
  expect(await read(victim, '/after')).toBe('x');
  for (const context of [steady, careless]) await context.close();
});

test('tabs report it when all servers lose their site data at once, and form a new ensemble when reopened', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl);
  await write(pages[0] as Page, '/gone', 'with the data');
  await clearSiteData(pages[0] as Page);
  // No server is left to acknowledge this.
  const refused = write(pages[0] as Page, '/later', 'x').then(
    () => false,
    () => true,
  );
  for (const page of pages) {
    await page.waitForFunction(() => globalThis.tabkeeper?.status().serving === false, null, {
      timeout: PATIENCE_MS,
    });
  }
  // All tabs leave before any returns. A tab that still remembers the lost servers would not let
  // anyone take their seats.
  for (const page of pages) await page.goto('about:blank');
  for (const page of pages) await page.goto(url);
  expect(await refused).toBe(true);
  expect(await sidsOf(pages)).toEqual([1, 2, 3]);
  expect(await read(pages[1] as Page, '/gone')).toBeNull();
  await write(pages[2] as Page, '/new', 'yes');
});

test('the page says that the room is over when only observers are left and the data of all voters is lost', async ({
  browser,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const [owner, visitor] = await Promise.all([browser.newContext(), browser.newContext()]);
  const voters = await Promise.all([1, 2, 3].map(() => openWithoutViews(owner, url)));
  await Promise.all(voters.map(seated));
  const observer = await openTab(visitor, url);
  expect(await seated(observer)).toBe(4);
  for (const sid of [1, 2, 3]) await sees(observer, sid, 'here');
  await Promise.all(voters.map((page) => page.goto('about:blank')));

  const standing = (page: Page) => page.getByTestId('standing');
  const inTime = { timeout: PATIENCE_MS };
  await expect(standing(observer)).toHaveAttribute('data-standing', 'lostData', inTime);
  await expect(standing(observer)).toContainText(
    'This browser does not have the data of servers 1, 2 and 3',
  );
  const taker = await openTab(visitor, `${url}&sid=2`);
  expect(await seated(taker)).toBe(2);
  await taker.waitForFunction(
    () => globalThis.tabkeeper?.status().zxid === '0xffffffffffffffff',
    null,
    inTime,
  );
  for (const page of [observer, taker]) {
    await expect(standing(page)).toContainText('0 of 3 servers can vote', inTime);
  }
  await standing(observer).getByRole('link', { name: 'open a new room' }).click();
  await expect(observer.getByTestId('my-sid')).toHaveText('Server 1');
  for (const context of [owner, visitor]) await context.close();
});

test('links between two browsers survive a room server restart, and new tabs find all peers', async ({
  browser,
}) => {
  const server = await startRestartableServer();
  const url = server.url + newLink(3);
  const contexts = await Promise.all(
    [1, 2, 3].map(() => browser.newContext({ permissions: ['microphone'] })),
  );
  const [one, two, late] = contexts as [BrowserContext, BrowserContext, BrowserContext];
  const pages = [await openWithoutViews(one, url), await openWithoutViews(two, url)];
  await Promise.all(pages.map(serving));
  const { epoch } = await status(pages[0] as Page);
  await server.stop();
  await write(pages[0] as Page, '/while', 'away');
  expect(await read(pages[1] as Page, '/while')).toBe('away');
  await server.start();
  const third = await openWithoutViews(late, url);
  expect((await serving(third)).sid).toBe(3);
  expect(await read(third, '/while')).toBe('away');
  expect((await status(pages[0] as Page)).epoch).toBe(epoch);
  for (const context of contexts) await context.close();
  await server.stop();
});
