/**
 * The connection check before a talk: one phone shows whether browsers can connect on this network.
 */

import { expect, test } from '../harness/servers.ts';

test('the connection check shows that two browsers can connect directly @gate', async ({
  context,
  browser,
  appUrl,
}) => {
  const page = await context.newPage();
  await page.goto(`${appUrl}check`);
  const answer = page.getByTestId('answer');
  await expect(answer).toHaveAttribute('data-state', 'alone');
  // A phone could not reach this address, so the page shows no link.
  await expect(page.getByText('A phone cannot open this address.')).toBeVisible();
  const phones = await browser.newContext({ permissions: ['microphone'] });
  const phone = await phones.newPage();
  const key = 'AAECAwQFBgcICQoLDA0ODw';
  await page.goto(`${appUrl}check#${key}`);
  await page.reload();
  await phone.goto(`${appUrl}check#${key}`);
  await expect(answer).toHaveAttribute('data-state', 'direct');
  await expect(phone.getByTestId('answer')).toHaveText('Yes. Browsers connect directly.');
  await phone.close();
  await expect(answer).toHaveAttribute('data-state', 'alone');
  await phones.close();
});

for (const [how, script] of [
  ['has no', 'delete globalThis.RTCPeerConnection'],
  ['blocks', 'RTCPeerConnection = function () { throw new Error("blocked"); }'],
] as const) {
  test(`the connection check reports on both sides that a browser ${how} WebRTC`, async ({
    context,
    browser,
    appUrl,
  }) => {
    const url = `${appUrl}check#AAECAwQFBgcICQoLDA0ODw`;
    const without = await browser.newContext();
    await without.addInitScript(script);
    const [page, phone] = [await context.newPage(), await without.newPage()];
    await page.goto(url);
    await phone.goto(url);
    await expect(phone.getByTestId('answer')).toHaveText(
      'Yes, through the room server. This browser has no WebRTC.',
    );
    await expect(page.getByTestId('answer')).toHaveText(
      'Yes, through the room server. The other browser has no WebRTC.',
    );
    await without.close();
  });
}

test('a page that cannot reach its room server says what works without one', async ({
  page,
  appUrl,
}) => {
  await page.routeWebSocket(/./, (socket) => void socket.close());
  await page.goto(`${appUrl}check`);
  await expect(page.getByTestId('answer')).toHaveAttribute('data-state', 'noServer');
  await expect(page.getByTestId('remedies').getByRole('link')).toHaveAttribute('href', /lab/);
});
