/**
 * Keeps the app's address away from a project's proxy. Playwright sends even loopback requests there, and a proxy on
 * another machine cannot reach the app. Overriding the option `proxy` is not enough, because `test.use` replaces that.
 */

import type { Browser, BrowserContextOptions, BrowserType } from '@playwright/test';
import { completeNewContexts, interceptLaunches } from './adapter.ts';

/** Chromium's rule that sends loopback requests to the proxy. */
const PROXY_LOOPBACK = '<-loopback>';
/** With one of these, newer versions of Playwright keep all loopback requests away from the proxy. */
const LOOPBACK_RULES = ['localhost', '127.0.0.1', '::1', '[::]', '[::1]', '<loopback>'];
/** What Chromium does not send to a proxy without {@link PROXY_LOOPBACK}. */
const IMPLICIT_RULES = [
  'localhost',
  '*.localhost',
  '127.0.0.0/8',
  '[::1]',
  '169.254.0.0/16',
  'fe80::/10',
];

/**
 * At a launch, Playwright can add {@link PROXY_LOOPBACK} last, where it overrides our rule. No version does so if that
 * rule is there already. Returns the rules to put before the project's own, with which all versions act like the newest.
 */
function findLeadingRules(own: readonly string[]): readonly string[] {
  const isDisabled = process.env['PLAYWRIGHT_DISABLE_FORCED_CHROMIUM_PROXIED_LOOPBACK'];
  if (isDisabled || own.includes(PROXY_LOOPBACK)) return [];
  const namesLoopback = own.some((rule) => LOOPBACK_RULES.includes(rule));
  return [PROXY_LOOPBACK, ...(namesLoopback ? IMPLICIT_RULES : [])];
}

type Proxy = BrowserContextOptions['proxy'];

export class ProxyBypass {
  /** The option `proxy` of the running test or hook. */
  proxy: Proxy;
  /** The app's `host:port`, once it is served. */
  host: string | undefined;

  /** Returns the options for a new context. A proxy among them takes precedence, as in Playwright. */
  complete<Options extends Pick<BrowserContextOptions, 'proxy'>>(
    options: Options,
    launchProxy: Proxy,
    launchesChromium = false,
  ): Options {
    const proxy = ('proxy' in options ? options.proxy : this.proxy) ?? launchProxy;
    if (proxy === undefined || this.host === undefined) return options;
    const own =
      proxy.bypass
        ?.split(',')
        .map((rule) => rule.trim())
        .filter((rule) => rule !== '' && rule !== this.host) ?? [];
    const first = launchesChromium ? findLeadingRules(own) : [];
    return { ...options, proxy: { ...proxy, bypass: [...first, ...own, this.host].join(',') } };
  }

  /** Completes the options of the browser's new contexts. Returns a function that undoes it. */
  applyTo(browser: Browser, launchProxy: Proxy): () => void {
    return completeNewContexts(browser, (options) => this.complete(options, launchProxy));
  }

  /** Does the same for every browser that is launched. `defaultProxy` is that of `launchOptions`. */
  applyToLaunches(type: BrowserType, defaultProxy: Proxy): () => void {
    return interceptLaunches(type, {
      launched: (browser, options) =>
        void this.applyTo(browser, { proxy: defaultProxy, ...options }.proxy),
      completePersistent: (options) =>
        this.complete(
          options,
          'proxy' in options ? undefined : defaultProxy,
          type.name() === 'chromium',
        ),
    });
  }
}
