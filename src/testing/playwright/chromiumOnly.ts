/** Guards the methods that use Chromium's own features. */

import type { Page } from '@playwright/test';

export async function requireChromium(
  page: Page,
  method: string,
  alternative: string,
): Promise<void> {
  // In older versions of Playwright, a persistent context has no browser.
  const name = page.context().browser()?.browserType().name();
  const isChromium =
    name === undefined
      ? await page.evaluate(() => navigator.vendor === 'Google Inc.')
      : name === 'chromium';
  if (!isChromium)
    throw new Error(`${method} needs Chromium. In other browsers, use ${alternative}.`);
}
