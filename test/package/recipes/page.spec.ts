/** The recipe for a page that is a client of a tab (docs/testing-details.md), in a page of another origin. */

import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { expect, newLink, test as base } from 'tabkeeper/playwright';

interface Site {
  readonly origin: string;
  /** File contents by path. */
  readonly files: Map<string, string>;
}

/** The room's origin in the recipe. */
const ROOM_ORIGIN = 'http://127.0.0.1:8080';
const CLIENT = 'node_modules/tabkeeper/dist/browser/client.js';

const test = base.extend<object, { site: Site }>({
  // Use a real server: Chromium treats a page served by Playwright routes as public, and blocks its
  // access to 127.0.0.1.
  site: [
    async ({}, use) => {
      const files = new Map<string, string>();
      const server = createServer(({ url = '/' }, response) => {
        response.setHeader('Content-Type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
        response.end(files.get(url));
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const address = server.address();
      if (address === null || typeof address === 'string') throw new Error('no port to listen on');
      await use({ origin: `http://127.0.0.1:${address.port}`, files });
      server.closeAllConnections();
      server.close();
    },
    { scope: 'worker' },
  ],
  tabkeeperEmbedders: [async ({ site }, use) => use([site.origin]), { scope: 'worker' }],
});

test('a page writes through the tab that it embeds', async ({ page, site, tabkeeperUrl }) => {
  const imports = { 'tabkeeper/client': '/client.js' };
  const recipe = readFileSync('recipes/page.js', 'utf8');
  site.files.set('/client.js', readFileSync(CLIENT, 'utf8'));
  site.files.set('/page.js', recipe.replace(ROOM_ORIGIN, new URL(tabkeeperUrl).origin));
  site.files.set(
    '/',
    `<iframe src="${tabkeeperUrl}${newLink(1)}"></iframe>
     <script type="importmap">${JSON.stringify({ imports })}</script>
     <script type="module" src="/page.js"></script>`,
  );
  await page.goto(`${site.origin}/`);
  await page.frameLocator('iframe').getByTestId('guest-allow').click();
  const room = page.frames()[1];
  await expect
    .poll(() =>
      room?.evaluate(async () => {
        const node = await window.tabkeeper?.client.exists('/greeting');
        return node?.dataLength;
      }),
    )
    .toBe('hello'.length);
});
