/** The live demo, as one person uses it. `talk.spec.ts` has the audience. */

import type { Page } from '@playwright/test';
import { read, serving } from '../../../src/testing/playwright/tabs.ts';
import { expect, test } from '../harness/servers.ts';
import { checkView } from '../harness/screens.ts';

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const queueOf = (page: Page) => page.getByTestId('demo-queue').getByRole('listitem');
const nameAt = async (page: Page, index: number) =>
  (await queueOf(page).nth(index).getAttribute('data-name')) ?? '';

async function start(page: Page): Promise<void> {
  await page.getByRole('tab', { name: 'Demo' }).click();
  await press(page, 'Start the demo');
  await expect(queueOf(page)).toHaveCount(3);
}

async function expectMoreJobs(page: Page): Promise<void> {
  const jobs = page.getByTestId('demo-jobs');
  const count = async () => Number(await jobs.getAttribute('data-count'));
  await expect.poll(count).toBeGreaterThan(await count());
  await expect(jobs).toContainText('none lost or repeated');
}

test('the demo runs in one window, loads only when started, and turns red when a job is repeated @gate', async ({
  page,
  appUrl,
}) => {
  const downloads: string[] = [];
  page.on('request', (request) => downloads.push(request.url()));
  const demoDownloads = () => downloads.filter((url) => /demoViews|tabWorker/.test(url));
  await page.goto(`${appUrl}#new`);
  await page.getByTestId('run-in-window').click();
  await serving(page);
  expect([demoDownloads(), await read(page, '/demo')]).toEqual([[], null]);
  await start(page);
  expect(demoDownloads()).not.toEqual([]);
  await expectMoreJobs(page);
  await checkView(page, 'demo', { part: '[data-testid=demo]' });

  // Alice runs in the page itself, and the others in frames.
  if ((await nameAt(page, 0)) === 'Alice') {
    await page.evaluate(async () => {
      const entry = await globalThis.tabkeeper?.client.exists('/demo/workers/Alice');
      await globalThis.tabkeeper?.fault(`expire ${entry?.ephemeralOwner}`);
    });
    await expect(queueOf(page).first()).not.toContainText('Alice');
  }
  const holder = await nameAt(page, 0);
  await page
    .locator(`[data-testid=member][data-sid="${holder === 'Bob' ? 2 : 3}"] [aria-haspopup=menu]`)
    .click();
  await page.getByTestId('close-frame').click();
  await expect(page.getByTestId('why-now')).toContainText(`The tab that closed also ran ${holder}`);

  await press(page, 'Show the code');
  await expect(page.getByTestId('demo-code')).toContainText('withLock(zk');
  await press(page, 'Close');
  await expect(page.getByTestId('why-now')).toContainText(`${holder} ran in the tab that closed`);
  await expectMoreJobs(page);
  await page.evaluate(
    (jobs) => globalThis.tabkeeper?.client.setData('/demo/jobs', jobs),
    await read(page, '/demo/jobs'),
  );
  await expect(page.getByTestId('demo-jobs')).toHaveClass(/error/);
  await press(page, '/demo/colour');
  await expect(page.getByTestId('data')).toHaveValue('purple');
});
