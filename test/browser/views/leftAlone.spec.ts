/** No page shows an error unless somebody causes one. */

import type { Page } from '@playwright/test';
import { expect, test } from '../harness/servers.ts';

/** Collects every error that the page ever shows or throws, however briefly. */
async function watchErrors(page: Page): Promise<ReadonlySet<string>> {
  const errors = new Set<string>();
  page.on('pageerror', ({ message }) => errors.add(message));
  await page.exposeFunction('showsError', (text: string) => void errors.add(text));
  await page.addInitScript(() => {
    const report = Reflect.get(globalThis, 'showsError') as (text: string) => void;
    new MutationObserver(() => {
      for (const { textContent } of document.querySelectorAll(
        '[role=alert], .error, .failed, .danger:not(button)',
      )) {
        if (textContent.trim() !== '') report(textContent);
      }
      // ZooKeeper's errors have names like NoNode.
      for (const { textContent } of document.querySelectorAll('[data-testid=client-mark]')) {
        if (/[a-z][A-Z]/.test(textContent)) report(textContent);
      }
    }).observe(document, { subtree: true, childList: true, characterData: true });
  });
  return errors;
}

test('no page shows an error when it is left alone', async ({ context, appUrl }) => {
  const opened = [];
  for (const path of [
    'learn',
    'learn#lesson=when-done',
    'lab',
    'code',
    'inspect',
    'docs',
    '#new',
    '',
  ]) {
    const page = await context.newPage();
    opened.push({ path, page, errors: await watchErrors(page) });
    await page.goto(appUrl + path);
    await expect(page.getByRole('main')).toBeVisible();
  }
  // The pages stay open until the front page's client has had two replies.
  for (const isWaiting of [true, false, true, false]) {
    await opened
      .at(-1)
      ?.page.waitForFunction(
        (wanted) =>
          document.querySelector('[data-testid=client-mark]')?.textContent.includes('waiting') ===
          wanted,
        isWaiting,
      );
  }
  for (const { path, errors } of opened) expect.soft([...errors], `/${path}`).toEqual([]);
});
