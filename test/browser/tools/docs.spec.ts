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

test('the front page links to the page on testing', async ({ page, appUrl }) => {
  await page.goto(appUrl);
  await page.getByRole('link', { name: 'write a Playwright test' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Testing with Tabkeeper');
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

test('Back from a hit returns to the results', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}docs#docs/concepts#quorum`);
  const box = page.getByRole('searchbox');
  const results = page.getByRole('region', { name: 'Search results' });
  // The section that is open already, another page, and a lesson.
  for (const [query, name] of [
    ['quorum', 'Concepts › quorum'],
    ['lose a reply', 'A lost reply or request'],
    ['quorum verifier', 'How QuorumVerifier'],
  ] as const) {
    await box.fill(query);
    await results.getByRole('link', { name }).first().click();
    await expect(results).toHaveCount(0);
    await page.goBack();
    await expect(box).toHaveValue(query);
    await expect(results.getByRole('link', { name }).first()).toBeVisible();
  }
  await box.press('Escape');
  await page.reload();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Concepts');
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
