/**
 * The parts of `tabkeeper/playwright` that the project's own tests use: links, tabs and waiting for
 * a tab's status.
 */

import type { BrowserContext, Page } from '@playwright/test';
import type { TestSetup } from '../../../src/platform/browser/testContract.ts';
import { LONG_SESSIONS } from './sessions.ts';

export {
  closeTab,
  linked,
  newLink,
  openTab,
  PATIENCE_MS,
  seated,
  sees,
  serving,
  status,
} from '../../../src/testing/playwright/tabs.ts';

/** Like `openTab` with `ui: false`, for a room that the test opens tab by tab. */
export async function openWithoutViews(context: BrowserContext, url: string): Promise<Page> {
  const setup: TestSetup = {
    settings: LONG_SESSIONS,
    topics: [],
    failpoints: [],
    faultMs: undefined,
    ui: false,
  };
  const page = await context.newPage();
  await page.addInitScript((own) => {
    globalThis.tabkeeperTestProcess ??= () => Promise.resolve(own);
  }, setup);
  await page.goto(url);
  return page;
}

/** The invite link with the tab's rights. Its address has no secret. */
export const readLink = (tab: Page): Promise<string> =>
  tab.evaluate(() => globalThis.tabkeeper?.link ?? 'this tab has no seat');

/** The address that a tab shows for the link. */
export { removeSecret } from '../../../src/room/membership/invites/roomLink.ts';
