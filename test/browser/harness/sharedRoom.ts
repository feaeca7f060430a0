/** One room for several tests, since opening three tabs takes longer than most tests of a view. */

import type { BrowserContext } from '@playwright/test';
import { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import type { TabEnsembleOptions } from '../../../src/testing/playwright/tabOptions.ts';
import { ready } from './ensemble.ts';
import { expect, test } from './servers.ts';
import { LONG_SESSIONS } from './sessions.ts';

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

/**
 * Like {@link shareRoom}, for tests that inject faults: each test starts after `reset()`, with every server and its tab's
 * client working. Znodes, voters and views stay, and the leader and the epoch can be any.
 *
 * `openEnsemble({ shared: true })` does not work with the `test` of `servers.ts`, which closes the contexts that a test has opened.
 */
export function shareEnsemble(options: TabEnsembleOptions): () => TabEnsemble {
  let opened: TabEnsemble | undefined;
  // Declared first, so that its clients close before the context does.
  test.afterAll(() => opened?.close());
  const ensemble = shareRoom(async (context, appUrl) => {
    opened = await TabEnsemble.open(context, appUrl, { settings: LONG_SESSIONS, ...options });
    return opened;
  });
  // After a test, a reset would destroy the state that the report of a failure describes.
  test.beforeEach(async () => {
    await ensemble().reset();
    // A server or session can still time out just after its fault has ended. A reply from the leader shows that it has not.
    await expect(async () => {
      await ready(...ensemble().tabs);
      for (const tab of ensemble().tabs)
        await tab.evaluate(() => globalThis.tabkeeper?.client.sync('/'));
    }).toPass();
  });
  return ensemble;
}
