/** Reads the Invite dialog's QR code from its pixels, as a phone would. */

import type { Page } from '@playwright/test';
import jsQR from 'jsqr';

export async function scanQrCode(page: Page): Promise<string> {
  const png = await page.getByRole('img', { name: 'QR code of the link' }).screenshot();
  const { pixels, width, height } = await page.evaluate(decodePng, new Uint8Array(png));
  const code = jsQR(pixels, width, height);
  if (code === null) throw new Error('the QR code cannot be read');
  return code.data;
}

/** Runs in the page. */
async function decodePng(png: Uint8Array) {
  const image = await createImageBitmap(new Blob([new Uint8Array(png)]));
  // The decoder needs more pixels per module than a desktop screen has.
  const [width, height] = [image.width * 2, image.height * 2];
  const canvas = new OffscreenCanvas(width, height).getContext('2d');
  if (canvas === null) throw new Error('the page has no canvas');
  canvas.drawImage(image, 0, 0, width, height);
  return { pixels: canvas.getImageData(0, 0, width, height).data, width, height };
}
