/** A slowed failover in front of viewers, and the header's way back to a room. */

import type { Page } from '@playwright/test';
import { invitationUrl, toObserverLink } from '../../../src/room/membership/invites/invitations.ts';
import {
  openAtFollower,
  openRoom,
  openSingleServer,
  ready,
  showViews,
  write,
} from '../harness/ensemble.ts';
import { showMoreOptions } from '../harness/invite.ts';
import { closeTab, openTab, openWithoutViews, readLink, seated, status } from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { checkMoment, SMALL_SCREENS } from '../harness/smallScreens.ts';

test.use({ viewport: SMALL_SCREENS.laptop });

const findCardCentres = (page: Page) =>
  page
    .locator('li[data-testid=member]')
    .evaluateAll((cards) =>
      cards
        .map((card) => card.getBoundingClientRect())
        .map(({ x, y, width, height }) => [x + width / 2, y + height / 2, width].map(Math.round)),
    );

/** Presses Pause in the page, because a step can be over before Playwright has clicked. */
const pauseAt = (page: Page, headline: string) =>
  page.waitForFunction((text) => {
    if (!document.querySelector('[data-testid=why-now]')?.textContent.includes(text)) return false;
    document.querySelector<HTMLElement>('[data-testid=play]')?.click();
    return true;
  }, headline);

test('three viewers move no card, and a paused election keeps its picture @demanding', async ({
  browser,
  context,
  appUrl,
}) => {
  const { leader, page: host } = await openAtFollower(context, appUrl);
  await host.getByTestId('slow-motion').click();
  await expect(host.getByTestId('slow-motion')).toBeChecked();
  const centres = await findCardCentres(host);

  await using guests = await browser.newContext({ viewport: SMALL_SCREENS.phone });
  const url = invitationUrl(await readLink(host), toObserverLink);
  const phone = await openTab(guests, url);
  const others = [await openWithoutViews(guests, url), await openWithoutViews(guests, url)];
  await ready(phone, ...others);
  for (const page of [host, phone]) {
    await expect(page.getByTestId('watchers')).toHaveText('3 viewers');
    await expect(page.getByTestId('members').getByTestId('member')).toHaveCount(3);
  }
  expect(await findCardCentres(host)).toEqual(centres);

  await Promise.all([
    pauseAt(host, 'now votes for'),
    pauseAt(phone, 'now votes for'),
    closeTab(leader),
  ]);
  await expect.poll(() => status(phone)).toMatchObject({ epoch: 2, readsFrom: expect.any(Number) });
  for (const page of [host, phone]) {
    await expect(page.getByTestId('why-now')).toContainText('now votes for');
    await expect(page.getByTestId('election-stage')).toHaveAttribute('data-stage', 'vote');
    await expect(page.getByTestId('message').last()).toContainText('Vote for');
  }
  await expect(host.getByTestId('ballot')).toHaveCount(6);
  expect(await findCardCentres(host)).toEqual(centres);
  await checkMoment(host, { name: 'paused', voterCount: 3, alsoInView: ['watchers'] });
  await expect(host.getByTestId('log-row').last()).toBeInViewport({ ratio: 1 });
  await checkMoment(phone, { name: 'paused-guest', voterCount: 3, alsoInView: ['watchers'] });

  await expect(host.getByTestId('speed')).toHaveValue('1');
  await host.getByTestId('play').click();
  await pauseAt(host, 'synchronizes');
  await expect(host.getByTestId('past')).toBeVisible();
  await host.getByTestId('play').click();
  await expect(host.getByTestId('past')).toBeHidden();
  await expect(host.getByTestId('why-now')).toContainText('took over');
  await expect(host.getByTestId('watch-election')).toBeVisible();
});

for (const [voterCount, znodeCount] of [
  [3, 3],
  [5, 2],
] as const) {
  test(`a guest sees ${voterCount} voters and the data at once`, async ({
    browser,
    context,
    appUrl,
  }) => {
    const {
      url,
      pages: [host],
    } = await openRoom(context, appUrl, voterCount);
    if (host === undefined) throw new Error('The room has no tab.');
    // Before the guest comes, because an open tree scrolls to a new znode.
    for (const path of ['/a', '/b', '/c']) await write(host, path, 'value');
    await using guests = await browser.newContext({
      viewport: { width: 390, height: 664 },
      hasTouch: true,
      isMobile: true,
    });
    const guest = await openTab(guests, invitationUrl(url, toObserverLink));
    await ready(guest);
    await expect(guest.getByTestId('who-am-i')).toHaveText(/^\s*Viewer\s*$/);
    await expect(guest.getByTestId('notices')).toBeEmpty();
    await expect(guest.getByTestId('ring')).toBeInViewport({ ratio: 0.99 });
    for (const index of [0, znodeCount])
      await expect(guest.getByTestId('znode').nth(index)).toBeInViewport({ ratio: 0.99 });
    await saveScreenshot(guest, `guest-${voterCount}-phone`);
    await guest.setViewportSize({ width: 1366, height: 681 });
    await expect(guest.getByTestId('log-row').last()).toBeInViewport({ ratio: 1 });
    await saveScreenshot(guest, `guest-${voterCount}-laptop`);

    await showViews(host);
    await host.getByTestId('share').click();
    await showMoreOptions(host);
    await host.getByLabel('Viewers cannot edit').uncheck();
    await expect(guest.getByTestId('create')).toBeEnabled();
  });
}

for (const hasLocks of [true, false]) {
  test(`${hasLocks ? 'with' : 'without'} Web Locks, Room starts no server while another tab runs the room`, async ({
    context,
    appUrl,
  }) => {
    if (!hasLocks)
      await context.addInitScript(() => Reflect.deleteProperty(Navigator.prototype, 'locks'));
    const room = await openSingleServer(context, appUrl);
    const page = await context.newPage();
    await page.goto(`${appUrl}learn`);
    await page.getByTestId('to-room').click();
    await expect(page.getByTestId('room-elsewhere')).toContainText('running in another tab');
    expect(page.url()).not.toContain('room=');
    await room.close();
    await page.setViewportSize(SMALL_SCREENS.phone);
    await page.getByTestId('settings').click();
    await page.getByRole('menuitem', { name: 'Room' }).click();
    await seated(page);
  });
}

test('Space pauses after a click on Slow motion, and toggles it for a keyboard user', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}#new`);
  const toggle = page.getByTestId('slow-motion');
  await toggle.press('Space');
  await expect(toggle).toBeChecked();
  await page.keyboard.press('Space');
  await expect(toggle).not.toBeChecked();
  await toggle.click();
  await expect(toggle).toBeChecked();
  await page.keyboard.press('Space');
  await expect(page.getByTestId('past')).toBeVisible();
  await expect(toggle).toBeChecked();
});
