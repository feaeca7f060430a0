/** One room for several tests, since opening three tabs takes longer than most tests of a view. */

import type { BrowserContext } from '@playwright/test';
import { test } from './servers.ts';

/**
 * Calls `open` before the first test of the file or `describe` block, and closes its tabs after the last. Returns a getter
 * for the result. The tests must pass in any order, and open no other room. After a failure the next test gets a new room.
 */
export function shareRoom<Room>(
  open: (context: BrowserContext, appUrl: string) => Promise<Room>,
): () => Room {
  let context: BrowserContext | undefined;
  let room: Room;
  test.beforeAll(async ({ browser, appUrl }) => {
    context = await browser.newContext({ permissions: ['microphone'] });
    room = await open(context, appUrl);
  });
  test.afterAll(() => context?.close());
  return () => room;
}
