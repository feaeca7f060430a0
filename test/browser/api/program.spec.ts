/**
 * Node processes in a room of tabs: a server with a data directory that outlives the tabs, and a
 * bridge for clients.
 */

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from '@playwright/test';
import { connect } from '../../../src/platform/node/client.ts';
import { reservePorts } from '../../interop/frame/ports.ts';
import { openRoom, read, showViews, splitByLeader, write } from '../harness/ensemble.ts';
import { Program } from '../harness/program.ts';
import {
  closeTab,
  newLink,
  openTab,
  openWithoutViews,
  PATIENCE_MS,
  readLink,
  seated,
  sees,
  serving,
  status,
} from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** From the Debian packages `zookeeper` and `zookeeper-bin`. */
const JAVA_CLIENT = '/usr/share/zookeeper/bin/zkCli.sh';
const C_CLIENT = '/usr/lib/zookeeper/bin/cli_mt';
const TIMEOUT = { timeout: PATIENCE_MS };

let folder: string;
test.beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-join-'));
});
test.afterEach(() => rmSync(folder, { recursive: true }));

test(
  'a server in a process keeps the data when the tabs close',
  { tag: ['@durability', '@gate'] },
  async ({ context, appUrl }) => {
    const url = appUrl + newLink(3);
    const tabs = [await openWithoutViews(context, url), await openWithoutViews(context, url)];
    for (const tab of tabs) await serving(tab);
    const program = new Program('join', url, '--data', folder);
    await program.prints('Joined as server 3');
    await program.prints('Serving clients');
    for (const tab of tabs) await sees(tab, 3, 'here');

    const { leader, others } = await splitByLeader(tabs);
    const [other] = others;
    if (other === undefined) throw new Error('expected two tabs');
    await write(leader, '/kept', 'by a process');
    const first = await seated(leader);
    await closeTab(leader);
    await sees(other, first, 'closed');
    await expect.poll(() => read(other, '/kept').catch(() => null)).toBe('by a process');
    await write(other, '/later', 'without the first leader');

    await closeTab(other);
    const again = await openWithoutViews(context, url);
    await serving(again);
    expect(await read(again, '/kept')).toBe('by a process');
    expect(await read(again, '/later')).toBe('without the first leader');

    expect(await program.stop()).toBe(0);
    await sees(again, 3, 'closed');
  },
);

test('a process that restarts is the same server', async ({ context, appUrl }) => {
  const url = appUrl + newLink(3);
  const tab = await openWithoutViews(context, url);
  expect(await seated(tab)).toBe(1);
  const first = new Program('join', url, '--data', folder, '--sid', '3');
  await first.prints('Joined as server 3');
  await serving(tab);
  await write(tab, '/x', 'stays');
  await first.kill();
  const second = new Program('join', url, '--data', folder);
  await second.prints('Joined as server 3');
  await second.prints('Serving clients');
  await sees(tab, 3, 'here');
  expect(await second.stop()).toBe(0);
});

test('an ensemble of tabs elects a process as its leader', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ui: false });
  const sids = await Promise.all(ensemble.tabs.map(seated));
  const third = ensemble.tabs[sids.indexOf(3)];
  if (third === undefined) throw new Error('there is no server 3');
  await closeTab(third);
  const program = new Program('join', ensemble.url, '--data', folder, '--sid', '3');
  await program.prints('Serving clients');
  // When all have the same data, the highest id wins.
  await ensemble.closeLeader();

  await ensemble.waitForQuorum();
  const [follower] = await ensemble.followers();
  if (follower === undefined) throw new Error('expected an open tab');
  expect(await status(follower)).toMatchObject({ state: 'FOLLOWING', leader: 3 });
  await expect(ensemble.leader()).rejects.toThrow('the leader, server 3, is not one of these tabs');
  await expect(ensemble.crash()).rejects.toThrow('the leader, server 3,');

  await ensemble.reopen();
  await ensemble.waitForQuorum();
  expect(await ensemble.followers()).toEqual(ensemble.tabs);
  expect(await program.stop()).toBe(0);
  await ensemble.waitForQuorum();
  expect(ensemble.tabs).toContain(await ensemble.leader());
});

test('the page can inject faults into a process, as into a tab', async ({ context, appUrl }) => {
  const url = appUrl + newLink(3);
  const tabs = [await openWithoutViews(context, url), await openWithoutViews(context, url)];
  const program = new Program('join', url, '--data', folder, '--sid', '3');
  await program.prints('Serving clients');
  const [page] = tabs as [Page];
  await showViews(page);
  await sees(page, 3, 'here');
  await page.bringToFront();
  const card = page.locator('[data-testid=member][data-sid="3"]');
  const choose = async (what: string): Promise<void> => {
    await card.getByTestId('server-menu').click();
    await page.getByRole('menuitem', { name: what }).click();
  };

  await choose('Crash');
  await expect(page.getByTestId('faults')).toContainText('Server 3 was crashed (caused by you');
  await program.prints(/Server 3 was crashed, by server \d/);
  await expect(card).toContainText('Crashed');
  await write(page, '/meanwhile', 'written');

  await choose('Start');
  await expect(page.getByTestId('faults')).toHaveCount(0);
  await expect(card).toContainText(/Follower|Leader/);
  await program.prints(/All faults of server 3 are over[^]+Serving clients/);

  await page.evaluate(() => globalThis.tabkeeper?.fault('freeze 3'));
  await sees(page, 3, 'silent');
  await page.evaluate(() => globalThis.tabkeeper?.fault('thaw 3'));
  await sees(page, 3, 'here');
  expect(await program.stop()).toBe(0);
});

test('a bridge connects programs to the tabs, appears on the page, and can be removed @gate', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl);
  const [page] = pages as [Page];
  await showViews(page);
  const block = await reservePorts();
  const [port = 0] = block.ports;
  const bridge = new Program('bridge', url, '--port', String(port));
  await bridge.prints(`Connect to 127.0.0.1:${port},127.0.0.1:${port + 1},127.0.0.1:${port + 2}`);
  for (const sid of [1, 2, 3]) await bridge.prints(`Server ${sid} is here.`);
  for (const [index, tab] of pages.entries()) {
    const client = await connect(`127.0.0.1:${port + index}`, { connectTimeoutMs: PATIENCE_MS });
    await client.create(`/client-${index}`, 'over a bridge');
    expect(await read(tab, `/client-${index}`)).toBe('over a bridge');
    await client.close();
  }
  await expect(page.getByTestId('bridges')).toContainText(`ZooKeeper clients on ${hostname()}`);
  await page.getByTestId('disconnect-bridge').click();
  await expect(page.getByTestId('bridges')).toBeHidden();
  await bridge.prints('has removed this bridge');
  expect(await bridge.ended).toBe(1);
  await block.release();
});

test('zkCli.sh and the C client write to tabs over a bridge', async ({ context, appUrl }) => {
  const missing = [JAVA_CLIENT, C_CLIENT].filter((path) => !existsSync(path));
  test.skip(missing.length > 0, `not installed: ${missing.join(', ')}`);
  const { url, pages } = await openRoom(context, appUrl);
  const block = await reservePorts();
  const [port = 0] = block.ports;
  const addresses = [0, 1, 2].map((index) => `127.0.0.1:${port + index}`).join(',');
  const bridge = new Program('bridge', url, '--port', String(port));
  for (const sid of [1, 2, 3]) await bridge.prints(`Server ${sid} is here.`);
  const run = promisify(execFile);
  await run(JAVA_CLIENT, ['-server', addresses, 'create', '/by-java', 'data'], TIMEOUT);
  await run(C_CLIENT, ['-h', addresses, '-c', 'create /by-c'], TIMEOUT);
  for (const tab of pages) {
    for (const path of ['/by-java', '/by-c']) {
      await expect.poll(() => read(tab, path)).not.toBeNull();
    }
  }
  expect(await bridge.stop()).toBe(0);
  await block.release();
});

test('join reads its link from standard input, and a watch-only bridge says that it cannot write', async ({
  context,
  appUrl,
}) => {
  const tab = await openTab(context, appUrl + newLink(1));
  await serving(tab);
  const link = await readLink(tab);
  const bare = new Program('join', tab.url(), '--data', folder);
  await bare.prints('Press Invite');
  expect(await bare.ended).toBe(1);
  const member = new Program('join', '-', '--data', folder);
  member.typeLine(link);
  await member.prints(/server 2/i);
  expect(await member.stop()).toBe(0);

  const block = await reservePorts();
  const bridge = new Program('bridge', `${tab.url()}&observer`, '--port', String(block.ports[0]));
  await bridge.prints('clients cannot write');
  await expect(tab.getByTestId('bridges')).toContainText('a viewer’s computer');
  if (process.platform === 'linux')
    expect(readFileSync(`/proc/${bridge.pid}/cmdline`, 'utf8')).not.toContain('key=');
  expect(await bridge.stop()).toBe(0);
  await block.release();
});

test('a bridge reports that its room is empty', async ({ appUrl }) => {
  const block = await reservePorts();
  const port = String(block.ports[0]);
  const bridge = new Program('bridge', appUrl + newLink(3), '--port', port);
  await bridge.prints('None of the room’s servers is here.');
  expect(await bridge.stop()).toBe(0);
  await block.release();
});

test('a bridge opens a port for each new observer', async ({ context, appUrl }) => {
  const { url } = await openRoom(context, appUrl, 1);
  const block = await reservePorts();
  const [port = 0] = block.ports;
  const bridge = new Program('bridge', url, '--port', String(port));
  await bridge.prints('Server 1 is here.');
  const observer = await openTab(context, url);
  await serving(observer);
  const address = `127.0.0.1:${port + 1}`;
  await bridge.prints(`Server 2, an observer, is here. Connect to ${address}`);
  const client = await connect(address, { connectTimeoutMs: PATIENCE_MS });
  await client.create('/by-observer', 'over a bridge');
  expect(await read(observer, '/by-observer')).toBe('over a bridge');
  await client.close();
  await closeTab(observer);
  await bridge.prints('Server 2 is away.');
  expect(await bridge.stop()).toBe(0);
  await block.release();
});
