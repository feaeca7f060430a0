/** Reads a real tab's screen, and compares it with what the servers say about themselves. */

import type { Page } from '@playwright/test';
import { status } from '../browser/harness/room.ts';

export interface WatchedTabs {
  readonly pages: ReadonlyMap<number, Page>;
  /** Their last status still says that they serve. */
  readonly frozen: ReadonlySet<number>;
  /** The tabs whose clients cannot reach the majority. */
  readonly apart: ReadonlySet<number>;
  readonly hasDemo: boolean;
}

const readScreen = (page: Page) =>
  page.evaluate(() => {
    const all = (id: string, root: ParentNode = document) => [
      ...root.querySelectorAll<HTMLElement>(`[data-testid=${id}]`),
    ];
    const text = (element?: Element | null) =>
      element?.textContent.replace(/\s+/g, ' ').trim() ?? '';
    const holder = document.querySelector<HTMLElement>('[data-testid=demo-queue] li');
    return {
      headline: text(all('why-now')[0]),
      standing: all('standing')[0]?.dataset['standing'],
      isDataMarked: [...all('last-known'), ...all('no-data')].length > 0,
      cards: all('member').map((card) => ({
        sid: Number(card.dataset['sid']),
        state: card.dataset['state'],
        text: text(card),
      })),
      rows: all('log-row').map((row) => ({
        sid: Number(row.dataset['sid']),
        isStale: row.classList.contains('stale'),
        cells: all('log-cell', row).map(({ ariaLabel }) => ariaLabel ?? ''),
      })),
      holder: text(holder).includes('holds the lock') ? holder?.dataset['name'] : undefined,
    };
  });

const readHolder = (page: Page) =>
  page.evaluate(async () => {
    const client = globalThis.tabkeeper?.client;
    const queue = (await client?.getChildren('/demo/lock'))?.children ?? [];
    const [first] = queue.toSorted((one, other) => one.slice(-10).localeCompare(other.slice(-10)));
    return new TextDecoder().decode(
      (await client?.getData(`/demo/lock/${first}`))?.data ?? undefined,
    );
  });

/** `/hello` must be committed. Empty if every screen is true. */
export async function findUntruths({
  pages,
  frozen,
  apart,
  hasDemo,
}: WatchedTabs): Promise<string[]> {
  const statuses = await Promise.all([...pages.values()].map(status));
  const running = statuses.filter(({ sid, stopped }) => stopped === null && !frozen.has(sid));
  const serving = running.filter((server) => server.serving);
  const leader = serving.find(({ state }) => state === 'LEADING');
  const leaderPage = pages.get(leader?.sid ?? 0);
  const holder = hasDemo && leaderPage ? await readHolder(leaderPage) : undefined;
  const found: string[] = [];
  for (const [viewer, page] of pages) {
    const screen = await readScreen(page);
    const check = (isTrue: boolean, shown: unknown) =>
      isTrue || found.push(`tab ${viewer}: ${JSON.stringify(shown)}`);
    const { headline, standing, isDataMarked } = screen;
    const isServing = serving.some(({ sid }) => sid === viewer);
    const named = /erver (\d) (?:is the (?:new )?leader|took over|was elected)/.exec(headline)?.[1];
    const namesNobody = hasDemo || headline.startsWith('This server has stopped');
    check(named === leader?.sid.toString() || (named === undefined && namesNobody), headline);
    check(
      /no quorum|lost its quorum|no leader/i.test(headline) === (leader === undefined),
      headline,
    );
    check((standing === 'serving') === isServing && isDataMarked !== isServing, {
      standing,
      isDataMarked,
    });
    check(screen.holder === (apart.has(viewer) ? undefined : holder), {
      shown: screen.holder,
      holder,
    });
    for (const card of screen.cards)
      check(card.state === (running.find(({ sid }) => sid === card.sid)?.state ?? 'ABSENT'), card);
    for (const { sid, epoch } of serving) {
      const card = screen.cards.find((each) => each.sid === sid)?.text ?? '';
      const row = screen.rows.find((each) => each.sid === sid);
      check(card.includes(`epoch ${epoch}`) && !/cut off|unreachable|syncing/.test(card), card);
      check(
        card.includes('last known') === frozen.has(viewer) && row?.isStale === frozen.has(viewer),
        { card, row },
      );
      // The demo's writes never stop, and soon push this one out of view.
      if (hasDemo || frozen.has(viewer)) continue;
      check(!/behind|ACKs/.test(card), card);
      check(row?.cells.some((cell) => /create \/hello \(committed\)/.test(cell)) === true, row);
    }
  }
  return found;
}
