/** A whole talk, from the default start to the speaker's return: on a LAN, and through nginx with TLS and a rewritten `Host`. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BrowserContext, devices, expect as baseExpect, type Page } from '@playwright/test';
import { onTestFinished, test } from 'vitest';
import { selfSignedCertificate } from '../../src/roomServer/selfSignedCertificate.ts';
import {
  closeTab,
  openTab,
  PATIENCE_MS,
  read,
  seated,
  servesWithout,
  serving,
  status,
  write,
} from '../../src/testing/playwright/tabs.ts';
import type { Host } from './frame/network.ts';
import { onNetwork, type Stage } from './frame/onNetwork.ts';
import { HostProcess } from './frame/processes.ts';
import { scanQrCode } from './frame/qrCode.ts';
import { launchOn } from './frame/room.ts';
import { chooseRole, showMoreOptions } from '../browser/harness/invite.ts';

const expect = baseExpect.configure({ timeout: PATIENCE_MS });
const LOCAL_URL = 'http://127.0.0.1:8080/';
const SPEAKER = '10.77.0.20';

const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

test('a running room is shared on the network with two clicks', () =>
  onNetwork(async (stage) => {
    const talk = await prepareTalk(stage);
    const guestUrl = `http://${SPEAKER}:8080/`;
    await expect(openTab(talk.laptop, guestUrl)).rejects.toThrow('ERR_CONNECTION_REFUSED');
    await press(talk.front, 'Invite');
    await press(talk.front, 'Share on this network');
    await talk.server.waitForOutput(`Sharing on this network at ${guestUrl}`);
    const front = await giveTalk(talk, guestUrl);

    await press(front, 'Invite');
    await showMoreOptions(front);
    await front.getByLabel('Network address').selectOption('172.17.0.1');
    await expect(front.getByTestId('room-link')).toHaveValue(
      /^http:\/\/172.17.0.1:8080\/#.*&observer$/,
    );
    await front.getByLabel('Network address').selectOption(SPEAKER);
    await press(front, 'Stop sharing');
    await expect(front.getByRole('dialog')).toContainText('Sharing has stopped.');
    await expect(openTab(talk.laptop, guestUrl)).rejects.toThrow('ERR_CONNECTION_REFUSED');
  }));

test('a running room is shared through a proxy with TLS that rewrites Host', () =>
  onNetwork(async (stage) => {
    const talk = await prepareTalk(stage);
    await startNginx(stage, talk.host);
    await press(talk.front, 'Invite');
    await showMoreOptions(talk.front);
    await press(talk.front, 'Use a public address…');
    await talk.front.getByLabel('Public address').fill(`https://${SPEAKER}/zk`);
    await press(talk.front, 'Use this address');
    await expect(talk.front.getByRole('dialog')).toContainText('The address reaches this server.');
    await giveTalk(talk, `https://${SPEAKER}/zk/`);
  }));

/** Starts the room server with its defaults, and a room of three tabs with one znode. */
async function prepareTalk(stage: Stage) {
  const { network, folder } = stage;
  const lan = network.segment('10.77.0');
  const host = network.host(lan, 20);
  // An interface that no guest can reach.
  host.run('ip', 'link', 'add', 'docker0', 'type', 'veth', 'peer', 'name', 'container');
  host.run('ip', 'address', 'add', '172.17.0.1/16', 'dev', 'docker0');
  for (const device of ['docker0', 'container']) {
    host.run('ip', 'link', 'set', device, 'addrgenmode', 'none');
    host.run('ip', 'link', 'set', device, 'up');
  }
  const { key, cert } = await selfSignedCertificate([SPEAKER], Date.now());
  writeFileSync(join(folder, 'proxy.key'), key);
  writeFileSync(join(folder, 'proxy.crt'), cert);
  const env = [
    'env',
    '-i',
    `XDG_STATE_HOME=${folder}`,
    `NODE_EXTRA_CA_CERTS=${join(folder, 'proxy.crt')}`,
  ];
  const server = new HostProcess(host, ...env, process.execPath, 'dist/node/tabkeeper.js');
  stage.keep(server);
  const [speaker, laptop, phone] = await Promise.all([
    openBrowser(host),
    openBrowser(network.host(lan, 21)),
    openBrowser(network.host(lan, 22), devices['Pixel 7']),
    server.waitForOutput('Tabkeeper is ready'),
  ]);
  const front = await openTab(speaker, LOCAL_URL);
  await front.getByTestId('open-room').click();
  await seated(front);
  const tabs = [front, await openTab(speaker, front.url()), await openTab(speaker, front.url())];
  await Promise.all(tabs.map(serving));
  await write(front, '/talk', 'prepared');
  await front.bringToFront();
  return { host, server, speaker, laptop, phone, front, tabs };
}

/** Continues from the open Invite dialog of a shared room. Returns one of the speaker's tabs. */
async function giveTalk(
  talk: Awaited<ReturnType<typeof prepareTalk>>,
  guestUrl: string,
): Promise<Page> {
  const { front, tabs } = talk;
  const ownLink = front.url();
  expect(ownLink).toContain(LOCAL_URL);
  const watchLink = await scanQrCode(front);
  expect(watchLink).toBe(ownLink.replace(LOCAL_URL, guestUrl) + '&observer');
  const viewer = await openTab(talk.laptop, watchLink);
  await serving(viewer);
  await expect(viewer.getByRole('treeitem', { name: 'talk' })).toBeVisible();
  await expect(front.getByRole('dialog')).toContainText('1 guest is here');
  await chooseRole(front, 'audience');
  await press(front, 'Start polls');
  const phone = await openTab(talk.phone, await scanQrCode(front));
  await expect(front.getByRole('dialog')).toContainText('2 guests are here');
  await press(phone, 'Add one');
  await expect
    .poll(() =>
      front.evaluate(
        async () =>
          (await globalThis.tabkeeper?.client.exists('/tabkeeper-polls/counter'))?.version,
      ),
    )
    .toBe(1);
  await expectRefusedWrite(viewer);
  await expectGuestCanOnlyCopy(viewer, watchLink);

  const states = await Promise.all(tabs.map(status));
  const leader = tabs[states.findIndex(({ state }) => state === 'LEADING')];
  if (leader === undefined) throw new Error('no tab leads');
  const former = (await status(leader)).sid;
  const others = tabs.filter((tab) => tab !== leader);
  await closeTab(leader);
  await Promise.all([...others, viewer].map((tab) => servesWithout(tab, former)));
  const next = String((await status(viewer)).leader);
  for (const tab of [...others, viewer]) {
    await tab.bringToFront();
    await expect(tab.locator(`[data-testid=member][data-sid="${next}"]`)).toHaveAttribute(
      'data-state',
      'LEADING',
    );
  }
  await expect(phone.getByTestId('audience-leader')).toHaveAttribute('data-leader', next);
  await expectRefusedWrite(viewer);

  for (const tab of others) await closeTab(tab);
  await expect.poll(async () => (await status(viewer)).readsFrom).toBeNull();
  const back = [
    await openTab(talk.speaker, ownLink),
    await openTab(talk.speaker, ownLink),
  ] as const;
  await Promise.all([...back, viewer].map(serving));
  await expectRefusedWrite(viewer);
  for (const tab of [...back, viewer]) expect(await read(tab, '/talk')).toBe('prepared');
  await write(back[1], '/questions', 'welcome');
  expect(await read(viewer, '/questions')).toBe('welcome');
  await expect(phone.getByTestId('audience-state')).toContainText('Connected to server');
  return back[1];
}

async function expectRefusedWrite(viewer: Page): Promise<void> {
  // The client may still be reconnecting after an election.
  await expect(() => read(viewer, '/talk')).toPass({ timeout: PATIENCE_MS });
  const overwrite = viewer.evaluate(() => globalThis.tabkeeper?.client.setData('/talk', 'defaced'));
  await expect(overwrite).rejects.toThrow('viewers cannot edit');
}

/** A guest can pass the link on, even without HTTPS, but cannot change sharing. */
async function expectGuestCanOnlyCopy(viewer: Page, link: string): Promise<void> {
  await press(viewer, 'Invite');
  await expect(viewer.getByRole('img', { name: 'QR code' })).toBeVisible();
  await expect(viewer.getByRole('button', { name: /Stop sharing|Share on/ })).toHaveCount(0);
  await press(viewer, 'Copy');
  await expect(viewer.getByText('Copied.')).toBeVisible();
  await press(viewer, 'Close');
  const notes = await viewer.context().newPage();
  await notes.setContent('<input>');
  await notes.getByRole('textbox').press('Control+V');
  await expect(notes.getByRole('textbox')).toHaveValue(link);
  await notes.close();
}

async function openBrowser(host: Host, device: object = {}): Promise<BrowserContext> {
  const browser = await launchOn(host);
  onTestFinished(() => browser.close());
  return browser.newContext({ ...device, ignoreHTTPSErrors: true, reducedMotion: 'reduce' });
}

/** Like a tunnel, it connects from loopback. It sends `Host: 127.0.0.1:8080`, and no forwarded headers. */
async function startNginx(stage: Stage, host: Host): Promise<void> {
  const { folder } = stage;
  const places = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  const config = `daemon off; pid pid; error_log stderr notice; events {}
    http {
      ${places.map((name) => `${name}_temp_path ${name};`).join(' ')}
      access_log off;
      server {
        listen 443 ssl;
        ssl_certificate proxy.crt;
        ssl_certificate_key proxy.key;
        location /zk/ {
          proxy_pass ${LOCAL_URL};
          proxy_buffering off;
          proxy_http_version 1.1;
          proxy_set_header Upgrade $http_upgrade;
          proxy_set_header Connection "upgrade";
        }
      }
    }`;
  writeFileSync(join(folder, 'nginx.conf'), config);
  const nginx = new HostProcess(host, '/usr/sbin/nginx', '-p', folder, '-c', 'nginx.conf');
  stage.keep(nginx);
  await nginx.waitForOutput('start worker process');
}
