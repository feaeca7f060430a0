/** Slow motion and the catch-ups of the replay menu, in real tabs. */

import type { Page } from '@playwright/test';
import { closeTab } from '../../../src/testing/playwright/fixtures.ts';
import { TabEnsemble } from '../../../src/testing/playwright/tabEnsemble.ts';
import { openAtFollower, ready, showViews, splitByLeader } from '../harness/ensemble.ts';
import { status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** Records each text that elements with this test id have from now on. */
async function recordTexts(page: Page, testid: string): Promise<() => Promise<string>> {
  const texts = await page.evaluateHandle((id) => {
    const seen = new Set<string>();
    new MutationObserver(() => {
      for (const element of document.querySelectorAll(`[data-testid=${id}]`))
        seen.add(element.textContent.replace(/\s+/g, ' ').trim());
    }).observe(document, { subtree: true, childList: true, characterData: true });
    return seen;
  }, testid);
  return () => texts.evaluate((seen) => [...seen].join('\n'));
}

test('a slowed re-election shows a vote change, the new epoch and the synchronization', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  await showViews(other);
  await other.getByTestId('slow-motion').click();
  await expect(page.getByTestId('slow-motion')).toBeChecked();
  await page.bringToFront();
  const [headlines, pills] = [
    await recordTexts(page, 'why-now'),
    await recordTexts(page, 'message'),
  ];
  await page.setViewportSize({ width: 1140, height: 720 });
  // On a busy machine, the room may have had another election while its views loaded.
  const { epoch } = await status(leader);
  await closeTab(leader);
  await expect(page.getByTestId('election-stage')).toBeVisible();
  const stages = await page.getByTestId('election-stage').boundingBox();
  const toggle = await page.getByTestId('slow-motion').boundingBox();
  expect(stages?.y, 'the stages are on the line of the switch').toBeLessThan(
    (toggle?.y ?? 0) + (toggle?.height ?? 0),
  );
  await expect(page.getByTestId('election-results')).toHaveText(
    new RegExp(`Vote: server \\d.*Epoch ${epoch + 1}.*DIFF`, 's'),
  );
  // A busy page skips a step that is already over, so `roomPage.test.ts` checks the whole sequence in virtual time.
  expect(await headlines()).toMatch(/(votes? for|a new epoch|synchronizes).*took over/s);
  expect(await pills()).toMatch(/Vote for|FOLLOWERINFO|LEADERINFO|ACKEPOCH|DIFF|UPTODATE/);
  await page.getByTestId('watch-election').click();
  await expect(page.getByText(/in slow motion/).first()).toBeVisible();
});

test('on a phone, the guide makes room for a slowed election', async ({ context, appUrl }) => {
  const { leader, page } = await openAtFollower(context, appUrl);
  await page.setViewportSize({ width: 370, height: 680 });
  await expect(page.getByTestId('hint')).toBeVisible();
  await page.getByTestId('slow-motion').click();
  await expect.poll(() => leader.evaluate(() => tabkeeper?.slowMotion())).toBe(true);
  await closeTab(leader);
  await expect(page.getByTestId('why-now')).toContainText('a new epoch', { timeout: 20_000 });
  expect(await page.getByTestId('hint').count()).toBe(0);
  await expect(page.getByTestId('why-now')).toBeInViewport({ ratio: 1 });
  await expect(page.getByTestId('hint')).toBeVisible({ timeout: 20_000 });
});

test('a slowed message keeps its label on a relayed link', async ({ context, appUrl }) => {
  const options = { ui: false, separateContexts: true, transport: 'relay' } as const;
  const ensemble = await TabEnsemble.open(context, appUrl, options);
  try {
    const [follower] = await ensemble.followers();
    const page = await ensemble.showViews(follower as Page);
    await ensemble.setSlowMotion(true);
    const pills = await recordTexts(page, 'message');
    await ensemble.closeLeader();
    // A busy page skips a message that has already arrived, so any of them will do.
    await expect.poll(pills, { timeout: 20_000 }).toMatch(/FOLLOWERINFO|LEADERINFO|ACKEPOCH/);
  } finally {
    await ensemble.close();
  }
});

test('the replay menu makes a server catch up by DIFF, TRUNC and SNAP, and offers the replay', async ({
  context,
  appUrl,
}) => {
  test.slow();
  const { page } = await openAtFollower(context, appUrl);
  for (const method of ['DIFF', 'TRUNC', 'SNAP']) {
    await page.getByTestId('replay-menu').click();
    await page.getByTestId(`catch-up-${method.toLowerCase()}`).click();
    // The guide would advise against the staged faults.
    await expect(page.getByTestId('hint')).toBeHidden();
    const headline = page.getByTestId('why-now');
    await expect(headline).toContainText(`caught up by ${method}.`, { timeout: 30_000 });
    await expect(page.getByTestId('watch-join')).toBeVisible();
    if (method === 'DIFF') continue;
    const dropped = 'Your write to /catch-up/lost was never committed, and is lost.';
    await expect(headline).toContainText('It rolled back the creation of /catch-up/lost');
    await expect(page.getByTestId('problem')).toContainText(dropped);
  }
});

test('a write that never reached the closed leader is reported as dropped', async ({
  context,
  appUrl,
}) => {
  const { tabs } = await TabEnsemble.open(context, appUrl, { ui: false });
  await ready(...tabs);
  const { leader, others } = await splitByLeader(tabs);
  const page = others[0] as Page;
  await page.bringToFront();
  await showViews(page);
  await page.getByTestId('create').click();
  await page.getByTestId('create-path').fill('/hello');
  const line = `hold ${(await status(page)).sid} ${(await status(leader)).sid}`;
  await page.evaluate((text) => tabkeeper?.fault(text), line);
  await page.keyboard.press('Enter');
  await closeTab(leader);
  const dropped = 'Your write to /hello was never committed, and is lost.';
  await expect(page.getByTestId('why-now')).toContainText(dropped);
  await expect(page.getByRole('dialog')).toContainText(dropped);
  // The notice does not outlast the next outage.
  await closeTab(others[1] as Page);
  await expect(page.getByRole('dialog')).not.toContainText(dropped);
});
