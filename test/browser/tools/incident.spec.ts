/**
 * After an incident, an engineer drops the servers' logs on the inspector, reads the cause and
 * checks the supporting lines.
 */

import type { Locator, Page } from '@playwright/test';
import { zipSync } from 'fflate';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pack } from '../../unit/inspect/archives.ts';
import { expectAccessible } from '../harness/axe.ts';
import { expect, test } from '../harness/servers.ts';

/** Logs from real servers; see `test/interop/incidents`. */
const INCIDENT_LOGS = 'test/unit/extras/diagnose/incidents';
const DATA = 'test/golden/disk/trunc-only/before/version-2';
const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };

const uploadFolder = (page: Page, folder: string): Promise<void> =>
  page.getByTestId('inspect-files').setInputFiles(
    readdirSync(folder).map((name) => ({
      name,
      mimeType: 'application/octet-stream',
      buffer: readFileSync(join(folder, name)),
    })),
  );

/** Gives the inspector all servers' logs for that incident, and returns its findings. */
async function drop(page: Page, incident: string): Promise<Locator> {
  await uploadFolder(page, join(INCIDENT_LOGS, incident));
  const finding = page.getByTestId('finding');
  await expect(finding).toBeVisible();
  await expect(page.getByTestId('stage')).toBeVisible();
  return finding;
}

async function checkFinding(page: Page): Promise<void> {
  await expectAccessible(page, '[data-testid=finding]');
  const overflow = await page.evaluate(
    () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
  );
  expect(overflow, 'the page fits its width').toBe(0);
}

test('the inspector finds the cause of an incident in the logs, with the lines that show it, and none in healthy logs @gate', async ({
  page,
  context,
  appUrl,
}) => {
  await page.setViewportSize(LAPTOP);
  await page.goto(`${appUrl}inspect`);

  const slowDisk = await drop(page, 'slow-disk');
  const cause = slowDisk.getByTestId('cause').first();
  await expect(cause).toHaveAttribute('data-kind', 'slowDisk');
  await expect(cause).toContainText('server 1');
  await cause.getByTestId('clue').first().click();
  await expect(cause.getByTestId('original-lines')).toContainText('fsync-ing the write ahead log');
  await expect(page.getByTestId('line-now')).toContainText('fsync-ing the write ahead log');
  await checkFinding(page);

  const labOpens = context.waitForEvent('page');
  await cause.getByTestId('try-in-lab').click();
  const lab = await labOpens;
  await expect(lab.locator('[data-testid=member][data-sid="3"]')).toHaveAttribute(
    'data-state',
    'LEADING',
  );
  await lab.close();

  await page.getByTestId('close-files').click();
  await page.setViewportSize(PHONE);
  const paused = await drop(page, 'paused-process');
  await expect(paused.getByTestId('cause').first()).toHaveAttribute('data-kind', 'pause');
  const server = (sid: number): Locator => page.locator(`[data-testid=member][data-sid="${sid}"]`);
  await expect(server(3)).toHaveAttribute('data-presence', 'silent');
  await page.getByTestId('play-cause').first().click();
  await expect(server(2)).toHaveAttribute('data-state', 'LEADING');
  await checkFinding(page);

  await page.getByTestId('close-files').click();
  const healthy = await drop(page, 'healthy-3.9.6-with-jetty');
  await expect(healthy).toHaveAttribute('data-outcome', 'nothingWrong');
  await expect(healthy.getByTestId('cause')).toHaveCount(0);

  await uploadFolder(page, DATA);
  await page.getByTestId('tab-files').click();
  await page.getByTestId('open-data').click();
  await expect(page.getByTestId('inspect-verdict')).toContainText('No damage found.');
});

test('an archive for each server gives three servers, whose transactions lead back to the diagnosis', async ({
  page,
  appUrl,
}) => {
  const archives = await Promise.all(
    (['.zip', '.tar.gz', '.zip'] as const).map((suffix, at) =>
      pack(`zk${at + 1}`, suffix, {
        'logs/server.txt': readFileSync(
          `${INCIDENT_LOGS}/apache-killed-leader/server.${at + 1}.log.gz`,
        ),
        'conf/zoo.cfg': Buffer.from('tickTime=2000\n'),
        'data/myid': Buffer.from(`${at + 1}\n`),
        ...Object.fromEntries(
          readdirSync(DATA).map((name) => [
            `${name.startsWith('log.') ? 'datalog' : 'data'}/version-2/${name}`,
            readFileSync(join(DATA, name)),
          ]),
        ),
      }),
    ),
  );
  await page.setViewportSize(LAPTOP);
  await page.goto(`${appUrl}inspect`);
  await page.getByTestId('inspect-files').setInputFiles(
    archives
      .flatMap((files) => Object.entries(files))
      .map(([name, bytes]) => ({
        name,
        mimeType: 'application/octet-stream',
        buffer: Buffer.from(bytes),
      })),
  );
  await page.getByTestId('tab-files').click();
  const clock = page.getByLabel('Server 1: seconds to add to its clock');
  await clock.fill('0.002');
  await page.keyboard.press('Tab');
  await expect(page.getByTestId('incident-clock').first()).toContainText('Set by you');

  await page.getByTestId('open-data').click();
  const choices = page.getByTestId('drop').getByRole('button', { name: /^Server/ });
  await expect(choices).toHaveText([
    'Server 1: zk1.zip/data',
    'Server 2: zk2.tar.gz/data',
    'Server 3: zk3.zip/data',
  ]);
  await choices.first().click();
  await expect(page.getByTestId('inspect-verdict')).toContainText('digests match the tree');
  const list = page.getByTestId('inspect-server');
  await list.selectOption({ index: 1 });
  await page.getByTestId('tab-files').click();
  await expect(page.getByTestId('files')).toContainText('zk2.tar.gz/data');
  await expect(list).toHaveValue('1');
  await page.getByTestId('try-in-lab').click();
  await expect(page.getByTestId('taken-data')).toContainText('the data of servers 1, 2, and 3');
  await page.keyboard.press('Escape');

  await page.getByTestId('back-to-diagnosis').click();
  await expect(page.getByTestId('cause').first()).toHaveAttribute('data-kind', 'stoppedServer');
  await page.getByTestId('tab-files').click();
  await expect(clock).toHaveValue('0.002');
});

test('a user can correct which server a log is from and its clock, and cancel a long read', async ({
  page,
  appUrl,
}, testInfo) => {
  await page.setViewportSize(LAPTOP);
  await page.goto(`${appUrl}inspect`);
  const finding = await drop(page, 'slow-disk');
  const cause = finding.getByTestId('cause').first();
  await expect(cause).toContainText('server 1');
  const [log] = readdirSync(join(INCIDENT_LOGS, 'slow-disk'));
  await page.getByTestId('tab-files').click();
  await page.getByLabel(`Server id of ${log}`, { exact: true }).fill('7');
  await page.keyboard.press('Tab');
  await page.getByTestId('tab-diagnosis').click();
  await expect(cause).toContainText('server 7');
  await page.getByTestId('tab-files').click();
  const clock = page.getByLabel('Server 7: seconds to add to its clock');
  await clock.fill('3600');
  await page.keyboard.press('Tab');
  await expect(page.getByTestId('incident-clock').filter({ has: clock })).toContainText(
    'Set by you',
  );

  const line = '2026-01-01 00:00:00,000 [myid:1] - INFO  [main:QuorumPeer@1] - LOOKING\n';
  const long = testInfo.outputPath('long.log');
  writeFileSync(long, line.repeat(3_000_000));
  await page.getByTestId('close-files').click();
  await page.getByTestId('inspect-files').setInputFiles(long);
  await page.getByRole('button', { name: 'Cancel' }).click();
  await expect(page.getByTestId('inspect-cancelled')).toBeVisible();
});

test('unexplained warnings are listed and counted, and prevent an all-clear', async ({
  page,
  appUrl,
}) => {
  const entry = (second: number, level: string, message: string): string =>
    `2026-03-04 01:00:0${second},000 [myid:1] - ${level} [main:Server@1] - ${message}\n`;
  const log = [
    entry(0, 'INFO', 'Starting server'),
    entry(1, 'INFO', 'Using checkIntervalMs=60000 maxPerMinute=10000'),
    ...[2, 3, 4].map((second) =>
      entry(second, 'WARN', `Missing session 0x${second}a for validation`),
    ),
    entry(5, 'ERROR', 'Severe unrecoverable error, from thread : SyncThread:1'),
    'java.lang.IllegalStateException: <b>unexpected</b> state\n',
  ].join('');
  await page.setViewportSize(PHONE);
  await page.goto(`${appUrl}inspect`);
  await page
    .getByTestId('inspect-files')
    .setInputFiles({ name: 'zk1.log', mimeType: 'text/plain', buffer: Buffer.from(log) });

  const finding = page.getByTestId('finding');
  await expect(finding).toHaveAttribute('data-outcome', 'cannotTell');
  const groups = finding.getByTestId('unexplained-group');
  await expect(groups).toContainText(['1 × ERROR', '3 × WARN']);
  await expect(groups.first()).toContainText('<b>unexpected</b> state');
  await groups.last().getByRole('button').click();
  await expect(finding.getByTestId('original-lines')).toContainText('zk1.log, line 3');
  await checkFinding(page);
});

test('the inspector refuses a zip of logs by its declared size', async ({ page, appUrl }) => {
  const buffer = Buffer.from(
    zipSync({ 'logs\\a.log': Buffer.from('a'), 'logs\\b.log': Buffer.from('b') }),
  );
  for (const entry of [buffer.indexOf('PK\x01\x02'), buffer.lastIndexOf('PK\x01\x02')])
    buffer.writeUInt32LE(3 * 1024 ** 3, entry + 24);
  await page.goto(`${appUrl}inspect`);
  await page
    .getByTestId('inspect-files')
    .setInputFiles({ name: 'logs.zip', mimeType: 'application/zip', buffer });
  await expect(page.getByText('more than 4 GB of logs')).toBeVisible();
});

for (const [incident, third] of [
  ['tabkeeper-killed-leader-abrupt-end', /^(?!LEADING)/],
  ['tabkeeper-killed-leader-restarted', 'FOLLOWING'],
] as const) {
  test(`the last frame of ${incident} shows only the new leader`, async ({ page, appUrl }) => {
    await page.goto(`${appUrl}inspect`);
    await expect(await drop(page, incident)).toContainText('Server 3 stopped');
    await page.getByTestId('moment').fill('1');
    const cards = page.getByTestId('member');
    await expect(cards.nth(1)).toContainText(/epoch 2\b/i);
    await expect(cards.nth(1)).toHaveAttribute('data-state', 'LEADING');
    await expect(cards.nth(2)).toHaveAttribute('data-state', third);
  });
}
