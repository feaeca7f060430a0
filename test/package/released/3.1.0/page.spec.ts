/** Runs `browser/page.ts` at another origin than the tab that it embeds. Change it only by the changelog's upgrade steps. */

import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, newLink, test as base } from 'tabkeeper/playwright';

const PACKAGE = 'node_modules/tabkeeper';

/** The file that a bundler takes for `tabkeeper/client` in a browser. */
function clientFile(): string {
  const { exports } = JSON.parse(readFileSync(join(PACKAGE, 'package.json'), 'utf8'));
  return join(PACKAGE, exports['./client'].browser.default);
}

const pageOf = (link: string): string => `<iframe src="${link}"></iframe><output></output>
  <script type="importmap">{ "imports": { "tabkeeper/client": "/client.js" } }</script>
  <script type="module" src="/page.js"></script>`;

const test = base.extend<object, { site: string }>({
  // A real server: Chromium takes a page that Playwright answers for a public one, and keeps it from 127.0.0.1.
  site: [
    async ({}, use) => {
      const scripts = new Map([
        ['/client.js', readFileSync(clientFile())],
        ['/page.js', readFileSync('compiled/released/3.1.0/browser/page.js')],
      ]);
      const server = createServer(({ url = '/' }, response) => {
        const script = scripts.get(url);
        response.setHeader('Content-Type', script ? 'text/javascript' : 'text/html');
        response.end(script ?? pageOf(new URLSearchParams(url.slice(1)).get('link') ?? ''));
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const address = server.address();
      if (address === null || typeof address === 'string') throw new Error('no port to listen on');
      await use(`http://127.0.0.1:${address.port}`);
      server.closeAllConnections();
      server.close();
    },
    { scope: 'worker' },
  ],
  tabkeeperEmbedders: [async ({ site }, use) => use([site]), { scope: 'worker' }],
});

test('a page as a client of a tab, by connectToTab', async ({ page, site, tabkeeperUrl }) => {
  const answer = async (button: string): Promise<string | null> => {
    await page.goto(`${site}/?link=${encodeURIComponent(tabkeeperUrl + newLink(1))}`);
    await page.frameLocator('iframe').getByTestId(button).click();
    return page.locator('output:not(:empty)').textContent();
  };
  expect(await answer('guest-allow')).toBe(
    JSON.stringify({
      isClient: true,
      created: '/mine',
      event: 'NodeChildrenChanged /app',
      text: 'hello',
      isGone: true,
      state: 'closed',
      givesUp: true,
    }),
  );
  expect(await answer('guest-refuse')).toBe('refused');
});
