/** The live demo, as a speaker and an audience use it. */

import type { Page } from '@playwright/test';
import { read, serving } from '../../../src/testing/playwright/tabs.ts';
import { expectAccessible } from '../harness/axe.ts';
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

test('the four suggestions, with three tabs and two phones that cannot edit', async ({
  openEnsemble,
  browser,
}, testInfo) => {
  const ensemble = await openEnsemble({ autoHeal: false });
  // The speaker's own server is the one that crashes.
  const speaker = await ensemble.leader();
  const headline = speaker.getByTestId('why-now');
  const shoot = (name: string, page = speaker) =>
    page.screenshot({ path: testInfo.outputPath(`${name}.png`) });
  await start(speaker);

  await press(speaker, 'Invite phones');
  await speaker.getByLabel('Viewers cannot edit').check();
  const link = await speaker.getByTestId('room-link').inputValue();
  expect(link).toMatch(/&audience$/);
  await press(speaker, 'Close');
  await using phones = await browser.newContext({
    viewport: { width: 390, height: 844 },
    permissions: ['microphone'],
  });
  const [one, two] = [await phones.newPage(), await phones.newPage()];
  for (const phone of [one, two]) await phone.goto(link);
  await expect(speaker.getByTestId('demo-online')).toContainText('5 online');
  await expectAccessible(one, 'body');
  await press(one, 'Queue for the lock');
  await expect(one.getByTestId('phone-demo')).toContainText('You have the lock');
  await press(two, 'Queue for the lock');
  await expect(headline).toContainText('holds the lock, on a phone');
  await shoot('phone', one);
  await press(one, 'Pass it on');
  await press(two, 'Pass it on');
  await expectMoreJobs(speaker);
  await expect(queueOf(speaker)).toHaveCount(3);

  const [holder, next] = [await nameAt(speaker, 0), await nameAt(speaker, 1)];
  await expect(queueOf(speaker).nth(1)).toContainText(`watches ${holder}`);
  await press(speaker, 'Crash the leader’s server');
  await expect(headline).toContainText(`was elected leader, and ${holder} still holds the lock`);
  await expectMoreJobs(speaker);
  await expect(
    speaker.locator(`[data-testid=client-mark]:not([data-sid="${ensemble.id(speaker)}"])`),
  ).toHaveCount(3);
  await shoot('crash');

  await press(speaker, 'Cut off the lock’s holder');
  await expect(headline).toContainText(`${holder} is cut off, but still holds the lock. ${next}`);
  await expect(speaker.getByRole('timer', { name: 'Session timeout' })).toBeVisible();
  await shoot('cut');
  await expect(headline).toContainText(`${holder}’s session expired, so ${next} holds the lock`);

  await press(speaker, 'Change the colour');
  for (const phone of [one, two])
    await expect(phone.getByTestId('phone-demo')).toHaveAttribute('data-colour', 'teal');
  await expect(speaker.getByTestId('demo-online').locator('[data-colour=teal]')).toHaveCount(2);
  await expect(speaker.getByTestId('demo')).toContainText(`${holder} has not seen this change`);

  await press(speaker, 'Lose the quorum');
  await expect(headline).toContainText('no quorum, so work has stopped');
  await expect(one.getByTestId('phone-demo')).toContainText('You are offline');
  await shoot('quorum');
  await press(speaker, 'Heal everything');
  await expect(headline).toContainText(`The quorum is back, and ${next} still holds the lock`);
  await expectMoreJobs(speaker);
  await expect(speaker.getByTestId('demo-online')).toContainText('5 online');

  await press(speaker, 'Stop');
  await expect(speaker.getByTestId('start-demo')).toBeVisible();
  await expect(one.getByTestId('phone-demo')).toBeHidden();
  expect(await read(speaker, '/demo')).toBeNull();
});

test('the demo runs in one window, loads only when started, and turns red when a job is repeated', async ({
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
