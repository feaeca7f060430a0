/**
 * Every patch of a Playwright object, and every use of a private Playwright API. The callers decide what to add, and
 * this file knows how to get it into Playwright.
 *
 * A user's Playwright may be newer than ours, so a missing private API is never an error here. Instead,
 * `test/browser/api/adapter.spec.ts` fails, and names the API, when we upgrade to a version that has changed it.
 */

import type {
  Browser,
  BrowserContext,
  BrowserContextOptions,
  BrowserType,
  Frame,
  LaunchOptions,
  Page,
} from '@playwright/test';
import { isPlainObject } from '../../client/waitOptions.ts';

/** Private. As a fixture's `auto`, it also runs the fixture for `beforeAll` and `afterAll`. Playwright's types omit it. */
export const IN_ALL_HOOKS = 'all-hooks-included' as unknown as true;

const LAUNCH_HEADER = 'x-playwright-launch-options';

/** Adds defaults to every way of launching this type of browser. Returns a function that undoes it. */
export function addLaunchOptions(type: BrowserType, added: LaunchOptions): () => void {
  const { connect, launch, launchPersistentContext, launchServer } = type;
  const connectWith = connect.bind(type) as (...args: unknown[]) => Promise<Browser>;
  type.connect = (...args: unknown[]) =>
    connectWith(...args.map((each) => completeConnection(each, added)));
  type.launch = (options) => launch.call(type, { ...added, ...options });
  type.launchServer = (options) => launchServer.call(type, { ...added, ...options });
  type.launchPersistentContext = (folder, options) =>
    launchPersistentContext.call(type, folder, { ...added, ...options });
  return () => void Object.assign(type, { connect, launch, launchPersistentContext, launchServer });
}

/**
 * A Playwright server, as the VS Code extension uses, launches the browser with options that the `browser` fixture sends
 * when it connects. Earlier versions of Playwright have already encoded them in a header. Both ways are private.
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

type PersistentOptions = NonNullable<Parameters<BrowserType['launchPersistentContext']>[1]>;

interface LaunchHooks {
  /** Runs before the caller of `launch` gets the browser. */
  launched(browser: Browser, options: LaunchOptions | undefined): void;
  /** Returns the options for `launchPersistentContext`, which creates its context without `newContext`. */
  completePersistent(options: PersistentOptions): PersistentOptions;
}

/** Returns a function that undoes it. */
export function interceptLaunches(type: BrowserType, hooks: LaunchHooks): () => void {
  const { launch, launchPersistentContext } = type;
  type.launch = async (options) => {
    const browser = await launch.call(type, options);
    hooks.launched(browser, options);
    return browser;
  };
  type.launchPersistentContext = (folder, options = {}) =>
    launchPersistentContext.call(type, folder, hooks.completePersistent(options));
  return () => void Object.assign(type, { launch, launchPersistentContext });
}

/** Passes the options of the browser's new contexts through `complete`. Returns a function that undoes it. */
export function completeNewContexts(
  browser: Browser,
  complete: (options: BrowserContextOptions) => BrowserContextOptions,
): () => void {
  // The private method creates the context that VS Code's "Show browser" reuses.
  const originals = ['newContext', '_newContextForReuse'].flatMap((name) => {
    const create: unknown = Reflect.get(browser, name);
    if (typeof create !== 'function') return [];
    Reflect.set(browser, name, (options = {}) => create.call(browser, complete(options)));
    return [[name, create]];
  });
  return () => void Object.assign(browser, Object.fromEntries(originals));
}

const offlineContexts = new WeakMap<BrowserContext, boolean>();

/** Playwright does not tell whether a context is offline, so this follows its `setOffline`. */
export function trackOffline(context: BrowserContext): void {
  if (offlineContexts.has(context)) return;
  offlineContexts.set(context, false);
  const { setOffline } = context;
  context.setOffline = (offline) => {
    offlineContexts.set(context, offline);
    return setOffline.call(context, offline);
  };
}

export const isOffline = (context: BrowserContext): boolean =>
  offlineContexts.get(context) === true;

/** Playwright's own way to hide a call. It is private, so a version without it shows the steps again. */
interface WithInternalCalls {
  _wrapApiCall?<T>(call: () => Promise<T>, options: { internal: true }): Promise<T>;
}

/** Newer versions name the outermost call in the message, and older ones no call at all. */
const CALL_NAME = /^(?:\w+\._wrapApiCall: )?/;

/** Like `tab.evaluate`, but adds no step to the test's report and trace, where our polls would bury the test's own steps. */
export function evaluate<Result>(tab: Page | Frame, run: () => Result): Promise<Awaited<Result>>;
export function evaluate<Result, Arg>(
  tab: Page | Frame,
  run: (arg: Arg) => Result,
  arg: Arg,
): Promise<Awaited<Result>>;
export async function evaluate(
  tab: (Page | Frame) & WithInternalCalls,
  run: (arg: unknown) => unknown,
  arg?: unknown,
): Promise<unknown> {
  if (tab._wrapApiCall === undefined) return tab.evaluate(run, arg);
  try {
    return await tab._wrapApiCall(() => tab.evaluate(run, arg), { internal: true });
  } catch (error) {
    if (error instanceof Error) error.message = error.message.replace(CALL_NAME, 'page.evaluate: ');
    throw error;
  }
}

const appsByContext = new WeakMap<BrowserContext, Map<string, Promise<unknown>>>();

/**
 * Keeps the app's pages on real time. Playwright's `page.clock` applies to every page of a context but to no Worker, so
 * a server's page would disagree with its own Worker, and its faults would never end.
 *
 * Applies to the pages and frames at this address that the context loads from now on, whatever their query and hash.
 */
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
