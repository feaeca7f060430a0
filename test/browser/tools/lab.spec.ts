/** The lab: watching an election, injecting faults, writing, moving through time, and keeping the run. */

import type { Locator, Page } from '@playwright/test';
import {
  executed,
  isolateLeader,
  leader,
  openServing,
  showOpenDialog,
  showScript,
} from '../harness/lab.ts';
import { expect, test } from '../harness/servers.ts';

const member = (page: Page, sid: number): Locator =>
  page.locator(`[data-testid=member][data-sid="${sid}"]`);
const link = (page: Page, ends: string): Locator =>
  page.locator(`[data-testid=link][data-ends="${ends}"]`);

test('the lab opens with an election; a user crashes the leader, and steps back to when it led @gate', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab`);
  await expect(page.locator('[data-testid=member][data-state=LOOKING]').first()).toBeVisible();
  await expect(leader(page)).toHaveAttribute('data-sid', '3');
  await page.getByTestId('crash-leader').click();
  await expect(member(page, 3)).toHaveAttribute('data-presence', 'crashed');
  await showScript(page);
  await expect(executed(page)).toHaveText(['start 1 2 3', 'crash 3']);
  await expect(leader(page)).toHaveAttribute('data-sid', '2');

  await page.getByTestId('run').getByText('crash 3').click();
  await expect(page.getByTestId('why-now')).toContainText('Server 3 crashed.');
  await page.keyboard.press('Shift+ArrowLeft');
  await page.keyboard.press('Shift+ArrowLeft');
  await expect(leader(page)).toHaveAttribute('data-sid', '3');
  await expect(executed(page)).toHaveText(['start 1 2 3']);
});

interface ManualCommand {
  readonly command: string;
  readonly choose: (page: Page) => Promise<void>;
  /** What the cluster view shows after the command. Going back removes it. */
  readonly shows: string;
}

const onServer = (label: string, command: string, shows: string): ManualCommand => ({
  command,
  shows,
  choose: async (page) => {
    await member(page, 1).getByTestId('server-menu').click();
    if (!/^(Crash|Freeze|Resume|Start|Partition)/.test(label))
      await page.getByTestId('more-faults').click();
    await page.getByRole('menu').locator('[role^=menuitem]', { hasText: label }).click();
    if (label === 'Partition') await page.getByTestId('partition-confirm').click();
  },
});

const onLink = (label: string, command: string, shows: string): ManualCommand => ({
  command,
  shows,
  choose: async (page) => {
    await link(page, '1-2').press('Enter');
    await page.getByRole('dialog').getByRole('button', { name: label, exact: true }).click();
  },
});

const presence = (state: string): string =>
  `[data-testid=member][data-sid="1"][data-presence=${state}]`;
const diskIs = (state: string): string => `[data-testid=disk]:text-is("${state} disk")`;
const listed = (text: string): string => `[data-testid=faults]:has-text("${text}")`;

const COMMAND_SEQUENCES: readonly (readonly ManualCommand[])[] = [
  [
    onServer('Crash', 'crash 1', presence('crashed')),
    onServer('Start', 'start 1', presence('here')),
    onServer('Power off', 'powerOff 1', presence('crashed')),
  ],
  [
    onServer('Freeze', 'freeze 1', presence('silent')),
    onServer('Resume', 'thaw 1', presence('here')),
    onServer('Shut down', 'stop 1', presence('closed')),
  ],
  [
    onServer('Slow disk', 'disk 1 slow', diskIs('slow')),
    onServer('Full disk', 'disk 1 full', diskIs('full')),
    onServer('Wipe', 'wipe 1', diskIs('empty')),
  ],
  [
    onLink('Cut 1 → 2', 'hold 1 > 2', listed('do not reach server 2')),
    onLink('Cut', 'hold 1 2', '[data-testid=link][aria-label$="1 and 2: cut"]'),
    onLink('Heal', 'release 1 2', '[data-testid=partition]'),
    onLink('Slow down', 'slow 1 2 20', listed('is slow')),
    onLink('Reset connections', 'break 1 2', '[data-testid=ring] :text-is("connections broken")'),
  ],
  [onServer('Partition', 'partition 1 | 2 3', '[data-testid=link][aria-label$="1 and 2: cut"]')],
];

for (const sequence of COMMAND_SEQUENCES) {
  const commands = sequence.map(({ command }) => command);
  test(`manual commands: ${commands.join(', ')}`, async ({ page, appUrl }) => {
    await openServing(page, appUrl);
    await showScript(page);
    for (const [index, { choose, shows }] of sequence.entries()) {
      await choose(page);
      await expect(executed(page)).toHaveText(['start 1 2 3', ...commands.slice(0, index + 1)]);
      // Servers reconnect at once, so playback soon leaves the mark of a reset behind.
      if (commands[index] === 'break 1 2') await executed(page).last().click();
      await expect(page.locator(shows)).toBeVisible();
    }
    for (const [index, { shows }] of [...sequence.entries()].reverse()) {
      await page.getByTestId('run').locator('button').nth(index).click();
      await expect(executed(page)).toHaveText(['start 1 2 3', ...commands.slice(0, index)]);
      await expect(page.locator(shows)).toHaveCount(0);
    }
  });
}

test('buttons partition the network and heal it', async ({ page, appUrl }) => {
  await openServing(page, appUrl);
  await isolateLeader(page);
  await showScript(page);
  await expect(executed(page)).toHaveText(['start 1 2 3', 'partition 3 | 1 2']);
  await expect(leader(page)).toHaveAttribute('data-sid', '2');
  // Until the new leader serves, server 3 could still win again.
  await expect(page.getByTestId('crash-leader')).toBeVisible();
  await page.getByTestId('heal').click();
  await expect(member(page, 3)).toHaveAttribute('data-state', 'FOLLOWING');
});

async function centerOf(element: Locator): Promise<{ x: number; y: number }> {
  const box = await element.boundingBox();
  if (box === null) throw new Error('the element is not on the page');
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

/** A line through the middles of the two links of a server, a little longer at both ends. */
async function lineAround(page: Page, links: readonly [string, string]) {
  const [from, to] = [await centerOf(link(page, links[0])), await centerOf(link(page, links[1]))];
  return [-0.2, 0.1, 0.5, 0.9, 1.2].map((part) => ({
    x: from.x + part * (to.x - from.x),
    y: from.y + part * (to.y - from.y),
  }));
}

test('a line drawn across the cluster view by mouse or touch partitions the network', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  for (const [index, { x, y }] of (await lineAround(page, ['2-3', '1-3'])).entries()) {
    await page.mouse.move(x, y);
    if (index === 0) await page.mouse.down();
  }
  await expect(page.getByTestId('cut-sides')).toContainText('server 3');
  await page.mouse.up();
  await showScript(page);
  await expect(executed(page).last()).toHaveText(/^partition (3 \| 1 2|1 2 \| 3)$/);
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await page.getByTestId('heal').click();
  await expect(executed(page).last()).toHaveText('heal');

  await page.setViewportSize({ width: 390, height: 844 });
  await expect(page.getByTestId('tab-logs')).toBeVisible();
  await member(page, 1).click({ trial: true });
  const touch = await page.context().newCDPSession(page);
  await touch.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  for (const [index, point] of (await lineAround(page, ['1-2', '1-3'])).entries()) {
    const type = index === 0 ? 'touchStart' : 'touchMove';
    await touch.send('Input.dispatchTouchEvent', { type, touchPoints: [point] });
  }
  await expect(page.getByTestId('cut-sides')).toContainText('server 1');
  await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await expect(executed(page).last()).toHaveText(/^partition (1 \| 2 3|2 3 \| 1)$/);
});

test('a user moves through time and injects a fault using only the keyboard', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  const time = page.getByTestId('time');
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  // Events that are close together show the same rounded time.
  const pressUntilTimeChanges = async (key: string): Promise<void> => {
    const before = (await time.textContent()) ?? '';
    await expect(async () => {
      await page.keyboard.press(key);
      expect(await time.textContent()).not.toBe(before);
    }).toPass();
  };
  await pressUntilTimeChanges('ArrowLeft');
  await pressUntilTimeChanges('ArrowRight');
  await page.keyboard.press('Home');
  await expect(time).toHaveText(/^0\.0\d ms$/);
  await page.keyboard.press('End');
  await expect(time).not.toHaveText(/^0\.0\d ms$/);
  await expect(leader(page)).toHaveCount(0);
  await page.keyboard.press('End');
  await expect(leader(page)).toHaveCount(1);

  const menu = member(page, 1).getByTestId('server-menu');
  await menu.press('Enter');
  await expect(page.getByTestId('fault-crash')).toBeFocused();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await expect(menu).toBeFocused();
  await showScript(page);
  await expect(executed(page).last()).toHaveText('freeze 1');
});

test('playback speed ranges from 1/10,000 to 1,000 times real time', async ({ page, appUrl }) => {
  await openServing(page, appUrl);
  const speeds = page.getByTestId('speed').locator('option');
  await expect(speeds.first()).toHaveText('10,000× slower');
  await expect(speeds.last()).toHaveText('1,000× faster');
  await page.getByTestId('speed').selectOption({ label: '1,000× faster' });
  await expect(page.getByTestId('time')).toHaveText(/ min/);
});

for (const viewport of [
  { width: 1366, height: 768 },
  { width: 390, height: 844 },
]) {
  test(`everything a newcomer needs fits a window of ${viewport.width}x${viewport.height}`, async ({
    page,
    appUrl,
  }) => {
    await page.setViewportSize(viewport);
    await openServing(page, appUrl);
    const parts = ['why-now', 'crash-leader', 'add-client', 'what-if', 'break-a-rule'];
    for (const part of [...parts, 'ring', 'play', 'moment']) {
      await expect(page.getByTestId(part)).toBeInViewport({ ratio: 1 });
    }
    // Cards lie at fractional positions, for which Chromium rounds the ratio to 0.9999999.
    for (const sid of [1, 2, 3]) await expect(member(page, sid)).toBeInViewport({ ratio: 0.9999 });
    const overflow = await page.evaluate(() => {
      const { scrollWidth, scrollHeight } = document.documentElement;
      return [scrollWidth - innerWidth, scrollHeight - innerHeight];
    });
    expect(overflow).toEqual([0, 0]);
    await page.getByTestId('crash-leader').click();
    await expect(member(page, 3)).toHaveAttribute('data-presence', 'crashed');
  });
}

test('the lab opens paused, with a leader elected, for users who prefer reduced motion', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await openServing(page, appUrl);
  const text = await page.getByTestId('time').textContent();
  await page.getByTestId('crash-leader').click();
  await expect(member(page, 3)).toHaveAttribute('data-presence', 'crashed');
  await expect(page.getByTestId('time')).toHaveText(text ?? '');
});

test('a client writes to every server', async ({ page, appUrl }) => {
  await openServing(page, appUrl);
  await page.getByTestId('add-client').click();
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await expect(page.getByTestId('client-status')).toHaveText('create /hello 42: done');
  const hello = page.getByTestId('server-data').getByRole('row', { name: '/hello' });
  await expect(hello).toHaveText(/\/hello\s*42\s*42\s*42/);
});

test('a run survives a reload, and can be brought back after a new one replaced it', async ({
  context,
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  await page.getByTestId('crash-leader').click();
  await expect(leader(page)).toHaveAttribute('data-sid', '2');
  await page.getByTestId('play').click();
  const time = (await page.getByTestId('time').textContent()) ?? '';
  const expectRun = async (tab: Page): Promise<void> => {
    await showScript(tab);
    await expect(executed(tab)).toHaveText(['start 1 2 3', 'crash 3']);
    await expect(tab.getByTestId('time')).toHaveText(time);
  };
  await page.reload();
  await expectRun(page);

  await page.getByTestId('run-menu').click();
  await page.getByTestId('servers-5').click();
  await expect(page.getByTestId('member')).toHaveCount(5);
  await page.getByRole('button', { name: 'Undo' }).click();
  await expectRun(page);

  const other = await context.newPage();
  await other.goto(`${appUrl}lab`);
  await showOpenDialog(other);
  await other.getByTestId('recent-run').click();
  await expectRun(other);
});

test('the lab works where the browser forbids storage, and says what a reload will lose', async ({
  page,
  appUrl,
}) => {
  await page.addInitScript(() => {
    const get = (): never => {
      throw new DOMException('Access is denied.', 'SecurityError');
    };
    Object.defineProperties(globalThis, { localStorage: { get }, sessionStorage: { get } });
  });
  await openServing(page, appUrl);
  await page.getByTestId('crash-leader').click();
  await expect(page.getByTestId('unsaved')).toBeVisible();
});

test('the page says that the lab is loading, or that it failed to load', async ({
  page,
  appUrl,
}) => {
  let refuse = (): void => {};
  const refused = new Promise<void>((resolve) => (refuse = resolve));
  await page.route(/\/labPage-.*\.js/, async (route) => {
    await refused;
    await route.abort();
  });
  await page.goto(`${appUrl}lab`, { waitUntil: 'commit' });
  await expect(page.getByText('Loading Tabkeeper')).toBeVisible();
  refuse();
  await expect(page.getByRole('alert')).toContainText('failed to load');
});

test('the lab starts a run in read-only mode, which survives a reload', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  const openMenu = () => page.getByRole('button', { name: 'New or open' }).click();
  await openMenu();
  await page.getByTestId('read-only-mode').click();
  await openMenu();
  await expect(page.getByTestId('read-only-mode')).toBeChecked();
  await page.reload();
  await openMenu();
  await expect(page.getByTestId('read-only-mode')).toBeChecked();
});
