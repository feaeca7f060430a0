/**
 * Keeps the app's pages on real time. Playwright's `page.clock` applies to every page of a context but to no Worker, so
 * a server's page would disagree with its own Worker, and its faults would never end.
 */

import type { BrowserContext } from '@playwright/test';

const appsByContext = new WeakMap<BrowserContext, Map<string, Promise<unknown>>>();

/** Applies to the pages and frames at this address that the context loads from now on, whatever their query and hash. */
export async function keepRealTime(context: BrowserContext, url: string): Promise<void> {
  // Only Playwright knows the `baseURL` of a relative address.
  if (!URL.canParse(url)) return;
  const { origin, pathname } = new URL(url);
  const app = origin + pathname;
  const apps = appsByContext.get(context) ?? new Map<string, Promise<unknown>>();
  appsByContext.set(context, apps);
  const added = apps.get(app) ?? context.addInitScript(undoFakeClock, app);
  apps.set(app, added);
  await added;
}

interface InstalledClock {
  readonly controller: { uninstall(): void };
}

/**
 * Runs in every page. Playwright replaces the globals, and then stores its clock in the private `__pwClock`. That can
 * happen before or after this script. Its list of the originals differs between versions, but `uninstall` does not.
 */
function undoFakeClock(app: string): void {
  if (app !== location.origin + location.pathname) return;
  const signalTimeout = AbortSignal.timeout;
  let clock: InstalledClock | undefined = Reflect.get(globalThis, '__pwClock');
  const restore = (): void => {
    if (clock === undefined) return;
    clock.controller.uninstall();
    AbortSignal.timeout = signalTimeout;
  };
  restore();
  Object.defineProperty(globalThis, '__pwClock', {
    configurable: true,
    get: () => clock,
    set: (installed: typeof clock) => {
      clock = installed;
      restore();
    },
  });
}
