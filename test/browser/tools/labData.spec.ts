/** The lab can start with the data of a directory that was dropped on the inspector. */

import { zipSync } from 'fflate';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openInLab, showOpenDialog, showScript } from '../harness/lab.ts';
import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

const APACHE_DATA = 'test/golden/disk/trunc-only/before/version-2';

test('the lab’s servers start from an Apache ZooKeeper data directory or from a file', async ({
  page,
  appUrl,
}, testInfo) => {
  await page.goto(`${appUrl}inspect`);
  const files = readdirSync(APACHE_DATA).map((name) => join(APACHE_DATA, name));
  await page.getByTestId('inspect-files').setInputFiles(files);
  await page.getByTestId('try-in-lab').click();
  await expect(page.getByTestId('taken-data')).toContainText('servers 2 and 3 without data');
  await expect(page.getByTestId('taken-data')).toContainText('may never have been committed');
  const lab = await openInLab(page);
  await lab.getByTestId('share-run').click();
  await expect(lab.getByTestId('has-data')).toBeVisible();
  const downloading = lab.waitForEvent('download');
  await lab.getByTestId('save-run').click();
  const file = testInfo.outputPath('run.zip');
  await (await downloading).saveAs(file);
  await page.close();

  const other = await lab.context().newPage();
  await other.goto(`${appUrl}lab`);
  await showOpenDialog(other);
  await other.getByTestId('run-file').setInputFiles(file);
  await showScript(other);
  await expect(other.getByTestId('run')).toContainText('start 2 3');
  await expect(other.getByTestId('crash-leader')).toBeVisible();
});

test('the lab asks whether a directory without a myid is a server', async ({ page, appUrl }) => {
  const files = readdirSync(APACHE_DATA).flatMap((name) =>
    ['version-2', 'version-2.bak'].map((folder) => [
      `${folder}/${name}`,
      readFileSync(join(APACHE_DATA, name)),
    ]),
  );
  const buffer = Buffer.from(zipSync({ ...Object.fromEntries(files), myid: Buffer.from('1') }));
  await page.goto(`${appUrl}inspect`);
  await page
    .getByTestId('inspect-files')
    .setInputFiles({ name: 'zk.zip', mimeType: 'application/zip', buffer });
  await page.getByTestId('try-in-lab').click();
  const choices = page.getByTestId('lab-choices');
  await expect(choices.getByLabel('Server 1: zk.zip')).toBeChecked();
  await expect(choices.getByLabel('version-2.bak')).not.toBeChecked();
  await checkView(page, 'lab-choices', { isDocument: true });
  await page.getByTestId('copy-chosen').click();
  await expect(page.getByTestId('taken-data')).toContainText('Copied the data of server 1 (');
  await choices.getByLabel('version-2.bak').check();
  await page.getByTestId('copy-chosen').click();
  await expect(page.getByTestId('taken-data')).toContainText('Copied the data of servers 1 and 2');
});
