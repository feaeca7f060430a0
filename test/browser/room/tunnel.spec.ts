/** Sharing on the internet, with the real command and a stand-in for `cloudflared`. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Browser, Page } from '@playwright/test';
import {
  closeTab,
  newLink,
  openTab,
  serving,
  write,
} from '../../../src/testing/playwright/tabs.ts';
import { StandInTunnel } from '../../unit/roomServer/standInTunnel.ts';
import { expect, test as base } from '../harness/servers.ts';
import { chooseRole } from '../harness/invite.ts';
import { built } from '../harness/built.ts';

type Serve = (...flags: string[]) => Promise<{ url: string; child: ChildProcess }>;

/** The browser resolves it to this machine. A page tells by the name that its address is a quick tunnel's. */
const TUNNEL_NAME = 'stand-in.trycloudflare.com';

const test = base.extend<{ standIn: StandInTunnel; serve: Serve }>({
  launchOptions: [
    async ({ launchOptions }, use) => {
      const local = [`--host-resolver-rules=MAP ${TUNNEL_NAME} 127.0.0.1`, '--no-proxy-server'];
      await use({ ...launchOptions, args: [...(launchOptions.args ?? []), ...local] });
    },
    { scope: 'worker' },
  ],
  standIn: async ({}, use) => {
    const standIn = new StandInTunnel();
    await use(standIn);
    standIn.remove();
  },
  serve: async ({ standIn: { env } }, use) => {
    const children: ChildProcess[] = [];
    await use(async (...flags) => {
      const child = spawn(
        process.execPath,
        [built('node', 'tabkeeper.js'), '--port', '0', ...flags],
        {
          env,
        },
      );
      children.push(child);
      const output = String(await once(child.stdout, 'data'));
      return { url: /http:\S+/.exec(output)?.[0] ?? output, child };
    });
    for (const child of children) child.kill();
  },
});

test.skip(process.platform === 'win32', 'The stand-in is a script with a shebang.');

const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

const photograph = (page: Page, name: string): Promise<Buffer> =>
  page.screenshot({ path: test.info().outputPath(`${name}.png`) });

async function readLink(page: Page): Promise<string> {
  await expect(page.getByRole('button', { name: 'Stop sharing' })).toBeVisible();
  return page.getByTestId('room-link').inputValue();
}

/** A privacy tool blocks this guest's WebRTC, so all its traffic takes the tunnel. */
async function openGuest(browser: Browser, link: string): Promise<Page> {
  const context = await browser.newContext();
  await context.addInitScript('RTCPeerConnection = function () { throw new Error("blocked"); }');
  const guest = await openTab(context, link);
  await serving(guest);
  return guest;
}

test('a guest watches a failover through the tunnel of a running room', async ({
  context,
  browser,
  standIn,
  serve,
}) => {
  const link = (await serve()).url + newLink(3);
  const voters = [await openTab(context, link), await openTab(context, link)];
  const states = await Promise.all(voters.map(async (tab) => (await serving(tab)).state));
  const host = await openTab(context, link);
  await serving(host);
  await press(host, 'Invite');
  const panel = host.getByTestId('share-panel');
  await expect(panel).toContainText(
    'Anybody with the address reaches this room server through Cloudflare',
  );
  await photograph(host, 'offer');
  await chooseRole(host, 'server');
  await chooseRole(host, 'control');
  await press(host, 'Share on the internet');
  await expect(host.getByTestId('install-command')).toBeVisible();
  await photograph(host, 'missing');

  standIn.install('slow');
  await press(host, 'Try again');
  await expect(panel).toContainText('Connecting to Cloudflare');
  await expect(host.getByTestId('room-link')).toHaveValue('');
  await expect(host.getByRole('button', { name: 'Copy' })).toBeDisabled();
  await photograph(host, 'connecting');
  standIn.connect();
  const guestLink = await readLink(host);
  expect(guestLink).toContain(standIn.last.url);
  const guest = await openGuest(browser, guestLink.replace('127.0.0.1', TUNNEL_NAME));
  await expect(write(guest, '/guest', '')).rejects.toThrow('viewers cannot edit');
  await photograph(host, 'shared');

  await closeTab(voters[states.indexOf('LEADING')] as Page);
  await expect.poll(async () => Number((await serving(guest)).epoch)).toBeGreaterThan(1);
  await write(host, '/after', '');
  await expect(guest.getByRole('treeitem', { name: 'after' })).toBeVisible();
  // The events of a write can be dropped, so the latest news is either the write or the election.
  const { leader } = await serving(host);
  await expect(guest.getByTestId('why-now')).toHaveAttribute('data-leader', `${leader}`);
  await press(host, 'Stop sharing');
  await expect(host.getByRole('dialog')).toContainText('The tunnel has ended');
  await expect(guest.getByTestId('shut-out')).toContainText('you may need a new link');
});

test('an expired tunnel is shared again, and its new address explains empty seats', async ({
  page,
  browser,
  standIn,
  serve,
}) => {
  standIn.install('works');
  await page.goto((await serve()).url + newLink(3));
  await press(page, 'Invite');
  await chooseRole(page, 'server');
  expect(standIn.runs).toEqual([]);
  await press(page, 'Share on the internet');
  await expect(page.getByTestId('seat-warning')).toContainText('This address is temporary');
  await photograph(page, 'seats');
  const link = await readLink(page);
  await openGuest(browser, link);
  standIn.drop();
  await expect(page.getByTestId('share-panel')).toContainText('Reconnecting');
  await expect(page.getByTestId('address-dead')).toBeHidden();
  standIn.connect();
  await expect(page.getByTestId('share-panel')).toContainText('The address reaches this server');
  await press(page, 'Close');
  standIn.expire();
  await expect(page.getByTestId('address-dead')).toContainText('Cloudflare has ended the tunnel');
  await press(page, 'Share again…');
  await chooseRole(page, 'server');
  expect(await readLink(page)).toBe(standIn.last.url + new URL(link).hash);
  await expect(page.getByTestId('address-changed')).toContainText(
    `server 2 joined, ${new URL(link).origin}`,
  );
  await press(page, 'Close');
  await photograph(page, 'changed');
});

test('the room says why --tunnel has failed, until that is dismissed in any tab', async ({
  context,
  standIn,
  serve,
}) => {
  standIn.install('offline');
  const link = (await serve('--tunnel')).url + newLink(3);
  const [first, second] = [await openTab(context, link), await openTab(context, link)];
  for (const tab of [first, second])
    await expect(tab.getByTestId('address-dead')).toContainText('cannot reach Cloudflare');
  await second.getByTestId('address-dead').getByRole('button', { name: 'Dismiss' }).click();
  await expect(first.getByTestId('address-dead')).toBeHidden();
});

test('--tunnel starts with viewers who cannot edit, and ends when the room server is killed', async ({
  page,
  standIn,
  serve,
}) => {
  standIn.install('works');
  const { url, child } = await serve('--tunnel');
  await page.goto(url + newLink(1));
  await expect.poll(() => standIn.runs).toHaveLength(1);
  await press(page, 'Invite');
  expect(await readLink(page)).toMatch(/&observer$/);
  await expect(page.getByLabel('Viewers cannot edit')).toBeChecked();
  await expect(page.getByTestId('control-warning')).toBeHidden();
  await chooseRole(page, 'control');
  await expect(page.getByTestId('control-warning')).toContainText('cannot be revoked');
  await photograph(page, 'control');

  child.kill('SIGKILL');
  const dial = () => {
    const socket = connect(Number(new URL(standIn.last.url).port), '127.0.0.1');
    return once(socket, 'connect').finally(() => socket.destroy());
  };
  await expect(() => expect(dial()).rejects.toThrow('ECONNREFUSED')).toPass();
});
