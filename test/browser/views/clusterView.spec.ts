/** The live cluster view: the diagram, messages in flight and the reasons for events. */

import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { unzip } from '../../../src/inspect/unzip.ts';
import {
  leaderLeaves,
  openAtFollower,
  openRoom,
  ready,
  showViews,
  splitByLeader,
  write,
} from '../harness/ensemble.ts';
import { newLink, openTab, openWithoutViews, serving, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { shareRoom } from '../harness/sharedRoom.ts';

const card = (page: Page, sid: number) =>
  page.getByTestId('ring').locator(`[data-testid="member"][data-sid="${sid}"]`);

/** Checks that a server's details show the epoch and the last zxid that the server itself reports. */
async function expectProgress(page: Page, server: Page): Promise<void> {
  await page.bringToFront();
  await card(page, (await status(server)).sid)
    .getByTestId('explain-server')
    .click();
  await expect(async () => {
    const { epoch, zxid } = await status(server);
    const text = await page.getByTestId('why-server').textContent();
    expect(text).toContain(`epoch ${epoch}`);
    // The first zxid of an epoch is not a transaction.
    const isTransaction = (BigInt(zxid) & 0xffffffffn) !== 0n;
    expect(text).toMatch(isTransaction ? new RegExp(`Last applied\\s*${zxid}`) : /State/);
  }).toPass();
  await page.keyboard.press('Escape');
}

/** Runs in the page. Resolves to the number of leaders that are drawn when the headline first says "No quorum". */
const countLeadersAtNoQuorum = (): Promise<number> =>
  new Promise((resolve) => {
    new MutationObserver(() => {
      if (!document.querySelector('[data-testid=why-now]')?.textContent.includes('No quorum'))
        return;
      resolve(document.querySelectorAll('[data-testid=member][data-state=LEADING]').length);
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });

test.describe('in a healthy room', () => {
  const room = shareRoom(async (context, appUrl) => {
    const tabs = await openAtFollower(context, appUrl);
    for (const tab of [tabs.leader, tabs.other]) await showViews(tab);
    return tabs;
  });

  test('every tab shows the whole ensemble: the leader, the epoch, the zxids and all links', async () => {
    const { leader, page: follower, other: last } = room();
    const others = [follower, last];
    await write(leader, '/color', 'blue');
    const { sid } = await status(leader);
    for (const page of [leader, ...others]) {
      await page.bringToFront();
      await expect(card(page, sid)).toHaveAttribute('data-state', 'LEADING');
      await expectProgress(page, leader);
      for (const other of others) {
        await expect(card(page, (await status(other)).sid)).toHaveAttribute(
          'data-state',
          'FOLLOWING',
        );
      }
      // The link between the two others is known only from their own events.
      await expect(page.getByTestId('link').and(page.locator('[data-state="up"]'))).toHaveCount(3);
      await expect(card(page, sid)).toContainText(/Leader\s+epoch 1/);
    }
  });

  test('the dialog of this tab’s server, and no other, shows its queues', async () => {
    const { leader, page } = room();
    const { sid } = await status(leader);
    await leader.bringToFront();
    await card(leader, sid).getByTestId('explain-server').click();
    await write(leader, '/inside', 'x');
    await expect(leader.getByTestId('processor-Proposal')).toContainText(/peak [1-9]/);
    await expect(leader.getByTestId('inside-election').getByText(/opened by/)).toHaveCount(2);
    await leader.keyboard.press('Escape');
    await page.bringToFront();
    await card(page, (await status(page)).sid)
      .getByTestId('explain-server')
      .click();
    await expect(page.getByTestId('processor-SendAck')).toBeVisible();
    await page.keyboard.press('Escape');
    await card(page, sid).getByTestId('explain-server').click();
    await expect(page.getByTestId('why-server')).toContainText('Peer links');
    await expect(page.getByTestId('processor-Proposal')).toBeVisible();
    await expect(page.getByTestId('inside-processors')).not.toContainText('peak');
    await page.keyboard.press('Escape');
  });

  test('the first screen shows this tab’s role, the headline, the whole cluster, the data tree and the timeline', async () => {
    const { page } = room();
    const toggleProjector = async (): Promise<void> => {
      await page.getByTestId('settings').click();
      await page.getByRole('menuitemcheckbox', { name: 'Projector mode' }).click();
    };
    for (const [width, height, projector] of [
      [1366, 768, false],
      [1920, 1080, true],
    ] as const) {
      await page.setViewportSize({ width, height });
      if (projector) {
        await toggleProjector();
        await page.getByTestId('side-panel').click();
      }
      await expect(page.getByTestId('member')).toHaveCount(3);
      const needed =
        '[data-testid=my-state], [data-testid=member] *, [data-testid=why-now], [data-testid=tree], [data-testid=ribbon]';
      await expect(page.getByTestId('tree')).toBeVisible();
      await expect(page.getByTestId('moment')).toBeAttached();
      const below = () =>
        page.evaluate((selector) => {
          scrollTo(0, 0);
          const ends = [...document.querySelectorAll(selector)].map(
            (element) => element.getBoundingClientRect().bottom,
          );
          return Math.max(...ends) - innerHeight;
        }, needed);
      await expect.poll(below, `at ${width} by ${height}`).toBeLessThanOrEqual(0);
    }
    await toggleProjector();
    await page.setViewportSize({ width: 1366, height: 768 });
  });

  test('the page counts the messages that it leaves out when there are too many to draw', async () => {
    const { leader, page } = room();
    await page.getByTestId('tab-messages').click();
    await page.getByLabel('Every message').check();
    await page.getByRole('button', { name: 'Legend' }).click();
    const writing = leader.evaluate(async () => {
      const client = globalThis.tabkeeper?.client;
      if (client === undefined) return;
      for (let round = 0; round < 40; round++) {
        await Promise.all(Array.from({ length: 50 }, () => client.setData('/', 'x')));
      }
    });
    await expect(page.getByTestId('legend')).toContainText(/Showing \d+ of \d+ messages a second/);
    await page.keyboard.press('Escape');
    await writing;
    await page.getByLabel('Every message').uncheck();
  });
});

test.describe('after the leader’s tab has closed', () => {
  const room = shareRoom(async (context, appUrl) => {
    const { leader, page, other } = await openAtFollower(context, appUrl);
    await showViews(other);
    const former = await leaderLeaves(leader, [page, other]);
    const next = Math.max((await status(page)).sid, (await status(other)).sid);
    return { page, other, former, next };
  });

  test('the page shows an election and explains it, down to the votes and the rule @gate', async () => {
    const { page, former, next } = room();
    await expect(card(page, former)).toContainText('Closed');
    await expect(card(page, next)).toHaveAttribute('data-state', 'LEADING');

    await page.getByRole('tab', { name: 'Events' }).click();
    await expect(page.getByTestId('reasons')).toContainText('became the leader of epoch 2');
    await page.getByTestId('steps').check();
    const reason = page
      .getByTestId('reason')
      .filter({
        hasText:
          /switched its vote to server \d\. The two votes had the same epoch and zxid, so the higher id won/,
      })
      .last();
    await reason.locator('summary').click();
    await expect(
      reason
        .getByRole('definition')
        .filter({ hasText: /epoch 1/ })
        .first(),
    ).toBeVisible();
    await expect(reason.getByTestId('source')).toHaveText('FastLeaderElection.totalOrderPredicate');
    // A new leader's sync packets are shown even without “Every message”.
    const synced = page
      .getByTestId('reason')
      .filter({ hasText: new RegExp(`Server ${next} had no transactions to send to server \\d`) });
    await synced.first().locator('summary').click();
    await expect(synced.first()).toContainText(/ACKEPOCH.*0x[0-9a-f]+/);
    // The events of the closed server stay.
    await expect(
      page
        .getByTestId('reason')
        .filter({ hasText: `Server ${former}` })
        .first(),
    ).toBeAttached();
  });

  test('the page steps back to any past moment, with the old leader, and marks it as past', async () => {
    const { page, former, next } = room();
    await expect(card(page, next)).toHaveAttribute('data-state', 'LEADING');
    while ((await card(page, former).getAttribute('data-state')) !== 'LEADING') {
      await page.getByTestId('previous-decision').click();
    }
    await page.getByTestId('back-to-live').click();
    await expect(card(page, former)).toHaveAttribute('data-presence', 'closed');
    await expect(page.getByTestId('why-now')).toContainText(`closed, and server ${next} took over`);
  });

  test('every tab says which server was elected and why, and asks no question by default', async () => {
    const { page, other, next } = room();
    for (const tab of [other, page]) {
      await expect(tab.getByTestId('why-now')).toContainText(
        `closed, and server ${next} took over`,
      );
      await expect(tab.getByTestId('quiz')).toBeHidden();
      await tab.getByTestId('tab-events').click();
      // An earlier test may have left the steps on.
      await tab.getByTestId('steps').uncheck();
      await expect(tab.getByTestId('reasons')).toContainText(`Server ${next} took over in`);
      await expect(tab.getByTestId('members').getByTestId('member')).toHaveCount(3);
    }
  });
});

test.describe('after a leader has lost its followers', () => {
  const room = shareRoom(async (context, appUrl) => {
    const { leader, others } = await splitByLeader((await openRoom(context, appUrl)).pages);
    const { sid } = await status(leader);
    await leader.bringToFront();
    await showViews(leader);
    await write(leader, '/kept', 'x');
    await expect(leader.getByRole('treeitem', { name: 'kept' })).toBeVisible();
    await expect(leader.getByTestId('last-known')).toHaveCount(0);
    await expect(card(leader, sid)).toHaveAttribute('data-state', 'LEADING');
    const leaderCount = leader.evaluate(countLeadersAtNoQuorum);
    for (const tab of others) await tab.close({ runBeforeUnload: true });
    return { leader, sid, leaderCountAtHeadline: await leaderCount };
  });

  test('its headline and its card change together', () => {
    expect(room().leaderCountAtHeadline).toBe(0);
  });

  test('it steps down, and says how many servers were left', async () => {
    const { leader, sid } = room();
    await leader.getByTestId('tab-events').click();
    const reason = leader
      .getByTestId('reason')
      .filter({ hasText: `Server ${sid} stepped down It was in sync with 1 of 3 voters` })
      .first();
    await reason.locator('summary').click();
    await expect(reason.getByTestId('source')).toBeVisible();
    await expect(card(leader, sid)).toContainText('votes for itself');
    await expect(leader.getByTestId('standing')).toHaveAttribute('data-standing', 'lostQuorum');
  });

  test('it takes no snapshot, but its files can be downloaded', async () => {
    const { leader } = room();
    await leader.getByTestId('tab-storage').click();
    await leader.getByTestId('storage-menu').click();
    await expect(leader.getByTestId('take-snapshot')).toBeDisabled();
    await leader.keyboard.press('Escape');
    const downloading = leader.waitForEvent('download');
    await leader.getByTestId('download-zip').click();
    const archive = new Uint8Array(readFileSync(await (await downloading).path()));
    expect((await unzip(archive)).length).toBeGreaterThan(3);
  });
});

test('a click on a free seat opens a tab that takes it', async ({ context, appUrl }) => {
  const page = await openTab(context, appUrl + newLink(3));
  const opening = context.waitForEvent('page');
  await card(page, 3).getByRole('link', { name: 'Open in a new tab' }).click();
  expect((await serving(await opening)).sid).toBe(3);
});

test('the cluster diagram shows a new server looking for a leader from its first election on', async ({
  context,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const first = await openTab(context, url);
  await expect(card(first, 2)).toHaveAttribute('data-presence', 'absent');
  const states = await first.evaluateHandle(() => {
    const seen = new Set<string | undefined>();
    const look = (): void => {
      const server = '[data-testid="ring"] [data-testid="member"][data-sid="2"]';
      seen.add(document.querySelector<HTMLElement>(server)?.dataset['state']);
      requestAnimationFrame(look);
    };
    look();
    return seen;
  });
  // A background page renders once a second, and an election takes a fifth of that.
  const second = await context.newPage();
  await first.bringToFront();
  await second.goto(url);
  await serving(second);
  await expect(card(first, 2)).toHaveAttribute('data-state', 'LEADING');
  expect(await states.evaluate((seen) => [...seen])).toContain('LOOKING');
});

test('an observer shows the progress of other observers, though it has no link to them', async ({
  context,
  appUrl,
}) => {
  const { url, pages } = await openRoom(context, appUrl, 1);
  const observers = [await openTab(context, url), await openTab(context, url)] as const;
  await Promise.all(observers.map((page) => showViews(page)));
  await Promise.all(observers.map(serving));
  for (const path of ['/one', '/two']) {
    await write(pages[0] ?? observers[0], path, 'x');
    await expectProgress(observers[0], observers[1]);
    await expectProgress(observers[1], observers[0]);
    for (const page of observers) {
      await page.bringToFront();
      await expect(page.getByTestId('log-row').filter({ hasText: `create ${path}` })).toHaveCount(
        3,
      );
    }
  }
});

test('the cluster diagram shows that a log is ahead of the last commit, even if not every message is shown', async ({
  openEnsemble,
}) => {
  // The leader must not step down while the pages draw the write.
  const ensemble = await openEnsemble({ observers: 1, settings: { syncLimit: 100 }, ui: false });
  const leader = await ensemble.leader();
  const sid = ensemble.id(leader);
  const pages = [await ensemble.showViews(leader), await ensemble.showViews(4)];
  await ready(...pages);
  for (const voter of [1, 2, 3])
    if (voter !== sid) await ensemble.hold(sid, voter, { oneWay: true });
  // No server is left to acknowledge it.
  await leader.evaluate(() => void globalThis.tabkeeper?.client.setData('/', 'x').catch(() => {}));
  for (const page of pages) await expect(card(page, sid)).toContainText('ACKs');
});

test('a live view that loads after an election reports it in chronological order', async ({
  context,
  openEnsemble,
}) => {
  let endWait = () => {};
  const isOver = new Promise<void>((resolve) => (endWait = resolve));
  await context.route(/\/views-.*\.js$/, (route) => isOver.then(() => route.continue()));
  const ensemble = await openEnsemble();
  const former = await ensemble.closeLeader();
  const page = await ensemble.leader();
  await expect(page.getByTestId('ring')).toHaveCount(0);
  endWait();
  const { sid } = await status(page);
  await expect(page.getByTestId('why-now')).toContainText(
    `Server ${former} closed, and server ${sid} took over.`,
  );
  await expect(card(page, former)).toContainText('Closed');
});

test('tabs exchange events over a BroadcastChannel too', async ({ context, appUrl }) => {
  await context.addInitScript(() => {
    // A browser whose WebRTC never connects.
    Object.defineProperty(RTCPeerConnection.prototype, 'setRemoteDescription', {
      value: () => new Promise(() => {}),
    });
  });
  const link = appUrl + newLink(3);
  const pages = [await openTab(context, link)];
  while (pages.length < 3) pages.push(await openWithoutViews(context, link));
  await Promise.all(pages.map(serving));
  const [page] = pages as [Page, Page, Page];
  await page.bringToFront();
  for (const each of pages) {
    const { sid, state } = await status(each);
    await expect(card(page, sid)).toHaveAttribute('data-state', state);
    await expectProgress(page, each);
  }
  await page.getByRole('button', { name: 'Link between servers 1 and 2' }).click();
  const details = page.getByTestId('link-details');
  await expect(details).toContainText('A BroadcastChannel carries this link');
  await expect(details).toContainText(/Election connection\s+open\s+Server 2 opened it/);
  await page.keyboard.press('Escape');
  await page.getByTestId('tab-events').click();
  await page.getByTestId('steps').check();
  await expect(page.getByTestId('reason').filter({ hasText: 'Server 2' }).first()).toBeAttached();
});

test('a part of the page that fails to load reports it, and the rest keeps working', async ({
  context,
  appUrl,
}) => {
  await context.route(/\/views-.*\.js$/, (route) => route.abort());
  const page = await openTab(context, appUrl + newLink(3));
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'lostQuorum');
  await openTab(context, page.url());
  await serving(page);
  await expect(page.getByRole('alert')).toContainText('failed to load');
  await expect(page.getByTestId('members')).toBeVisible();
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'serving');
  expect((await status(page)).serving).toBe(true);
});
