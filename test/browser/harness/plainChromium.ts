/**
 * Drives an ordinary Chromium directly over the DevTools protocol. Playwright makes every page
 * believe it is in the foreground and disables background throttling. Here, tabs are really hidden,
 * throttled and frozen.
 */

import type { ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WITHOUT_ADDRESS_BAR } from '../../chromium.ts';
import { RemoteCalls, RemoteTab, startBrowser } from './remoteBrowser.ts';

export const PLAIN_FLAGS = [
  '--headless=new',
  '--remote-debugging-port=0',
  '--no-first-run',
  '--disable-dev-shm-usage',
  // Otherwise macOS, or a Linux desktop, asks for the keychain's password.
  '--use-mock-keychain',
  '--password-store=basic',
  // On Windows, Edge and a browser from an elevated shell would start a second process, and the first would exit.
  '--edge-skip-compat-layer-relaunch',
  '--do-not-de-elevate',
];

/** Attaches to a tab that is already open. */
export async function attachTo(devTools: RemoteCalls, targetId: string): Promise<PlainTab> {
  const { sessionId } = await devTools.send<{ sessionId: string }>('Target.attachToTarget', {
    targetId,
    flatten: true,
  });
  return new PlainTab((method, params) => devTools.send(method, params, sessionId));
}

/**
 * Starts a headless browser on that profile with the extra `args`. Returns it with its DevTools
 * address.
 */
export function startChromium(
  executable: string,
  profile: string,
  args: readonly string[],
): Promise<{ process: ChildProcess; endpoint: string }> {
  const all = [
    ...PLAIN_FLAGS,
    `--user-data-dir=${profile}`,
    // That flag also carries Playwright's switches, which an ordinary browser does not have.
    ...args.filter((arg) => arg !== WITHOUT_ADDRESS_BAR),
    'about:blank',
  ];
  return startBrowser(executable, all, 'DevTools listening on');
}

export class PlainChromium {
  readonly tabs: PlainTab[] = [];
  readonly #process: ChildProcess;
  readonly #profile: string;
  readonly #devTools: RemoteCalls;

  /** `args` are added to the headless flags. */
  static async launch(executable: string, args: readonly string[]): Promise<PlainChromium> {
    const profile = await mkdtemp(join(tmpdir(), 'tabkeeper-plain-'));
    const { process: child, endpoint } = await startChromium(executable, profile, args);
    return new PlainChromium(child, profile, await RemoteCalls.connect(endpoint));
  }

  private constructor(child: ChildProcess, profile: string, devTools: RemoteCalls) {
    this.#process = child;
    this.#profile = profile;
    this.#devTools = devTools;
  }

  /** Opens a new foreground tab, which hides the previous one, or with `isHidden` a tab behind it. */
  async open(url: string, { isHidden = false } = {}): Promise<PlainTab> {
    const origin = new URL(url).origin;
    await this.#devTools.send('Browser.grantPermissions', {
      origin,
      permissions: ['audioCapture'],
    });
    const { targetId } = await this.#devTools.send<{ targetId: string }>('Target.createTarget', {
      url,
      background: isHidden,
    });
    const tab = await attachTo(this.#devTools, targetId);
    this.tabs.push(tab);
    return tab;
  }

  /** Resolves once the tab's process has crashed. The command itself gets no reply until a reload. */
  async crash(tab: PlainTab): Promise<void> {
    await Promise.any([this.#devTools.nextEvent('Inspector.targetCrashed'), tab.requestCrash()]);
  }

  async close(): Promise<void> {
    const ended = new Promise((resolve) => this.#process.once('exit', resolve));
    await this.#devTools.send('Browser.close', {});
    await ended;
    await rm(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

export class PlainTab extends RemoteTab {
  readonly #send: <Result>(method: string, params: object) => Promise<Result>;

  constructor(send: <Result>(method: string, params: object) => Promise<Result>) {
    super();
    this.#send = send;
  }

  protected override async evaluateText<Result>(expression: string): Promise<Result> {
    const { result, exceptionDetails } = await this.#send<{
      result: { value: Result };
      exceptionDetails?: { text: string; exception?: { description?: string } };
    }>('Runtime.evaluate', { expression, awaitPromise: true, returnByValue: true });
    if (exceptionDetails !== undefined) {
      throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    }
    return result.value;
  }

  front(): Promise<void> {
    return this.#send('Page.bringToFront', {});
  }

  close(): Promise<void> {
    return this.#send('Page.close', {});
  }

  requestCrash(): Promise<void> {
    return this.#send('Page.crash', {});
  }

  /** Also revives a tab that has crashed. */
  reload(): Promise<void> {
    return this.#send('Page.reload', {});
  }

  /** Freezes the tab, as a browser does with a hidden one to save power. */
  freeze(): Promise<void> {
    return this.#send('Page.setWebLifecycleState', { state: 'frozen' });
  }

  thaw(): Promise<void> {
    return this.#send('Page.setWebLifecycleState', { state: 'active' });
  }
}
