/** "What if?" on a whole simulated ensemble. */

import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { createInitialRun } from '../../src/inspect/runs/initialRun.ts';
import { LabTasks } from '../../src/extras/lab/labTasks.ts';
import { parseRun } from '../../src/extras/lab/runText.ts';
import type { LabState } from '../../src/extras/lab/pages/lab/labState.svelte.ts';
import { showLab } from './harness/playedLab.ts';

const headline = page.getByTestId('why-now');
const continuations = page.getByTestId('continuations');
const chart = page.getByTestId('durability');

const createTasks = (): LabTasks => new LabTasks((task) => void setTimeout(task));

/** Opens "What if?" this long after a write by Alice. */
async function showWrite(afterMs: number, participantCount = 3): Promise<LabState> {
  const lab = await showLab();
  await lab.open(createInitialRun({ participantCount }));
  lab.show(500);
  await lab.execute('client alice 1');
  lab.show(600);
  await lab.execute('create alice /hello 42');
  lab.show(600 + afterMs);
  await page.getByTestId('what-if').click();
  return lab;
}

test('the headline and the panel count the outcomes of 100 runs from the moment shown', async () => {
  const lab = await showWrite(20);
  await page.getByTestId('what-if-powerCut').click();
  await expect
    .element(headline)
    .toMatchTextContent(/only 2 servers restart\?.*The last write survives in all 100 runs/);
  await expect.element(continuations).toMatchTextContent(/Server 3 leads\s*\d+.*Outage: \d+/);

  lab.show(600);
  await expect.element(headline).toMatchTextContent('None of the runs has the last write.');

  lab.show(620);
  await page.getByTestId('what-if-leaderCrashes').click();
  await expect.element(continuations).toMatchTextContent(/Server 2 leads\s*100/);

  lab.cluster.playhead.play();
  await expect
    .element(continuations)
    .toMatchTextContent('Pause to see how this moment could continue.');
  await expect.element(headline).not.toMatchTextContent('What if');
});

test('a second crash makes the cluster unavailable, but does not lose the write', async () => {
  const lab = await showWrite(20);
  await lab.execute('crash 3');
  lab.show(1_500);
  await expect
    .element(headline)
    .toMatchTextContent(/no leader in all 100 runs.*The last write survives in all 100 runs/);
  await expect.element(continuations).toMatchTextContent('Unavailable until a quorum is back.');
});

test('a single server keeps an acknowledged write through a power failure', async () => {
  await showWrite(20, 1);
  await page.getByTestId('what-if-powerCut').click();
  await expect.element(headline).toMatchTextContent('The last write survives in all 100 runs.');
  await expect.element(chart).toMatchTextContent('survives a power failure in all 100 runs');
});

test('nothing is simulated in the background until the user asks', async () => {
  const startTasks = vi.fn(createTasks);
  await showLab(startTasks);
  await expect.element(page.getByTestId('crash-leader')).toBeVisible();
  expect(startTasks).not.toHaveBeenCalled();
});

test('a chart shows when the last write became safe, and its slider reaches any instant of it', async () => {
  const lab = await showWrite(2);
  await expect
    .element(chart)
    .toMatchTextContent(
      /survives a power failure in all 100 runs. No run acknowledges it before it is safe/,
    );
  await expect.element(page.getByText('Alice: create /hello 42', { exact: true })).toBeVisible();
  await chart.getByRole('slider').fill('1');
  expect(lab.cluster.playhead.momentMs).toBeCloseTo(601, 1);
  await chart.getByRole('slider').fill('0');
  await expect.element(chart).toBeVisible();
});

test('only the last of several quick writes is simulated', async () => {
  const tasks = createTasks();
  const writeTimings = vi.spyOn(tasks, 'writeTimings');
  const lab = await showLab(() => tasks);
  const writes = [600, 610, 620].map((timeMs) => `@${timeMs} create alice /at${timeMs} 1`);
  const lines = ['tabkeeper run 1', 'ensemble 3', '@0 start 1 2 3', '@500 client alice 1'];
  const run = parseRun([...lines, ...writes].join('\n'));
  await lab.open(run, undefined, { position: 0, seenMs: 700 });
  await page.getByTestId('what-if').click();
  for (const shownMs of [605, 615, 625]) {
    lab.show(shownMs);
    flushSync();
  }
  await expect.poll(() => writeTimings.mock.lastCall?.[1].at).toBe(4);
  expect(writeTimings).toHaveBeenCalledOnce();
});

test('each branch shows its outcome, and returns to the moment where the user left it', async () => {
  const lab = await showWrite(20);
  const branches = page.getByTestId('branch');
  expect(branches.elements()).toEqual([]);
  lab.show(610);
  await lab.execute('crash 3');
  await expect
    .element(branches.nth(0))
    .toMatchTextContent('Original run Server 3 leads. /hello is 42. No outage.');
  await expect
    .element(branches.nth(1))
    .toMatchTextContent(/crash 3 at 610.00 ms Server 2 leads. \/hello is 42. Outage: \d+/);
  await expect.element(page.getByTestId('branches')).toMatchTextContent('skips ZooKeeper’s 200 ms');
  await branches.nth(0).click();
  await expect.poll(() => lab.cluster.playhead.momentMs).toBe(610);
  expect(lab.seenMs).toBe(620);
});
