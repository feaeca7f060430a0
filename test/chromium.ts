/** Which Chromium the tests start. They never install one: `scripts/setup/chromium.mjs` does. */

import { existsSync } from 'node:fs';
import { chromium as playwrights } from '@playwright/test';
import { findSystemChromium } from '../src/testing/playwright/systemChromium.ts';

/** Launch options for the Chromium that `tabkeeper/playwright` would choose. */
export function chromium(): { readonly executablePath?: string } {
  const executablePath = findSystemChromium(playwrights.executablePath(), process.env);
  return executablePath === undefined ? {} : { executablePath };
}

const DEBIAN = { full: '/usr/bin/chromium', shell: '/usr/lib/chromium/chromium-headless-shell' };

/**
 * The same, but with Debian's headless shell in place of its Chromium. Playwright runs its own shell by default, so this
 * is what most users' tests get. It needs less CPU time, but cannot hide a tab or show a window.
 */
export function headlessShell(): ReturnType<typeof chromium> {
  const full = chromium();
  return full.executablePath === DEBIAN.full && existsSync(DEBIAN.shell)
    ? { executablePath: DEBIAN.shell }
    : full;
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
