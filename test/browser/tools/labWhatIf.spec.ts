/** "What if?" in the built lab. */

import { isolateLeader, leader, openServing, pasteRun, showScript } from '../harness/lab.ts';
import { expect, test } from '../harness/servers.ts';

test('100 runs show the next leader after a leader crash or a power failure', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  await page.getByTestId('what-if').click();
  await expect(page.getByTestId('why-now')).toContainText(
    'What if the leader crashes now? Server 2 leads in all 100 runs.',
  );
  await expect(page.getByTestId('continuations')).toContainText(/Outage: [\d.]+ to [\d.]+ ms/);
  await page.getByTestId('what-if-powerCut').click();
  await expect(page.getByTestId('why-now')).toContainText('Server 3 leads in 66 of 100 runs.');
});

test('a chart shows when a write became safe, and its slider moves through the write', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab`);
  const write = ['@0 start 1 2 3', '@300 client Alice 3', '@410 create Alice /hello 42'];
  await pasteRun(page, 'tabkeeper run 1', 'ensemble 3', ...write);
  await showScript(page);
  await page.getByTestId('run').getByText('create Alice').click();
  await page.getByTestId('what-if').click();
  const chart = page.getByTestId('durability');
  await expect(chart).toContainText('the write survives a power failure in all 100 runs');
  await chart.getByRole('slider').fill('1');
  await expect(page.getByTestId('time')).toHaveText('411.00 ms');
  await expect(page.getByTestId('continuations')).toContainText('The last write survives');
});

test('a user who changes the past can return to the first run and see how both ended', async ({
  page,
  appUrl,
}) => {
  await openServing(page, appUrl);
  await page.getByTestId('crash-leader').click();
  await expect(leader(page)).toHaveAttribute('data-sid', '2');
  await showScript(page);
  const run = page.getByTestId('run');
  await run.getByText('crash 3').click();
  await page.keyboard.press('Shift+ArrowLeft');
  await page.keyboard.press('Shift+ArrowLeft');
  await isolateLeader(page);
  await expect(run).toContainText('partition');
  await expect(run).not.toContainText('crash 3');
  await page.getByTestId('what-if').click();
  const branches = page.getByTestId('branch');
  await expect(branches).toHaveCount(2);
  await expect(branches.first()).toContainText('Server 2 leads');
  await branches.first().click();
  await showScript(page);
  await expect(run).toContainText('crash 3');
  await expect(run).not.toContainText('partition');
});
