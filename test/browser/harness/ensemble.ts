/** Opens a room of serving tabs, and provides the actions that many tests perform on it. */

import type { BrowserContext, Page } from '@playwright/test';
import { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import {
  newLink,
  openTab,
  PATIENCE_MS,
  servesWithout,
  serving,
  status,
} from '../../../src/testing/playwright/tabs.ts';
import { showViews } from '../../../src/testing/playwright/testChannel.ts';
import type { VoterCount } from '../../../src/room/membership/invites/roomLink.ts';
import { LONG_SESSIONS } from './sessions.ts';

export { crash, read, servesWithout, write } from '../../../src/testing/playwright/tabs.ts';
export { showViews };

export interface Room {
  readonly url: string;
  readonly pages: readonly Page[];
}

/**
 * Waits until each tab serves in a quorum, has a connected client and has drawn its views, if it has any. A tab serves
 * before the other two: its requests fail if an election outlasts its client's connection attempt, and its views miss earlier messages.
 */
export async function ready(...pages: readonly Page[]): Promise<void> {
  const isReady = (): boolean =>
    globalThis.tabkeeper?.client.state === 'connected' &&
    document.querySelector('[data-testid=ring], [data-testid=server-line]') !== null;
  for (const page of pages) {
    await serving(page);
    await page.waitForFunction(isReady, null, { timeout: PATIENCE_MS });
  }
}

/** Resolves when every tab is {@link ready}. No tab of this context has views until {@link showViews}. */
export async function openRoom(
  context: BrowserContext,
  appUrl: string,
  servers: VoterCount = 3,
  settings = LONG_SESSIONS,
): Promise<Room> {
  const { url, tabs } = await TabEnsemble.open(context, appUrl, { servers, settings, ui: false });
  await ready(...tabs);
  return { url, pages: tabs };
}

/** The only tab of a new room of one server. */
export async function openSingleServer(context: BrowserContext, appUrl: string): Promise<Page> {
  const page = await openTab(context, appUrl + newLink(1));
  await ready(page);
  return page;
}

/** The leader's tab, and the others. */
export async function splitByLeader(
  pages: readonly Page[],
): Promise<{ leader: Page; others: readonly Page[] }> {
  const all = await Promise.all(pages.map(status));
  const leader = pages[all.findIndex(({ state }) => state === 'LEADING')];
  if (leader === undefined) throw new Error(`no tab is the leader: ${JSON.stringify(all)}`);
  return { leader, others: pages.filter((page) => page !== leader) };
}

/** A room of three, seen from a follower's tab. */
export interface FollowersView {
  readonly leader: Page;
  /** The foreground tab, and the only one with views. */
  readonly page: Page;
  readonly other: Page;
}

export async function openAtFollower(
  context: BrowserContext,
  appUrl: string,
  settings = LONG_SESSIONS,
): Promise<FollowersView> {
  const { pages } = await openRoom(context, appUrl, 3, settings);
  const { leader, others } = await splitByLeader(pages);
  const [page, other] = others as [Page, Page];
  await page.bringToFront();
  await showViews(page);
  return { leader, page, other };
}

/**
 * Closes the leader's tab as a user would and waits until the others are ready under a new leader.
 * Returns the old leader's id.
 */
export async function leaderLeaves(leader: Page, others: readonly Page[]): Promise<number> {
  const { sid } = await status(leader);
  await leader.close({ runBeforeUnload: true });
  for (const page of others) await servesWithout(page, sid);
  await ready(...others);
  return sid;
}
