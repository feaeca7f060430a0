/** Quiz questions appear during slow playback if the user has turned them on. Answering is optional. */

import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { Membership } from '../../src/events/recording/membership.ts';
import { sid } from '../../src/core/wire/ids.ts';
import Quiz from '../../src/ui/views/explain/Quiz.svelte';
import { quizSetting } from '../../src/ui/views/explain/quizSetting.svelte.ts';
import { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { recordRun } from '../unit/events/labRun.ts';
import { fakeTimeouts } from './harness/fakeTimeouts.ts';
import { drawn, show } from './harness/shown.svelte.ts';

const question = page.getByTestId('quiz');
const verdict = page.getByTestId('quiz-verdict');
const END_MS = 2_000;

beforeEach(() => {
  quizSetting.isOn = true;
});

/** Shows the quiz for a run in slow playback, just after its first command at 500 ms. */
async function showRun(...lines: readonly string[]): Promise<ClusterState> {
  // A verdict goes by itself.
  fakeTimeouts();
  const endMs = (): number => END_MS;
  const cluster = new ClusterState(0, Membership.ofCount(3), endMs, endMs);
  cluster.addEvents({
    sid: sid(0),
    records: recordRun(lines, { untilMs: END_MS }),
    missedCount: 0,
  });
  cluster.playhead.slowdown = 10_000;
  cluster.playhead.play(500.01);
  show(Quiz, { cluster });
  await drawn();
  return cluster;
}

function playElection({ playhead, timeline }: ClusterState): void {
  playhead.play(
    timeline.explained.findLast(({ record }) => record.event.type === 'roundStarted')?.atMs,
  );
}

test('the quiz asks for the next leader during an election, and gives the verdict when it ends', async () => {
  const cluster = await showRun('@500 crash 3');
  playElection(cluster);
  await expect.element(question).toMatchTextContent('Which server will win the election?');
  await expect.element(question.getByRole('button', { name: 'Server 3' })).not.toBeInTheDocument();
  await question.getByRole('button', { name: 'Server 1' }).click();
  await expect.element(question).not.toBeInTheDocument();
  await expect.element(verdict).not.toBeInTheDocument();
  cluster.playhead.show(900);
  await expect.element(verdict).toMatchTextContent('Not quite. Server 2 won.');
});

test('the quiz says at once whether clients can write, and does not soon ask again', async () => {
  const cluster = await showRun('@500 crash 1', '@600 crash 2');
  await expect.element(question).toMatchTextContent('Can clients still write?');
  await question.getByRole('button', { name: 'Yes' }).click();
  await expect.element(verdict).toMatchTextContent('Correct. That leaves 2 of 3 servers');
  cluster.playhead.play(600.01);
  await drawn();
  expect(question.query()).toBeNull();
});

test('the quiz does not call a write committed when a quorum has only logged it', async () => {
  const cluster = await showRun('@500 client Alice 3');
  const commit = cluster.timeline.rows.findLast(
    (row) => row.type === 'mark' && row.record.event.type === 'committed',
  );
  cluster.playhead.show((commit?.atMs ?? NaN) - 0.01);
  await expect.element(question).toMatchTextContent('Has a quorum logged 0x100000001?');
  await question.getByRole('button', { name: 'Yes' }).click();
  await expect.element(verdict).toMatchTextContent(/^Correct\..* not committed until the leader/);
});

test('one click turns the quiz off, and the browser remembers it', async () => {
  await showRun('@500 crash 1');
  expect(localStorage.getItem('tabkeeper.questions')).toBe('on');
  await question.getByRole('button', { name: 'Turn off the quiz' }).click();
  await expect.element(question).not.toBeInTheDocument();
  expect(localStorage.getItem('tabkeeper.questions')).toBe('off');
});
