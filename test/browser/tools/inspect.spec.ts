/**
 * The inspector: dropping a real ZooKeeper data directory on it, browsing, filtering and going back
 * in time.
 */

import type { Page } from '@playwright/test';
import { zipSync } from 'fflate';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../harness/servers.ts';

const DATA_DIRECTORY = 'test/golden/disk/trunc-only/before/version-2';

interface Upload {
  readonly name: string;
  readonly mimeType: string;
  readonly buffer: Buffer;
}

const upload = (name: string, bytes: Uint8Array): Upload => ({
  name,
  mimeType: 'application/octet-stream',
  buffer: Buffer.from(bytes),
});

const filesOf = (folder: string): readonly Upload[] =>
  readdirSync(folder).map((name) => upload(name, readFileSync(join(folder, name))));

async function inspect(page: Page, appUrl: string, files: readonly Upload[]): Promise<void> {
  await page.goto(`${appUrl}inspect`);
  await page.getByTestId('inspect-files').setInputFiles([...files]);
}

test('the inspector reads, verifies and steps through an Apache ZooKeeper data directory @gate', async ({
  page,
  appUrl,
}) => {
  await inspect(page, appUrl, filesOf(DATA_DIRECTORY));
  await expect(page.getByTestId('inspect-verdict')).toContainText('No damage found.');
  await expect(page.getByTestId('inspect-verdict')).toContainText('digests match the tree');

  await page.getByTestId('txn-type').selectOption('create');
  const row = page.getByTestId('txn').first();
  await row.click();
  await expect(page.getByTestId('txn-detail')).toContainText('parentCVersion');

  const zxid = (await row.getAttribute('data-zxid')) ?? '';
  await expect(page.getByTestId('history-current')).toHaveText(zxid);
  await expect(page.getByTestId('node-at').getByRole('heading')).toHaveText(/^\/./);
  const treeRows = page.getByTestId('znode');
  const after = await treeRows.count();
  await page.getByTestId('history-scrub').fill('0');
  await expect(page.getByTestId('history-current')).not.toHaveText(zxid);
  await expect.poll(() => treeRows.count()).toBeLessThan(after);
});

test('the inspector shows who created a znode, and what differs between two zxids', async ({
  page,
  appUrl,
}) => {
  await inspect(page, appUrl, filesOf(DATA_DIRECTORY));
  await page.getByTestId('txn-type').selectOption('create');
  await page.getByTestId('txn').first().click();
  const createdAt = await page.getByTestId('history-current').innerText();
  const line = page.getByTestId('znode-change').last();
  await expect(line).toContainText('Created /');
  await expect(line).toContainText(/session 0x[0-9a-f]+, opened on server \d+/);
  await page.getByTestId('history-scrub').fill('0');
  await expect(page.getByTestId('history-current')).not.toHaveText(createdAt);

  await page.getByTestId('tab-compare').click();
  await page.getByTestId('compare-from-here').click();
  await page.getByTestId('compare-run').click();
  await expect(page.getByTestId('compare-row').first()).toHaveAttribute('data-kind', 'created');
  await page.getByTestId('compare-row').first().click();
  await expect(page.getByTestId('difference')).toContainText('created');
});

test('the inspector asks which server to open when a zip has two', async ({ page, appUrl }) => {
  const entries = Object.fromEntries(
    ['server.1', 'server.2'].flatMap((server) =>
      filesOf(DATA_DIRECTORY).map(({ name, buffer }) => [
        `${server}/version-2/${name}`,
        new Uint8Array(buffer),
      ]),
    ),
  );
  await inspect(page, appUrl, [upload('ensemble.zip', zipSync(entries))]);
  await page.getByRole('button', { name: 'server.2' }).click();
  await page.getByTestId('tab-files').click();
  await expect(page.getByTestId('files')).toContainText('server.2');
});

test('the inspector reports which byte is corrupt', async ({ page, appUrl }) => {
  const files = filesOf(DATA_DIRECTORY).map((file) => {
    if (!file.name.startsWith('log.')) return file;
    const buffer = Buffer.from(file.buffer);
    buffer[60] = (buffer[60] ?? 0) ^ 1;
    return { ...file, buffer };
  });
  await inspect(page, appUrl, files);
  await expect(page.getByTestId('inspect-verdict')).toContainText('Damaged in 1 place.');
  await expect(page.getByTestId('findings')).toContainText(/Damaged at byte \d+: .*checksum/);
});

test('the inspector reports files that are not a data directory', async ({ page, appUrl }) => {
  await inspect(page, appUrl, [upload('holiday.jpg', new Uint8Array([1, 2, 3]))]);
  await expect(page.getByTestId('inspect-problem')).toContainText('no log.* and no snapshot.*');
  await page.getByTestId('inspect-files').setInputFiles([upload('broken.zip', new Uint8Array(40))]);
  await expect(page.getByTestId('inspect-problem')).toContainText('broken.zip cannot be unpacked');
});

test('the inspector refuses a zip that would unpack to more than a tab can hold', async ({
  page,
  appUrl,
}) => {
  const bomb = Buffer.from(zipSync({ 'version-2/log.100000001': new Uint8Array(1_000_000) }));
  // The uncompressed size in the zip's central directory is at byte 24 of the last entry.
  const entry = bomb.lastIndexOf(Buffer.from([0x50, 0x4b, 0x01, 0x02]));
  bomb.writeUInt32LE(0x7fff_ffff, entry + 24);
  await inspect(page, appUrl, [upload('bomb.zip', bomb)]);
  await expect(page.getByTestId('inspect-problem')).toContainText(
    'bomb.zip cannot be unpacked. “version-2/log.100000001” would unpack to 2147483647 bytes',
  );
});

test('the samples open without any files, and are labelled as simulated', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}inspect`);
  await page.getByTestId('sample-incident').click();
  await expect(page.getByTestId('cause').getByRole('heading').first()).toHaveText(
    /^Server 3 was paused/,
  );
  await expect(page.getByTestId('why-now')).toHaveText(
    'Server 3 is not responding. Servers 1 and 2 still follow it.',
  );
  await expect(page.getByTestId('line-now')).toContainText('Inferred from a later line');
  await expect(page.locator('[data-testid=link][data-state=silent]')).toHaveCount(2);
  await expect(page.getByTestId('sample-note')).toContainText('simulation');

  // The user's own files replace a sample instead of joining it.
  await page.getByTestId('inspect-files').setInputFiles([...filesOf(DATA_DIRECTORY)]);
  await expect(page.getByTestId('inspect-verdict')).toBeVisible();
  await expect(page.getByTestId('sample-note')).toHaveCount(0);

  await page.getByTestId('close-files').click();
  await page.getByTestId('sample-directory').click();
  await expect(page.getByTestId('sample-note')).toContainText('simulation');
  await expect(page.getByTestId('node-at-data')).toContainText('poolSize=0');
  await expect(page.getByTestId('sample-note')).toContainText('Who set poolSize to 0?');
  await expect(page.getByTestId('znode-change').first()).toHaveAttribute('aria-current', 'step');
  await page.getByTestId('znode-change').nth(1).click();
  await expect(page.getByTestId('node-at-data')).toContainText('poolSize=20');
  const zxid = await page.getByTestId('history-current').innerText();
  const selected = page.getByTestId('txn').and(page.locator('[aria-selected=true]'));
  await expect(selected).toHaveAttribute('data-zxid', zxid.trim());
});
