/** The README's path in real tabs: a reopened tab shows the same room as one that stayed open. */

import type { Page } from '@playwright/test';
import { openAtFollower, showViews, write } from '../harness/ensemble.ts';
import { closeTab, seated, serving, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: { width: 1366, height: 650 } });

const readRoom = async (tab: Page) => ({
  cards: (await tab.getByTestId('member').allInnerTexts()).map((text) =>
    text.replace('this tab', '').replaceAll(/\s+/g, ' '),
  ),
  logs: await tab.getByTestId('log-row').allTextContents(),
  tree: await tab.getByTestId('znode').allInnerTexts(),
});

const findCards = (tab: Page) =>
  tab.getByTestId('member').evaluateAll((all) => all.map((card) => card.getBoundingClientRect()));

test('a reopened tab has the same cards, logs and marks, and a pause moves no card', async ({
  context,
  appUrl,
}, { outputDir }) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  const [former, second] = [await seated(leader), await seated(other)];
  for (const path of ['/shop', '/shop/before']) await write(leader, path, 'saved');
  await page.getByRole('treeitem', { name: 'before' }).click();
  await expect(page.getByTestId('replicas')).toContainText('servers 1, 2 and 3');
  await closeTab(leader);
  await expect.poll(() => status(page)).toMatchObject({ epoch: 2, serving: true });
  await write(page, '/shop/after', 'missed');
  await expect(page.getByTestId('lag')).toHaveText([`missing on server ${former}`]);
  await closeTab(other);
  const opened = context.waitForEvent('page');
  await page.locator(`[data-testid=member][data-sid="${second}"]`).getByText('Reopen').click();
  const reopened = await opened;
  await serving(reopened);
  await showViews(reopened);

  await expect(reopened.getByTestId('lag')).toHaveText([`missing on server ${former}`]);
  await expect(async () => expect(await readRoom(reopened)).toEqual(await readRoom(page))).toPass({
    timeout: 45_000,
  });
  await reopened.screenshot({ path: `${outputDir}/reopened.png` });
  await page.screenshot({ path: `${outputDir}/stayed.png` });

  const cards = await findCards(page);
  await page.getByTestId('play').click();
  await expect(page.getByTestId('stage').getByTestId('past')).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole('button', { name: 'Back to live' })).toHaveCount(1);
  expect(await findCards(page)).toEqual(cards);
  await page.screenshot({ path: `${outputDir}/paused.png` });
  await page.setViewportSize({ width: 375, height: 630 });
  await expect(page.getByTestId('past')).toBeInViewport({ ratio: 1 });
  await page.screenshot({ path: `${outputDir}/paused-phone.png` });
});
