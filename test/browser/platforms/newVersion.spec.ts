/** A page's code goes missing, because a deployment has removed the previous build or the host has stopped. */

import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from '@playwright/test';
import { newLink, openTab, serving } from '../harness/room.ts';
import { expect, test as base } from '../harness/servers.ts';
import { type RestartableServer, startRestartableServer } from '../harness/restartableServer.ts';
import { built } from '../harness/built.ts';

interface Host extends RestartableServer {
  /** Serves the same build with every asset at a new address. */
  deploy(): Promise<void>;
}

const test = base.extend<{ host: Host }>({
  host: async ({ context: _ }, use) => {
    const folder = await mkdtemp(join(tmpdir(), 'tabkeeper-deployment-'));
    await cp(built('app'), folder, { recursive: true });
    await rename(join(folder, 'assets'), join(folder, 'next'));
    for (const name of await readdir(folder)) {
      if (!name.endsWith('.html')) continue;
      const html = await readFile(join(folder, name), 'utf8');
      await writeFile(join(folder, name), html.replaceAll('assets/', 'next/'));
    }
    const server = await startRestartableServer();
    await use({ ...server, deploy: () => server.stop().then(() => server.start(folder)) });
    await server.stop();
    await rm(folder, { recursive: true });
  },
});

const notice = (page: Page) => page.getByTestId('new-version');

test('a room keeps working after a deployment, and offers a reload when a part’s code is gone', async ({
  context,
  host,
}) => {
  await context.route(/room-code\.json/, (route) => route.abort());
  const page = await openTab(context, host.url + newLink(1));
  await serving(page);
  await expect(page.getByTestId('tree')).toBeVisible();
  await host.deploy();
  await page.evaluate(() => globalThis.tabkeeper?.fault('crash 1', 1_000));
  await page.waitForFunction(() => Number(globalThis.tabkeeper?.status().epoch) >= 2);

  await page.getByTestId('tab-storage').click();
  await expect(notice(page)).toContainText('There is a new version');
  await notice(page).getByRole('button', { name: 'Reload' }).click();
  await expect(notice(page)).toHaveCount(0);
  await page.getByTestId('tab-storage').click();
  await expect(page.getByTestId('download-zip')).toBeVisible();
});

test('the inspector offers a reload when its Worker is gone', async ({ page, host }) => {
  await page.goto(`${host.url}inspect.html`);
  await host.deploy();
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({
      name: 'log.1',
      mimeType: 'application/octet-stream',
      buffer: Buffer.from('ZKLG'),
    });
  await expect(notice(page)).toContainText('There is a new version');
});

test('the lab offers a reload when its code is gone', async ({ page, host }) => {
  await page.route(/assets\/labPage-.*\.js/, async (route) => {
    await host.deploy();
    await route.continue();
  });
  await page.goto(`${host.url}lab.html`);
  await expect(notice(page)).toContainText('There is a new version');
});

test('a part that fails to load without a deployment is not reported as a new version', async ({
  context,
  appUrl,
}) => {
  await context.route(/\/disk-.*\.js/, (route) => route.abort());
  const page = await openTab(context, appUrl + newLink(1));
  const checked = page.waitForResponse((response) => response.request().method() === 'HEAD');
  await page.getByTestId('tab-storage').click();
  await checked;
  await expect(page.getByRole('alert')).toContainText('failed to load');
  await expect(notice(page)).toHaveCount(0);
});

test('a part that fails to load advises no reload while the host is unreachable', async ({
  context,
  host,
}) => {
  await context.route(/room-code\.json/, (route) => route.abort());
  const page = await openTab(context, host.url + newLink(1));
  await expect(page.getByTestId('tree')).toBeVisible();
  await host.stop();
  await page.getByTestId('tab-storage').click();
  await expect(page.getByText(/failed to load/)).toContainText(/Do not reload.*start Tabkeeper/s);
  await host.start();
});

test('a page whose script cannot load says why', async ({ page, appUrl }) => {
  await page.goto(pathToFileURL(built('site', 'index.html')).href);
  await expect(page.getByRole('alert')).toContainText('needs a web server');
  await page.getByRole('link', { name: 'tabkeeper.html' }).click();
  await expect(page.getByRole('heading').first()).toBeVisible();
  await page.route(/assets\/.*\.js/, (route) => route.abort());
  await page.goto(`${appUrl}lab.html`);
  await expect(page.getByRole('alert')).toContainText('failed to load its script');
});
