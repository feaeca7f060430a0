/**
 * Drives the system's Firefox over WebDriver BiDi. Playwright supports only its own Firefox build.
 */

import type { ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RemoteCalls, RemoteTab, startBrowser } from './remoteBrowser.ts';

const PLACES = [
  '/usr/bin/firefox-esr',
  '/usr/bin/firefox',
  '/Applications/Firefox.app/Contents/MacOS/firefox',
];

/** FIREFOX_PATH, or else the system's Firefox; undefined if there is none. */
export const findFirefox = (): string | undefined =>
  process.env['FIREFOX_PATH'] ?? PLACES.find((file) => existsSync(file));

export class PlainFirefox {
  readonly tabs: FirefoxTab[] = [];
  readonly #process: ChildProcess;
  readonly #profile: string;
  readonly #calls: RemoteCalls;

  static async launch(executable: string): Promise<PlainFirefox> {
    const profile = await mkdtemp(join(tmpdir(), 'tabkeeper-firefox-'));
    const { process: child, endpoint } = await startBrowser(
      executable,
      ['--headless', '--remote-debugging-port=0', '--no-remote', '--profile', profile],
      'WebDriver BiDi listening on',
      // Firefox refuses to run as root in another user's home, which is what a container job on GitHub gets.
      { ...process.env, HOME: profile },
    );
    const calls = await RemoteCalls.connect(`${endpoint}/session`);
    await calls.send('session.new', { capabilities: {} });
    return new PlainFirefox(child, profile, calls);
  }

  private constructor(child: ChildProcess, profile: string, calls: RemoteCalls) {
    this.#process = child;
    this.#profile = profile;
    this.#calls = calls;
  }

  async open(url: string): Promise<FirefoxTab> {
    const { context } = await this.#calls.send<{ context: string }>('browsingContext.create', {
      type: 'tab',
    });
    const tab = new FirefoxTab(this.#calls, context);
    this.tabs.push(tab);
    await this.#calls.send('browsingContext.navigate', { context, url, wait: 'complete' });
    return tab;
  }

  async close(): Promise<void> {
    const ended = new Promise((resolve) => this.#process.once('exit', resolve));
    await this.#calls.send('browser.close', {});
    await ended;
    await rm(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

export class FirefoxTab extends RemoteTab {
  readonly #calls: RemoteCalls;
  readonly #context: string;

  constructor(calls: RemoteCalls, context: string) {
    super();
    this.#calls = calls;
    this.#context = context;
  }

  protected override async evaluateText<Result>(expression: string): Promise<Result> {
    const { result, exceptionDetails } = await this.#calls.send<{
      result?: { value?: string };
      exceptionDetails?: { text: string };
    }>('script.evaluate', {
      // Returned as JSON, because the protocol wraps every value in a type tag.
      expression: `(async () => JSON.stringify(await ${expression}))()`,
      awaitPromise: true,
      target: { context: this.#context },
    });
    if (exceptionDetails !== undefined) throw new Error(exceptionDetails.text);
    return (result?.value === undefined ? undefined : JSON.parse(result.value)) as Result;
  }

  /** Closes the tab as a user would, so the page can still announce that it is leaving. */
  async close(): Promise<void> {
    await this.#calls.send('browsingContext.close', { context: this.#context });
  }
}
