/** Opens a room of serving tabs, and provides the actions that many tests perform on it. */

import type { BrowserContext, Page } from '@playwright/test';
import { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import { servesWithout, status } from '../../../src/testing/playwright/tabs.ts';
import type { VoterCount } from '../../../src/room/membership/invites/roomLink.ts';

export { crash, read, servesWithout, write } from '../../../src/testing/playwright/tabs.ts';

export interface Room {
  readonly url: string;
  readonly pages: readonly Page[];
}

export async function openRoom(
  context: BrowserContext,
  appUrl: string,
  servers: VoterCount = 3,
): Promise<Room> {
  const { url, tabs } = await TabEnsemble.open(context, appUrl, servers);
  return { url, pages: tabs };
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
  /** The foreground tab. */
  readonly page: Page;
  readonly other: Page;
}

export async function openAtFollower(
  context: BrowserContext,
  appUrl: string,
): Promise<FollowersView> {
  const { pages } = await openRoom(context, appUrl);
  const { leader, others } = await splitByLeader(pages);
  const [page, other] = others as [Page, Page];
  await page.bringToFront();
  // A tab starts serving before its views load, and the cluster diagram does not draw earlier
  // messages.
  await page.getByTestId('ring').waitFor();
  return { leader, page, other };
}

/**
 * Closes the leader's tab as a user would and waits until the others serve under a new leader.
 * Returns the old leader's id.
 */
export async function leaderLeaves(leader: Page, others: readonly Page[]): Promise<number> {
  const { sid } = await status(leader);
  await leader.close({ runBeforeUnload: true });
  for (const page of others) await servesWithout(page, sid);
  return sid;
}

/**
 * As in ZooKeeper, a client's pending requests fail if an election outlasts its connection attempt.
 */
export async function clientsConnected(pages: readonly Page[]): Promise<void> {
  for (const page of pages)
    await page.waitForFunction(() => globalThis.tabkeeper?.client.state === 'connected');
}
