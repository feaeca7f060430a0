/** A server whose site data has been cleared acknowledges no further write, in Chromium and in Firefox. */

import { prefixProxy, SIGN_OUT_PATH } from '../harness/prefixProxy.ts';
import { newLink, openWithoutViews, serving } from '../harness/room.ts';
import { expect, test as base } from '../harness/servers.ts';

const test = base.extend<{ link: string }>({
  link: async ({ appUrl }, use) => {
    const proxy = await prefixProxy(appUrl, false);
    await use(proxy.url + newLink(1));
    await proxy.close();
  },
});

/** Runs in the page. A busy client keeps writing during the clearing. Resolves with the fate of the first write after it. */
async function writeAfterClearing({
  signOutPath,
  isBusy,
}: {
  signOutPath: string;
  isBusy: boolean;
}) {
  const client = globalThis.tabkeeper?.client;
  if (client === undefined) throw new Error('The page has no client.');
  await client.create('/before');
  let isCleared = false;
  const clearing = fetch(signOutPath).then(() => (isCleared = true));
  if (!isBusy) await clearing;
  for (let count = 0; ; count++) {
    const isLate = isCleared;
    const [{ status }] = await Promise.allSettled([client.create(`/write-${count}`)]);
    if (status === 'fulfilled' && isLate) return 'acknowledged';
    if (status === 'rejected') return clearing.then(() => 'refused');
  }
}

for (const isBusy of [false, true]) {
  const server = isBusy ? 'a busy server' : 'an idle server';
  const options = { signOutPath: SIGN_OUT_PATH, isBusy };

  test(
    `${server} in Chromium refuses the next write`,
    { tag: '@durability' },
    async ({ context, link }) => {
      const page = await openWithoutViews(context, link);
      await serving(page);
      expect(await page.evaluate(writeAfterClearing, options)).toBe('refused');
      await page.waitForFunction(() => globalThis.tabkeeper?.status().stopped !== null);
    },
  );

  test(
    `${server} in Firefox refuses the next write`,
    { tag: '@durability' },
    async ({ firefox, link }) => {
      const tab = await firefox.open(link);
      await tab.until('it serves', () => globalThis.tabkeeper?.status().serving === true, null);
      expect(await tab.evaluate(writeAfterClearing, options)).toBe('refused');
      await tab.until('it stops', () => globalThis.tabkeeper?.status().stopped !== null, null);
    },
  );
}
