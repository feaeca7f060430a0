/** Sharing a room from Invite, on this machine. `test/network/demo.test.ts` does it between machines. */

import type { Page } from '@playwright/test';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import {
  closeTab,
  linked,
  newLink,
  openTab,
  read,
  serving,
  status,
  write,
} from '../../../src/testing/playwright/tabs.ts';
import { startProxy } from '../../unit/roomServer/testProxy.ts';
import { expect, test as base } from '../harness/servers.ts';
import { chooseRole, showMoreOptions } from '../harness/invite.ts';
import { readLink, removeSecret } from '../harness/room.ts';
import { built } from '../harness/built.ts';

const test = base.extend<{ urls: { local: string; proxy: string } }>({
  urls: async ({}, use) => {
    const server = await startRoomServer({
      appFolder: built('app'),
      host: '127.0.0.1',
      port: 0,
      nextIfTaken: false,
      certificate: null,
      sharing: {
        // The second listener then takes another port, and so has another origin.
        listAddresses: () => [{ address: '127.0.0.1', name: 'wlan0' }],
        isolation: 'wsl',
        publicUrl: () => null,
        report: () => {},
      },
    });
    const proxy = await startProxy(server.port);
    await use({ local: `http://127.0.0.1:${server.port}/`, proxy: proxy.url });
    await proxy.close();
    await server.close();
  },
});

const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

async function openInvite(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await page.getByLabel('Room size').selectOption({ label: '1 server' });
  await page.getByTestId('open-room').click();
  await serving(page);
  await write(page, '/talk', 'prepared');
  await press(page, 'Invite');
}

/** Returns the link for guests. */
async function share(page: Page): Promise<string> {
  await press(page, 'Share on this network');
  await expect(page.getByRole('button', { name: 'Stop sharing' })).toBeVisible();
  return page.getByTestId('room-link').inputValue();
}

test(
  'a guest opens the shared link, and sees the data but cannot edit it',
  { tag: '@journey' },
  async ({ page, context, urls }) => {
    await openInvite(page, urls.local);
    await expect(page.getByRole('button', { name: 'Share on this network' })).toBeFocused();
    const link = await share(page);
    expect(link).not.toContain(urls.local);
    await expect(page.getByTestId('share-panel')).toContainText('mirrored networking');
    const guest = await openTab(context, link);
    await guest.getByRole('treeitem', { name: 'talk' }).click();
    await expect(guest.getByTestId('data')).toHaveValue('prepared');
    await expect(guest.getByTestId('tree-view')).toContainText('Viewers cannot edit');
    await expect(guest.getByTestId('data')).not.toBeEditable();
    await expect(guest.getByTestId('create')).toBeDisabled();
    const overwrite = guest.evaluate(() =>
      globalThis.tabkeeper?.client.setData('/talk', 'defaced'),
    );
    await expect(overwrite).rejects.toThrow('viewers cannot edit');
    expect(await read(page, '/talk')).toBe('prepared');
  },
);

test('a viewer’s Console says why it is refused, and its tab has no files', async ({
  context,
  appUrl,
}) => {
  const host = await openTab(context, appUrl + newLink(1));
  await serving(host);
  await write(host, '/talk', 'prepared');
  const guest = await openTab(context, `${host.url()}&observer`);
  await guest.getByRole('treeitem', { name: 'talk' }).click();
  await expect(guest.getByTestId('watch-data')).toBeVisible();
  await expect(guest.getByTestId('znode-history')).toHaveCount(0);
  await guest.getByTestId('tab-console').click();
  for (const [line, reason] of [
    ['create /RUDE', 'viewers cannot edit'],
    ['deleteall /talk', 'does not let it delete znodes'],
    ['reconfig -remove 1', 'does not let it control the room'],
  ] as const) {
    await guest.getByTestId('console-line').fill(line);
    await guest.keyboard.press('Enter');
    await expect(guest.getByTestId('console-output')).toContainText(reason);
  }
  await host.getByTestId('tab-events').click();
  await write(host, '/later', '');
  await expect(host.getByRole('log').filter({ hasText: '/later' })).toBeVisible();
  expect(await host.content()).not.toContain('RUDE');

  await expect(guest.getByTestId('tab-storage')).toHaveCount(0);
});

test('Stop sharing ends the WebRTC links of a viewer and a phone, until the host lets them back', async ({
  page,
  context,
  urls,
}) => {
  await openInvite(page, urls.local);
  const link = await share(page);
  // This address keeps working, as a tunnel of the host's own does.
  const local = urls.local.replace('127.0.0.1', 'localhost') + new URL(link).hash;
  const guest = await openTab(context, link);
  await linked(guest, 1, 'webrtc');
  const phone = await openTab(context, local.replace('&observer', '&audience'));
  const phoneState = phone.getByTestId('audience-state');
  await expect(phoneState).toHaveAttribute('data-server', /\d/);
  await page.bringToFront();
  await press(page, 'Stop sharing');
  await expect(guest.getByTestId('shut-out')).toContainText('stopped sharing');
  await expect(phoneState).not.toHaveAttribute('data-server', '1');
  await expect(phone.getByRole('heading', { name: 'stopped sharing' })).toBeVisible();
  await write(page, '/afterwards', '');
  expect((await status(guest)).readsFrom).toBeNull();
  await press(page, 'Let viewers back');
  await expect(phoneState).toHaveAttribute('data-server', '1');
  await share(page);
  await expect(page.getByTestId('viewers-shut-out')).toBeHidden();
});

test('the checklist has what an Android phone needs', async ({ page, urls }) => {
  await openInvite(page, urls.local);
  await share(page);
  await page.getByText('No device yet. What to check').click();
  await expect(page.getByText(/Android.*Nearby devices.*mobile data/s)).toBeVisible();
});

test('Invite names the options of the command if Safari blocks the control port', async ({
  page,
  urls,
}) => {
  // With `--https`, that socket is mixed content. WebKit reports it with an `error` event, and no `close` event.
  await page.addInitScript(() => {
    globalThis.WebSocket = new Proxy(WebSocket, {
      construct(Real, [url]: [string]) {
        if (new URL(url).host === location.host) return new Real(url);
        const blocked = Object.assign(new EventTarget(), { close: () => {} });
        queueMicrotask(() => blocked.dispatchEvent(new Event('error')));
        return blocked;
      },
    });
  });
  await openInvite(page, urls.local);
  await expect(page.getByTestId('share-panel')).toContainText('npm start -- --host');
});

test('another room of the same room server says when sharing has ended', async ({
  page,
  context,
  urls,
}) => {
  await openInvite(page, urls.local);
  await share(page);
  const next = await context.newPage();
  await openInvite(next, urls.local);
  await expect(next.getByRole('button', { name: 'Stop sharing' })).toBeVisible();
  await press(next, 'Close');
  const notice = next.getByTestId('sharing-ended');
  await expect(notice).toBeHidden();
  await press(page, 'Stop sharing');
  await expect(notice).toBeVisible();
  await share(page);
  await expect(notice).toBeHidden();
});

test('after all tabs have closed, the speaker’s observer can write and a viewer’s cannot', async ({
  page,
  context,
  urls,
}) => {
  await openInvite(page, urls.local);
  const [ownLink, guestLink] = [page.url(), await share(page)];
  await closeTab(page);
  const speaker = await openTab(context, ownLink);
  await serving(speaker);
  const own = await openTab(context, ownLink);
  expect((await serving(own)).state).toBe('OBSERVING');
  await write(own, '/own', '');
  const guest = await openTab(context, guestLink);
  await serving(guest);
  await expect(write(guest, '/guest', '')).rejects.toThrow('viewers cannot edit');
  await speaker.bringToFront();
  await press(speaker, 'Invite');
  await showMoreOptions(speaker);
  await speaker.getByLabel('Viewers cannot edit').uncheck();
  expect(await write(guest, '/guest', '')).toBe('/guest');
  await expect(guest.getByTestId('create')).toBeEnabled();
});

test('a viewer is told to wait while the speaker has no quorum, and then continues', async ({
  page,
  context,
  urls,
}) => {
  await openInvite(page, urls.local);
  const ownLink = page.url();
  const guest = await openTab(context, await share(page));
  await serving(guest);
  await closeTab(page);
  await expect(guest.getByTestId('missing-servers')).toContainText('resumes by itself');
  await expect(guest.getByRole('button', { name: 'Gone for good?' })).toHaveCount(0);
  await openTab(context, ownLink);
  await serving(guest);
  expect(await read(guest, '/talk')).toBe('prepared');
});

test('a public address that does not reach this server gets an explanation instead of a QR code', async ({
  page,
  urls,
  appUrl,
}) => {
  await openInvite(page, urls.local);
  await showMoreOptions(page);
  await press(page, 'Use a public address…');
  await page.getByLabel('Public address').fill(appUrl);
  await press(page, 'Use this address');
  await expect(page.getByRole('dialog')).toContainText('Another server answers there.');
  await expect(page.getByRole('img', { name: 'QR code' })).toBeHidden();
  await press(page, 'Change the address…');
  await page.getByLabel('Public address').fill(urls.proxy);
  await press(page, 'Use this address');
  await expect(page.getByRole('img', { name: 'QR code' })).toBeVisible();
});

test('a sub-path opens without its final slash, and a refused page names the option that helps', async ({
  page,
  urls,
}) => {
  const link = newLink(1);
  await page.goto(urls.proxy + link, { waitUntil: 'commit' });
  await expect(page).toHaveURL(removeSecret(`${urls.proxy}/${link}`));
  await expect(page.getByTestId('room-server-away')).toContainText(
    '--public-url, or --behind-proxy',
  );
});

test('a browser without WebRTC runs a server through the relay', async ({
  page,
  browser,
  appUrl,
}) => {
  await openInvite(page, appUrl);
  const without = await browser.newContext();
  await without.addInitScript(() => Object.assign(globalThis, { RTCPeerConnection: undefined }));
  const guest = await openTab(without, await readLink(page));
  await serving(guest);
  expect(await read(guest, '/talk')).toBe('prepared');
});

test('a host is warned before Stop sharing costs the quorum, and is then told to share again', async ({
  page,
  context,
  urls,
}) => {
  await page.goto(urls.local + newLink(3));
  await press(page, 'Invite');
  await share(page);
  await chooseRole(page, 'server');
  const join = async (): Promise<Page> =>
    openTab(context, await page.getByTestId('room-link').inputValue());
  for (const guest of [await join(), await join()]) await serving(guest);
  await page.bringToFront();
  await press(page, 'Stop sharing');
  await expect(page.getByRole('dialog')).toContainText('no majority without servers 2 and 3');
  await page.screenshot({ path: test.info().outputPath('warning.png') });
  await press(page, 'Stop anyway');
  await expect(page.getByRole('dialog')).toContainText(
    /Sharing has stopped.*Voting guests stay.*servers 2 and 3/,
  );
  await page.reload();
  await expect(page.getByTestId('missing-servers')).toContainText('Sharing is off');
  await page.screenshot({ path: test.info().outputPath('sharing-off.png') });
  await press(page, 'Share again…');
  await press(page, 'Share on this network');
  await expect(page.getByTestId('missing-servers').getByText('Sharing is off')).toHaveCount(0);
});

test('a visitor who cannot get a seat can join the audience', async ({ page, context, urls }) => {
  await openInvite(page, urls.local);
  const link = await share(page);
  await showMoreOptions(page);
  await page.getByTestId('close-room').click();
  await expect(page.getByTestId('close-room')).toBeChecked();
  const guest = await openTab(context, link);
  await expect(guest.getByTestId('refused')).toBeVisible();
  await guest.screenshot({ path: test.info().outputPath('no-seat.png') });
  await guest.getByTestId('join-audience').click();
  await expect(guest.getByTestId('audience-leader')).toContainText('Server 1');
});

test('a public address keeps the chosen role, and the room says when it has died', async ({
  page,
  urls,
}) => {
  const proxy = await startProxy(Number(new URL(urls.local).port));
  await openInvite(page, urls.local);
  await chooseRole(page, 'server');
  await showMoreOptions(page);
  await press(page, 'Use a public address…');
  await page.getByLabel('Public address').fill(proxy.url);
  await press(page, 'Use this address');
  await expect(page.getByRole('dialog')).toContainText('reaches this server');
  await expect(page.getByTestId('invite-server')).toBeChecked();
  await proxy.close();
  // The next check is due within 20 s.
  await expect(page.getByTestId('address-dead')).toContainText('cannot be reached', {
    timeout: 40_000,
  });
  await expect(page.getByRole('dialog')).toContainText('cannot be reached');
});
