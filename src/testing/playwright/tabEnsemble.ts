/**
 * A room whose tabs are the servers of one ensemble, for Playwright tests: find the leader, close or crash tabs, reopen
 * them.
 */

import { expect, type BrowserContext, type Page } from '@playwright/test';
import type { AutomationStatus } from '../../platform/browser/automationContract.ts';
import type { VoterCount } from '../../room/membership/roomLink.ts';
import { isFrozen } from './frozenTab.ts';
import { closeTab, crash, newLink, openTab, PATIENCE_MS, seated, serving, status } from './tabs.ts';

export class TabEnsemble {
  /** The room's link. Opening it joins the room. */
  readonly url: string;
  readonly #context: BrowserContext;
  readonly #tabs = new Set<Page>();

  private constructor(context: BrowserContext, url: string) {
    this.#context = context;
    this.url = url;
  }

  /** Opens a new room with a tab for each voter, and waits until all serve. `appUrl` ends in a slash. */
  static async open(
    context: BrowserContext,
    appUrl: string,
    servers: VoterCount = 3,
  ): Promise<TabEnsemble> {
    const ensemble = new TabEnsemble(context, appUrl + newLink(servers));
    for (let count = 0; count < servers; count++) await ensemble.#add();
    await ensemble.waitForQuorum();
    return ensemble;
  }

  /** The open tabs, oldest first. */
  get tabs(): readonly Page[] {
    return [...this.#tabs];
  }

  /**
   * Opens the room in a new tab and waits until it is serving. The tab takes over the seat and data of a server that
   * has left, or becomes an observer if all voters are present.
   */
  async reopen(): Promise<Page> {
    const tab = await this.#add();
    await seated(tab);
    await serving(tab);
    return tab;
  }

  /**
   * Waits until all open tabs serve under the same leader, which may be another member of the room,
   * such as `tabkeeper join`. Frozen tabs are ignored.
   */
  async waitForQuorum(): Promise<void> {
    await this.#waitForAgreement();
  }

  /** Waits for a leader and returns its tab. Rejects if the leader is not one of these tabs. */
  async leader(): Promise<Page> {
    const { leader, sid } = await this.#waitForAgreement();
    if (leader !== null) return leader;
    throw new Error(
      `the leader, server ${sid}, is not one of these tabs. Use status(tab).leader to get its id`,
    );
  }

  /** The tabs that follow the leader, including observers. Waits until there is a leader. */
  async followers(): Promise<readonly Page[]> {
    return (await this.#waitForAgreement()).followers;
  }

  /** Closes the leader's tab as a person would. Returns its sid. */
  async closeLeader(): Promise<number> {
    const leader = await this.leader();
    const { sid } = await status(leader);
    await closeTab(leader);
    return sid;
  }

  /**
   * Crashes a tab's renderer (default: the leader's), so the other tabs get no notice. Returns its
   * sid. Chromium only.
   */
  async crash(tab?: Page): Promise<number> {
    const victim = tab ?? (await this.leader());
    const { sid } = await status(victim);
    await crash(victim);
    return sid;
  }

  /**
   * Injects a fault written as in the lab: `freeze 2`. It expires after `durationMs` (default: one
   * minute). Rejects with the reason if it is refused.
   */
  async fault(line: string, durationMs?: number): Promise<void> {
    const page = this.tabs.find((tab) => !isFrozen(tab));
    if (page === undefined)
      throw new Error('injecting a fault needs an open tab that is not frozen');
    await seated(page);
    await page.evaluate(([text, ms]) => globalThis.tabkeeper?.fault(text, ms), [
      line,
      durationMs,
    ] as const);
  }

  /**
   * Cuts the server's power: it goes silent and loses unflushed data. It restarts when the fault
   * ends.
   */
  powerOff(server: number): Promise<void> {
    return this.fault(`powerOff ${server}`);
  }

  /** Kills the server and empties its disk. It restarts when the fault ends. */
  wipe(server: number): Promise<void> {
    return this.fault(`wipe ${server}`);
  }

  /** Sets the server's wall clock forwards or back. Its timeouts do not depend on it. */
  clock(server: number, jumpMs: number): Promise<void> {
    return this.fault(`clock ${server} ${jumpMs < 0 ? '' : '+'}${Math.round(jumpMs)}`);
  }

  /** Breaks the connections between two servers. They may reconnect at once. */
  break(one: number, other: number): Promise<void> {
    return this.fault(`break ${one} ${other}`);
  }

  /** Expires a session as if it had timed out. `session` is its id, such as `client.sessionId`. */
  expire(session: string | bigint): Promise<void> {
    return this.fault(`expire ${session}`);
  }

  /** Disconnects the session's client, and keeps it from reconnecting until the fault ends. */
  cut(session: string | bigint): Promise<void> {
    return this.fault(`cut ${session}`);
  }

  /** Pauses the server. Its page keeps running. */
  freeze(server: number): Promise<void> {
    return this.fault(`freeze ${server}`);
  }

  thaw(server: number): Promise<void> {
    return this.fault(`thaw ${server}`);
  }

  /**
   * Holds the messages between two servers until {@link release}. Applies to both directions unless `oneWay` is set.
   */
  hold(from: number, to: number, { oneWay = false } = {}): Promise<void> {
    return this.fault(`hold ${wayText(from, to, oneWay)}`);
  }

  release(from: number, to: number, { oneWay = false } = {}): Promise<void> {
    return this.fault(`release ${wayText(from, to, oneWay)}`);
  }

  slow(from: number, to: number, latencyMs: number, { oneWay = false } = {}): Promise<void> {
    return this.fault(`slow ${wayText(from, to, oneWay)} ${latencyMs}`);
  }

  disk(server: number, state: 'slow' | 'full' | 'normal'): Promise<void> {
    return this.fault(`disk ${server} ${state}`);
  }

  partition(...groups: readonly (readonly number[])[]): Promise<void> {
    return this.fault(`partition ${groups.map((group) => group.join(' ')).join(' | ')}`);
  }

  /** Ends all faults. */
  heal(): Promise<void> {
    return this.fault('heal');
  }

  /** Opens another tab and makes its server a voter, unless `observer` is set. */
  async addServer({ observer = false } = {}): Promise<Page> {
    const tab = await this.#add(`${this.url}&observer`);
    const sid = await seated(tab);
    await serving(tab);
    if (!observer) await this.promote(sid);
    return tab;
  }

  /** Takes away the server's vote, if it has one, and closes its tab, if that is open. */
  async removeServer(server: number): Promise<void> {
    const tabs = this.tabs.filter((tab) => !isFrozen(tab));
    const all = await Promise.all(tabs.map(status));
    const tab = tabs[all.findIndex(({ sid }) => sid === server)];
    const isVoter = all.some(({ servers }) => servers.includes(server));
    if (isVoter) await this.demote(server);
    else if (tab === undefined)
      throw new Error(`server ${server} is neither a voter nor an open tab`);
    if (tab !== undefined) await closeTab(tab);
  }

  /** Makes an observer a voter. Rejects with the reason if the room refuses. */
  promote(server: number): Promise<void> {
    return this.#changeVoters(`promote ${server}`);
  }

  /** Makes a voter an observer. Rejects with the reason if the room refuses. */
  demote(server: number): Promise<void> {
    return this.#changeVoters(`demote ${server}`);
  }

  async #changeVoters(line: string): Promise<void> {
    await this.#waitForVoters();
    await this.fault(line);
    await this.#waitForVoters();
  }

  /** Waits until all tabs agree on the leader and the voters, and know each other's roles. */
  async #waitForVoters(): Promise<void> {
    await expect(async () => {
      const tabs = this.tabs.filter((tab) => !isFrozen(tab));
      const all = await Promise.all(tabs.map(status));
      const seen = await Promise.all(
        tabs.map((tab) => tab.evaluate(() => globalThis.tabkeeper?.members() ?? [])),
      );
      const isSettled = ({ sid, servers, state }: AutomationStatus): boolean =>
        servers.join() === all[0]?.servers.join() &&
        (servers.includes(sid) ? state !== 'OBSERVING' : state !== 'LEADING') &&
        seen.every((members) =>
          members.some((member) => member.sid === sid && member.state === state),
        );
      if (commonLeader(all) === null || !all.every(isSettled)) {
        throw new Error(`the tabs do not agree on a leader and the voters yet: ${describe(all)}`);
      }
    }).toPass({ timeout: PATIENCE_MS, intervals: [POLL_INTERVAL_MS] });
  }

  async #add(url = this.url): Promise<Page> {
    const tab = await openTab(this.#context, url);
    this.#tabs.add(tab);
    const gone = (): void => void this.#tabs.delete(tab);
    tab.on('close', gone);
    tab.on('crash', gone);
    return tab;
  }

  async #waitForAgreement(): Promise<Agreement> {
    let agreement: Agreement | undefined;
    await expect(async () => {
      const tabs = this.tabs.filter((tab) => !isFrozen(tab));
      const all = await Promise.all(tabs.map(status));
      const sid = commonLeader(all);
      if (sid === null) throw new Error(`no leader for all tabs yet: ${describe(all)}`);
      const leader = tabs[all.findIndex((one) => one.sid === sid)] ?? null;
      if (leader === null) await confirmLeader(tabs, sid);
      agreement = { sid, leader, followers: tabs.filter((tab) => tab !== leader) };
    }).toPass({ timeout: PATIENCE_MS, intervals: [POLL_INTERVAL_MS] });
    if (agreement === undefined) throw new Error('no leader');
    return agreement;
  }
}

interface Agreement {
  readonly sid: number;
  /** Null if the leader is none of the ensemble's tabs. */
  readonly leader: Page | null;
  readonly followers: readonly Page[];
}

const wayText = (from: number, to: number, oneWay: boolean): string =>
  `${from}${oneWay ? ' >' : ''} ${to}`;

const POLL_INTERVAL_MS = 50;

/** Returns the leader that all tabs serve under, or null. If the leader is one of the tabs, it must report LEADING. */
function commonLeader(all: readonly AutomationStatus[]): number | null {
  const [first] = all;
  if (first === undefined) return null;
  const { leader, epoch } = first;
  const agree = all.every(
    (one) =>
      one.serving &&
      one.leader === leader &&
      one.epoch === epoch &&
      (one.sid === leader) === (one.state === 'LEADING'),
  );
  return agree ? leader : null;
}

/**
 * Throws unless `leader` is still leading. Followers take a moment to notice that their leader is gone, so this sends a
 * `sync`, which only a live leader answers.
 */
async function confirmLeader(tabs: readonly Page[], leader: number): Promise<void> {
  await Promise.all(tabs.map((tab) => tab.evaluate(() => globalThis.tabkeeper?.client.sync('/'))));
  const answered = commonLeader(await Promise.all(tabs.map(status)));
  if (answered !== leader) throw new Error(`server ${leader} is no longer the leader`);
}

const describe = (all: readonly AutomationStatus[]): string =>
  all
    .map(({ sid, state, serving: serves }) => `${sid} ${state}${serves ? ', serving' : ''}`)
    .join('; ') || 'no tab is open';
