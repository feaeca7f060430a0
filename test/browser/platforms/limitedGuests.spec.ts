/** Guests whose browser lacks something that a server needs. Each imitates a report about Safari. */

import type { Browser, Page } from '@playwright/test';
import { invitationUrl, toObserverLink } from '../../../src/room/membership/invites/invitations.ts';
import { openRoom } from '../harness/ensemble.ts';
import { openTab } from '../harness/room.ts';
import { PHONE } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

async function openGuest(browser: Browser, url: string, limit: () => void): Promise<Page> {
  const context = await browser.newContext({ viewport: PHONE });
  await context.addInitScript(limit);
  return openTab(context, url);
}

async function joinAudience(guest: Page): Promise<void> {
  await guest.getByRole('link', { name: 'Join the audience' }).click();
  await expect(guest.getByTestId('audience-state')).toHaveText('Connected to server 1');
}

function lockDown(): void {
  for (const name of ['indexedDB', 'RTCPeerConnection']) Reflect.deleteProperty(globalThis, name);
}

test('a guest in Lockdown Mode learns of it, and can join the audience', async ({
  browser,
  context,
  appUrl,
}) => {
  const { url } = await openRoom(context, appUrl, 1);
  const guest = await openGuest(browser, invitationUrl(url, toObserverLink), lockDown);
  await expect(guest.getByTestId('unsupported')).toContainText('Lockdown Mode');
  await joinAudience(guest);
});

test('a new room in Lockdown Mode has no audience to join', async ({ browser, appUrl }) => {
  const host = await openGuest(browser, `${appUrl}#new`, lockDown);
  await expect(host.getByTestId('unsupported')).toContainText('Lockdown Mode');
  await expect(host.getByTestId('join-audience')).toHaveCount(0);
});
