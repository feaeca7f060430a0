/** The address and the page's links have no secret, and the browser keeps its rights. */

import type { BrowserContext, Frame, Page } from '@playwright/test';
import {
  invitationUrl,
  toObserverLink,
  withoutControl,
} from '../../../src/room/membership/invites/invitations.ts';
import { built } from '../harness/built.ts';
import { read, ready, write } from '../harness/ensemble.ts';
import {
  closeTab,
  status,
  newLink,
  openTab,
  openWithoutViews,
  readLink,
  seated,
  serving,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { clearSiteData } from '../harness/siteData.ts';

const SECRET = /&(control|vote)=[\w-]+/;
const HOSTED = 'https://site.test/';

async function readRight(tab: Page): Promise<string> {
  await seated(tab);
  return SECRET.exec(await readLink(tab))?.[1] ?? 'watch';
}

/** Serves the site at an address that is not loopback. Every request is answered here, so nothing leaves this machine. */
async function hostSite(context: BrowserContext): Promise<void> {
  await context.route('**/*', (route) => {
    const { origin, pathname } = new URL(route.request().url());
    if (`${origin}/` !== HOSTED) return route.fulfill({ contentType: 'text/html', body: '' });
    return route.fulfill({
      path: built('site', pathname === '/' ? 'index.html' : pathname.slice(1)),
    });
  });
}

/** Unlike `openTab`, this does not tell the page that it is in a test. */
async function visit(context: BrowserContext, url: string): Promise<Page> {
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

const listStored = (page: Page): Promise<readonly string[]> =>
  page.evaluate(async () => [
    ...(await indexedDB.databases()).map(({ name }) => String(name)),
    ...Object.keys(localStorage),
  ]);

const readRoomId = (url: string): string => /room=([^&]+)/.exec(url)?.[1] ?? 'no room';

test('the creator keeps control without a secret in the address or the page @gate', async ({
  newProfile,
  appUrl,
}) => {
  const profile = await newProfile();
  const context = await profile.launch();
  const first = await visit(context, appUrl);
  await first.getByTestId('open-room').click();
  expect(await readRight(first)).toBe('control');
  const bookmark = first.url();
  expect(bookmark).toBe((await readLink(first)).replace(SECRET, ''));

  const opened = context.waitForEvent('page');
  await first.getByTestId('open-tab').first().click();
  const second = await opened;
  expect(await readRight(second)).toBe('control');
  await serving(first);
  await write(first, '/kept', 'yes');
  await closeTab(second);
  await first.getByTestId('run-in-window').click();
  await serving(first);
  expect(await first.content()).not.toMatch(/(control|vote)=/);

  await first.reload();
  expect(await readRight(first)).toBe('control');
  await first.goto(`${appUrl}docs.html`);
  expect(await first.content()).not.toMatch(/(control|vote)=/);
  await first.goBack();
  expect(await readRight(first)).toBe('control');
  await context.close();

  const restarted = await profile.launch();
  const typed = await visit(restarted, `${bookmark}&sid=2`);
  expect([await seated(typed), await readRight(typed)]).toEqual([2, 'control']);
  const again = await visit(restarted, bookmark);
  await serving(again);
  expect(await read(again, '/kept')).toBe('yes');
});

test('the address only watches in another browser, which is told how to get a seat', async ({
  context,
  browser,
  appUrl,
}) => {
  const host = await openTab(context, appUrl + newLink(3));
  await seated(host);
  const guest = await visit(await browser.newContext(), host.url());
  await expect(guest.getByText('This address only lets you watch')).toBeVisible();
  await openTab(context, host.url());
  await serving(guest);
  expect(await readRight(guest)).toBe('watch');
  expect(await status(guest)).toMatchObject({ state: 'VIEWER' });
});

test('a tab that has only watched takes a free voter’s seat with a voting link', async ({
  context,
  browser,
  appUrl,
}) => {
  const host = await openWithoutViews(context, appUrl + newLink(3));
  await seated(host);
  await serving(await openWithoutViews(context, host.url()));
  const guests = await browser.newContext();
  const third = await openWithoutViews(guests, host.url());
  expect(await serving(third)).toMatchObject({ sid: 0, state: 'VIEWER' });

  const votingLink = invitationUrl(await readLink(host), withoutControl);
  await Promise.all([third.waitForEvent('load'), third.goto(votingLink)]);
  expect(await serving(third)).toMatchObject({ sid: 3, state: 'FOLLOWING' });
  await third.reload();
  expect(await seated(third)).toBe(3);
});

test('a link with fewer rights has just those in the host’s browser, also after a reload', async ({
  context,
  appUrl,
}) => {
  const link = appUrl + newLink(1);
  await serving(await openTab(context, link));
  for (const [change, right] of [
    [toObserverLink, 'watch'],
    [withoutControl, 'vote'],
  ] as const) {
    const tab = await openTab(context, invitationUrl(link, change));
    expect(await readRight(tab)).toBe(right);
    expect(tab.url()).not.toMatch(SECRET);
    await tab.reload();
    expect(await readRight(tab)).toBe(right);
    await closeTab(tab);
  }
  expect(await readRight(await openTab(context, link.replace(SECRET, '')))).toBe('control');
});

test('a browser that has the data can run it after its localStorage was cleared', async ({
  context,
  appUrl,
}) => {
  const tab = await openTab(context, appUrl + newLink(1));
  await serving(tab);
  await write(tab, '/kept', 'yes');
  const address = tab.url();
  for (const isFromList of [false, true]) {
    await tab.goto(`${appUrl}docs.html`);
    await tab.evaluate(() => localStorage.clear());
    await tab.goto(isFromList ? appUrl : address);
    if (isFromList) await tab.getByTestId('recent-rooms').getByRole('link').click();
    await serving(tab);
    expect([await readRight(tab), await read(tab, '/kept')]).toEqual(['control', 'yes']);
  }
});

test('a running tab stores its secret again after site data is cleared', async ({
  newProfile,
  appUrl,
}) => {
  const context = await (await newProfile()).launch();
  const tab = await openTab(context, appUrl + newLink(1));
  await ready(tab);
  await clearSiteData(tab);
  await expect(tab.getByRole('link', { name: 'Open a new room' })).toBeVisible();
  expect(await readRight(await openTab(context, tab.url()))).toBe('control');
});

test('the secret stays in the address if storage refuses it', async ({ context, appUrl }) => {
  await context.addInitScript(() => {
    const { setItem } = Storage.prototype;
    Storage.prototype.setItem = function (key, value) {
      if (this === localStorage) throw new DOMException('Full.', 'QuotaExceededError');
      setItem.call(this, key, value);
    };
  });
  const link = appUrl + newLink(1);
  const tab = await openTab(context, link);
  await serving(tab);
  expect(tab.url()).toBe(link);
});

test('the first write asks once for persistent storage', async ({ context, appUrl }) => {
  await context.addInitScript(() => {
    navigator.storage.persist = () => Promise.resolve(Boolean((window.name += 'asked')));
  });
  const tab = await openTab(context, appUrl + newLink(1));
  await ready(tab);
  expect(await tab.evaluate(() => window.name)).toBe('');
  for (const path of ['/a', '/b']) await write(tab, path, '');
  expect(await tab.evaluate(() => window.name)).toBe('asked');
});

test('Firefox keeps control after a reload and in a new tab', async ({ firefox, appUrl }) => {
  const link = appUrl + newLink(3);
  const hasLink = (wanted: string): boolean =>
    globalThis.tabkeeper?.link === wanted && !('isOld' in globalThis);
  const first = await firefox.open(link);
  await first.until('it has control', hasLink, link);
  const address = await first.evaluate(() => location.href);
  expect(address).toBe(link.replace(SECRET, ''));
  await first.evaluate(() => {
    Object.assign(globalThis, { isOld: true });
    setTimeout(() => location.reload());
  });
  await first.until('it has control after a reload', hasLink, link);
  for (const url of [address, `${address}&sid=3`])
    await (await firefox.open(url)).until('a new tab has control', hasLink, link);
});

test.describe('away from loopback', () => {
  test.beforeEach(({ context }) => hostSite(context));

  test('a voting link takes a seat only after a click, once for each browser', async ({
    context,
  }) => {
    const link = invitationUrl(HOSTED + newLink(1), withoutControl);
    const tab = await visit(context, link);
    await expect(tab.getByTestId('join-room')).toBeVisible();
    expect(tab.url()).not.toMatch(SECRET);
    await tab.reload();
    await expect(tab.getByRole('link', { name: 'Only watch' })).toHaveAttribute(
      'href',
      /key=[\w-]+&observer$/,
    );
    expect(await listStored(tab)).not.toContain(`tabkeeper/${readRoomId(link)}/1`);
    await tab.getByTestId('join-room').click();
    expect([await seated(tab), await readRight(tab)]).toEqual([1, 'vote']);
    await closeTab(tab);
    expect(await seated(await visit(context, link))).toBe(1);
  });

  test('the creator’s tabs and the fixtures’ need no click', async ({ context }) => {
    const first = await visit(context, HOSTED);
    await first.getByTestId('open-room').click();
    await seated(first);
    await serving(await visit(context, first.url()));
    await serving(await openTab(context, HOSTED + newLink(1)));
  });

  test('a room in another origin’s frame asks too, and its links to new tabs keep the secret', async ({
    page,
  }) => {
    await page.goto('https://slides.site.test/');
    await page.setContent(
      `<iframe src="${HOSTED}${newLink(3)}" width="1200" height="700"></iframe>`,
    );
    const frame: Pick<Frame, 'getByTestId'> = page.frameLocator('iframe');
    await frame.getByTestId('join-room').click();
    await expect(frame.getByTestId('share')).toBeVisible();
    await frame.getByTestId('open-frame').first().click();
    await expect(page.frameLocator('iframe').locator('iframe')).toHaveAttribute('src', SECRET);
  });
});
