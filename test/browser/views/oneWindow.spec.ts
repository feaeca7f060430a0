/** Texts and labels of a room whose servers all run in one window of a laptop. */

import type { Page } from '@playwright/test';
import { ready } from '../harness/ensemble.ts';
import { newLink, openTab } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const fault = (page: Page, line: string): Promise<unknown> =>
  page.evaluate((text) => globalThis.tabkeeper?.fault(text), line);

/** The visibility of each port's label. Empty unless a proposal is drawn now. */
const readLabelsDuringProposal = (page: Page): Promise<string[]> =>
  page.evaluate(() =>
    document.querySelector('[data-testid=message][data-kind=proposal]') === null
      ? []
      : [...document.querySelectorAll('[data-testid=strand-label]')].map(
          (label) => getComputedStyle(label).visibility,
        ),
  );

test('port labels stay during a write, History names a server of this window, and the stale notice fits', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(3));
  await page.setViewportSize({ width: 1366, height: 681 });
  await page.getByRole('button', { name: 'Run the other two in this window' }).click();
  await expect(page.locator('[data-testid=member][data-state=FOLLOWING]')).toHaveCount(2);
  await ready(page);
  const labels = page.getByTestId('strand-label');
  await expect(labels.filter({ visible: true })).toHaveText(['election port', 'quorum port']);

  const second = page.frameLocator('iframe[title="Server 2"]').locator('html');
  await second.evaluate(() => globalThis.tabkeeper?.client.create('/controller', 'broker-1'));
  const seen: string[] = [];
  // A busy page draws only a sample of the messages, so one write may show no proposal.
  await expect
    .poll(
      async () => {
        await second.evaluate(() => globalThis.tabkeeper?.client.setData('/controller', 'broker'));
        seen.push(...(await readLabelsDuringProposal(page)));
        return seen.length;
      },
      { intervals: [100] },
    )
    .toBeGreaterThan(0);
  expect.soft(seen).toEqual(['visible', 'visible']);

  await page.getByRole('treeitem', { name: /^controller/ }).click();
  await page.getByTestId('znode-history').click();
  await expect.soft(page.getByTestId('history-view')).toContainText('server 2 (this window)');
  await page.keyboard.press('Escape');

  await fault(page, 'partition 1 | 2 3');
  const notice = page.getByTestId('last-known').locator('span');
  await expect(notice).toContainText('No server is answering this tab');
  expect(await notice.evaluate((span) => span.scrollWidth - span.clientWidth)).toBe(0);
});
