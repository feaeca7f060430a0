import { expect, it } from 'vitest';
import { LabTasks } from '../../../../src/extras/lab/labTasks.ts';
import { WRITE, writing } from './writingRun.ts';

const { run, position } = writing(1);
const powerCuts = (count: number) => ({ run, position, fault: 'powerCut', count }) as const;
const newTasks = (): LabTasks => new LabTasks((task) => void setImmediate(task));

it('tasks take turns, and report each result as soon as it is ready', async () => {
  const tasks = newTasks();
  const reported: string[] = [];
  await Promise.all([
    tasks.continuations(1, powerCuts(3), () => reported.push('continuation')),
    tasks.writeTimings(2, { run, at: WRITE, count: 2 }, () => reported.push('timing')),
    tasks.outcome(3, run, () => reported.push('outcome')),
  ]);
  expect(reported.toSorted()).toEqual([
    'continuation',
    'continuation',
    'continuation',
    'outcome',
    'timing',
    'timing',
  ]);
  expect(reported.indexOf('timing')).toBeLessThan(reported.lastIndexOf('continuation'));
});

it('a cancelled task reports nothing more, and the others continue', async () => {
  const tasks = newTasks();
  const counts = { cancelled: 0, other: 0 };
  await Promise.all([
    tasks.continuations(1, powerCuts(100), () => {
      if (++counts.cancelled === 2) tasks.cancel(1);
    }),
    tasks.continuations(2, powerCuts(4), () => counts.other++),
  ]);
  expect(counts).toEqual({ cancelled: 2, other: 4 });
});

it('an error rejects only its own task', async () => {
  const tasks = newTasks();
  let count = 0;
  const failing = tasks.writeTimings(1, { run, at: 99, count: 1 }, () => count++);
  const other = tasks.continuations(2, powerCuts(1), () => count++);
  await expect(failing).rejects.toThrow('the run has no command 99');
  await other;
  expect(count).toBe(1);
});
