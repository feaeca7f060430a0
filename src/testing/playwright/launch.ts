/** Completes the options with which a Playwright worker launches Chromium. */

import type { Browser, BrowserType, LaunchOptions } from '@playwright/test';
import { isPlainObject } from '../../client/waitOptions.ts';
import { findSystemChromium } from './systemChromium.ts';

/**
 * Without this flag, Chromium allows WebRTC over 127.0.0.1 only for pages that have a permission such as microphone
 * access.
 */
const LOOPBACK_ARG = '--allow-loopback-in-peer-connection';
const LAUNCH_HEADER = 'x-playwright-launch-options';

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

  const { connect, launch, launchPersistentContext, launchServer } = chromium;
  const connectWith = connect.bind(chromium) as (...args: unknown[]) => Promise<Browser>;
  chromium.connect = (...args: unknown[]) =>
    connectWith(...args.map((each) => completeConnection(each, added)));
  chromium.launch = (options) => launch.call(chromium, { ...added, ...options });
  chromium.launchServer = (options) => launchServer.call(chromium, { ...added, ...options });
  chromium.launchPersistentContext = (folder, options) =>
    launchPersistentContext.call(chromium, folder, { ...added, ...options });
  return () =>
    void Object.assign(chromium, { connect, launch, launchPersistentContext, launchServer });
}

/**
 * A Playwright server, as the VS Code extension uses, launches the browser with options that the `browser` fixture sends
 * when it connects. Earlier versions of Playwright have already encoded them in a header.
 */
export function completeConnection(options: unknown, added: LaunchOptions): unknown {
  if (!isPlainObject(options)) return options;
  const { launchOptions, headers } = options;
  if (isPlainObject(launchOptions)) {
    return { ...options, launchOptions: { ...launchOptions, ...added } };
  }
  if (!isPlainObject(headers) || typeof headers[LAUNCH_HEADER] !== 'string') return options;
  const json = JSON.stringify({ ...JSON.parse(headers[LAUNCH_HEADER]), ...added }).replaceAll(
    /[^ -~]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return { ...options, headers: { ...headers, [LAUNCH_HEADER]: json } };
}
