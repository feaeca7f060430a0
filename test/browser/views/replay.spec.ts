/** The narrated replay in a room of real tabs. */

import type { Locator, Page } from '@playwright/test';
import {
  leaderLeaves,
  openAtFollower,
  servesWithout,
  showViews,
  write,
} from '../harness/ensemble.ts';
import { leader as leaderCard } from '../harness/lab.ts';
import { seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: { width: 1366, height: 768 } });

const headline = (page: Page): Locator => page.getByTestId('why-now');
const step = (page: Page, kind: string): Locator =>
  page.locator(`[data-testid=replay-step][data-kind=${kind}]`).last();

async function expectSync(page: Page, sid: number, sync: string, path: string): Promise<void> {
  await page.bringToFront();
  await page.getByRole('button', { name: `Watch server ${sid} catch up` }).click();
  await step(page, 'sync').click();
  await expect(page.getByTestId('replay-evidence').getByRole('heading')).toHaveText(`Why ${sync}`);
  await expect(page.getByTestId('step-method')).toHaveText('LearnerHandler.syncFollower');
  await expect(page.getByTestId('replay-logs')).toContainText(path);
}

test('a room replays an election that it had in the background, a write and a return @gate', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  const setVisibility = (value: string): Promise<void> =>
    page.evaluate((state) => {
      Object.defineProperty(document, 'visibilityState', { value: state, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, value);
  await setVisibility('hidden');
  const former = await leaderLeaves(leader, [page, other]);
  await setVisibility('visible');
  await expect(headline(page)).toContainText(`Server ${former} closed, and server`);
  await expect(page.locator('[data-testid=message][data-kind=vote]')).toHaveCount(0);
  const winner = await leaderCard(page).getAttribute('data-sid');
  await expect(page.locator('[data-testid=strand][data-kind=quorum]')).toHaveAttribute(
    'data-to',
    `${winner}`,
  );
  await expect(page.getByTestId('carriers')).toContainText(
    /^Carried by (WebRTC|a BroadcastChannel)/,
  );

  await page.getByRole('button', { name: 'Watch the election' }).click();
  await step(page, 'fault').click();
  await expect(headline(page)).toContainText(`Server ${former} closes.`);
  await page.keyboard.press('PageDown');
  await expect(headline(page)).toContainText(/votes? for (themselves|itself)/);
  await page.keyboard.press('ArrowLeft');
  await expect(step(page, 'fault')).toHaveAttribute('aria-current', 'step');
  await step(page, 'switch').click();
  await expect(page.getByTestId('replay-evidence')).toContainText('decides');
  await step(page, 'won').click();
  await expect(
    leaderCard(page)
      .getByTestId('ballot')
      .locator('b', { hasText: `${winner}` }),
  ).toHaveCount(2);
  await page.keyboard.press('Escape');
  await expect(page.getByTestId('tree')).toBeInViewport();
  await expect(page.getByTestId('watch-election')).toBeHidden();

  await page.getByTestId('replay-menu').click();
  await page.getByRole('menuitem', { name: 'Last election' }).click();
  await expect(headline(page)).toContainText(`Server ${former} closes.`);
  await page.getByTestId('back-to-live').click();

  await write(page, '/missed', 'x');
  const cells = page.locator('[data-testid=log-cell][data-state=committed]', { hasText: 'missed' });
  await expect(cells.nth(1)).toHaveAccessibleName(/^0x\w+: create \/missed.* \(committed\)$/);
  await cells.nth(1).click();
  await step(page, 'commit').click();
  await expect(step(page, 'propose').getByTestId('step-processors')).toHaveText(
    'PrepRequestProcessor, ProposalRequestProcessor',
  );
  await expect(headline(page)).toContainText(`Server ${winner} commits it.`);
  await page.getByTestId('back-to-live').click();

  const opened = context.waitForEvent('page');
  await page.getByTestId('members').getByRole('link', { name: 'Reopen' }).click();
  const reopened = await opened;
  expect((await serving(reopened)).sid).toBe(former);
  await expect(headline(page)).toContainText(
    'caught up by DIFF. It received the creation of /missed.',
  );
  await showViews(reopened);
  for (const tab of [reopened, page]) await expectSync(tab, former, 'DIFF', 'missed');
  await expect(headline(page)).toContainText('DIFF');
  await page.getByTestId('back-to-live').click();
  await page.getByTestId('replay-menu').click();
  await expect(page.getByRole('menuitem', { name: 'Last catch-up' })).toBeEnabled();
  await reopened.close({ runBeforeUnload: true });
  await expect(page.getByRole('menuitem', { name: 'Last catch-up' })).toBeDisabled();
});

test('a frozen leader’s own tab says so, and the page’s API and its film have the faults', async ({
  context,
  appUrl,
}) => {
  const { leader, page } = await openAtFollower(context, appUrl);
  const sid = await seated(leader);
  await showViews(leader);
  await leaderCard(page).getByTestId('server-menu').click();
  await page.getByTestId('fault-freeze').click();
  await expect(leader.getByTestId('heal')).toBeVisible();
  const stopping = page.evaluate((line) => globalThis.tabkeeper?.fault(line), `stop ${sid}`);
  await expect(stopping).rejects.toThrow('thaw it first');
  await expect(leader.getByTestId('my-state')).toHaveText('Frozen');
  const faults = await page.evaluate(() => globalThis.tabkeeper?.faults());
  expect(faults?.[0]?.leftMs).toBeGreaterThan(3_000_000);
  await page.getByTestId('heal').click();
  await expect(page.getByTestId('faults')).toHaveCount(0);
  await expect
    .poll(async () => {
      const film = await page.evaluate(() => globalThis.tabkeeper?.film());
      return film?.match(/(?<="command":")\w+/g);
    })
    .toEqual(['freeze', 'thaw']);
});

test('a TRUNC that is staged by hand is replayed on both sides of the partition', async ({
  context,
  appUrl,
}) => {
  const { leader, page } = await openAtFollower(context, appUrl);
  const sid = await seated(leader);
  await showViews(leader);
  await write(page, '/before', 'x');
  await leader.bringToFront();
  await leaderCard(leader).getByTestId('server-menu').click();
  await leader.getByRole('menuitem', { name: 'Partition…' }).click();
  await leader.getByTestId('partition-confirm').click();
  await expect(page.getByTestId('heal')).toBeVisible();
  await leader.getByTestId('create').click();
  await leader.getByTestId('create-path').fill('/lost');
  await leader.getByTestId('create-confirm').click();
  await servesWithout(page, sid);
  await page.getByTestId('heal').click();
  await servesWithout(leader, sid);
  await leader.keyboard.press('Escape');
  for (const tab of [leader, page]) await expectSync(tab, sid, 'TRUNC', 'lost');
});

test('projector mode gives the cluster the screen, and replays an election by itself', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  await page.getByTestId('settings').click();
  await page.getByRole('menuitemcheckbox', { name: 'Projector mode' }).click();
  await expect(page.getByTestId('tree')).toBeHidden();
  await expect(page.getByTestId('logs')).toBeInViewport();
  await leaderLeaves(leader, [page, other]);
  await expect(step(page, 'fault')).toBeInViewport();
  await expect(page.getByRole('navigation')).toHaveCount(0);
  await expect(page.getByRole('tab')).toHaveCount(0);
  expect((await page.getByTestId('ring').boundingBox())?.height).toBeGreaterThan(768 / 2);
  await page.keyboard.press('End');
  await page.keyboard.press('PageUp');
  await page.keyboard.press('Space');
  await expect(headline(page)).toContainText('Writes can resume.');
  await expect(page.getByTestId('moment')).toHaveAttribute('aria-valuetext', 'Live');
});

test('a crashed server that its page starts again is shown as running', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}#new`);
  await seated(page);
  await page.evaluate(() => globalThis.tabkeeper?.fault('crash 1', Infinity));
  await expect(page.getByTestId('my-state')).toHaveText('Crashed');
  await page.evaluate(() => globalThis.tabkeeper?.start());
  await expect(page.getByTestId('my-state')).toHaveText('Looking');
});

test('Room leads from the lab back to the last room', async ({ page, appUrl }) => {
  const room = (): string | undefined => /room=([^&]+)/.exec(page.url())?.[1];
  await page.goto(`${appUrl}#new`);
  await seated(page);
  const before = room();
  expect(before).toBeDefined();
  await page.goto(`${appUrl}lab`);
  await page.getByTestId('to-room').click();
  await seated(page);
  expect(room()).toBe(before);
});

test('a reopened tab offers to reopen a server that closed before it, and inherits that server’s events', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  const card = (tab: Page, sid: number): Locator =>
    tab.locator(`[data-testid=member][data-sid="${sid}"]`);
  const former = await leaderLeaves(leader, [page, other]);
  const closed = await seated(other);
  await other.close({ runBeforeUnload: true });
  await expect(card(page, closed)).toContainText('Closed');
  const opened = context.waitForEvent('page');
  await card(page, former).getByTestId('open-tab').click();
  const reopened = await opened;
  await serving(reopened);
  await showViews(reopened);
  await expect(card(reopened, closed)).toContainText('Closed');
  await expect(card(reopened, closed).getByRole('link', { name: 'Reopen' })).toBeVisible();
  await reopened.getByRole('tab', { name: 'Events' }).click();
  await expect(reopened.getByTestId('reasons')).toContainText(
    new RegExp(`Server ${closed}(, the leader,)? was closed`),
  );
  await expect(reopened.getByTestId('unrecorded')).toBeHidden();
});

test('in a low window, a write’s replay shows every log, and the warning about the last voter moves no card', async ({
  context,
  appUrl,
}) => {
  const { page, other } = await openAtFollower(context, appUrl);
  await page.setViewportSize({ width: 1366, height: 650 });
  await write(page, '/a', 'x');
  await page
    .locator('[data-testid=log-cell][data-state=committed]', { hasText: '/a' })
    .first()
    .click();
  await step(page, 'commit').click();
  const rows = page.getByTestId('replay-logs').locator('tbody tr');
  await expect(rows).toHaveCount(3);
  await expect(rows.last()).toBeInViewport({ ratio: 1 });
  await page.getByTestId('back-to-live').click();

  const fault = (line: string) => page.evaluate((text) => globalThis.tabkeeper?.fault(text), line);
  for (const width of [1366, 1024, 390]) {
    await page.setViewportSize({ width, height: 650 });
    await expect(page.getByTestId('member').filter({ hasText: 'in sync' })).toHaveCount(2);
    await leaderCard(page).hover();
    const before = await leaderCard(page).boundingBox();
    await fault(`crash ${await seated(other)}`);
    await expect(page.getByTestId('room-warning')).toHaveText(
      'One more failure would stop this room.',
    );
    await expect(page.getByTestId('room-warning')).toBeVisible();
    expect(await leaderCard(page).boundingBox(), `at ${width} px`).toEqual(before);
    await fault('heal');
    await expect(page.getByTestId('room-warning')).toBeHidden();
  }
});
