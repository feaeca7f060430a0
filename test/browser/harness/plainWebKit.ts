/**
 * Drives Debian's WebKit (Safari's engine) over WebDriver, on its own Xvfb display. Playwright
 * supports only its own WebKit build.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { freePorts, waitUntilListening } from '../../../src/testing/localPorts.ts';
import { RemoteTab } from './remoteBrowser.ts';

const HOST = '127.0.0.1';
const DRIVER = '/usr/bin/WebKitWebDriver';
const SCREEN = '/usr/bin/Xvfb';
/** Script timeout, generous enough for a busy machine. */
const SCRIPT_MS = 120_000;

/** Both come with `apt-get install webkit2gtk-driver xvfb`. */
export const hasWebKit = (): boolean => existsSync(DRIVER) && existsSync(SCREEN);

export class PlainWebKit extends RemoteTab {
  readonly #processes: readonly ChildProcess[];
  readonly #session: string;

  static async launch(): Promise<PlainWebKit> {
    const screen = spawn(SCREEN, ['-displayfd', '1', '-nolisten', 'tcp'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const display = await new Promise<string>((resolve, reject) => {
      screen.stdout.once('data', (number: Buffer) => resolve(`:${number.toString().trim()}`));
      screen.once('exit', () => reject(new Error('Xvfb exited immediately')));
    });
    const [port = 0] = await freePorts(HOST, 1);
    const driver = spawn(DRIVER, [`--port=${port}`], {
      stdio: 'ignore',
      env: { ...process.env, DISPLAY: display, WEBKIT_DISABLE_COMPOSITING_MODE: '1' },
    });
    await waitUntilListening(`${HOST}:${port}`);
    const url = `http://${HOST}:${port}/session`;
    const { sessionId } = await call<{ sessionId: string }>('POST', url, {
      capabilities: { alwaysMatch: { timeouts: { script: SCRIPT_MS } } },
    });
    return new PlainWebKit([driver, screen], `${url}/${sessionId}`);
  }

  private constructor(processes: readonly ChildProcess[], session: string) {
    super();
    this.#processes = processes;
    this.#session = session;
  }

  async goto(url: string): Promise<void> {
    await call('POST', `${this.#session}/url`, { url });
  }

  /** Later calls go to the new tab. */
  async openTab(url: string): Promise<void> {
    const { handle } = await call<{ handle: string }>('POST', `${this.#session}/window/new`, {
      type: 'window',
    });
    await call('POST', `${this.#session}/window`, { handle });
    await this.goto(url);
  }

  async close(): Promise<void> {
    await call('DELETE', this.#session);
    for (const child of this.#processes) {
      const ended = new Promise((resolve) => child.once('exit', resolve));
      child.kill();
      await ended;
    }
  }

  protected override async evaluateText<Result>(expression: string): Promise<Result> {
    const { value, error } = await call<{ value?: string; error?: string }>(
      'POST',
      `${this.#session}/execute/async`,
      {
        script: `const done = arguments[0];
          (async () => JSON.stringify(await ${expression}))().then(
            (value) => done({ value }), (error) => done({ error: String(error) }));`,
        args: [],
      },
    );
    if (error !== undefined) throw new Error(error);
    return (value === undefined ? undefined : JSON.parse(value)) as Result;
  }
}

async function call<Value>(method: string, url: string, body?: object): Promise<Value> {
  const answer = await fetch(url, {
    method,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const { value } = (await answer.json()) as { readonly value: Value & { message?: string } };
  if (!answer.ok) throw new Error(`${method} ${url}: ${value.message}`);
  return value;
}
