/**
 * The lab asks the user to predict the next event during playback. Answering is optional, and one
 * click turns the questions off.
 */

import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { LabState } from '../../src/ui/lab/labState.svelte.ts';
import { asking } from '../../src/ui/explain/guessState.svelte.ts';
import { showLab } from './harness/playedLab.ts';

const question = page.getByTestId('guess');
const answer = page.getByTestId('guess-answer');

beforeEach(() => {
  asking.isOn = true;
});

/** Shows the lab in slow playback, right after running the commands on serving servers. */
async function showAfter(...commands: readonly string[]): Promise<LabState> {
  const lab = await showLab();
  await lab.execute(null);
  lab.show(500);
  for (const command of commands) await lab.execute(command);
  lab.cluster.playhead.slower = 10_000;
  lab.cluster.playhead.play();
  return lab;
}

test('the lab asks for the next leader during an election, and gives the answer when it ends', async () => {
  const lab = await showAfter('crash 3');
  await expect.element(question).toHaveTextContent('Who will lead?');
  await expect.element(question.getByRole('button', { name: 'Server 3' })).not.toBeInTheDocument();
  await question.getByRole('button', { name: 'Server 1' }).click();
  await expect.element(question).not.toBeInTheDocument();
  await expect.element(answer).not.toBeInTheDocument();
  lab.show(900);
  await expect.element(answer).toHaveTextContent('No. Server 2 leads.');
});

test('the lab answers at once whether clients can write, and does not soon ask again', async () => {
  const lab = await showAfter('crash 1');
  await expect.element(question).toHaveTextContent('Can clients still write?');
  await question.getByRole('button', { name: 'Yes' }).click();
  await expect.element(answer).toHaveTextContent('Right. 2 of 3 voters are left');
  await lab.execute('crash 2');
  lab.cluster.playhead.play();
  const atMs = lab.cluster.playhead.momentMs ?? 0;
  await expect.poll(() => lab.cluster.playhead.momentMs).toBeGreaterThan(atMs);
  expect(question.query()).toBeNull();
});

test('the lab asks whether a write is safe when paused between its first save and its commit', async () => {
  const lab = await showAfter('client Alice 3');
  const commit = (): number | undefined =>
    lab.cluster.timeline.rows.findLast(
      (row) => row.type === 'mark' && row.record.event.type === 'committed',
    )?.atMs;
  await expect.poll(commit).toBeDefined();
  lab.show((commit() ?? 0) - 0.01);
  await expect.element(question).toHaveTextContent('Is this write safe now?');
  await question.getByRole('button', { name: 'Yes' }).click();
  await expect.element(answer).toHaveTextContent('2 of 3 voters have saved it.');
});

test('the lab asks nothing while its questions are switched off', async () => {
  await showAfter('crash 3');
  await question.getByRole('button', { name: 'Ask no more questions' }).click();
  await expect.element(question).not.toBeInTheDocument();
  expect(localStorage.getItem('tabkeeper.questions')).toBe('off');
  await page.getByRole('button', { name: /^Why\?/ }).click();
  await page.getByTestId('ask-me').click();
  expect(localStorage.getItem('tabkeeper.questions')).toBeNull();
});
