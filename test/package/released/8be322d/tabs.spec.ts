/** A test written against release 8be322d, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('a tree that opens expanded, a wide panel, Ctrl+S, last zxids, and the error for a closed tab', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const leader = await ensemble.leader();
  const zk = await ensemble.connect({ server: leader });
  await zk.create('/shop');
  await zk.create('/shop/config', 'old');
  const page = await ensemble.showViews(leader);
  const znode = (path: string) => page.locator(`[data-testid=znode][data-path="${path}"]`);
  await soon(znode('/shop')).toHaveAttribute('aria-expanded', 'true');
  await soon(page.getByTestId('last-zxid')).toHaveText([/0x/, /0x/, /0x/]);

  await page.getByTestId('widen-panel').click();
  await soon(page.getByTestId('widen-panel')).toHaveAccessibleName('Narrow the panel');
  await znode('/shop/config').click();
  await soon(page.getByTestId('data')).toHaveValue('old');
  await page.getByTestId('data').fill('1.8.0');
  await page.keyboard.press('ControlOrMeta+s');
  await soon(ensemble).toHaveZnode('/shop/config', '1.8.0');

  const [follower = page] = await ensemble.followers();
  const server = await ensemble.closeTab(follower);
  await expect(ensemble.connect({ server, connectTimeoutMs: 500 })).rejects.toThrow(
    `The tab of server ${server} is closed`,
  );
});
