/** The Code page: finding a bug, replaying it, fixing it, and taking the code elsewhere. */

import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { formatShareFragment } from '../../../src/extras/simulate/pages/code/shareLink.ts';
import { breakCounter, press, resultOf, typeCode } from '../harness/code.ts';
import { PHONE } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { built } from '../harness/built.ts';

test.use({ viewport: { width: 1366, height: 768 }, contextOptions: { reducedMotion: 'reduce' } });

test('the search breaks the lock, and its account leads to lines and moments @gate', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}learn`);
  await page.getByTestId('code-exercises').getByRole('link', { name: 'A lock' }).click();
  await expect(await press(page, 'break-code')).toContainText(/Deadlock.*One fault is enough/);

  const steps = page.getByTestId('account').getByRole('listitem');
  const lostReply = steps.filter({ hasText: 'ConnectionLoss' }).first();
  await lostReply.getByRole('button', { name: /^Show step/ }).click();
  await expect(lostReply).toHaveAttribute('aria-current', 'step');
  await expect(page.getByTestId('why-now')).toContainText('ConnectionLoss');
  await expect(page.locator('.cm-line.failed')).toContainText('zk.create');

  await steps.last().getByRole('button', { name: /^Line/ }).click();
  await expect(page.getByTestId('code')).toBeFocused();
  await expect(page.locator('.cm-line.failed')).toContainText('waitForDeletion');
  await expect(page.getByTestId('znode').filter({ hasText: 'ephemeral' })).not.toHaveCount(0);

  await page.keyboard.type(' ');
  await expect(resultOf(page)).toContainText('The code has changed');
  await expect(page.locator('.cm-line.failed')).toHaveCount(0);
});

test('the easiest exercise comes first, and its task and the API stay beside the result', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}code`);
  await expect(page.getByTestId('exercises')).toHaveText('1. A configuration watch');
  await press(page, 'break-code');
  await expect(page.getByTestId('task')).toBeInViewport({ ratio: 1 });
  const opened = page.context().waitForEvent('page');
  await page.getByRole('link', { name: 'Client API' }).click();
  await expect((await opened).getByRole('heading', { name: 'The client' })).toBeInViewport();
});

test('stepping through a run highlights the line that each client waits on', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}code#exercise=blank`);
  await typeCode(
    page,
    `export default ({ clients }: { clients: Function }) => clients(1, async ({ zk, sleep }) => {
      await zk.create('/a');
      await sleep(500);
    });`,
  );
  await expect(await press(page, 'run-code')).toContainText('No failure in 1 run');
  const waiting = page.locator('.cm-line[data-clients=Alice]');
  for (const call of ['zk.create', 'sleep(500)']) {
    await expect(async () => {
      await page.getByTestId('next-decision').click();
      expect(await waiting.allTextContents()).toEqual([expect.stringContaining(call)]);
    }).toPass({ intervals: [0] });
  }
  await expect(page.getByRole('treeitem', { name: 'a', exact: true })).toBeVisible();
  await page.getByTestId('play').click();
  await expect(page.getByTestId('client-mark')).toContainText('done');
});

test('every exercise’s starter code breaks, and its solution runs', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}code`);
  await page.getByTestId('exercises').click();
  const exercises = page.getByRole('menuitem', { name: /^\d/ });
  await expect(exercises).toHaveCount(8);
  const hrefs = await exercises.evaluateAll((all) => all.map((each) => each.getAttribute('href')));
  await page.keyboard.press('Escape');
  for (const href of hrefs) {
    await page.goto(`${appUrl}code${href}`);
    await expect(resultOf(page)).toHaveAttribute('data-state', 'idle');
    await press(page, 'break-code');
    await expect(page.getByTestId('account'), `${href}`).toContainText(/Line \d+/);
    await page.getByTestId('show-solution').click();
    await page.getByTestId('use-solution').click();
    await expect(await press(page, 'run-code'), `${href}`).toContainText('No failure in 1 run');
  }
});

test('on a phone, the result has its own tab, and its links lead back to the code', async ({
  page,
  appUrl,
}) => {
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  await page.goto(`${appUrl}code#exercise=counter`);
  await page.getByTestId('tab-output').click();
  await page.setViewportSize(PHONE);
  await page.getByRole('tab', { name: 'Code' }).click();
  await breakCounter(page);
  await expect(resultOf(page)).toBeInViewport();
  await expect(page.getByTestId('task')).toBeInViewport({ ratio: 1 });
  await page.getByRole('button', { name: /^Line/ }).first().click();
  await expect(page.locator('.cm-line[data-clients]').first()).toBeInViewport();
  expect(errors).toEqual([]);
});

test('a search shows its progress and can be cancelled', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}code#exercise=counter`);
  await page.getByTestId('show-solution').click();
  await page.getByTestId('use-solution').click();
  await page.getByTestId('break-code').click();
  await expect(page.getByTestId('search-progress')).toContainText(/^\s*[1-9]\d* of /);
  await page.getByTestId('cancel-run').click();
  await expect(resultOf(page)).toContainText(/Cancelled after \d+ run/);
  await expect(page.locator('iframe')).toHaveCount(0);
  await expect(page.getByTestId('solved')).toHaveCount(0);
});

test('the editor completes the client’s methods', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}code`);
  await typeCode(page, 'await zk');
  await page.keyboard.type('.getEph');
  await page.getByRole('option', { name: 'getEphemerals' }).click();
  await expect(page.getByTestId('code')).toHaveText('await zk.getEphemerals');
});

test('a second tab follows the draft, and buttons that replace it keep it as an earlier draft', async ({
  page,
  context,
  appUrl,
}) => {
  const second = await context.newPage();
  for (const tab of [page, second]) await tab.goto(`${appUrl}code#exercise=lock`);
  await expect(second.getByTestId('code')).toBeVisible();
  await typeCode(page, '// an hour of work');
  await expect(second.getByTestId('code')).toHaveText('// an hour of work');
  await second.close();

  await page.getByTestId('exercises').click();
  await page.getByTestId('start-over').click();
  await page.reload();
  await expect(page.getByTestId('code')).toContainText('zk.create');
  await page.getByTestId('exercises').click();
  await page.getByTestId('earlier-drafts').click();
  await page.getByTestId('earlier-draft').click();
  await expect(page.getByTestId('code')).toHaveText('// an hour of work');

  const shared = await formatShareFragment({ exerciseId: 'lock', code: '// theirs', seed: 1 });
  await page.goto(`${appUrl}code${shared}`);
  await page.getByRole('button', { name: 'Replace my draft' }).click();
  await expect(page.getByTestId('shared-code')).toBeHidden();
  await page.getByTestId('exercises').click();
  await page.getByTestId('earlier-drafts').click();
  await page.getByTestId('earlier-draft').click();
  await expect(page.getByTestId('code')).toHaveText('// an hour of work');
});

test('a draft survives a reload, and a shared link replaces it only on request', async ({
  page,
  appUrl,
}) => {
  const editor = page.getByTestId('code');
  await page.goto(`${appUrl}code#exercise=herd`);
  await typeCode(page, '// theirs');
  await page.getByTestId('share-code').click();
  const link = await page.getByTestId('code-link').inputValue();
  await page.keyboard.press('Escape');
  await typeCode(page, '// mine');

  await page.goto(link.replace('#', '%23'));
  await expect(editor).toHaveText('// theirs');
  await typeCode(page, '// theirs, edited');
  await page.reload();
  await expect(editor).toHaveText('// theirs, edited');
  await page.getByTestId('to-code').click();
  await expect(editor).toHaveText('// mine');

  await page.goto(link);
  await page.getByRole('button', { name: 'Replace my draft' }).click();
  await expect(page.getByTestId('shared-code')).toHaveCount(0);
  await expect(editor).toHaveText('// theirs, edited');

  await page.goto(link.slice(0, -9));
  await expect(page.getByTestId('code-error')).toContainText('incomplete or damaged');
});

test('the copied test fails in Vitest as it does on the page', async ({ page, appUrl }, info) => {
  await page.goto(`${appUrl}code#exercise=counter`);
  await breakCounter(page);
  const withoutMarkup = (text: string): string => text.replaceAll('`', '').replaceAll(/\s+/g, ' ');
  const shown = [
    await resultOf(page).getByRole('heading').innerText(),
    ...(await page.getByTestId('account').locator('li > span').allInnerTexts()),
  ].map((text) => withoutMarkup(text.replace(/Line \d+$/, '')).trim());
  await page.getByTestId('copy-test').click();

  // Inside this package, so that `tabkeeper/testing` resolves to its build.
  await mkdir(info.outputDir, { recursive: true });
  await writeFile(
    info.outputPath('counter.test.ts'),
    await page.getByTestId('vitest-file').inputValue(),
  );
  await writeFile(info.outputPath('vitest.config.js'), 'export default {};');
  const vitest = resolve('node_modules/vitest/vitest.mjs');
  const options = { cwd: info.outputDir, env: { ...process.env, NO_COLOR: '1' } };
  const printed = await promisify(execFile)(process.execPath, [vitest, 'run'], options).then(
    () => 'The test passed.',
    ({ stderr }: { stderr: string }) => withoutMarkup(stderr),
  );
  expect(shown.length).toBeGreaterThan(2);
  for (const text of shown) expect(printed).toContain(text);
});

test('only the Code page loads the editor', async ({ page, appUrl }) => {
  const scripts: Promise<string>[] = [];
  page.on('response', (response) => {
    if (response.url().endsWith('.js')) scripts.push(response.text());
  });
  const hasEditor = async (): Promise<boolean> =>
    (await Promise.all(scripts.splice(0))).some((script) => script.includes('cm-scroller'));
  for (const name of ['', 'learn', 'lab', 'inspect', 'code']) {
    await page.goto(appUrl + name, { waitUntil: 'networkidle' });
    await expect(page.getByTestId('to-code')).toBeVisible();
    expect(await hasEditor(), name).toBe(name === 'code');
  }
});

test('the page works in the single offline file', async ({ page }) => {
  await page.goto(pathToFileURL(resolve(built('site', 'tabkeeper.html'))).href);
  await page.getByRole('link', { name: 'Write code' }).click();
  await page.getByTestId('exercises').click();
  await page.getByTestId('exercise-counter').click();
  await expect(page.getByTestId('task')).toContainText('/counter');
  await breakCounter(page);
  await page.getByTestId('exercises').click();
  await page.getByTestId('exercise-lock').click();
  await expect(page.getByTestId('code')).toContainText('/lock');
});

test('Firefox finds the same failure as Chromium', async ({ page, firefox, appUrl }) => {
  const url = `${appUrl}code#exercise=counter`;
  await page.goto(url);
  await breakCounter(page);
  const tab = await firefox.open(url);
  await tab.until(
    'the search starts',
    () => {
      const button = document.querySelector<HTMLElement>('[data-testid=break-code]');
      button?.click();
      return button !== null;
    },
    null,
  );
  const readAccount = (): string | undefined =>
    document.querySelector('[data-testid=account]')?.textContent;
  await tab.until('it ends', () => document.querySelector('[data-testid=account]') !== null, null);
  expect(await tab.evaluate(readAccount)).toBe(await page.evaluate(readAccount));
});

for (const [platform, keys] of [
  ['MacIntel', 'Control+Enter'],
  ['MacIntel', 'Meta+Enter'],
  ['Win32', 'Control+Enter'],
] as const) {
  test(`${keys} starts the search on ${platform}`, async ({ page, appUrl }) => {
    await page.addInitScript((value) => {
      Object.defineProperty(navigator, 'platform', { value });
    }, platform);
    await page.goto(`${appUrl}code`);
    await page.getByTestId('code').press(keys);
    await expect(resultOf(page)).toHaveAttribute('data-state', 'result');
    await expect(page.getByTestId('break-code')).toHaveAttribute('title', /Ctrl\+Enter or ⌘Enter/);
  });
}
