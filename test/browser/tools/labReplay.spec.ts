/** The narrated replay in the lab and on the front page. */

import type { Locator, Page } from '@playwright/test';
import { executed, openServing, showScript } from '../harness/lab.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: { width: 1366, height: 768 } });

const headline = (page: Page): Locator => page.getByTestId('why-now');
const step = (page: Page, kind: string): Locator =>
  page.locator(`[data-testid=replay-step][data-kind=${kind}]`).last();

test('the lab’s replay fits every screen, and returns to where the run was', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  await page.getByTestId('crash-leader').click();
  await expect(headline(page)).toContainText('is the new leader');
  await page.getByTestId('play').click();
  const time = (await page.getByTestId('time').textContent()) ?? '';
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.getByTestId('watch-election').click();
  await step(page, 'switch').click();
  await checkView(page, 'replay');
  await page.getByTestId('back-to-live').click();
  await expect(page.getByTestId('time')).toHaveText(time);
  await showScript(page);
  await expect(executed(page)).toHaveText(['start 1 2 3', 'crash 3']);
});

test('the front page narrates the crash of its leader, and the restart', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(appUrl);
  const panel = page.getByRole('region', { name: 'A simulated cluster' });
  const box = await panel.boundingBox();
  await page.getByTestId('crash-leader').click();
  await expect(step(page, 'won')).toContainText('2 of 3');
  expect(await panel.boundingBox()).toEqual(box);
  await page.getByTestId('back-to-live').click();
  await page.getByRole('button', { name: 'Restart server 3' }).click();
  await expect(page.getByTestId('replay')).toContainText('Server 3 joined');
});
