/** What happens in a room never moves the focus, or discards text or an opened item. */

import type { Locator, Page } from '@playwright/test';
import { openAtFollower, openRoom, ready, showViews } from '../harness/ensemble.ts';
import { status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

type Reach = (page: Page) => Promise<Locator>;

const inTab =
  (id: string, find: (page: Page) => Locator): Reach =>
  async (page) => {
    await page.getByTestId(`tab-${id}`).click();
    return find(page);
  };

/** Clicks these in turn, starting in a tab of the side panel. */
const behind =
  (id: string, clicks: readonly (string | RegExp)[], find: (page: Page) => Locator): Reach =>
  async (page) => {
    await page.getByTestId(`tab-${id}`).click();
    for (const name of clicks)
      await (
        typeof name === 'string'
          ? page.getByTestId(name).first()
          : page.getByText(name).or(page.getByRole('button', { name }))
      ).click();
    return find(page);
  };

const byId = (id: string) => (page: Page) => page.getByTestId(id);
const byLabel = (label: string) => (page: Page) => page.getByLabel(label, { exact: true });
const firstItem = (id: string) => (page: Page) => page.getByTestId(id).locator('summary').first();

const FIELDS: Readonly<Record<string, Reach>> = {
  data: inTab('data', byId('data')),
  search: inTab('data', byId('search')),
  'a new znode': behind('data', ['create'], byId('create-data')),
  'an ACL': behind('data', ['data-menu', /Edit ACL…/], byLabel('Id')),
  'an import': behind('data', ['data-menu', 'import'], byId('import-target')),
  'a comparison': behind('data', ['data-menu', 'compare'], byId('on-servers-path')),
  'the history': behind('data', ['znode-history'], byLabel('Go to zxid')),
  'the message filter': inTab('messages', byId('sequence-path')),
  'the console': inTab('console', byId('console-line')),
  'a question': behind('demo', [/^Ask a question$/, /Ask something else/], byLabel('Question')),
};

const ITEMS: Readonly<Record<string, Reach>> = {
  // First, since the headline after an outage is about its outcome, and has no details.
  'the headline’s details': behind('data', [/^Why\?$/], firstItem('why-popover')),
  'a common question': behind('events', [/Common questions/], (page) =>
    page.getByRole('dialog').locator('summary').first(),
  ),
  'a server’s answer': behind('data', ['explain-server'], firstItem('why-server')),
  'the storage note': inTab('storage', firstItem('storage')),
  'a row of Events': inTab('events', firstItem('reasons')),
  'an event': behind('events', ['details'], (page) =>
    page.getByTestId('reason').last().locator('summary'),
  ),
};

/** More than the Events tab lists. */
const WRITE_COUNT = 110;

/** Resolves when `page` has shown the outage, and then the new quorum. */
async function loseAndRegainQuorum(page: Page, other: Page, writeCount: number): Promise<void> {
  const { sid } = await status(other);
  const fault = (line: string) => other.evaluate((text) => globalThis.tabkeeper?.fault(text), line);
  const standing = page.getByTestId('standing');
  await fault(`crash ${sid}`);
  await expect(standing).not.toHaveAttribute('data-standing', 'serving');
  await fault(`start ${sid}`);
  await ready(page, other);
  await page.evaluate(async (count) => {
    for (let at = 0; at < count; at++) await globalThis.tabkeeper?.client.setData('/', `${at}`);
  }, writeCount);
  await expect(standing).toHaveAttribute('data-standing', 'serving');
}

test('typing and reading go on through the loss of the quorum, under writes', async ({
  context,
  appUrl,
}) => {
  context.setDefaultTimeout(45_000);
  const { leader: other, page, other: third } = await openAtFollower(context, appUrl);
  await third.close();
  await ready(page, other);

  const closeDialog = async (): Promise<void> => {
    if ((await page.getByRole('dialog').count()) > 0) await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
  };
  for (const [name, reach] of Object.entries(ITEMS)) {
    await test.step(name, async () => {
      await (await reach(page)).click();
      const item = page.locator('details[open]:focus-within');
      await expect(item).toBeVisible();
      const text = await item.locator('summary').innerText();
      await loseAndRegainQuorum(page, other, name === 'an event' ? WRITE_COUNT : 3);
      await expect(item.locator('summary')).toHaveText(text, { useInnerText: true });
      await expect(item).toBeInViewport();
      await closeDialog();
    });
  }
  for (const [name, reach] of Object.entries(FIELDS)) {
    await test.step(name, async () => {
      const field = await reach(page);
      await field.fill('first');
      await loseAndRegainQuorum(page, other, 3);
      await page.keyboard.type(' second');
      await expect(field).toHaveValue('first second');
      await expect(field).toBeFocused();
      await expect(field).toBeInViewport();
      await expect(page.getByTestId('still-live')).toHaveCount(0);
      await closeDialog();
    });
  }
});

test('a demo that another tab starts does not replace the panel in which somebody types', async ({
  context,
  appUrl,
}) => {
  const [page, other] = (await openRoom(context, appUrl)).pages as [Page, Page];
  await Promise.all([showViews(page), showViews(other)]);
  await page.getByTestId('data').fill('first');
  await other.getByTestId('tab-demo').click();
  await other.getByTestId('start-demo').click();
  await expect(page.getByTestId('tree-view')).toContainText('demo');
  await expect(page.getByTestId('stage')).toContainText(/worker/i);
  await expect(page.getByTestId('tab-data')).toHaveAttribute('aria-selected', 'true');
});

test('a swipe or a pull at the edge of a room does not leave or reload it', async ({
  context,
  appUrl,
}) => {
  const [page] = (await openRoom(context, appUrl, 1)).pages as [Page];
  await expect(page.locator('html')).toHaveCSS('overscroll-behavior', 'none');
});
