/** Rooms on the site without a room server, and links to them. */

import type { BrowserContext, Page } from '@playwright/test';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { read, ready, write } from '../harness/ensemble.ts';
import { LESSONS, stopped } from '../harness/lessons.ts';
import { newLink, openTab, removeSecret, serving } from '../harness/room.ts';
import { expect } from '../harness/servers.ts';
import { test } from '../harness/site.ts';
import { built } from '../harness/built.ts';

test('a link with a percent-encoded # opens its target', async ({ page, siteUrl }) => {
  const [first] = LESSONS;
  const id = first?.id ?? 'no lesson';
  for (const link of [`lesson=${id}`, `lesson%3D${id}`]) {
    await page.goto(`${siteUrl}lab.html%23${link}`);
    await expect(page).toHaveURL(`${siteUrl}learn.html#lesson=${id}`);
    await stopped(page);
  }
  const room = newLink(3);
  await page.goto(siteUrl + room.replace('#', '%23'));
  await expect(page).toHaveURL(removeSecret(siteUrl + room));
});

test('a link with an encoded # and a doubled slash stays on the site', async ({ page }) => {
  // Every request is answered here, so nothing leaves this machine.
  await page.route('**/*', (route) =>
    route.fulfill({ status: 404, path: built('site', '404.html') }),
  );
  await page.goto('https://site.test//talks.test/%23room=a');
  await page.waitForURL(/#room=a$/);
  expect(page.url()).toBe('https://site.test//talks.test/#room=a');
});

test('tabs in one browser form a room', async ({ context, siteUrl }) => {
  const link = siteUrl + newLink(3);
  const pages = await Promise.all([1, 2, 3].map(() => openTab(context, link)));
  const [first, second] = pages as [Page, Page, Page];
  await ready(...pages);
  await write(first, '/without', 'a server');
  await expect.poll(() => read(second, '/without')).toBe('a server');
  await expect(first.getByTestId('room-server-away')).toContainText('This site has no room server');
});

test('a room server elsewhere connects other browsers', async ({ browser, siteUrl }) => {
  const roomServer = await startRoomServer({
    appFolder: built('app'),
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
    callers: { origins: [new URL(siteUrl).origin], behindProxy: false },
  });
  const link = siteUrl + newLink(3);
  const settings = { roomServer: `http://127.0.0.1:${roomServer.port}/` };
  const openBrowser = async (): Promise<BrowserContext> => {
    const context = await browser.newContext({ permissions: ['microphone'] });
    await context.route('**/tabkeeper.json', (route) => route.fulfill({ json: settings }));
    return context;
  };
  const first = await openTab(await openBrowser(), link);
  const second = await openTab(await openBrowser(), link);
  await Promise.all([first, second].map(serving));
  await write(first, '/with', 'a server');
  await expect.poll(() => read(second, '/with')).toBe('a server');
  const phone = await (await openBrowser()).newPage();
  await phone.goto(`${link}&audience`);
  await expect(phone.getByTestId('audience-state')).toHaveAttribute('data-server', /\d/);
  for (const page of [first, second, phone]) await page.context().close();
  await roomServer.close();
});

test('a page with https says why it cannot use a room server without https', async ({
  context,
  siteUrl,
}) => {
  await context.route('https://site.test/**', async (route) => {
    const { pathname } = new URL(route.request().url());
    await route.fulfill({ response: await route.fetch({ url: siteUrl + pathname.slice(1) }) });
  });
  await context.route('**/tabkeeper.json', (route) =>
    route.fulfill({ json: { roomServer: 'http://rooms.test/' } }),
  );
  const link = `https://site.test/${newLink(3)}`;
  const [first, second] = await Promise.all([openTab(context, link), openTab(context, link)]);
  await Promise.all([first, second].map(serving));
  await expect(first.getByTestId('room-server-away')).toContainText(
    'An HTTPS page needs an HTTPS room server.',
  );
});

test('a mistake in tabkeeper.json is shown on the page', async ({ context, siteUrl }) => {
  for (const [body, role, problem] of [
    ['{ "roomServer": null, }', '', 'it is not a valid JSON object'],
    ['{ "roomserver": null }', '&audience', 'it has "roomserver" instead of "roomServer"'],
    ['{ "roomServer": 8080 }', '&audience', '"roomServer" must be null or an address'],
  ] as const) {
    await context.route('**/tabkeeper.json', (route) => route.fulfill({ body }));
    const page = await openTab(context, siteUrl + newLink(1) + role);
    await expect(page.getByText(`tabkeeper.json cannot be used: ${problem}`)).toBeVisible();
    await page.close();
  }
});

test('in another site’s frame, an empty seat’s button runs the server in the same window', async ({
  playwright,
  launchOptions,
  siteUrl,
}) => {
  // Replaces Playwright's list of disabled features, which includes the storage partitioning that users have.
  const args = [...(launchOptions.args ?? []), '--disable-features=Translate'];
  const browser = await playwright.chromium.launch({ ...launchOptions, args });
  const page = await browser.newPage();
  await page.goto(`${siteUrl.replace('127.0.0.1', 'localhost')}404.html`);
  await page.setContent(`<iframe width="1200" height="680" src="${siteUrl}#new"></iframe>`);
  const room = page.frameLocator('iframe');
  await room.getByTestId('open-frame').first().click();
  await expect(room.getByTestId('standing')).toHaveAttribute('data-standing', 'serving');
  await expect(room.locator('a[href*="#room="]')).toHaveCount(0);
  await expect(room.getByTestId('room-server-away')).toContainText('Only servers in this window');
  await expect(room.getByTestId('add-server')).toHaveCount(0);
  await room.getByTestId('open-frame').click();
  await room.getByTestId('add-server').click();
  const listStates = () =>
    globalThis.tabkeeper
      ?.members()
      .map(({ state }) => String(state))
      .sort();
  await expect
    .poll(() => room.locator('body').evaluate(listStates))
    .toEqual(['FOLLOWING', 'FOLLOWING', 'LEADING', 'OBSERVING']);
  await browser.close();
});
