/** Room mechanics, independent of the servers: seats, links and closing tabs. */

import { expect, test } from '../harness/servers.ts';
import { linked, newLink, openTab, openWithoutViews, seated, sees } from '../harness/room.ts';

test('two tabs link over WebRTC, and one notices at once when the other closes', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const first = await openWithoutViews(context, url);
  expect(await seated(first)).toBe(1);
  const second = await openWithoutViews(context, url);
  expect(await seated(second)).toBe(2);
  await linked(first, 2, 'webrtc');
  await linked(second, 1, 'webrtc');
  await second.close({ runBeforeUnload: true });
  await sees(first, 2, 'closed');
});

test('a tab is the same server after a reload', async ({ context, appUrl }) => {
  const url = appUrl + newLink(3);
  const first = await openWithoutViews(context, url);
  await seated(first);
  const second = await openWithoutViews(context, url);
  expect(await seated(second)).toBe(2);
  await second.reload();
  expect(await seated(second)).toBe(2);
  await first.close();
  const again = await openWithoutViews(context, url);
  expect(await seated(again)).toBe(1);
});

test('the page says what is wrong with a link', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}#room=x&servers=4&key=short`);
  await expect(page.locator('body')).toContainText('A room cannot have "4" servers.');
  await expect(page.locator('body')).toContainText('a key of 5 characters');
});

test('the page refuses a link with a mistyped key if it knows the room, and leaves the room’s data alone', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const first = await openWithoutViews(context, url);
  expect(await seated(first)).toBe(1);
  await first.close();
  const mistyped = url.replace(/key=./, (given) => (given === 'key=A' ? 'key=B' : 'key=A'));
  const wrongKeyTab = await openTab(context, mistyped);
  await expect(wrongKeyTab.getByTestId('refused')).toContainText('knows the room with another key');
  expect(await seated(await openWithoutViews(context, url))).toBe(1);
});

test('a tab reports that its link names a server that is already running', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  await seated(await openWithoutViews(context, url));
  const second = await openTab(context, `${url}&sid=1`);
  await expect(second.locator('body')).toContainText('Server 1 is running in another tab');
  await second.getByRole('link', { name: 'Take any free seat' }).click();
  expect(await seated(second)).toBe(2);
});
