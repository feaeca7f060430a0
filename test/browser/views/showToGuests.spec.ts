/** A host shows a replay, and the guests in other browsers follow it. */

import type { Page } from '@playwright/test';
import { invitationUrl, toObserverLink } from '../../../src/room/membership/invites/invitations.ts';
import { leaderLeaves, openAtFollower, ready, showViews, write } from '../harness/ensemble.ts';
import { closeTab, openTab, readLink } from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { SMALL_SCREENS } from '../harness/smallScreens.ts';

test.use({ viewport: SMALL_SCREENS.laptop });

const banner = (page: Page) => page.getByTestId('replay');
/** The headline, the list of steps and the diagram, which must all show the same step. */
const readStep = (page: Page) =>
  page.evaluate(() => [
    document.querySelector('[data-testid=why-now] strong')?.textContent,
    document.querySelector('[aria-current=step] .title')?.textContent,
    document.querySelectorAll('[data-testid=ballot]').length,
  ]);
const expectSameStep = (host: Page, guest: Page) =>
  expect(async () => expect(await readStep(guest)).toEqual(await readStep(host))).toPass({
    timeout: 45_000,
  });

test('guests follow the host’s replay, leave and rejoin it, and are never interrupted @gate', async ({
  browser,
  context,
  appUrl,
}) => {
  const { leader, page: host, other } = await openAtFollower(context, appUrl);
  const show = host.getByTestId('show-to-guests');
  await leaderLeaves(leader, [host, other]);
  await showViews(other);
  await host.bringToFront();
  await host.getByTestId('watch-election').click();
  await host.getByTestId('replay-step').first().click();
  await expect(show).toBeHidden();

  // This guest inherits the election, which happened before it came.
  await using guests = await browser.newContext({ viewport: SMALL_SCREENS.laptop });
  const url = invitationUrl(await readLink(host), toObserverLink);
  const guest = await openTab(guests, url);
  await ready(guest);
  await guest.getByTestId('share').focus();
  await show.click();
  await expect(banner(guest)).toContainText(/The host is showing step \d+ of \d+/);
  await expect(guest.getByTestId('share')).toBeFocused();
  await expect(guest.getByTestId('show-to-guests')).toBeHidden();
  for (let step = 1; step < (await host.getByTestId('replay-step').count()); step++) {
    await host.keyboard.press('ArrowRight');
    await expectSameStep(host, guest);
  }
  await host.locator('[data-testid=replay-step][data-kind=won]').click();
  await expectSameStep(host, guest);
  await expect(banner(other)).toBeHidden();
  await saveScreenshot(host, 'show-host');
  await saveScreenshot(guest, 'show-guest');

  await using phones = await browser.newContext({ viewport: SMALL_SCREENS.phone });
  // It must wait for the room's past, without which it would have no ballots of the host's server.
  const late = await openTab(phones, url);
  await expectSameStep(host, late);
  await saveScreenshot(late, 'show-phone');
  await expect(host.getByTestId('follower-count')).toContainText('2');

  await late.getByRole('button', { name: 'Back', exact: true }).click();
  await expect(banner(late)).toContainText(/The host is on step \d/);
  await late.getByRole('button', { name: 'Next', exact: true }).click();
  await expect(banner(late)).toContainText(/The host is showing step \d+ of \d+/);

  await late.getByRole('button', { name: 'Stop following' }).click();
  await host.keyboard.press('ArrowLeft');
  await expectSameStep(host, guest);
  await expect(banner(late)).toBeHidden();
  await expect(late.getByTestId('follow-host')).toBeInViewport({ ratio: 1 });
  await saveScreenshot(late, 'show-phone-left');
  await late.getByTestId('follow-host').click();
  await expectSameStep(host, late);

  await host.getByTestId('back-to-live').click();
  for (const page of [guest, late]) {
    await expect(banner(page)).toBeHidden();
    await expect(page.getByTestId('ribbon')).toContainText('Live');
    await expect(page.getByTestId('show-ended')).toBeVisible();
  }

  await write(host, '/shown', 'value');
  await guest.getByTestId('tab-console').click();
  const field = guest.getByRole('tabpanel', { name: 'Console' }).getByRole('textbox');
  await field.fill('ls /');
  await host.getByTestId('replay-menu').click();
  await host.getByRole('menuitem', { name: 'Last write' }).click();
  await show.click();
  await expect(guest.getByTestId('host-shows')).toContainText('The host is showing a write.');
  await expectSameStep(host, late);
  await expect(banner(guest)).toBeHidden();
  await expect(field).toBeFocused();

  await closeTab(host);
  await expect(banner(late)).toBeHidden();
  await expect(guest.getByTestId('host-shows')).toBeHidden();
});
