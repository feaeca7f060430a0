/**
 * The site without a room server: under a subpath of a static web server, and as a single file with
 * the network off.
 */

import type { BrowserContext, Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compressForLink } from '../../../src/lab/packedText.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { browserWithoutNetwork } from '../harness/withoutNetwork.ts';
import { read, write } from '../harness/ensemble.ts';
import { LESSONS, stopped } from '../harness/lessons.ts';
import { PlainHost } from '../harness/plainHost.ts';
import { newLink, openTab, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const FOLDER = '/talks/zookeeper/';
const FILE = pathToFileURL(resolve('dist/site/tabkeeper.html')).href;
const RECORDED = 'test/golden/disk/trunc-only/before/version-2/log.100000001';

/** Serves the site under a subpath of a static web server. Requests to other addresses fail. */
const siteTest = test.extend<{ siteUrl: string }>({
  siteUrl: async ({}, use) => {
    const host = await PlainHost.start({ [FOLDER]: 'dist/site' });
    await use(host.origin + FOLDER);
    await host.close();
  },
});

/** Collects the errors that a page reports. */
function collectErrors(page: Page): string[] {
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  return errors;
}

/** The front page's ensemble elects a leader; the test crashes it, and the others elect again. */
async function crashTheLeader(page: Page): Promise<void> {
  const leader = page.locator('[data-testid=member][data-state=LEADING]');
  await expect(leader).toHaveCount(1);
  const sid = await leader.getAttribute('data-sid');
  await page.getByTestId('crash-leader').click();
  // Skips the narrated replay.
  await page.getByTestId('back-to-live').click();
  await expect(page.locator(`[data-testid=member][data-sid="${sid}"]`)).not.toHaveAttribute(
    'data-state',
    'LEADING',
  );
  await expect(leader).toHaveCount(1);
}

async function openLab(page: Page): Promise<void> {
  await page.getByTestId('to-lab').click();
  // The front page has a leader too.
  await expect(page.getByTestId('what-if')).toBeVisible();
  await expect(page.locator('[data-testid=member][data-state=LEADING]')).toHaveCount(1);
}

async function startCourse(page: Page): Promise<void> {
  await page.getByRole('link', { name: 'Learn it in 10 minutes' }).click();
  await stopped(page);
}

/** Opens the manual, a search result, a page from its list, and a heading on that page. */
async function readManual(page: Page): Promise<void> {
  await page.getByTestId('to-docs').click();
  await page.getByRole('searchbox').fill('backup');
  await page.getByRole('link', { name: 'Backup and restore' }).click();
  await expect(page.getByRole('heading', { name: 'Backup and restore' })).toBeInViewport();
  await page.getByRole('navigation', { name: 'Manual' }).getByText('The lab').click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('The lab');
  const link = page.getByRole('navigation', { name: 'On this page' }).getByRole('link').last();
  const name = await link.innerText();
  await link.click();
  await expect(page.getByRole('heading', { name, exact: true })).toBeInViewport();
}

async function readLog(page: Page): Promise<void> {
  await page.getByTestId('inspect-files').setInputFiles(RECORDED);
  await expect(page.getByTestId('txn').first()).toBeVisible();
}

siteTest(
  'the front page, lab, lessons, inspector and manual work below any path',
  async ({ page, siteUrl }) => {
    const errors = collectErrors(page);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.goto(siteUrl);
    await crashTheLeader(page);
    await openLab(page);
    await page.getByRole('link', { name: 'Tabkeeper', exact: true }).click();
    await startCourse(page);
    await page.getByRole('link', { name: 'Tabkeeper', exact: true }).click();
    await page.getByRole('link', { name: 'Inspect files' }).click();
    await readLog(page);
    await readManual(page);
    await expect(page.locator('article img').first()).not.toHaveJSProperty('naturalWidth', 0);
    expect(errors).toEqual([]);
  },
);

siteTest('a link with a percent-encoded # opens its target', async ({ page, siteUrl }) => {
  const [first] = LESSONS;
  const id = first?.id ?? 'no lesson';
  for (const link of [`lesson=${id}`, `lesson%3D${id}`]) {
    await page.goto(`${siteUrl}lab.html%23${link}`);
    await expect(page).toHaveURL(`${siteUrl}learn.html#lesson=${id}`);
    await stopped(page);
  }
  const room = newLink(3);
  await page.goto(siteUrl + room.replace('#', '%23'));
  await expect(page).toHaveURL(siteUrl + room);
});

test('a link with an encoded # and a doubled slash stays on the site', async ({ page }) => {
  // Every request is answered here, so nothing leaves this machine.
  await page.route('**/*', (route) => route.fulfill({ status: 404, path: 'dist/site/404.html' }));
  await page.goto('https://site.test//talks.test/%23room=a');
  await page.waitForURL(/#room=a$/);
  expect(page.url()).toBe('https://site.test//talks.test/#room=a');
});

siteTest('the front page loads no room code', async ({ page, siteUrl }) => {
  const loaded: string[] = [];
  page.on('request', (request) => loaded.push(new URL(request.url()).pathname));
  await page.goto(siteUrl);
  await expect(page.getByTestId('crash-leader')).toBeVisible();
  expect(loaded.filter((path) => /\/(room|worker|simplePeer)/i.test(path))).toEqual([]);
  await page.getByTestId('open-room').hover();
  await expect.poll(() => loaded.some((path) => path.includes('/room-'))).toBe(true);
});

siteTest('tabs in one browser form a room', async ({ context, siteUrl }) => {
  const link = siteUrl + newLink(3);
  const pages = await Promise.all([1, 2, 3].map(() => openTab(context, link)));
  const [first, second] = pages as [Page, Page, Page];
  await Promise.all(pages.map(serving));
  await write(first, '/without', 'a server');
  await expect.poll(() => read(second, '/without')).toBe('a server');
  await expect(first.getByTestId('room-server-away')).toContainText('This site has no room server');
});

siteTest('a room server elsewhere connects other browsers', async ({ browser, siteUrl }) => {
  const roomServer = await startRoomServer({
    appFolder: 'dist/app',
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

siteTest(
  'a page with https says why it cannot use a room server without https',
  async ({ context, siteUrl }) => {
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
  },
);

siteTest('a mistake in tabkeeper.json is shown on the page', async ({ context, siteUrl }) => {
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

siteTest('the site tells GitHub Pages to publish every file', async ({ request, siteUrl }) => {
  await expect(await request.get(`${siteUrl}.nojekyll`)).toBeOK();
});

siteTest('each page has link preview metadata', async ({ page, siteUrl }) => {
  for (const name of ['', 'learn.html', 'lab.html', 'code.html', 'inspect.html', 'docs.html']) {
    await page.goto(siteUrl + name);
    const meta = (property: string): Promise<string | null> =>
      page.locator(`meta[property="og:${property}"]`).getAttribute('content');
    expect(await meta('title')).toMatch(/Tabkeeper/);
    expect((await meta('description'))?.length).toBeGreaterThan(40);
    const picture = await page.request.get(new URL((await meta('image')) ?? '', page.url()).href);
    expect((await picture.body()).subarray(1, 4).toString()).toBe('PNG');
  }
});

test('the single-file version opens with a double click and needs no network', async ({}, {
  project,
}) => {
  const browser = await browserWithoutNetwork(project.use.launchOptions);
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  const errors = collectErrors(page);
  await page.goto(FILE);
  await expect(page.getByTestId('no-rooms')).toContainText('rooms, which need a web address');
  await crashTheLeader(page);
  await openLab(page);
  const run = await compressForLink('tabkeeper run 1\nensemble 5 seed=3\n@0 start 1 2 3 4 5');
  await page.goto(`${FILE}#run=${run}`);
  await expect(page.getByTestId('member')).toHaveCount(5);
  await page.getByRole('link', { name: 'Tabkeeper', exact: true }).click();
  await startCourse(page);
  await page.getByRole('link', { name: 'Tabkeeper', exact: true }).click();
  await page.getByRole('link', { name: 'Inspect files' }).click();
  await readLog(page);
  await readManual(page);
  expect(errors).toEqual([]);
  await browser.close();
});

test('the single-file version works in Firefox', async ({ firefox }) => {
  const tab = await firefox.open(FILE);
  const leaders = (): Promise<number> =>
    tab.evaluate(
      () => document.querySelectorAll('[data-testid=member][data-state=LEADING]').length,
    );
  await expect.poll(leaders).toBe(1);
  const lab = await firefox.open(`${FILE}#lab`);
  await expect
    .poll(() => lab.evaluate(() => document.querySelector('[data-testid=time]')?.textContent))
    .not.toMatch(/^0\.000/);
});

test('the single-file version loads no other file', () => {
  const page = readFileSync('dist/site/tabkeeper.html', 'utf8');
  expect(page).not.toMatch(/<(?:script|link)[^>]*(?:src|href)="(?!data:)/);
});
