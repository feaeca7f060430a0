/**
 * Manages a chaos run's browser and tabs: opening, closing, crashing and killing them. Playwright
 * leaves the browser's defaults alone, so tabs are really hidden and frozen. Its data survives
 * browser restarts.
 *
 * Each profile is an origin of its own, so it shares no storage, locks or BroadcastChannel with the others.
 */

import { type Browser, type BrowserContext, chromium, type Page } from '@playwright/test';
import type { ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { closeTab, crash } from '../../src/testing/playwright/tabs.ts';
import { attachTo, type PlainTab, startChromium } from '../browser/harness/plainChromium.ts';
import { RemoteCalls } from '../browser/harness/remoteBrowser.ts';
import { type ChaosTab, OpenTab } from './chaosTab.ts';
import { installIsolation } from './isolation.ts';
import { Pulse } from './pulse.ts';
import { holdWrites, installSlowDisk } from './slowDisk.ts';
import { until } from './until.ts';

const MEMBER_PROFILES = ['speaker', 'partner'] as const;
const LOAD_WITHIN_MS = 60_000;
/** Much longer than it takes a reply from the other servers to reach a client and the test. */
const DISK_HOLD_MS = 60;

interface Running {
  readonly process: ChildProcess;
  readonly browser: Browser;
  readonly context: BrowserContext;
  readonly devTools: RemoteCalls;
  /** An empty page. */
  readonly blank: PlainTab;
  /** Resolves once the process has exited and Playwright has noticed. */
  readonly ended: Promise<void>;
}

export interface ChaosTabsOptions {
  readonly executable: string;
  readonly args: readonly string[];
  readonly url: string;
  /** Reports something that must never happen in a page, such as an uncaught error. */
  readonly problem: (text: string) => void;
}

export class ChaosTabs {
  readonly #options: ChaosTabsOptions;
  readonly #folder: string;
  /** Stops at {@link end}. */
  readonly pulse: Pulse;
  /** During a restart, this resolves to the new browser. */
  #running: Promise<Running>;
  #tabs: OpenTab[] = [];
  #count = 0;
  /** The profile that has each seat's disk. */
  readonly #owners = new Map<number, string>();

  static async launch(options: ChaosTabsOptions): Promise<ChaosTabs> {
    const folder = await mkdtemp(join(tmpdir(), 'tabkeeper-chaos-'));
    return new ChaosTabs(options, folder, await start(options, folder));
  }

  private constructor(options: ChaosTabsOptions, folder: string, running: Running) {
    this.#options = options;
    this.#folder = folder;
    this.#running = Promise.resolve(running);
    this.pulse = new Pulse(async () => {
      const { blank } = await this.#running;
      await blank.evaluate(() => 0);
    });
  }

  /** All open tabs, including those with an active fault. */
  get all(): readonly ChaosTab[] {
    return this.#tabs;
  }

  /** Tabs without an active fault. */
  get healthy(): readonly ChaosTab[] {
    return this.#tabs.filter(({ trouble }) => trouble === null);
  }

  /** Starts the room, as only its first tab may. */
  async openFirst(): Promise<void> {
    const tab = await this.#newTab(MEMBER_PROFILES[0]);
    const url = this.#urlOf(tab.profile);
    // Set the history state of a tab that has just created its link. Use the front page, because
    // Chromium drops the state on reload if it was set on `/health`.
    await tab.page.goto(new URL('/', url).href);
    await tab.page.evaluate((link) => history.replaceState({ isCreating: true }, '', link), url);
    await tab.page.reload();
    await tab.page.waitForFunction(() => globalThis.tabkeeper !== undefined, null, {
      polling: 100,
    });
    tab.trouble = null;
  }

  /** Opens a tab in a profile that has never seen the room. */
  openGuest(): Promise<ChaosTab> {
    return this.open(`guest${this.#count}`);
  }

  /** Opens a tab in the profile that has the server's disk. */
  reopen(sid: number): Promise<ChaosTab> {
    return this.open(this.#owners.get(sid));
  }

  #emptierProfile(): string {
    const countOf = (name: string): number =>
      this.#tabs.filter(({ profile }) => profile === name).length;
    const [first, second] = MEMBER_PROFILES;
    return countOf(first) <= countOf(second) ? first : second;
  }

  #urlOf(profile: string): string {
    return Object.assign(new URL(this.#options.url), { hostname: `${profile}.localhost` }).href;
  }

  noteSeat({ profile }: ChaosTab, sid: number): void {
    this.#owners.set(sid, profile);
  }

  async open(profile = this.#emptierProfile()): Promise<ChaosTab> {
    const tab = await this.#newTab(profile);
    await this.load(tab);
    tab.trouble = null;
    return tab;
  }

  /** Retries until the page loads, because the room server may be down. */
  async load(tab: ChaosTab): Promise<void> {
    const load = async (): Promise<boolean> => {
      if (tab.gone) return true;
      await tab.page.goto(this.#urlOf(tab.profile), { waitUntil: 'commit' });
      return true;
    };
    await until(`${tab.name} has its page`, LOAD_WITHIN_MS, load, this.pulse);
    if (tab.gone) throw new Error(`${tab.name} is gone`);
  }

  async close(tab: ChaosTab): Promise<void> {
    await this.#open(tab).end(() => closeTab(tab.page));
  }

  async crash(tab: ChaosTab): Promise<void> {
    const running = await this.#running;
    await this.#open(tab).end(() => crash(tab.page));
    await whileItRuns(running, () => tab.page.close());
  }

  /** Kills the browser with all its tabs, and restarts it on the same profile. */
  async killBrowser(): Promise<void> {
    const running = await this.#running;
    this.#running = this.#replace(running);
    await this.#running;
  }

  async end(): Promise<void> {
    this.pulse.stop();
    const { process, browser, ended } = await this.#running;
    await Promise.race([browser.close(), ended]);
    process.kill();
    await ended;
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 10 });
  }

  async #newTab(profile: string): Promise<OpenTab> {
    const running = await this.#running;
    const page = await whileItRuns(running, () => running.context.newPage());
    const plain = await whileItRuns(running, () => attach(running, page));
    const tab = new OpenTab(`tab ${++this.#count} (${profile})`, profile, page, plain);
    this.#tabs.push(tab);
    const gone = (): void => {
      tab.noteGone();
      this.#tabs = this.#tabs.filter((one) => one !== tab);
    };
    page.on('close', gone);
    page.on('crash', gone);
    page.on('pageerror', (error) => this.#options.problem(`${tab.name}: ${String(error)}`));
    if (page.isClosed()) gone();
    return tab;
  }

  #open(tab: ChaosTab): OpenTab {
    const open = this.#tabs.find((one) => one === tab);
    if (open === undefined) throw new Error(`${tab.name} is gone`);
    return open;
  }

  async #replace({ process, ended }: Running): Promise<Running> {
    process.kill('SIGKILL');
    // A busy machine is slow to reap the process, so stop querying its tabs now.
    for (const tab of this.#tabs) tab.noteGone();
    this.#tabs = [];
    await ended;
    return start(this.#options, this.#folder);
  }
}

/**
 * Rejects when the browser exits, because Playwright leaves some calls to a killed browser pending.
 */
async function whileItRuns<Result>(
  { ended }: Running,
  action: () => Promise<Result>,
): Promise<Result> {
  const gone = ended.then((): never => {
    throw new Error('the browser has exited');
  });
  return Promise.race([action(), gone]);
}

async function start({ executable, args }: ChaosTabsOptions, folder: string): Promise<Running> {
  const { process, endpoint } = await startChromium(executable, folder, args);
  const exited = new Promise<void>((resolve) => process.once('exit', () => resolve()));
  const browser = await chromium.connectOverCDP(endpoint, { noDefaults: true });
  const disconnected = new Promise<void>((resolve) =>
    browser.once('disconnected', () => resolve()),
  );
  const [context] = browser.contexts();
  if (context === undefined) throw new Error('this Chromium has no window');
  await context.grantPermissions(['microphone']);
  const devTools = await RemoteCalls.connect(endpoint);
  const [first] = context.pages();
  if (first === undefined) throw new Error('this Chromium has no page');
  const blank = await attach({ context, devTools }, first);
  await context.addInitScript(installIsolation);
  const slow = { holdWrites: String(holdWrites), holdMs: DISK_HOLD_MS };
  await context.addInitScript(installSlowDisk, slow);
  const ended = Promise.all([exited, disconnected]).then(() => undefined);
  return { process, browser, context, devTools, blank, ended };
}

/** Attaches to the page over a separate DevTools connection. */
async function attach(
  { context, devTools }: Pick<Running, 'context' | 'devTools'>,
  page: Page,
): Promise<PlainTab> {
  const session = await context.newCDPSession(page);
  const { targetInfo } = await session.send('Target.getTargetInfo');
  return attachTo(devTools, targetInfo.targetId);
}
