/** Pages that are shown again check their connections. `test/unit/room/session/waking.slow.test.ts` has the timing. */

import type { Page } from '@playwright/test';
import { newLink, openTab, seated } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** Returns what the page sends to the room server in the very task in which it becomes visible. */
const show = (page: Page): Promise<unknown[]> =>
  page.evaluate(() => {
    const sent: unknown[] = [];
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (data) {
      sent.push(data);
      send.call(this, data);
    };
    document.dispatchEvent(new Event('visibilitychange'));
    WebSocket.prototype.send = send;
    return sent;
  });

test('a server’s page and the audience page check their connections when they are shown again', async ({
  browser,
  context,
  appUrl,
}) => {
  const link = appUrl + newLink(1);
  const host = await openTab(context, link);
  await seated(host);
  const phone = await browser.newPage();
  await phone.goto(`${link}&audience`);
  const state = phone.getByTestId('audience-state');
  await expect(state).toHaveAttribute('data-server', '1');
  expect([await show(host), await show(phone)]).toEqual([['ping'], ['ping']]);

  const reloaded = phone.waitForEvent('load');
  await phone.evaluate(() => {
    for (const type of ['pagehide', 'pageshow'])
      dispatchEvent(new PageTransitionEvent(type, { persisted: true }));
  });
  await reloaded;
  await expect(state).toHaveAttribute('data-server', '1');
  await phone.close();
});
