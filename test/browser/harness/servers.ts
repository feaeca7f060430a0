/**
 * Test fixtures: those of `tabkeeper/playwright` for this build and the acceptance pages, browsers
 * with their own profile, and diagnostics from every tab when a test fails.
 */

import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { test as base } from '../../../src/testing/playwright/fixtures.ts';
import { chromium } from '../../chromium.ts';
import { diagnose } from './diagnosis.ts';
import { PlainChromium } from './plainChromium.ts';
import { findFirefox, PlainFirefox } from './plainFirefox.ts';
import { hasWebKit, PlainWebKit } from './plainWebKit.ts';
import { Profile } from './profile.ts';
import { built } from './built.ts';

interface Servers {
  /** The app's URL, `http://127.0.0.1:<port>/`. */
  readonly appUrl: string;
  /** The URL of the pages in `test/browser/pages`. */
  readonly pagesUrl: string;
}

interface Browsers {
  /** Creates a profile that lasts for the test. `megabytes` limits the size of its disk. */
  readonly newProfile: (megabytes?: number | null) => Promise<Profile>;
  /** An ordinary Chromium, for hidden and frozen tabs. */
  readonly plainBrowser: PlainChromium;
  /** Tests that use this are skipped if it is not installed. */
  readonly firefox: PlainFirefox;
  /** Tests that use this are skipped if it is not installed. */
  readonly webkitTab: PlainWebKit;
  /** Attaches diagnostics to every failed test, and closes the contexts that a test has left open. */
  readonly cleanUp: void;
}

export const test = base.extend<Browsers, Servers>({
  // A fixture that may have to build has no timeout, so that the build does not use up the test's.
  tabkeeperApp: [({}, use) => use(built('app')), { scope: 'worker', timeout: 0 }],
  appUrl: [
    async ({ tabkeeperUrl }, use) => {
      await use(tabkeeperUrl);
    },
    { scope: 'worker' },
  ],
  pagesUrl: [
    async ({}, use) => {
      const server = await startRoomServer({
        appFolder: built('acceptance'),
        host: '127.0.0.1',
        port: 0,
        nextIfTaken: false,
        certificate: null,
      });
      await use(`http://127.0.0.1:${server.port}/`);
      await server.close();
    },
    { scope: 'worker', timeout: 0 },
  ],
  newProfile: async ({ playwright, launchOptions }, use, testInfo) => {
    const profiles: Profile[] = [];
    const launch = (folder: string) =>
      playwright.chromium.launchPersistentContext(folder, {
        ...launchOptions,
        // The headless shell's storage does not recover from a full disk.
        ...chromium(),
        permissions: ['microphone'],
      });
    await use(async (megabytes: number | null = null) => {
      const profile = await Profile.make(launch, megabytes);
      profiles.push(profile);
      return profile;
    });
    for (const profile of profiles) {
      await diagnose(profile.pages, testInfo);
      await profile.remove();
    }
  },
  plainBrowser: async ({ playwright, launchOptions }, use, testInfo) => {
    const executable = chromium().executablePath ?? playwright.chromium.executablePath();
    const browser = await PlainChromium.launch(executable, launchOptions.args ?? []);
    await use(browser);
    await diagnose(browser.tabs, testInfo);
    await browser.close();
  },
  firefox: async ({}, use, testInfo) => {
    const executable = findFirefox();
    testInfo.skip(executable === undefined, 'no Firefox here; FIREFOX_PATH may name one');
    const browser = await PlainFirefox.launch(executable ?? '');
    await use(browser);
    await diagnose(browser.tabs, testInfo);
    await browser.close();
  },
  webkitTab: async ({}, use, testInfo) => {
    testInfo.skip(!hasWebKit(), 'no WebKit here; Debian has it in webkit2gtk-driver and xvfb');
    const tab = await PlainWebKit.launch();
    await use(tab);
    await diagnose([tab], testInfo);
    await tab.close();
  },
  // Depends on `context`, so that it is torn down before the context closes.
  cleanUp: [
    async ({ browser, context: _context }, use, testInfo) => {
      const earlier = new Set(browser.contexts());
      await use();
      const contexts = browser.contexts();
      await diagnose(
        contexts.flatMap((open) => open.pages()),
        testInfo,
      );
      // Their pages would keep running, and take CPU time from every later test.
      for (const open of contexts) if (!earlier.has(open)) await open.close();
    },
    { auto: true },
  ],
});

export { expect } from '../../../src/testing/playwright/fixtures.ts';
