/** Completes the options with which a Playwright worker launches Chromium. */

import type { BrowserType, LaunchOptions } from '@playwright/test';
import { findSystemChromium } from './systemChromium.ts';

/**
 * Without this flag, Chromium allows WebRTC over 127.0.0.1 only for pages that have a permission such as microphone
 * access.
 */
const LOOPBACK_ARG = '--allow-loopback-in-peer-connection';

/**
 * Adds the loopback flag to the defaults of every launch, and a browser unless the project has chosen one. Returns a
 * function that undoes it.
 *
 * Playwright's fixtures cannot be overridden for this. `test.use` replaces an override of `launchOptions`, and an
 * override of `playwright` forms a cycle with a project's `launchOptions` that uses it.
 */
export function completeLaunches(
  chromium: BrowserType,
  launchOptions: LaunchOptions,
  channel: string | undefined,
): () => void {
  const { args = [], executablePath } = launchOptions;
  const isChosen = channel !== undefined || executablePath !== undefined;
  const found = isChosen ? undefined : findSystemChromium(chromium.executablePath(), process.env);
  const added = {
    args: args.includes(LOOPBACK_ARG) ? args : [...args, LOOPBACK_ARG],
    ...(found !== undefined && { executablePath: found }),
  };
  // For tests that start a browser of their own from `launchOptions`. Frozen options stay as they are.
  for (const [name, value] of Object.entries(added)) Reflect.set(launchOptions, name, value);

  const { launch, launchPersistentContext, launchServer } = chromium;
  chromium.launch = (options) => launch.call(chromium, { ...added, ...options });
  chromium.launchServer = (options) => launchServer.call(chromium, { ...added, ...options });
  chromium.launchPersistentContext = (folder, options) =>
    launchPersistentContext.call(chromium, folder, { ...added, ...options });
  return () => void Object.assign(chromium, { launch, launchPersistentContext, launchServer });
}
