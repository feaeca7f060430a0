/** A room fits every supported screen, passes axe in both themes, and works with the keyboard alone. */

import type { Locator } from '@playwright/test';
import { leaderLeaves, openAtFollower, write } from '../harness/ensemble.ts';
import { closeTab } from '../harness/room.ts';
import { checkView, PHONE } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: { width: 1366, height: 768 }, contextOptions: { reducedMotion: 'reduce' } });

test('the first tab of a room fits every screen', async ({ page, appUrl }) => {
  await page.goto(appUrl);
  await page.getByTestId('open-room').click();
  await expect(page.getByTestId('open-tab')).toHaveCount(2);
  await checkView(page, 'first-tab');
  await page.getByTestId('share').click();
  await expect(page.getByTestId('room-link')).toBeVisible();
  await checkView(page, 'invite', { part: '[role=dialog]' });
  await page.getByTestId('more-options').click();
  await checkView(page, 'invite-options', { part: '[role=dialog]' });
});

test('a room fits every screen, with each side tab and without a quorum', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  await write(leader, '/config', '{"replicas": 3}');
  await write(page, '/a-znode-with-a-name-that-is-too-long-for-its-row', 'and a long value too');
  await page.getByRole('treeitem', { name: 'config' }).click();
  await expect(page.getByTestId('data')).toHaveValue(/replicas/);
  await checkView(page, 'room');
  await page.setViewportSize(PHONE);
  await expect(page.getByTestId('tab-logs')).toBeVisible();
  await expect(page.getByTestId('tab-storage')).toBeInViewport({ ratio: 1 });
  for (const [tab, content] of [
    ['messages', 'sequence-rows'],
    ['events', 'reason'],
    ['console', 'console-line'],
    ['storage', 'stored-file'],
  ] as const) {
    await page.getByTestId(`tab-${tab}`).click();
    await expect(page.getByTestId(content).first()).toBeVisible();
    if (tab === 'events') await page.getByTestId(content).first().locator('summary').click();
    await checkView(page, `room-${tab}`, { part: `[id$=panel-${tab}]` });
    // Projector mode has hidden the panel in between, and its width has changed.
    await expect(page.getByTestId(`tab-${tab}`)).toHaveAttribute('aria-selected', 'true');
  }
  await page.getByTestId('tab-data').click();
  await leaderLeaves(leader, [page, other]);
  await closeTab(other);
  await expect(page.getByTestId('why-now')).toContainText('No quorum');
  await checkView(page, 'room-no-quorum');
});

const MAX_TAB_PRESSES = 80;

async function tabTo(target: Locator): Promise<void> {
  await target.waitFor({ state: 'attached' });
  for (let count = 0; count < MAX_TAB_PRESSES; count++) {
    if (await target.evaluate((element) => element === document.activeElement)) break;
    await target.page().keyboard.press('Tab');
  }
  await expect(target).toBeFocused();
  await expect(target).toBeInViewport();
}

/** Opens a menu or popover with Enter, and checks that Escape returns the focus. */
async function openAndClose(trigger: Locator, content: Locator): Promise<void> {
  await tabTo(trigger);
  await trigger.page().keyboard.press('Enter');
  await expect(content).toBeVisible();
  await trigger.page().keyboard.press('Escape');
  await expect(content).toBeHidden();
  await expect(trigger).toBeFocused();
}

test('a room can be used with the keyboard alone', async ({ context, appUrl }) => {
  const { page } = await openAtFollower(context, appUrl);
  const { keyboard } = page;
  await openAndClose(
    page.getByTestId('settings'),
    page.getByRole('menuitemcheckbox', { name: 'Projector mode' }),
  );
  await openAndClose(
    page.getByTestId('server-menu').first(),
    page.getByRole('menuitem', { name: /^Crash/ }),
  );
  await openAndClose(page.getByTestId('link').first(), page.getByTestId('link-details'));

  await tabTo(page.getByTestId('tab-data'));
  await keyboard.press('ArrowRight');
  await expect(page.getByRole('tabpanel', { name: 'Demo' })).toBeInViewport();
  await keyboard.press('ArrowLeft');
  await tabTo(page.getByTestId('create'));
  await keyboard.press('Enter');
  await tabTo(page.getByTestId('create-path'));
  await keyboard.press('ControlOrMeta+A');
  await keyboard.type('/typed');
  await tabTo(page.getByTestId('create-confirm'));
  await keyboard.press('Enter');
  await expect(page.getByRole('treeitem', { name: 'typed' })).toBeVisible();

  await tabTo(page.getByTestId('moment'));
  await keyboard.press('Home');
  await tabTo(page.getByTestId('back-to-live'));
  await keyboard.press('Enter');
  await expect(page.getByTestId('moment')).toHaveAttribute('aria-valuetext', 'Live');
});
