import { join } from 'node:path';
import { expect, test as base } from 'tabkeeper/playwright';
import { startProcess } from './startProcess';

// If webServer already serves your site, test.use({ tabkeeperEmbedders: [its origin] }) replaces these fixtures.
const test = base.extend<object, { site: string }>({
  site: [
    async ({}, use, { project }) => {
      const { url, child } = await startProcess(join(project.testDir, 'app/site.mjs'));
      await use(url);
      child.kill();
    },
    { scope: 'worker' },
  ],
  tabkeeperEmbedders: [({ site }, use) => use([site]), { scope: 'worker' }],
});

// Playwright's own assertions wait for only 5 s by default.
const SLOW = { timeout: 30_000 };

test('a web page keeps its watch through a failover', async ({ openEnsemble, page, site }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const zk = await ensemble.connect({ sessionTimeoutMs: 30_000 });
  await zk.create('/banner', 'Open');

  // The page's frame joins the room as an observer, and asks whether the page may connect.
  await page.goto(`${site}/#${encodeURIComponent(ensemble.url)}`);
  await page.frameLocator('iframe').getByTestId('guest-allow').click(SLOW);
  await expect(page.getByRole('heading')).toHaveText('Open', SLOW);

  await ensemble.closeLeader();
  await expect(ensemble).toHaveLeader();
  await zk.setData('/banner', 'Sold out');
  await expect(page.getByRole('heading')).toHaveText('Sold out', SLOW);
});
