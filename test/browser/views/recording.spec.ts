/** Save a recording…: one file that opens offline, for a reader who was not there. */

import type { Browser, Page } from '@playwright/test';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inflateRawSync } from 'node:zlib';
import { invitationUrl, toObserverLink } from '../../../src/room/membership/invites/invitations.ts';
import { expectAccessible } from '../harness/axe.ts';
import { built } from '../harness/built.ts';
import { openAtFollower, openSingleServer, ready, write } from '../harness/ensemble.ts';
import { openTab, readLink } from '../harness/room.ts';
import { expect } from '../harness/servers.ts';
import { test } from '../harness/site.ts';
import { SMALL_SCREENS } from '../harness/smallScreens.ts';

const VALUE = 'a value that stays private';
const MARKUP = '</script><img src=x onerror=alert(1)>';

test.use({ viewport: SMALL_SCREENS.laptop });

async function openDialog(page: Page): Promise<void> {
  await page.getByTestId('replay-menu').click();
  await page.getByRole('menuitem', { name: 'Save a recording…' }).click();
}

/** Presses Save, and returns the file's path. */
async function save(page: Page, name: string): Promise<string> {
  const saving = page.waitForEvent('download');
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  const path = test.info().outputPath(name);
  await (await saving).saveAs(path);
  await expect(page.getByRole('dialog')).toHaveCount(0);
  return path;
}

/** The file's text and its unpacked events. */
async function unpack(path: string): Promise<string> {
  const file = await readFile(path, 'utf8');
  const data = /<script id="recording"[^>]*>(.*?)<\/script>/.exec(file)?.[1] ?? '';
  const { past } = JSON.parse(data) as { past: string[] };
  return [file, ...past.map((part) => inflateRawSync(Buffer.from(part, 'base64url')))].join('\n');
}

const asHex = (text: string): string => Buffer.from(text).toString('hex');

/** `problems` collects its errors, and its requests for anything but itself. */
async function openOffline(browser: Browser, path: string) {
  const context = await browser.newContext({ offline: true, viewport: SMALL_SCREENS.laptop });
  const page = await context.newPage();
  const { href } = pathToFileURL(path);
  const problems: string[] = [];
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('console', (line) => line.type() === 'error' && problems.push(line.text()));
  page.on('request', (request) => request.url() !== href && problems.push(request.url()));
  await page.goto(href);
  return { page, problems };
}

test('a recording opens from a file on all that has happened, and tells the fate of a lost write @gate', async ({
  browser,
  context,
  appUrl,
}) => {
  const { page: host } = await openAtFollower(context, appUrl);
  await write(host, '/<img src=x>', VALUE);
  await host.getByTestId('replay-menu').click();
  await host.getByTestId('catch-up-snap').click();
  await expect(host.getByTestId('why-now')).toContainText('caught up by SNAP');
  await openDialog(host);
  await host.getByLabel('Title').fill(MARKUP);
  await expectAccessible(host, '[data-testid=recording-dialog]');
  const path = await save(host, 'without.html');
  await openDialog(host);
  await host.getByLabel('Include znode values and ACLs').check();
  expect(await unpack(await save(host, 'with.html'))).toContain(asHex(VALUE));

  const contents = await unpack(path);
  const link = new URLSearchParams(new URL(await readLink(host)).hash.slice(1));
  const keys = [...link.values()].filter((value) => value.length > 16);
  expect(keys.length).toBeGreaterThanOrEqual(2);
  const secrets = [VALUE, asHex(VALUE), ...keys];
  expect(secrets.filter((secret) => contents.includes(secret))).toEqual([]);
  for (const notice of ['Apache License', '== svelte ', 'SIL Open Font License'])
    expect(contents.includes(notice), notice).toBe(true);
  await context.close();

  const { page, problems } = await openOffline(browser, path);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(MARKUP);
  await expect(page.getByTestId('why-now')).toContainText(/2 elections, \d+ faults, 1 lost write/);
  await page.getByRole('button', { name: 'About' }).click();
  await expect(page.getByTestId('about-recording')).toContainText('no pings, znode values or ACLs');
  await page.keyboard.press('Escape');
  await page.screenshot({ path: test.info().outputPath('opening.png') });

  // A row leads to its moment, and the list stays whole.
  const events = page.getByTestId('reasons');
  const election = events.getByTestId('reason').filter({ hasText: 'elected' }).first();
  await election.locator('summary').click();
  await expect(page.getByTestId('time')).toHaveText(await election.locator('time').innerText());
  await expect(election).toContainText('In ZooKeeper');
  await expect(page.locator('a[href]')).toHaveCount(0);
  await election.locator('summary').click();
  await events.locator('summary').filter({ hasText: 'held back' }).first().click();
  await expect(page.getByTestId('why-now')).toContainText('First, all servers save /catch-up.');

  await page.getByTestId('moment').fill('0.999');
  await expect(page.getByTestId('why-now')).toContainText(
    'It rolled back the creation of /catch-up/lost',
  );
  await expect(events).toContainText(/create \/catch-up\/lost\s*Proposed as \w+, and rolled back/);
  await expect(events).toContainText(/The user of server \d crashed server \d/);
  await expect(page.locator('[data-testid=log-cell][data-state=removed]')).toHaveText(
    'create /catch-up/lost',
  );
  await expect(page.getByTestId('logs')).toContainText('create /<img src=x>');
  await expect(page.locator('img')).toHaveCount(0);
  expect(await page.locator('main').innerHTML()).not.toMatch(/\b(you|your|this tab)\b/i);
  await expectAccessible(page);
  await page.getByTestId('replay-menu').click();
  await page.getByRole('menuitem', { name: 'Last election' }).click();
  await expect(page.getByTestId('replay-step').first()).toBeVisible();
  await page.getByRole('button', { name: 'End replay' }).click();
  await page.getByTestId('tab-messages').click();
  await expect(page.getByTestId('sequence-rows').getByRole('option').first()).toBeVisible();

  await page.setViewportSize({ width: 375, height: 630 });
  await page.getByTestId('tab-events').click();
  await expect(events.locator('summary').first()).toBeInViewport();
  await expect(page.getByTestId('play')).toBeInViewport();
  expect(problems).toEqual([]);
});

test('where a policy forbids its script, a recording says to download it', async ({ page }) => {
  const body = await readFile(join(built('app'), 'recording-player.html'));
  // The first is Jenkins' default for archived artifacts.
  for (const policy of ["sandbox allow-same-origin; default-src 'none'", "default-src 'self'"]) {
    const headers = { 'Content-Type': 'text/html', 'Content-Security-Policy': policy };
    await page.route('**/artifact.html', (route) => route.fulfill({ headers, body }));
    await page.goto('http://127.0.0.1/artifact.html');
    await expect(page.getByText('Download this file, and open it in a browser.')).toBeVisible();
  }
});

test('a viewer can save a recording, but not with values', async ({ browser, context, appUrl }) => {
  const host = await openSingleServer(context, appUrl);
  await using guests = await browser.newContext();
  const guest = await openTab(guests, invitationUrl(await readLink(host), toObserverLink));
  await ready(guest);
  await write(host, '/guarded', VALUE);
  await guest.getByTestId('tab-events').click();
  await expect(guest.getByTestId('reasons')).toContainText('create /guarded');
  await openDialog(guest);
  await expect(guest.getByLabel('Title')).toBeVisible();
  await expect(guest.getByRole('dialog').getByRole('checkbox')).toHaveCount(0);
  const contents = await unpack(await save(guest, 'guest.html'));
  expect(['/guarded', VALUE, asHex(VALUE)].map((text) => contents.includes(text))).toEqual([
    true,
    false,
    false,
  ]);
});

test('on the static site, a page without a copy of the player fetches it to save, and says if that fails', async ({
  browser,
  context,
  siteUrl,
}) => {
  await context.route(/room-code\.json/, (route) => route.abort());
  let fetchCount = 0;
  await context.route('**/recording-player.html', (route) =>
    ++fetchCount === 1 ? route.abort() : route.continue(),
  );
  const host = await openSingleServer(context, siteUrl);
  await openDialog(host);
  await expect(host.getByLabel('Title')).toBeFocused();
  expect(fetchCount).toBe(0);
  await host.keyboard.press('Enter');
  await expect(host.getByRole('dialog')).toContainText('The player could not be fetched');
  const { page, problems } = await openOffline(browser, await save(host, 'site.html'));
  await page.getByTestId('moment').fill('1');
  await expect(page.locator('[data-testid=member][data-state=LEADING]')).toHaveCount(1);
  expect(problems).toEqual([]);
});
