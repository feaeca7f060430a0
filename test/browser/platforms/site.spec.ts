/**
 * The site without a room server: under a subpath of a static web server, and as a single file with
 * the network off.
 */

import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compressForLink } from '../../../src/extras/lab/packedText.ts';
import { browserWithoutNetwork } from '../harness/withoutNetwork.ts';
import { stopped } from '../harness/lessons.ts';
import { expect } from '../harness/servers.ts';
import { test } from '../harness/site.ts';
import { built } from '../harness/built.ts';

const FILE = pathToFileURL(resolve(built('site', 'tabkeeper.html'))).href;
const RECORDED = 'test/golden/disk/trunc-only/before/version-2/log.100000001';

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
  await page.getByRole('link', { name: 'Learn the basics in 10 minutes' }).click();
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

test('the front page, lab, lessons, inspector and manual work below any path @gate', async ({
  page,
  siteUrl,
}) => {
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
});

test('the front page loads no room code', async ({ page, siteUrl }) => {
  const loaded: string[] = [];
  page.on('request', (request) => loaded.push(new URL(request.url()).pathname));
  await page.goto(siteUrl);
  await expect(page.getByTestId('crash-leader')).toBeVisible();
  expect(loaded.filter((path) => /\/(room|worker|simplePeer)/i.test(path))).toEqual([]);
  await page.getByTestId('open-room').hover();
  await expect.poll(() => loaded.some((path) => path.includes('/room-'))).toBe(true);
});

test('the site tells GitHub Pages to publish every file', async ({ request, siteUrl }) => {
  await expect(await request.get(`${siteUrl}.nojekyll`)).toBeOK();
});

test('each page has link preview metadata', async ({ page, siteUrl }) => {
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
  const page = readFileSync(built('site', 'tabkeeper.html'), 'utf8');
  expect(page).not.toMatch(/<(?:script|link)[^>]*(?:src|href)="(?!data:)/);
});
