/** A test written against release 966fe96, with what that release added to the page, and a room with guests. Do not adapt it. */

import { expect, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('epochs in the logs, an inherited past, and the cards and links of an observer', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({
    observers: 1,
    ui: false,
    autoHeal: false,
    timeoutMs: 60_000,
  });
  const leader = await ensemble.leader();
  const zk = await ensemble.connect({ server: leader });
  await zk.create('/release', '1.9.0');
  const page = await ensemble.showViews(leader);
  await soon(page.getByTestId('log-epoch').last()).toContainText(/Epoch \d/);
  await soon(page.locator('[data-testid=member][data-sid="4"]')).toHaveAttribute(
    'data-state',
    'OBSERVING',
  );
  await soon(page.locator('[data-testid=link][data-state=up]')).toHaveCount(6);
  for (const link of await page.getByTestId('link').all()) await expect(link).toBeVisible();
  for (const ends of ['1-4', '2-4', '3-4']) {
    await page.locator(`[data-testid=link][data-ends="${ends}"]`).press('Enter');
    await expect(page.getByRole('dialog')).toContainText(`servers ${ends.replace('-', ' and ')}`);
    await page.keyboard.press('Escape');
  }

  const [follower = page] = await ensemble.followers();
  const reopened = await ensemble.reopen(await ensemble.closeTab(follower));
  await ensemble.showViews(reopened);
  await reopened.getByTestId('tab-events').click();
  await soon(reopened.getByTestId('reasons')).toContainText('was elected');
});

test('choosing a role in Invite changes the link, and no setting of the room', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 1, timeoutMs: 60_000 });
  const page = await ensemble.leader();
  await page.getByTestId('share').click();
  const link = page.getByRole('textbox', { name: 'Room link' });
  await soon(link).toHaveValue(/#room=/);
  const own = await link.inputValue();
  await page.getByRole('button', { name: 'More options' }).click();
  for (const name of ['Can join as a server', 'Watch only', 'Audience']) {
    await page.getByRole('radio', { name }).check();
    await expect(link).not.toHaveValue(own);
  }
  await expect(page.getByRole('checkbox', { name: 'Viewers cannot edit' })).not.toBeChecked();
  await page.getByRole('radio', { name: 'Full control' }).check();
  await expect(link).toHaveValue(own);
});
