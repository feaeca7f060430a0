/** A talk with three tabs and two viewers, of whom one has no WebRTC. */

import type { BrowserContext, Page } from '@playwright/test';
import { invitationUrl, toObserverLink } from '../../../src/room/membership/invites/invitations.ts';
import {
  leaderLeaves,
  openAtFollower,
  openRoom,
  read,
  ready,
  splitByLeader,
  write,
} from '../harness/ensemble.ts';
import { closeTab, linked, openTab, readLink, status } from '../harness/room.ts';
import { saveScreenshot } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { SMALL_SCREENS } from '../harness/smallScreens.ts';

const removeWebRtc = (context: BrowserContext) =>
  context.addInitScript(() => Object.assign(globalThis, { RTCPeerConnection: undefined }));

const protect = (host: Page) =>
  host.evaluate(async () => {
    const client = globalThis.tabkeeper?.client;
    const acl = [{ perms: 31, id: { scheme: 'auth', id: '' } }];
    await client?.addAuth('digest', 'staff:password');
    await client?.create('/staff', 'SECRET', { acl });
    await client?.create('/staff/SECRET', 'SECRET', { acl });
  });

test('viewers follow a talk without a server, a disk or a secret @gate', async ({
  browser,
  context,
  appUrl,
}) => {
  const { leader, page: host, other } = await openAtFollower(context, appUrl);
  await protect(host);
  await host.getByTestId('share').click();
  // Without this permission, Chromium hides its addresses behind mDNS names.
  await using laptops = await browser.newContext({
    viewport: SMALL_SCREENS.laptop,
    permissions: ['microphone'],
  });
  await using phones = await browser.newContext({ viewport: SMALL_SCREENS.phone });
  await removeWebRtc(phones);
  const requests: string[] = [];
  for (const guests of [laptops, phones]) guests.on('request', (one) => requests.push(one.url()));
  const link = await host.getByTestId('room-link').inputValue();
  const laptop = await openTab(laptops, host.url());
  const phone = await openTab(phones, link);
  const viewers = [laptop, phone];
  await ready(...viewers);
  await linked(laptop, 1, 'webrtc');
  await expect(host.getByTestId('guest-count')).toHaveText('2 guests are here');
  await saveScreenshot(host, 'viewers-invite');
  await host.keyboard.press('Escape');

  const former = await leaderLeaves(leader, [host, other, ...viewers]);
  for (const viewer of viewers)
    await expect(viewer.getByTestId('why-now')).toContainText(`Server ${former} closed`);
  await write(host, '/talk', 'after');
  await laptop.getByTestId('tab-messages').click();
  for (const viewer of viewers) {
    expect(await status(viewer)).toMatchObject({ sid: 0, state: 'VIEWER', serving: false });
    await expect(viewer.getByTestId('watchers')).toHaveText('2 viewers');
    expect(await read(viewer, '/talk')).toBe('after');
    await expect(read(viewer, '/staff')).rejects.toThrow('NoAuth');
    const readFilm = () => viewer.evaluate(() => globalThis.tabkeeper?.film());
    // A film without `filmData` gets the paths from the leader's next check of its followers.
    await expect.poll(readFilm).toContain('/talk');
    expect(`${await readFilm()}${await viewer.content()}`).not.toContain('SECRET');
    expect(await viewer.evaluate(() => indexedDB.databases())).not.toContainEqual(
      expect.objectContaining({ name: expect.stringMatching(/^tabkeeper\/[^/]+\/\d+$/) }),
    );
  }
  await saveScreenshot(laptop, 'viewers-laptop');
  await saveScreenshot(phone, 'viewers-phone');
  await saveScreenshot(host, 'viewers-host');

  const ownLink = await readLink(host);
  for (const tab of [host, other]) await closeTab(tab);
  for (const viewer of viewers)
    await expect(viewer.getByTestId('why-now')).toHaveAttribute('data-topic', 'noQuorum');
  await saveScreenshot(laptop, 'viewers-alone');
  await Promise.all([openTab(context, ownLink), openTab(context, ownLink)]);
  await ready(...viewers);
  for (const viewer of viewers) expect(await read(viewer, '/talk')).toBe('after');
  expect(requests.filter((url) => /\/worker-/.test(url))).toEqual([]);
});

for (const hasWebRtc of [true, false]) {
  test(`a viewer in Firefox follows a failover ${hasWebRtc ? 'over WebRTC' : 'over the relay'}`, async ({
    context,
    firefox,
    appUrl,
  }) => {
    if (!hasWebRtc) await removeWebRtc(context);
    const { url, pages } = await openRoom(context, appUrl);
    const viewer = await firefox.open(invitationUrl(url, toObserverLink));
    await viewer.until(
      'it has a link to each voter',
      (via) =>
        globalThis.tabkeeper
          ?.members()
          .filter(({ link }) => link?.state === 'up' && link.via === via).length === 3,
      hasWebRtc ? 'webrtc' : null,
    );
    const { leader, others } = await splitByLeader(pages);
    await leaderLeaves(leader, others);
    await write(others[0] as Page, '/talk', 'after');
    await viewer.until(
      'it shows the new leader and the znode',
      () =>
        document.querySelector('[data-path="/talk"]') !== null &&
        document.querySelectorAll('[data-testid=member][data-state=LEADING]').length === 1 &&
        globalThis.tabkeeper?.status().epoch === 2,
      null,
    );
  });
}
