/** A user shares a run of the lab as a link, as text, or as a file. */

import type { Page } from '@playwright/test';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { compressForLink } from '../../../src/extras/lab/packedText.ts';
import {
  executed,
  leader,
  openServing,
  pasteRun,
  showOpenDialog,
  showScript,
} from '../harness/lab.ts';
import { expect, test } from '../harness/servers.ts';

/** The text of the cluster diagram and the caption, which identifies the moment shown. */
async function shown(page: Page): Promise<string> {
  const ring = await page.getByTestId('members').textContent();
  return `${await page.getByTestId('why-now').textContent()} ${ring}`;
}

async function linkOf(page: Page): Promise<string> {
  await page.getByTestId('share-run').click();
  const link = await page.getByTestId('run-link').inputValue();
  await page.keyboard.press('Escape');
  return link;
}

test('a link opens the same moment in another browser profile, and the run continues from there', async ({
  page,
  newProfile,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab`);
  await expect(leader(page)).toBeVisible();
  const link = await linkOf(page);
  expect(link.length).toBeLessThan(500);

  const other = await (await (await newProfile()).launch()).newPage();
  await other.goto(link);
  await expect.poll(() => shown(other)).toBe(await shown(page));
  expect(await linkOf(other)).toBe(link);
  // The moment is arbitrary, and a single step from it may not change the picture.
  const time = other.getByTestId('time');
  const sharedTime = await time.innerText();
  await other.getByTestId('play').click();
  await expect(time).not.toHaveText(sharedTime);
  await expect(other.getByTestId('members').getByText('in sync')).toHaveCount(2);
});

test('a link shows only its own run, and a reload keeps what was added to it', async ({
  page,
  appUrl,
}) => {
  await page.addInitScript(() => {
    const counts = new Set<number>();
    new MutationObserver(() => {
      counts.add(document.querySelectorAll('[data-testid=member]').length);
      Object.assign(globalThis, { serverCounts: [...counts] });
    }).observe(document, { childList: true, subtree: true });
  });
  const text = 'tabkeeper run 1\nensemble 5 seed=3\n@0 start 1 2 3 4 5';
  await page.goto(`${appUrl}lab#run=${await compressForLink(text)}`);
  await page.getByTestId('crash-leader').click();
  await showScript(page);
  await expect(executed(page)).toHaveCount(2);
  expect(await page.evaluate('serverCounts')).toEqual([0, 5]);
  await page.reload();
  await showScript(page);
  await expect(executed(page)).toHaveText(['start 1 2 3 4 5', /^crash/]);
});

test('an old link to a lesson or a challenge leads to the Learn page', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab#challenge=any&embed`);
  await expect(page).toHaveURL(/learn(\.html)?#challenge=any&embed$/);
  await openServing(page, appUrl);
  await page.evaluate(() => (location.hash = '#lesson=any'));
  await expect(page).toHaveURL(/learn(\.html)?#lesson=any$/);
});

test('the lab explains a broken link, a run from a newer version and a file that is too large', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab#run=abc`);
  await expect(page.getByRole('alert')).toContainText('This link is incomplete or damaged');

  await pasteRun(page, 'tabkeeper run 3', 'ensemble 3');
  await expect(page.getByRole('dialog')).toContainText('written by a newer Tabkeeper');

  const file = { name: 'film.txt', mimeType: 'text/plain', buffer: Buffer.alloc(2 * 1024 * 1024) };
  await page.getByTestId('run-file').setInputFiles(file);
  await expect(page.getByRole('dialog')).toContainText('it has 2.0 MiB, and the limit is 1.0 MiB');
});

test('the lab reports that a run from another version plays out differently here', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab`);
  await pasteRun(
    page,
    'tabkeeper run 1',
    'ensemble 3 seed=7',
    '@0 #0 start 1 2 3',
    '@1 #9 here 00000000',
  );
  await expect(page.getByRole('alert')).toContainText('recorded with another version of Tabkeeper');
});

test('the lab offers a file when a run is too long for a link', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab`);
  const writes = Array.from(
    { length: 300 },
    (_, index) => `@${400 + index} create Alice /n${index} ${randomBytes(24).toString('hex')}`,
  );
  await pasteRun(
    page,
    'tabkeeper run 1',
    'ensemble 3',
    '@0 start 1 2 3',
    '@300 client Alice 1',
    ...writes,
  );
  await showScript(page);
  await expect(page.getByTestId('run')).toContainText('client Alice 1');
  await page.getByTestId('share-run').click();
  await expect(page.getByTestId('too-long')).toContainText('Send it as a file');
  await expect(page.getByTestId('run-link')).toHaveCount(0);
  const downloading = page.waitForEvent('download');
  await page.getByTestId('save-run').click();
  const text = readFileSync(await (await downloading).path(), 'utf8');
  expect(text).toContain(writes.at(-1)?.replace(/^\S+ /, ''));
});

test('a phone shows a link’s error in full, and can share from its menu', async ({
  page,
  appUrl,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${appUrl}lab#run=abc`);
  await expect(page.getByRole('alert')).toBeInViewport({ ratio: 1 });
  expect((await page.getByRole('alert').boundingBox())?.width).toBeGreaterThan(300);

  await page.getByTestId('settings').click();
  await page.getByTestId('share-run').click();
  await expect(page.getByTestId('run-link')).toBeInViewport({ ratio: 1 });
});

test('a run saved on Windows opens unchanged', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab`);
  const text = '\ufefftabkeeper run 1\r\nensemble 5 seed=3\r\n\r\n@0 start 1 2 3 4 5\r\n';
  await showOpenDialog(page);
  const buffer = Buffer.from(text, 'utf16le');
  await page
    .getByTestId('run-file')
    .setInputFiles({ name: 'run.txt', mimeType: 'text/plain', buffer });
  await expect(page.getByTestId('member')).toHaveCount(5);
});

test('a saved run opens when dropped on the lab', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab`);
  await expect(page.getByTestId('member')).toHaveCount(3);
  await page.evaluate(() => {
    const dataTransfer = new DataTransfer();
    const text = 'tabkeeper run 1\nensemble 5 seed=3\n\n@0 start 1 2 3 4 5\n';
    dataTransfer.items.add(new File([text], 'run.txt'));
    dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));
  });
  await expect(page.getByTestId('member')).toHaveCount(5);
});

test('an embedded lab shows only the cluster diagram and the time, and links to the full lab', async ({
  context,
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab`);
  await expect(leader(page)).toBeVisible();
  const link = await linkOf(page);
  await page.goto('about:blank');
  await page.goto(`${link}&embed`);
  await expect(leader(page)).toBeVisible();
  await expect(page.getByTestId('moment')).toBeVisible();
  for (const part of ['clients', 'run', 'share-run']) {
    await expect(page.getByTestId(part)).toBeHidden();
  }
  const opening = context.waitForEvent('page');
  await page.getByRole('link', { name: 'in the lab' }).click();
  await expect((await opening).getByTestId('clients')).toBeVisible();
});
