/** A room in Safari's engine. Debian's build has no WebRTC, so its peer links use the relay. */

import {
  closeTab,
  newLink,
  openTab,
  read,
  seated,
  serving,
  write,
} from '../../../src/testing/playwright/tabs.ts';
import { expect, test } from '../harness/servers.ts';
import { chooseRole } from '../harness/invite.ts';

/** Keeps the page's next read open, as on a busy device. Resolves when it has started. */
const prolongNextRead = (): Promise<void> =>
  new Promise((resolve) => {
    const { get } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.get = function (key) {
      const again = (): void => void (get.call(this, key).onsuccess = again);
      if (this.transaction.mode === 'readonly') {
        IDBObjectStore.prototype.get = get;
        again();
        resolve();
      }
      return get.call(this, key);
    };
  });

test('WebKit runs a server through a failover, a reload and Back, and shows the audience page', async ({
  webkitTab: tab,
  context,
  appUrl,
}) => {
  const link = appUrl + newLink(3);
  /** WebDriver fails calls that a navigation interrupts, in many ways. */
  const eventually = (holds: () => unknown): Promise<void> =>
    expect(async () => expect(await tab.evaluate(holds)).toBeTruthy()).toPass({ timeout: 45_000 });
  const writes = async (path: string): Promise<void> => {
    await eventually(
      async () =>
        !('isOld' in window) &&
        globalThis.tabkeeper?.status().serving &&
        globalThis.tabkeeper.client.sync('/').then(() => true),
    );
    await tab.evaluate((name) => globalThis.tabkeeper?.client.create(name, 'WebKit'), path);
    expect(await read(follower, path)).toBe('WebKit');
  };
  const markOld = (): Promise<void> =>
    tab.evaluate(() => void Object.assign(window, { isOld: true }));

  const follower = await openTab(context, link);
  await seated(follower);
  const leader = await openTab(context, link);
  expect((await serving(leader)).state).toBe('LEADING');
  await tab.goto(link);
  await writes('/joined');

  // From here on, no write commits without WebKit's disk.
  await closeTab(leader);
  await eventually(() => globalThis.tabkeeper?.status().leader !== 2);
  await writes('/failover');

  await markOld();
  await tab.evaluate(() => void setTimeout(() => location.reload(), 100));
  await writes('/reload');

  await tab.evaluate(prolongNextRead);
  await tab.goto(`${appUrl.replace('127.0.0.1', 'localhost')}docs`);
  await follower.waitForFunction(() => globalThis.tabkeeper?.status().serving === false);
  await tab.evaluate(() => void setTimeout(() => history.back(), 100));
  // WebDriver loses track of a page that reloads out of the back-forward cache, so the other tab writes.
  await serving(follower);
  await expect(() => read(follower, '/reload')).toPass();
  await write(follower, '/back', 'Chromium');

  await follower.getByTestId('share').click();
  await chooseRole(follower, 'audience');
  await follower.getByTestId('start-polls').click();
  await tab.openTab(await follower.getByTestId('room-link').inputValue());
  await eventually(() =>
    Number(document.querySelector('[data-testid=audience-state]')?.getAttribute('data-server')),
  );
});
