/** The screenshots of a talk: the demo, an invitation beside the phone that has followed it, and a timeout. */
import { expect } from '@playwright/test';
import { openRoom } from './room.mjs';
import { save } from './stills.mjs';

const PHONE = { viewport: { width: 340, height: 660 }, isMobile: true, hasTouch: true };
const JOBS_TIMEOUT_MS = 30_000;

/** Draws the phone's screen over the right side of the page. */
async function showBeside(page, phone) {
  const source = `data:image/png;base64,${(await phone.screenshot()).toString('base64')}`;
  return page.evaluateHandle(async (src) => {
    const image = Object.assign(new Image(), { src, popover: 'manual' });
    image.style.cssText =
      'inset: 48px 32px auto auto; padding: 0; border: 8px solid #1a1a1e; border-radius: 32px';
    await image.decode();
    document.body.append(image);
    image.showPopover();
    return image;
  }, source);
}

/**
 * Shows an example in place of this machine's address, also in the QR code, and no advice about its container. The
 * phone runs on this machine, so the room server does not count it as a device.
 */
async function hideAddress(context) {
  const { controlUrl } = await (await context.request.get('/sharing')).json();
  await context.routeWebSocket(
    ({ href }) => href.startsWith(controlUrl),
    (socket) =>
      socket.connectToServer().onMessage((text) =>
        socket.send(
          text
            .replace(/,"isolation":"\w+"/, '')
            .replace('"deviceCount":0', '"deviceCount":1')
            .replaceAll(/\d+(\.\d+){3}/g, '192.168.1.20'),
        ),
      ),
  );
}

export async function captureTalk(context) {
  await hideAddress(context);
  const { url, followers } = await openRoom(context);
  const [page] = followers;
  await page.bringToFront();
  await page.getByRole('tab', { name: 'Demo' }).click();
  await page.getByTestId('start-demo').click();
  await expect(page.getByText(/^([5-9]|\d\d) jobs done/)).toBeVisible({ timeout: JOBS_TIMEOUT_MS });
  await save(page, 'demo');

  await page.getByTestId('invite-phones').click();
  await page.getByRole('button', { name: 'Share on this network' }).click();
  await expect(page.getByTestId('room-link')).toHaveValue(/192\.168/);
  await page.getByRole('dialog').evaluate((dialog) => (dialog.style.marginLeft = '40px'));
  const { hash } = new URL(await page.getByTestId('room-link').inputValue());
  const phones = await context.browser().newContext({ ...PHONE, colorScheme: 'light' });
  const phone = await phones.newPage();
  await phone.goto(new URL(hash, url).href);
  await phone.getByText('online').first().waitFor();
  const picture = await showBeside(page, phone);
  await save(page, 'invite');
  await picture.evaluate((image) => image.remove());
  await phones.close();
  await page.keyboard.press('Escape');

  const leader = page.getByTestId('member').filter({ hasText: 'Leader' });
  await leader.getByTestId('server-menu').click();
  await page.getByRole('menuitem', { name: 'Partition…' }).click();
  await page.getByTestId('partition-confirm').click();
  await page.getByTestId('timeout').nth(1).waitFor();
  await page.getByRole('tab', { name: 'Data' }).click();
  // Lets the rings drain by a third.
  await page.waitForTimeout(3_000);
  await save(page, 'timeout');
}
