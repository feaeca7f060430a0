/** Searching the manual. */

import { checkView } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';

test('search loads on demand, forgives a typo, and leads to the section by keyboard @gate', async ({
  page,
  appUrl,
}) => {
  const requested: string[] = [];
  page.on('request', (request) => requested.push(request.url()));
  const searchScripts = () => requested.filter((url) => url.includes('/search-'));
  await page.goto(`${appUrl}docs`);
  await expect(page.getByRole('article')).toBeVisible();
  expect(searchScripts()).toEqual([]);

  const box = page.getByRole('searchbox', { name: 'Search the manual' });
  const hits = page.getByRole('region', { name: 'Search results' }).getByRole('listitem');
  // The second time, the section's address is already the page's.
  for (const query of ['backup rest', 'BACKUP restorr']) {
    await box.fill(query);
    await expect(hits.first()).toContainText('Backup and restore');
    await box.press('Enter');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: 'Backup and restore' })).toBeInViewport();
  }
  expect(searchScripts()).toHaveLength(1);

  await box.fill('reconfigEnabled');
  await expect(hits.first().locator('strong')).toContainText('reconfigEnabled');
  await checkView(page, 'docs-search', { isDocument: true });
});

test('a query without a match is shown as text, and Escape returns to the page', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}docs#docs/lab`);
  await page.getByRole('searchbox').fill('<b>xylophone(</b>');
  await expect(page.getByText('Nothing matches “<b>xylophone(</b>”.')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('The lab');
});

test('a question about a term finds its definition first', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}docs`);
  const first = page.getByRole('region', { name: 'Search results' }).getByRole('link').first();
  for (const [query, heading] of [
    ['what is a znode', 'znode'],
    ['What’s a session?', 'session'],
    ['what is a watch', 'watch'],
    ['quorum', 'quorum'],
    ['qourum', 'quorum'],
    ['what does the leader do', 'leader'],
    ['what is an epoch', 'epoch'],
    ['what does zxid mean', 'zxid'],
  ] as const) {
    await page.getByRole('searchbox').fill(query);
    await expect(first).toHaveAttribute('href', `#docs/concepts#${heading}`);
  }
});

test('a hit in a lesson opens that lesson', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}docs`);
  await page.getByRole('searchbox').fill('quorum verifier');
  await page.getByRole('link', { name: /^Lesson › How QuorumVerifier/ }).click();
  await expect(page.getByTestId('lesson-state')).toContainText('{2 3}: 2 > 1, true');
});

test('the sections for operators and contributors are folded until they or their pages are opened', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}docs`);
  const sidebar = page.getByRole('navigation', { name: 'Manual' });
  const link = (name: string) => sidebar.locator(`a[href="#docs/${name}"]`);
  await expect(link('lab')).toBeVisible();
  await expect(link('tls')).toBeHidden();
  await expect(link('contributing')).toBeHidden();

  await sidebar.getByText('Internals').press('Enter');
  await link('lab').click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('The lab');
  await expect(link('contributing')).toBeVisible();

  await page.goto(`${appUrl}docs#docs/server`);
  await expect(link('tls')).toBeVisible();
});

test('a link of an earlier release opens its section on the page that now has it', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}docs#docs/sharing#without-a-server`);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Hosting');
  await expect(page.getByRole('heading', { name: 'Without a server' })).toBeInViewport();
});
