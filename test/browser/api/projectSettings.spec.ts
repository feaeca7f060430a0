/** A project's fake clock and proxy apply to its own pages and leave the servers alone. A browser may also lack WebRTC. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from '@playwright/test';
import { expect, TabEnsemble } from '../../../src/testing/playwright/fixtures.ts';
import { test } from '../harness/servers.ts';

const FAKE_TIME = '2024-02-02T10:00:00Z';
const CLOCKS: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  setFixedTime: (page) => page.clock.setFixedTime(FAKE_TIME),
  install: (page) => page.clock.install({ time: FAKE_TIME }),
  async pauseAt(page) {
    await page.clock.install({ time: '2024-02-02T09:00:00Z' });
    await page.clock.pauseAt(FAKE_TIME);
  },
};

const yearIn = (page: Page): Promise<number> => page.evaluate(() => new Date().getUTCFullYear());

async function expectRealTime(ensemble: TabEnsemble): Promise<void> {
  const tab = ensemble.tab(1);
  expect(await yearIn(tab)).toBe(new Date().getUTCFullYear());
  await tab.evaluate(async () => {
    await new Promise((resolve) => setTimeout(resolve));
    await new Promise((resolve) => setInterval(resolve, 100));
    await new Promise(requestAnimationFrame);
  });
  await ensemble.fault('freeze 1', 500);
  await expect.poll(() => tab.evaluate(() => globalThis.tabkeeper?.faults())).toEqual([]);
}

for (const [name, fake] of Object.entries(CLOCKS)) {
  test(`clock.${name} before the room opens is for the test’s own page`, async ({
    page,
    openEnsemble,
  }) => {
    await fake(page);
    await expectRealTime(await openEnsemble({ servers: 1, ui: false }));
    expect(await yearIn(page)).toBe(2024);
  });

  test(`clock.${name} after the room has opened is for the test’s own page`, async ({
    page,
    openEnsemble,
  }) => {
    const ensemble = await openEnsemble({ servers: 1, ui: false });
    await fake(page);
    await expectRealTime(ensemble);
    await ensemble.closeTab(1);
    await ensemble.reopen(1);
    await expectRealTime(ensemble);
    await page.goto('data:text/html,');
    expect(await yearIn(page)).toBe(2024);
  });
}

async function serve(text: string, use: (url: string) => Promise<void>): Promise<void> {
  const server = createServer((_, response) => response.end(text));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await use(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  server.close().closeAllConnections();
}

/** Like a company's proxy, this one cannot reach the tester's loopback. */
const withSites = test.extend<object, { proxyUrl: string; siteUrl: string }>({
  proxyUrl: [({}, use) => serve('the proxy', use), { scope: 'worker' }],
  siteUrl: [({}, use) => serve('the site', use), { scope: 'worker' }],
});
const PROXIED = {
  // As with `test.use`, this replaces any earlier fixture of that name.
  'the option proxy': withSites.extend({
    proxy: ({ proxyUrl }, use) => use({ server: proxyUrl, bypass: '.example.org' }),
  }),
  'launchOptions.proxy': withSites.extend({
    launchOptions: [
      ({ launchOptions, proxyUrl }, use) => use({ ...launchOptions, proxy: { server: proxyUrl } }),
      { scope: 'worker' },
    ],
  }),
};

for (const [name, proxied] of Object.entries(PROXIED)) {
  proxied(
    `with ${name}, only Tabkeeper’s address bypasses the proxy`,
    async ({ page, openEnsemble, siteUrl, playwright, tabkeeperUrl }, testInfo) => {
      const options = { servers: 1, ui: false, timeoutMs: 30_000 } as const;
      await openEnsemble(options);
      await openEnsemble({ ...options, separateContexts: true });
      expect(await (await page.goto(siteUrl))?.text()).toBe('the proxy');

      const profile = await playwright.chromium.launchPersistentContext(
        testInfo.outputPath('profile'),
      );
      await (await TabEnsemble.open(profile, tabkeeperUrl, options)).close();
      expect(await (await (await profile.newPage()).goto(siteUrl))?.text()).toBe('the proxy');
      await profile.close();

      const browser = await playwright.chromium.launch();
      await (await TabEnsemble.open(await browser.newContext(), tabkeeperUrl, options)).close();
      await browser.close();
    },
  );

  proxied.describe(`with ${name} in beforeAll`, () => {
    let text: string | undefined;
    proxied.beforeAll(async ({ browser, tabkeeperUrl }) => {
      const page = await browser.newPage();
      text = await (await page.goto(tabkeeperUrl))?.text();
      await page.close();
    });
    proxied('Tabkeeper’s address bypasses the proxy', () => expect(text).toContain('Tabkeeper'));
  });
}

PROXIED['the option proxy'].extend({ reuseContext: [true, { scope: 'worker' }] })(
  'Tabkeeper’s address bypasses the proxy in a reused context',
  async ({ openEnsemble }) => {
    await expect(await openEnsemble({ servers: 1, ui: false })).toHaveLeader();
  },
);

withSites(
  'a proxy that cannot be bypassed is named at once',
  async ({ playwright, launchOptions, proxyUrl, tabkeeperUrl }) => {
    const proxyArgs = [`--proxy-server=${proxyUrl}`, '--proxy-bypass-list=<-loopback>'];
    const browser = await playwright.chromium.launch({
      args: [...(launchOptions.args ?? []), ...proxyArgs],
    });
    await expect(TabEnsemble.open(await browser.newContext(), tabkeeperUrl, 1)).rejects.toThrow(
      /A proxy keeps the tab from Tabkeeper .* bypass: '127.0.0.1'/,
    );
    await browser.close();
  },
);

test('after setOffline, a client’s error says that the tabs have lost the room server', async ({
  context,
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  const zk = await ensemble.connect();
  await context.setOffline(true);
  await expect.poll(() => zk.state, { timeout: 30_000 }).not.toBe('connected');
  await expect(zk.create('/a')).rejects.toThrow(
    /^ConnectionLoss for \/a: the tabs have lost the room server/,
  );
});

test.describe('with ensembleOptions', () => {
  test.use({
    ensembleOptions: { servers: 3, ui: false, settings: { maxSessionTimeoutMs: 6_000 } },
  });

  test('a call’s options win, and settings are merged by name', async ({ openEnsemble }) => {
    const ensemble = await openEnsemble({ servers: 1, settings: { snapCount: 50 } });
    expect(ensemble.servers).toEqual([1]);
    expect((await ensemble.connect()).sessionTimeoutMs).toBe(6_000);
  });
});

test('a browser without WebRTC is not waited for, and the warning says why', async ({
  context,
  openEnsemble,
}) => {
  await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  await (await openEnsemble({ ui: false })).close();
  expect(test.info().annotations.map(({ description }) => description)).toEqual([
    'This browser has no WebRTC, so the test goes on with a fallback.',
  ]);
  await expect(openEnsemble({ ui: false, transport: 'webrtc' })).rejects.toThrow(
    'this browser has no WebRTC',
  );
});
