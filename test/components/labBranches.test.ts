/** Branching from the past of a lab run, and returning to the original run. */

import { expect, test } from 'vitest';
import { playedLab } from './harness/playedLab.ts';

test('a change in the past starts a new branch, and the user can return to the first run', async () => {
  const lab = playedLab();
  await lab.execute(null);
  lab.show(500);
  await lab.execute('client alice 1');
  lab.show(700);
  expect(lab.branches.all).toHaveLength(1);
  lab.show(600);
  await lab.execute('crash 3');
  expect(lab.branches.all).toHaveLength(2);
  expect(lab.run.commands.map(({ command }) => command)).toEqual([
    'start 1 2 3',
    'client alice 1',
    'crash 3',
  ]);
  lab.show(650);

  await lab.switchToBranch(1);
  await expect.poll(() => lab.cluster.playhead.momentMs).toBe(600);
  expect(lab.seenMs).toBe(700);
  expect(lab.run.commands).toHaveLength(2);

  await lab.switchToBranch(2);
  await expect.poll(() => lab.cluster.playhead.momentMs).toBe(650);
  expect(lab.branches.current).toBe(2);
  expect(lab.run.commands).toHaveLength(3);
});
