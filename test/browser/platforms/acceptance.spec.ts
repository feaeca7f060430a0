/**
 * Runs the acceptance suites in a real page: sockets over WebRTC (via the page and directly), over
 * a BroadcastChannel and through the room server, and the IndexedDB disk.
 */

import type { Page } from '@playwright/test';
import { diskAcceptance } from '../../acceptance/disk.ts';
import { lossyLinkAcceptance } from '../../acceptance/lossyLink.ts';
import { networkAcceptance } from '../../acceptance/network.ts';
import { test } from '../harness/servers.ts';

/** Collects only the test names. The harnesses run in the page. */
function namesOf(register: (note: (name: string) => void) => void): string[] {
  const names: string[] = [];
  register((name) => names.push(name));
  return names;
}

const pageOnlyHarness = () => Promise.reject(new Error('this harness only runs in a page'));
const networkNames = namesOf((note) => networkAcceptance(note, pageOnlyHarness));
const lossNames = namesOf((note) => lossyLinkAcceptance(note, pageOnlyHarness));
const diskNames = namesOf((note) => diskAcceptance(note, pageOnlyHarness));

for (const [suite, names] of [
  ['webrtc', networkNames],
  ['moved', networkNames],
  ['broadcast', [...networkNames, ...lossNames]],
  ['relay', [...networkNames, ...lossNames]],
  ['disk', diskNames],
] as const) {
  test.describe(`${suite} in a page`, { tag: suite === 'disk' ? '@durability' : [] }, () => {
    let page: Page;

    test.beforeAll(async ({ browser, pagesUrl }) => {
      page = await browser.newPage({ permissions: ['microphone'] });
      await page.goto(pagesUrl);
      await page.waitForFunction(() => 'runAcceptance' in globalThis);
    });
    test.afterAll(() => page.close());

    for (const name of names) {
      test(name, async () => {
        await page.evaluate(([s, n]) => globalThis.runAcceptance(s, n), [suite, name] as const);
      });
    }
  });
}
