/**
 * A room goes from the last release to this version, one member at a time. That release gets another protocol number
 * here, so that the two cannot talk to each other.
 */

import { cpSync, rmSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { reservePorts } from '../../interop/frame/ports.ts';
import { built } from '../harness/built.ts';
import { read, write } from '../harness/ensemble.ts';
import { type Release, unpackLastRelease } from '../harness/lastRelease.ts';
import { Program } from '../harness/program.ts';
import { startRestartableServer, waitForReconnection } from '../harness/restartableServer.ts';
import { closeTab, linked, newLink, openWithoutViews, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { blockWebRtc } from '../../../src/testing/playwright/contexts.ts';

const OTHER_VERSION = 'runs a different version of Tabkeeper';

let release: Release;
test.beforeEach(() => (release = unpackLastRelease({ hasOtherProtocol: true })));
test.afterEach(() => release.remove());

/** Serves the last release until `deploy`, which waits for these tabs to reconnect. */
async function startOldSite() {
  const server = await startRestartableServer(release.appFolder);
  const deploy = async (...tabs: readonly Page[]): Promise<void> => {
    const reconnected = Promise.all(tabs.map(waitForReconnection));
    await server.stop();
    await server.start(built('app'));
    await reconnected;
    // A file that this build shares with that release has the same name, although its protocol number was changed.
    for (const tab of tabs)
      await (await tab.context().newCDPSession(tab)).send('Network.clearBrowserCache');
  };
  return { url: server.url + newLink(3), deploy, [Symbol.asyncDispose]: () => server.stop() };
}

/** Retries, because the tab may not have noticed yet that its leader has gone. */
const writeOnce = (tab: Page, path: string) =>
  expect(async () => {
    if ((await read(tab, path)) === null) await write(tab, path, 'kept');
  }).toPass();

for (const order of [
  ['first', 'second', 'process'],
  ['process', 'second', 'first'],
  ['second', 'process', 'first'],
] as const) {
  test(
    `no write is lost if the members upgrade in the order ${order.join(', ')}`,
    { tag: order[0] === 'process' ? ['@durability', '@gate'] : '@durability' },
    async ({ browser }) => {
      await using site = await startOldSite();
      const open = async (ending = '') =>
        openWithoutViews(await browser.newContext(), site.url + ending);
      const first = await open();
      await seated(first);
      const second = await open();
      await serving(second);
      const joinArgs = ['join', site.url, '--data', release.scratch];
      let joined = new Program(release, ...joinArgs);
      await joined.prints('Serving clients');
      const forgottenGuest = await open('&observer');
      await serving(forgottenGuest);
      await write(first, '/before', 'kept');
      await site.deploy(first, second, forgottenGuest);

      const tabs = { first, second };
      for (const [index, member] of order.entries()) {
        if (member === 'process') {
          await joined.stop();
          joined = new Program(...joinArgs);
          await joined.prints('Joined as server 3');
          await joined.prints(OTHER_VERSION);
        } else {
          await tabs[member].reload();
          await seated(tabs[member]);
        }
        // The old version has the majority until the second member has upgraded.
        const majority = index === 0 ? order.slice(1) : order.slice(0, index + 1);
        await writeOnce(majority.includes('first') ? first : second, `/after-${member}`);
      }

      for (const [index, tab] of [first, second].entries()) {
        expect((await serving(tab)).sid).toBe(index + 1);
        for (const path of ['/before', ...order.map((member) => `/after-${member}`)])
          expect(await read(tab, path), path).toBe('kept');
        await expect(tab.getByTestId('other-copy')).toHaveCount(0);
      }
      await joined.stop();
      for (const tab of [first, second, forgottenGuest]) await tab.context().close();
    },
  );
}

test('a tab waits for the old tabs of its browser, and then joins by itself @durability', async ({
  context,
}) => {
  await using site = await startOldSite();
  const [one, two, three] = [
    await openWithoutViews(context, site.url),
    await openWithoutViews(context, site.url),
    await openWithoutViews(context, site.url),
  ];
  for (const tab of [one, two, three]) await serving(tab);
  await write(one, '/before', 'kept');
  await site.deploy(one, two, three);

  await one.reload();
  await expect(one.getByTestId('waiting')).toContainText('Close or reload this room’s other tabs');
  await expect(seated(one)).rejects.toThrow(OTHER_VERSION);
  await writeOnce(two, '/meanwhile');
  await two.reload();
  for (const tab of [one, two])
    await expect(tab.getByTestId('waiting')).toHaveAttribute('data-reason', 'otherVersionNearby');

  await closeTab(three);
  for (const tab of [one, two]) await expect(tab.getByTestId('waiting')).toBeHidden();
  for (const tab of [one, two]) {
    await serving(tab);
    expect([await read(tab, '/before'), await read(tab, '/meanwhile')]).toEqual(['kept', 'kept']);
  }
});

test('in an old room, a new tab, phone, join and bridge name the cause, and start nothing', async ({
  browser,
  context,
}) => {
  await using site = await startOldSite();
  const old = await openWithoutViews(context, site.url);
  await seated(old);
  await site.deploy(old);

  await using guests = await browser.newContext();
  const tab = await openWithoutViews(guests, `${site.url}&sid=2`);
  await expect(tab.getByTestId('waiting')).toContainText('run another version of Tabkeeper');
  const phone = await openWithoutViews(guests, `${site.url}&audience`);
  await expect(phone.getByText('The room runs another version of Tabkeeper')).toBeVisible();
  const block = await reservePorts();
  for (const program of [
    new Program('join', site.url, '--data', release.scratch),
    new Program('bridge', site.url, '--port', String(block.ports[0])),
  ]) {
    await program.prints(OTHER_VERSION);
    await program.stop();
  }
  await block.release();

  await old.reload();
  await expect(tab.getByTestId('waiting')).toBeHidden();
  await serving(old);
  await write(old, '/one-copy', 'yes');
  expect([(await serving(tab)).sid, await read(tab, '/one-copy')]).toEqual([2, 'yes']);
});

test('the last release’s room server carries a room of this version', async ({ browser }) => {
  rmSync(release.appFolder, { recursive: true });
  cpSync(built('app'), release.appFolder, { recursive: true });
  const block = await reservePorts();
  const [port] = block.ports;
  const server = new Program(release, '--port', String(port), '--no-open');
  await server.prints(`:${port}`);
  const url = `http://127.0.0.1:${port}/${newLink(3)}`;
  await using hosts = await browser.newContext();
  await using guests = await browser.newContext();
  await blockWebRtc(guests);
  const host = await openWithoutViews(hosts, url);
  await seated(host);
  const guest = await openWithoutViews(guests, url);
  await serving(guest);
  await linked(guest, 1, 'relay');
  await write(guest, '/relayed', 'yes');
  expect(await read(host, '/relayed')).toBe('yes');
  await server.stop();
  await block.release();
});
