/** The fixtures with a user's own browser settings. */

import { freeze, linked } from '../../../src/testing/playwright/fixtures.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ launchOptions: { args: ['--no-sandbox'] }, permissions: ['geolocation'] });

test('a test’s own launch options and permissions keep WebRTC', async ({
  openEnsemble,
  launchOptions,
}) => {
  expect(launchOptions.args).toEqual(['--no-sandbox', '--allow-loopback-in-peer-connection']);
  const tab = (await openEnsemble({ ui: false })).tab(1);
  await linked(tab, 2, 'webrtc');
  for (const permission of ['geolocation', 'microphone'] as const) {
    const state = tab.evaluate(
      async (name) => (await navigator.permissions.query({ name })).state,
      permission,
    );
    expect(await state).toBe('granted');
  }
});

test('freeze(tab) rejects at once in another browser', async ({ page, browser, playwright }) => {
  const { browserType } = browser;
  browser.browserType = () => playwright.firefox;
  try {
    await expect(freeze(page)).rejects.toThrow('freeze(tab) needs Chromium');
  } finally {
    browser.browserType = browserType;
  }
});
