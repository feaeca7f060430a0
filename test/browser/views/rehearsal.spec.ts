/**
 * Rehearses a talk, with the guide shown and a guest who runs a server. At each moment and on each small screen, nothing
 * overlaps, and the headline and every voter are in view. `LAYOUT_SCREENSHOTS=<folder>` also saves a screenshot of each.
 */

import type { Page } from '@playwright/test';
import { invitationUrl, withoutControl } from '../../../src/room/membership/invites/invitations.ts';
import { leaderLeaves, ready, splitByLeader, write } from '../harness/ensemble.ts';
import { closeTab, newLink, openTab, openWithoutViews, seated } from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { checkMoment, checkUntil, SMALL_SCREENS, useScreen } from '../harness/smallScreens.ts';

test.use({ viewport: SMALL_SCREENS.laptop, contextOptions: { reducedMotion: 'reduce' } });

const findCardPlaces = (page: Page): Promise<number[][]> =>
  page
    .getByTestId('member')
    .evaluateAll((cards) =>
      cards.map((card) => card.getBoundingClientRect()).map(({ x, y }) => [x, y].map(Math.round)),
    );

/** Projector mode shows the guide only on request. */
async function showGuide(page: Page): Promise<void> {
  await useScreen(page, 'projector');
  await page.getByTestId('settings').click();
  await page.getByTestId('show-hints').click();
  await useScreen(page, 'laptop');
}

/** On a line of their own, the phases would push a server's log out of view. */
async function checkPhasesBesidePanel(page: Page): Promise<void> {
  await useScreen(page, 'projector');
  await page.getByTestId('side-panel').click();
  const findBox = (id: string) =>
    page.getByTestId(id).evaluate((element) => element.getBoundingClientRect().toJSON());
  await expect(page.getByTestId('tab-events')).toBeVisible();
  const [phases, toggle] = [await findBox('election-results'), await findBox('slow-motion')];
  expect(phases.top).toBeLessThan(toggle.bottom);
  await page.getByTestId('side-panel').click();
  await useScreen(page, 'laptop');
}

for (const voterCount of [3, 5] as const) {
  test(`a talk with ${voterCount} servers keeps the headline and every voter in view${voterCount > 3 ? ' @demanding' : ''}`, async ({
    browser,
    context,
    appUrl,
  }) => {
    test.slow();
    const moment = (name: string, ...alsoInView: string[]) => ({ name, voterCount, alsoInView });
    const url = appUrl + newLink(voterCount);
    const host = await openTab(context, url);
    await host.emulateMedia({ colorScheme: voterCount === 3 ? 'light' : 'dark' });
    await expect(host.getByTestId('open-tab')).toHaveCount(voterCount - 1);
    await showGuide(host);
    await checkMoment(host, moment('alone', 'run-in-window', 'unknown-room'));

    async function openOwnTabs(): Promise<Page[]> {
      const tabs: Page[] = [];
      while (tabs.length < voterCount - 2) {
        const tab = await openWithoutViews(context, url);
        await seated(tab);
        tabs.push(tab);
      }
      await ready(host, ...tabs);
      return tabs;
    }

    const ownTabs = await openOwnTabs();
    await using guests = await browser.newContext({
      colorScheme: voterCount === 3 ? 'dark' : 'light',
    });
    const guest = await openTab(guests, invitationUrl(url, withoutControl));
    await ready(guest);
    await write(host, '/hello', 'world');
    await expect(host.getByTestId('hint')).toHaveAttribute('data-step', 'succession');
    await checkMoment(host, moment('written', 'hint'));

    await test.step('the leader closes in slow motion', async () => {
      await host.getByTestId('slow-motion').click();
      await expect(guest.getByTestId('slow-motion')).toBeChecked();
      await useScreen(host, 'projector');
      await useScreen(guest, 'phone');
      const elected = leaderLeaves((await splitByLeader(ownTabs)).leader, [host, guest]);
      await Promise.all([
        // Five cards have no room for their ballot boxes there.
        voterCount === 3 && expect(host.getByTestId('ballot').first()).toBeVisible(),
        checkUntil(host, moment('electing'), 'projector', elected),
        checkUntil(guest, moment('electing'), 'phone', elected),
      ]);
      await expect(host.getByTestId('election-stage')).toBeHidden();
      await checkMoment(host, moment('elected', 'election-results'));
      await checkPhasesBesidePanel(host);
      await host.getByTestId('slow-motion').click();
    });

    await test.step('the host replays it', async () => {
      await host.getByTestId('replay-menu').click();
      await host.getByRole('menuitem', { name: 'Last election' }).click();
      await host.getByTestId('replay-step').nth(2).click();
      await checkMoment(host, moment('replay', 'next-decision', 'replay-evidence'));
      await host.getByTestId('back-to-live').click();
    });

    await test.step('the quorum is lost', async () => {
      const places = await findCardPlaces(guest);
      for (const tab of ownTabs) if (!tab.isClosed()) await closeTab(tab);
      await host.goto('about:blank');
      await expect(guest.getByTestId('missing-servers')).toContainText(
        voterCount === 3
          ? 'Waiting for server 1 or 2.'
          : 'Waiting for two of servers 1, 2, 3 and 4.',
      );
      expect(await findCardPlaces(guest), 'the notice does not move the cards').toEqual(places);
      await expect(guest.getByTestId('stage').getByRole('alert')).toHaveCount(0);
      await checkMoment(guest, moment('waiting', 'continue-in-new-room'));
    });

    await host.goto(url);
    await expect(host.getByTestId('ring')).toBeVisible();
    await showGuide(host);
    await openOwnTabs();
    await ready(guest);
    await checkMoment(host, moment('reopened'));

    await test.step('the demo runs', async () => {
      await host.getByTestId('tab-demo').click();
      await host.getByTestId('start-demo').click();
      await expect(host.getByTestId('demo-queue').getByRole('listitem').nth(1)).toBeVisible();
      await checkMoment(host, moment('demo', 'tab-demo'));
      await host.getByTestId('stop-demo').click();
      await expect(host.getByTestId('start-demo')).toBeVisible();
    });

    await test.step('a TRUNC is staged', async () => {
      await useScreen(host, 'zoomed');
      await useScreen(guest, 'phone');
      await host.getByTestId('replay-menu').click();
      await host.getByTestId('catch-up-trunc').click();
      const removed = expect(
        host.locator('[data-testid=log-cell][data-state=removed]').first(),
      ).toBeAttached();
      await Promise.all([
        checkUntil(host, moment('staging'), 'zoomed', removed),
        checkUntil(guest, moment('staging'), 'phone', removed),
      ]);
      await expect(host.getByTestId('faults')).toBeHidden();
      await checkMoment(host, moment('truncated', 'log-row'));
    });

    await test.step('faults pile up', async () => {
      const places = await findCardPlaces(host);
      for (const line of ['slow 1 2 50', 'slow 2 3 60', 'slow 3 1 70'])
        await host.evaluate((text) => tabkeeper?.fault(text, Infinity), line);
      await expect(host.getByTestId('faults').getByRole('listitem')).toHaveCount(3);
      expect(await findCardPlaces(host), 'the list does not move the cards').toEqual(places);
      await checkMoment(host, moment('faults', 'heal'));
    });
  });
}

/** Runs in the page. Collects every place that the main controls have in any frame, and how far the page can and does scroll. */
function watchPlaces(): Set<string> {
  const places = new Set<string>();
  const find = (id: string) => document.querySelector(`[data-testid=${id}]`);
  function look(): void {
    for (const id of ['slow-motion', 'tab-data', 'create', 'share']) {
      const { x = NaN, y = NaN } = find(id)?.getBoundingClientRect() ?? {};
      places.add(`${id} at ${Math.round(x)}, ${Math.round(y)}`);
    }
    for (const part of [document.documentElement, find('stage')?.closest('.split')])
      places.add(
        part
          ? `scrolled ${part.scrollTop} of ${part.scrollHeight - part.clientHeight}`
          : 'no stage',
      );
    // A task after the frame sees what was painted, including the work of resize observers.
    requestAnimationFrame(() => void scheduler.postTask(look, { priority: 'user-blocking' }));
  }
  look();
  return places;
}

for (const viewport of [
  { width: 1366, height: 681 },
  { width: 632, height: 989 },
]) {
  test(`no control moves on the README’s path at ${viewport.width}×${viewport.height}`, async ({
    playwright,
    launchOptions,
    appUrl,
  }) => {
    await using browser = await playwright.chromium.launch({
      ...launchOptions,
      ignoreDefaultArgs: ['--hide-scrollbars'],
    });
    const context = await browser.newContext({ viewport });
    const url = appUrl + newLink(3);
    const host = await openTab(context, url);
    await seated(host);
    async function openVoter(): Promise<Page> {
      const tab = await openWithoutViews(context, url);
      await ready(tab, host);
      await host.bringToFront();
      return tab;
    }
    const leader = await openVoter();
    await expect(host.getByTestId('hint')).toBeVisible();
    await host.getByTestId('create').click({ trial: true });
    const places = await host.evaluateHandle(watchPlaces);
    const readPlaces = (): Promise<string[]> => places.evaluate((all) => [...all]);
    const first = await readPlaces();
    expect(first.slice(4)).toEqual(['scrolled 0 of 0']);
    async function check(name: string): Promise<void> {
      await saveScreenshot(host, `steady-${viewport.width}-${name}`, 'allow');
      expect.soft(await readPlaces(), name).toEqual(first);
    }

    const third = await openVoter();
    await host.getByTestId('create').click();
    await host.getByTestId('create-path').fill('/hello');
    await host.getByTestId('create-data').fill('line\n'.repeat(12));
    await host.getByTestId('create-confirm').click();
    await host.getByTestId('data').click();
    await check('written');

    await host.getByTestId('slow-motion').click();
    await expect(host.getByTestId('slow-motion')).toBeChecked();
    await leaderLeaves(leader, [host, third]);
    await expect(host.getByTestId('election-results')).toBeVisible();
    await check('elected');

    await host.getByTestId('slow-motion').click();
    await write(third, '/a-write-with-a-long-name-that-the-closed-server-misses', '');
    // In a narrow window, the logs are in a closed tab.
    await expect(host.getByTestId(viewport.width > 1000 ? 'logs' : 'tree')).toContainText(
      'missing',
    );
    await expect(host.getByTestId('room-warning')).toBeInViewport();
    await check('missed');

    await closeTab(third);
    await expect(host.getByTestId('standing')).toHaveAttribute('data-standing', 'lostQuorum');
    await check('no-quorum');

    await openVoter();
    await openVoter();
    await expect(host.getByTestId('add-server')).toBeVisible();
    await check('reopened');
  });
}

test('projector mode follows the presenter into a new tab, and never into an invite link', async ({
  context,
  appUrl,
}) => {
  const first = await openTab(context, appUrl + newLink(3));
  await useScreen(first, 'projector');
  const opened = context.waitForEvent('page');
  await first.getByTestId('open-tab').last().click();
  const second = await opened;
  expect(await seated(second)).toBe(3);
  await expect(second.locator('html')).toHaveAttribute('data-size', 'projector');
  expect(second.url()).toBe(first.url());
  await second.getByTestId('share').click();
  await expect(second.getByTestId('room-link')).toHaveValue(/#room=/);
  await expect(second.getByTestId('room-link')).not.toHaveValue(/projector/);
});

test('a low window scrolls to the side panel', async ({ context, appUrl }) => {
  const page = await openTab(context, appUrl + newLink(1));
  await useScreen(page, 'zoomed');
  await expect(page.getByTestId('to-panels')).toBeInViewport();
  await expect(page.getByTestId('create')).not.toBeInViewport();
  await page.getByTestId('to-panels').click();
  await expect(page.getByTestId('create')).toBeInViewport({ ratio: 1 });
});

test('a switch and a selected tab show their state in forced colours', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(1));
  await ready(page);
  await page.emulateMedia({ forcedColors: 'active' });
  for (const control of [page.getByTestId('slow-motion'), page.getByTestId('tab-events')]) {
    const before = await control.screenshot();
    // A real click would also change its hover and focus.
    await control.dispatchEvent('click');
    await expect.poll(async () => before.equals(await control.screenshot())).toBe(false);
  }
});

test('links and connections stay visible in forced colours', async ({ context, appUrl }) => {
  const url = appUrl + newLink(3);
  const page = await openTab(context, url);
  await ready(page, await openWithoutViews(context, url));
  const lines = ['[data-testid=strand].quorum', '.line.missing'].map((selector) =>
    page.locator(selector).first(),
  );
  const readPaint = () =>
    Promise.all(
      lines.map((line) => line.evaluate((one) => getComputedStyle(one, '::before').background)),
    );
  const paint = await readPaint();
  await page.emulateMedia({ forcedColors: 'active' });
  expect(await readPaint()).toEqual(paint);
});
