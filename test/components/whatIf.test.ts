/** The lab's what-if panels, with a whole ensemble. */

import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { UNRESOLVED_EVENT_COUNT, type TimedCommand } from '../../src/lab/timedCommand.ts';
import { createInitialRun } from '../../src/lab/initialRun.ts';
import LabPage from '../../src/ui/lab/LabPage.svelte';
import type { LabState } from '../../src/ui/lab/labState.svelte.ts';
import { playedFutures, playedLab } from './harness/playedLab.ts';
import { show } from './harness/shown.svelte.ts';

const futures = page.getByTestId('futures');
const curves = page.getByTestId('return-curves');

/** Shows three serving servers, paused this long after a write by Alice. */
async function showWrite(afterMs: number): Promise<LabState> {
  const lab = playedLab();
  show(LabPage, { lab, whatIf: playedFutures() });
  await lab.execute(null);
  lab.show(500);
  await lab.execute('client alice 1');
  lab.show(600);
  await lab.execute('create alice /hello 42');
  lab.show(600 + afterMs);
  return lab;
}

test('the lab counts the outcomes of a hundred alternative runs from the current moment', async () => {
  const lab = await showWrite(20);
  await expect.element(futures).toHaveTextContent(/Power fails now, two come back.* 100 futures/);
  await expect.element(futures).toHaveTextContent(/the newest write is there 100/);
  await expect.element(futures).toHaveTextContent(/server 3 leads next \d+.*nobody serves for \d+/);

  lab.show(600);
  await expect.element(futures).toHaveTextContent(/the newest write is there 0/);

  lab.show(620);
  await page.getByTestId('turn').selectOptions('The leader crashes now');
  await expect.element(futures).toHaveTextContent(/server 2 leads next 100/);

  lab.cluster.playhead.play();
  await expect.element(futures).toHaveTextContent('Stop time to see what can come next.');
});

test('the lab does not compute alternative runs when it opens and plays', async () => {
  const whatIf = playedFutures();
  const asks = vi.spyOn(whatIf, 'askFutures');
  show(LabPage, { lab: playedLab(), whatIf });
  await expect.element(page.getByTestId('crash-leader')).toBeVisible();
  expect(asks).not.toHaveBeenCalled();
});

test('the lab draws the point of no return above the timeline, and a slider reaches any instant of the write', async () => {
  const lab = await showWrite(2);
  await expect.element(curves).toHaveTextContent('100 futures');
  await expect.element(curves).toHaveTextContent('moment of no return');
  await expect
    .element(curves)
    .toHaveTextContent(/survives a power cut in all 100 futures. No client has its answer before/);
  await curves.getByRole('slider').fill('1');
  expect(lab.cluster.playhead.momentMs).toBeCloseTo(601, 1);
});

test('the lab computes the point of no return only for the last of several quick writes', async () => {
  const lab = playedLab();
  const whatIf = playedFutures();
  const asks = vi.spyOn(whatIf, 'askNoReturn');
  show(LabPage, { lab, whatIf });
  const at = (timeMs: number, command: string): TimedCommand => ({
    timeMs,
    eventCount: UNRESOLVED_EVENT_COUNT,
    command,
  });
  const { setup, commands } = createInitialRun();
  const writes = [600, 610, 620].map((timeMs) => at(timeMs, `create alice /at${timeMs} 1`));
  await lab.open(
    { setup, commands: [...commands, at(500, 'client alice 1'), ...writes] },
    undefined,
    {
      position: { eventCount: 0, commandCount: 1, timeMs: 0 },
      seenMs: 700,
    },
  );
  for (const shownMs of [605, 615, 625]) {
    lab.show(shownMs);
    flushSync();
  }
  await expect.poll(() => asks.mock.lastCall?.[0].at).toBe(4);
  expect(asks).toHaveBeenCalledOnce();
});

test('the lab shows the outcome of each branch, and returns to the moment where the user left it', async () => {
  const lab = await showWrite(20);
  const branches = page.getByTestId('branch');
  expect(branches.elements()).toEqual([]);
  lab.show(610);
  await lab.execute('crash 3');
  await expect
    .element(branches.nth(0))
    .toHaveTextContent('The first run server 3 leads, /hello is 42');
  await expect
    .element(branches.nth(1))
    .toHaveTextContent(/crash 3 at 610.00 ms server 2 leads, \/hello is 42, nobody served for \d+/);
  await branches.nth(0).click();
  await expect.poll(() => lab.cluster.playhead.momentMs).toBe(610);
  expect(lab.seenMs).toBe(620);
});
