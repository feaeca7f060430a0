/**
 * Every view without a room fits every supported screen and passes axe in both themes. `LAYOUT_SCREENSHOTS=<folder>` also saves a
 * screenshot of each.
 */

import type { Locator, Page } from '@playwright/test';
import { compressForLink } from '../../../src/extras/lab/packedText.ts';
import { Playback } from '../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../src/extras/lab/runText.ts';
import { formatSharedRun } from '../../../src/extras/lab/sharedRun.ts';
import { showOpenDialog } from '../harness/lab.ts';
import { stopped } from '../harness/lessons.ts';
import { checkView, PHONE } from '../harness/screens.ts';
import { expect, test } from '../harness/servers.ts';
import { checkMoment, useScreen } from '../harness/smallScreens.ts';

test.use({ viewport: { width: 1366, height: 768 }, contextOptions: { reducedMotion: 'reduce' } });

const DIALOG = { part: '[role=dialog]' };
const SIDE_PANEL = { part: '.side' };
const CLUSTER = { part: '[data-testid=stage]' };

const WRITES = [
  '@300 client Alice 1',
  '@400 create Alice /config 41',
  '@450 create Alice /workers none',
  '@500 set Alice /config 42',
];

interface LabScene {
  readonly voters: number;
  readonly observers?: number;
  /** Commands that follow the start and three writes. */
  readonly commands?: readonly string[];
  readonly atMs?: number;
}

/** Opens the lab, paused at a moment of a run. */
async function openLab(page: Page, appUrl: string, scene: LabScene): Promise<void> {
  const { voters, observers = 0, commands = [], atMs = 1_000 } = scene;
  const sids = Array.from({ length: voters + observers }, (_, index) => index + 1);
  const head = ['tabkeeper run 1', `ensemble ${voters} ${observers} seed=7`];
  const run = parseRun([...head, `@0 start ${sids.join(' ')}`, ...WRITES, ...commands].join('\n'));
  const playback = new Playback(run, { record: () => {}, client: () => {} });
  playback.playUntil(atMs);
  const text = formatSharedRun(playback.run, playback.position);
  await page.goto(`${appUrl}lab#run=${await compressForLink(text)}`);
  await expect(page.getByTestId('member')).toHaveCount(sids.length);
}

const headline = (page: Page): Locator => page.getByTestId('why-now');

test('the front page and the manual fit every screen', async ({ page, appUrl }) => {
  await page.goto(appUrl);
  await expect(headline(page)).toContainText('is the leader');
  await checkView(page, 'home', { isDocument: true });
  await page.goto(`${appUrl}docs#docs/lab`);
  await expect(page.getByRole('table').first()).toBeVisible();
  await checkView(page, 'docs', { isDocument: true });
});

test('the course, its lessons and a challenge fit every screen', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}learn`);
  await expect(page.getByTestId('continue-course')).toBeVisible();
  await checkView(page, 'course', { isDocument: true });
  for (const lesson of ['leader-crashes', 'rounds-and-votes']) {
    await page.goto(`${appUrl}learn#lesson=${lesson}`);
    await stopped(page);
    await page.getByTestId('lesson-next').click();
    await expect(page.getByTestId('lesson-answer').first()).toBeVisible();
    await stopped(page);
    await checkView(page, lesson);
  }
  await page.goto(`${appUrl}learn#challenge=one-cut`);
  await expect(headline(page)).toContainText('is the leader');
  await checkView(page, 'challenge');
  // On a phone, the cluster has its panel to itself.
  await page.setViewportSize(PHONE);
  await expect(page.getByTestId('tab-task')).toHaveAttribute('aria-selected', 'true');
  await expect(page.getByTestId('stage').getByRole('tab')).toHaveCount(0);
});

test('the lab, its tools and its dialogs fit every screen', async ({ page, appUrl }) => {
  await openLab(page, appUrl, { voters: 3 });
  await expect(page.getByTestId('client-status')).toContainText('done');
  await checkView(page, 'lab');
  await page.getByTestId('what-if').click();
  await expect(page.getByTestId('durability')).toContainText('in all 100 runs');
  await checkView(page, 'what-if', SIDE_PANEL);
  await page.getByTestId('break-a-rule').click();
  await expect(page.getByTestId('rules')).toBeVisible();
  await checkView(page, 'rules', SIDE_PANEL);
  await page.getByTestId('partition').click();
  await checkView(page, 'partition-dialog', DIALOG);
  await page.keyboard.press('Escape');
  await page.getByTestId('share-run').click();
  await expect(page.getByTestId('run-link')).toHaveValue(/#run=/);
  await checkView(page, 'share-dialog', DIALOG);
  await page.keyboard.press('Escape');
  await showOpenDialog(page);
  await checkView(page, 'open-dialog', DIALOG);
});

test('the lab and a lesson keep every server in view on small screens', async ({
  page,
  appUrl,
}) => {
  await openLab(page, appUrl, {
    voters: 5,
    commands: ['@600 partition 1 2 3 | 4 5'],
    atMs: 30_000,
  });
  await checkMoment(page, { name: 'lab', voterCount: 5, alsoInView: ['heal'] });
  for (const screen of ['phone', 'zoomed'] as const) {
    await useScreen(page, screen);
    await page.getByTestId('break-a-rule').click();
    await expect(page.getByTestId('rules')).toBeInViewport();
    await page.getByTestId('break-a-rule').click();
  }
  await page.goto(`${appUrl}learn#lesson=leader-crashes`);
  await stopped(page);
  await page.getByTestId('lesson-next').click();
  await expect(page.getByTestId('lesson-answer').first()).toBeVisible();
  await stopped(page);
  await checkMoment(page, { name: 'lesson', voterCount: 3 });
  // The question is about the logs.
  await expect(page.getByTestId('log-row').last()).toBeInViewport({ ratio: 1 });
});

test('the Code page fits every screen, before and after a search', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}code#exercise=lock`);
  await expect(page.getByTestId('member')).toHaveCount(3);
  await checkView(page, 'code', SIDE_PANEL);
  await page.getByTestId('break-code').click();
  await page.getByRole('button', { name: 'Show step 2' }).click();
  await checkView(page, 'code-failure');
  await page.getByTestId('show-solution').click();
  await checkView(page, 'code-solution', DIALOG);
});

const SCENES: readonly (LabScene & { name: string; headline: RegExp })[] = [
  { name: 'one-server', voters: 1, headline: /Server 1/ },
  { name: 'electing', voters: 5, commands: ['@600 crash 5'], atMs: 601.15, headline: /No leader/ },
  { name: 'frozen', voters: 3, commands: ['@600 freeze 3'], atMs: 700, headline: /frozen/ },
  {
    name: 'partitioned',
    voters: 5,
    commands: ['@600 partition 1 2 3 | 4 5'],
    atMs: 30_000,
    headline: /Server 3/,
  },
  {
    name: 'no-quorum',
    voters: 7,
    commands: [4, 5, 6, 7].map((sid) => `@600 crash ${sid}`),
    headline: /No quorum/,
  },
  // The lab's limit. `test/components/layout.test.ts` has the 32 observers that a room allows.
  { name: 'observers', voters: 7, observers: 9, headline: /is the leader/ },
];

for (const scene of SCENES) {
  test(`the cluster view fits every screen: ${scene.name}`, async ({ page, appUrl }) => {
    await openLab(page, appUrl, scene);
    await expect(headline(page)).toContainText(scene.headline);
    await checkView(page, scene.name, CLUSTER);
  });
}

test('the Inspect page and its samples fit every screen', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}inspect`);
  await expect(page.getByTestId('drop')).toBeVisible();
  await checkView(page, 'inspect', { isDocument: true });
  await page.getByTestId('sample-incident').click();
  await expect(page.getByTestId('cause').first()).toBeVisible();
  await checkView(page, 'incident');
  await page.getByTestId('close-files').click();
  await page.getByTestId('sample-directory').click();
  await page.getByTestId('txn').nth(3).click();
  await expect(page.getByTestId('txn-detail')).toBeVisible();
  await checkView(page, 'directory');
});
