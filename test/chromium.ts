/** Which Chromium the tests start. They never install one: `scripts/setup/chromium.mjs` does. */

import { chromium as playwrights } from '@playwright/test';
import { preferHeadlessShell } from '../scripts/setup/systemPackages.mjs';
import { findSystemChromium } from '../src/testing/playwright/systemChromium.ts';

/** Launch options for the Chromium that `tabkeeper/playwright` would choose. */
export function chromium(): { readonly executablePath?: string } {
  const executablePath = findSystemChromium(playwrights.executablePath(), process.env);
  return executablePath === undefined ? {} : { executablePath };
}

/** The same, but with the headless shell where there is one. */
export function headlessShell(): ReturnType<typeof chromium> {
  const { executablePath } = chromium();
  return executablePath === undefined
    ? {}
    : { executablePath: preferHeadlessShell(executablePath) };
}

/** Chromium reads only the last `--disable-features`, so ours repeats Playwright's. `chromium.spec.ts` compares them. */
const OFF_IN_PLAYWRIGHT = [
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsUpgrades',
  'HttpsFirstBalancedModeAutoEnable',
  'LensOverlay',
  'MediaRouter',
  'PaintHolding',
  'SuppressFullscreenFromUnfocusedView',
  'ThirdPartyStoragePartitioning',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'TcpPortRandomizationWin',
  'OptimizationHints',
  'NetworkTimeServiceQuerying',
  'AimEnabled',
  'PreconnectToSearch',
  'msForceBrowserSignIn',
  'msEdgeUpdateLaunchServicesPreferredVersion',
];

/** The address bar's popups are two web pages. Each context loads them, headless too, while its tabs want to start. */
const ADDRESS_BAR = ['WebUIOmniboxPopup', 'WebUIOmniboxAimPopup'];

export const WITHOUT_ADDRESS_BAR = `--disable-features=${[...OFF_IN_PLAYWRIGHT, ...ADDRESS_BAR].join(',')}`;
