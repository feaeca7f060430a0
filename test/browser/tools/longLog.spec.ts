/**
 * Very long histories show progress while loading, and can be cancelled, stepped through and
 * compared.
 */

import type { Page } from '@playwright/test';
import { expectProgress, holdAnswers, stopHolding } from '../harness/heldWorkers.ts';
import { expect, test } from '../harness/servers.ts';
import { create, logOf, set, zxidText } from '../harness/writtenLog.ts';

const TXN_COUNT = 100_000;
/** Reading takes seconds, or a minute on a busy machine. */
const READ_WITHIN_MS = 150_000;

/** One parent node, then alternately a new child and an update of its data. */
function longLog(): Buffer {
  const txns = Array.from({ length: TXN_COUNT - 1 }, (_, index) => {
    const path = `/all/n${String(index >>> 1).padStart(6, '0')}`;
    return index % 2 === 0 ? create(path, 'blue') : set(path, 'green', 1);
  });
  return logOf([create('/all'), ...txns]);
}

async function drop(page: Page, buffer: Buffer): Promise<void> {
  const file = { name: 'log.100000001', mimeType: 'application/octet-stream', buffer };
  await page.getByTestId('inspect-files').setInputFiles([file]);
}

test('the inspector reads a log of 100,000 transactions, steps through it and compares zxids', async ({
  page,
  appUrl,
}) => {
  test.slow();
  await page.goto(`${appUrl}inspect`);
  await drop(page, longLog());
  const verdict = 'The snapshots are missing. The logs are not damaged.';
  await expect(page.getByTestId('inspect-verdict')).toContainText(verdict, {
    timeout: READ_WITHIN_MS,
  });
  await expect(page.getByTestId('txn-count')).toHaveText('100,000 of 100,000');
  await expect(page.getByTestId('history-current')).toHaveText(zxidText(TXN_COUNT));

  // Jump to the middle, then step each way.
  const moment = page.getByTestId('history-current');
  await page.getByTestId('history-scrub').fill('50001');
  await expect(moment).toHaveText(zxidText(50_001));
  await expect(page.getByTestId('txn-sentence')).toContainText(
    'changed /all/n024999 from “blue” to “green” (version 0 → 1)',
  );
  await expect(page.getByTestId('node-at-data')).toHaveText('green');
  await page.getByTestId('history-back').click();
  await expect(moment).toHaveText(zxidText(50_000));
  await expect(page.getByTestId('txn-sentence')).toContainText('created /all/n024999');
  await expect(page.getByTestId('node-at-data')).toHaveText('blue');
  await page.getByTestId('history-back').press('Enter');
  await page.getByTestId('history-scrub').press('Home');
  await expect(page.getByTestId('txn-sentence')).toHaveText('Before the first transaction.');

  // The history of one node, then the differences over the whole log.
  await page.getByTestId('txn-filter').fill('n024999');
  await expect(page.getByTestId('txn-count')).toHaveText('2 of 100,000');
  await page.getByTestId('txn').first().click();
  await expect(moment).toHaveText(zxidText(50_000));
  await expect(page.getByTestId('znode-change')).toHaveCount(2);
  await page.getByTestId('tab-compare').click();
  await page.getByTestId('compare-from').fill(zxidText(1));
  await page.getByTestId('compare-to').fill(zxidText(TXN_COUNT));
  await page.getByTestId('compare-run').click();
  await expect(page.getByTestId('compare-counts')).toContainText('99,999 transactions');
  await expect(page.getByTestId('compare-counts')).toContainText('50,000 created');
  await page.getByTestId('compare-path').fill('n02499');
  await page.getByTestId('compare-run').click();
  await expect(page.getByTestId('compare-counts')).toContainText('10 created');
});

test('the inspector shows its progress while it reads a long log, and can be stopped', async ({
  page,
  appUrl,
}) => {
  // Let the Worker's unzip reply through, but hold back its reply to the open request.
  await page.goto(`${appUrl}inspect`);
  await holdAnswers(page, 'inspectWorker', 1);
  await drop(page, logOf(Array.from({ length: 2_000 }, (_, index) => create(`/n${index}`))));
  await expect(page.getByTestId('work')).toContainText('Checking every transaction');
  await expectProgress(page);
  await page.getByRole('button', { name: 'Cancel' }).click();
  await expect(page.getByTestId('inspect-cancelled')).toBeVisible();
  await expect(page.getByTestId('work')).toHaveCount(0);

  await stopHolding(page);
  await drop(page, logOf([create('/small', 'but whole')]));
  await expect(page.getByTestId('node-at-data')).toHaveText('but whole');
});

test('the inspector reports data that is too long to compare in full, and whether the rest differs', async ({
  page,
  appUrl,
}) => {
  const long = 'the same line\n'.repeat(6_000);
  await page.goto(`${appUrl}inspect`);
  await drop(page, logOf([create('/long', long), set('/long', `${long}and one more`, 1)]));
  await page.getByTestId('tab-compare').click();
  await page.getByTestId('compare-from').fill(zxidText(1));
  await page.getByTestId('compare-to').fill(zxidText(2));
  await page.getByTestId('compare-run').click();
  await page.getByTestId('compare-row').click();
  await expect(page.getByTestId('compared-bytes')).toContainText('Only the first 64.0 KiB');
  await expect(page.getByTestId('compared-bytes')).toContainText('The rest differs.');
});
