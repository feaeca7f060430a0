/** An open room works after its host has stopped, although the browser has cached nothing. */

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import type { Frame, Page } from '@playwright/test';
import { built } from '../harness/built.ts';
import { newLink, openTab, serving } from '../harness/room.ts';
import { expect, test as base } from '../harness/servers.ts';

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
};

/** A static host that forbids caching. Playwright's routes would not do, because a Worker's script bypasses them. */
const test = base.extend<{ host: { readonly url: string; stop(): void } }>({
  host: async ({ tabkeeperApp: _ }, use) => {
    const server = createServer(({ url = '' }, response) => {
      const path = new URL(url, 'http://host').pathname.replace(/\/$/, '/index.html');
      const type = CONTENT_TYPES[extname(path)] ?? 'application/octet-stream';
      readFile(built('app', path)).then(
        (body) =>
          response.writeHead(200, { 'Content-Type': type, 'Cache-Control': 'no-store' }).end(body),
        () => response.writeHead(404).end(),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const stop = (): void => server.close().closeAllConnections();
    await use({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, stop });
    stop();
  },
});

const codeLoaded = (page: Page | Frame) =>
  page.waitForFunction(() => performance.getEntriesByName('tabkeeper-room-code').length > 0);

async function choose(page: Page, menu: string, item: string): Promise<void> {
  await page.getByTestId(menu).click();
  await page.getByRole('menuitem', { name: item }).click();
}

async function expectDownload(page: Page, press: () => Promise<void>): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), press()]);
  return readFile(await download.path(), 'latin1');
}

test('menus, dialogs, panels, Workers and recordings need no host @gate', async ({
  context,
  host,
}) => {
  const page = await openTab(context, host.url + newLink(1));
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  await serving(page);
  await page.evaluate(() => globalThis.tabkeeper?.client.create('/app', 'a value'));
  await codeLoaded(page);
  host.stop();

  await page.getByRole('treeitem', { name: /^app/ }).click();
  await page.getByTestId('delete').click();
  await expect(page.getByTestId('delete-confirm')).toBeVisible();
  await page.keyboard.press('Escape');

  await page.getByTestId('share').click();
  await expect(page.getByRole('dialog')).toContainText('Invite');
  await page.keyboard.press('Escape');

  await page.getByTestId('znode-history').click();
  await expect(page.getByLabel('Go to zxid')).toBeVisible();
  await page.keyboard.press('Escape');

  await choose(page, 'replay-menu', 'Save a recording…');
  const save = () => page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  expect(await expectDownload(page, save)).toContain('<script id="recording"');

  await page.getByTestId('tab-storage').click();
  const download = () => page.getByTestId('download-zip').click();
  const zip = await expectDownload(page, download);
  const buffer = Buffer.from(zip, 'latin1');
  await choose(page, 'storage-menu', 'Restore…');
  await page
    .getByTestId('restore-files')
    .setInputFiles({ name: 'backup.zip', mimeType: 'application/zip', buffer });
  await expect(page.getByTestId('restore-plan')).toContainText('No damage found');
  // The page must not leave for a new room, which could not load.
  await page.getByTestId('restore-new-room').click();
  await expect(page.getByTestId('restore-problem')).toContainText('does not answer');
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();

  await page.getByTestId('tab-console').click();
  await expect(page.getByTestId('console-line')).toBeVisible();
  await page.getByTestId('tab-demo').click();
  await page.getByTestId('start-demo').click();
  await expect(page.getByTestId('start-demo')).toHaveCount(0);
  await expect(page.getByText(/failed to load|did not (load|start)/)).toHaveCount(0);
  expect(errors).toEqual([]);
});

test('a hidden tab without a quorum loads its code too', async ({ context, host }) => {
  const page = await context.newPage();
  await page.addInitScript(() =>
    Object.defineProperties(document, {
      visibilityState: { value: 'hidden' },
      hidden: { value: true },
    }),
  );
  await page.goto(host.url + newLink(5));
  await codeLoaded(page);
  host.stop();
  await page.getByTestId('settings').click();
  await expect(page.getByRole('menu')).toBeVisible();
});
