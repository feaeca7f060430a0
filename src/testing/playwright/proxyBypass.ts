/**
 * Keeps the app's address away from a project's proxy. Playwright sends even loopback requests there, and a proxy on
 * another machine cannot reach the app. Overriding the option `proxy` is not enough, because `test.use` replaces that.
 */

import type { Browser, BrowserContextOptions } from '@playwright/test';

/** Chromium's rule that sends loopback requests to the proxy. */
const PROXY_LOOPBACK = '<-loopback>';
const LOOPBACK_RULES = [
  'localhost',
  '127.0.0.1',
  '::1',
  '[::]',
  '[::1]',
  '<loopback>',
  PROXY_LOOPBACK,
];

/** Whether Playwright adds {@link PROXY_LOOPBACK} to these rules. */
const wouldProxyLoopback = (rules: readonly string[]): boolean =>
  !process.env['PLAYWRIGHT_DISABLE_FORCED_CHROMIUM_PROXIED_LOOPBACK'] &&
  !rules.some((rule) => LOOPBACK_RULES.includes(rule));

export class ProxyBypass {
  /** The running test's proxy, from its context options or its launch options. */
  proxy: BrowserContextOptions['proxy'];
  /** The app's `host:port`, once it is served. */
  host: string | undefined;

  /** Returns the options for a new context. A proxy among them takes precedence, as in Playwright. */
  complete<Options extends Pick<BrowserContextOptions, 'proxy'>>(
    options: Options,
    launchesChromium = false,
  ): Options {
    const proxy = 'proxy' in options ? options.proxy : this.proxy;
    if (proxy === undefined || this.host === undefined) return options;
    const own =
      proxy.bypass
        ?.split(',')
        .map((rule) => rule.trim())
        .filter((rule) => rule !== '') ?? [];
    // At a launch, Playwright would add this rule last, where it overrides ours.
    const first = launchesChromium && wouldProxyLoopback(own) ? [PROXY_LOOPBACK] : [];
    return { ...options, proxy: { ...proxy, bypass: [...first, ...own, this.host].join(',') } };
  }

  /** Completes the options of the browser's new contexts. Returns a function that undoes it. */
  applyTo(browser: Browser): () => void {
    const { newContext } = browser;
    browser.newContext = (options = {}) => newContext.call(browser, this.complete(options));
    return () => void Object.assign(browser, { newContext });
  }
}
