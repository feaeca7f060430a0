import { describe, expect, test } from 'vitest';
import {
  type Exercise,
  EXERCISES,
} from '../../../../../src/extras/simulate/exercises/exercises.ts';
import type { Program } from '../../../../../src/extras/simulate/program.ts';
import type { Failure } from '../../../../../src/extras/simulate/results.ts';
import { search } from '../../../../../src/extras/simulate/search.ts';
import { nodeHost } from '../../../../../src/extras/simulate/node/simulateHost.ts';
import { CHEATS } from './cheats.ts';
import { evaluateModule } from './evaluateModule.ts';

/** A visitor should see the bug within seconds. */
const RUNS_TO_FIND_BUG = 60;
/** Set `EXERCISE_RUNS` for a longer search after changing a solution or a checker. */
const SOLUTION_RUNS = Number(process.env['EXERCISE_RUNS'] ?? 40);

const BUGS: Readonly<Record<string, RegExp>> = {
  counter: /6 increments, but the counter is 7/,
  'config-watch': /is left with/,
  lock: /^Deadlock/,
  herd: /only one client can be next/,
  fencing: /deposit changed it to 1/,
  election: /are both leading/,
  membership: /is running, but is missing/,
  'work-queue': /Nobody handled/,
  blank: /Expected 3 writes, but found 4/,
};

async function findFailure(
  exercise: Exercise,
  source: string,
  runs: number,
): Promise<Failure | null> {
  // An indirect eval sees only globals, so this also shows that the checker is self-contained.
  const check: (code: unknown) => Program = (0, eval)(`'use strict'; (${exercise.checker})`);
  const program = check(await evaluateModule(source));
  const options = { ...exercise.options, runs, sourceFile: 'visitor.js' };
  return (await search(program, options, nodeHost)).failure;
}

test('the ids that links and drafts use stay the same', () => {
  expect(EXERCISES.map(({ id }) => id).sort()).toEqual(Object.keys(BUGS).sort());
});

describe.each(EXERCISES)('$id', (exercise) => {
  const { id, task, starter, solution } = exercise;

  test('fits the page', () => {
    const lines = `${starter}${solution ?? ''}`.split('\n');
    expect(lines.filter((line) => line.length > 70)).toEqual([]);
    expect(starter.split('\n').length).toBeLessThanOrEqual(25);
    expect(task.split(/\. /)).toHaveLength(2);
  });

  test('the starter has its bug, and one fault is enough to show it', async () => {
    const failure = await findFailure(exercise, starter, RUNS_TO_FIND_BUG);
    expect(failure?.message).toMatch(BUGS[id] ?? '');
    expect(failure?.schedule.faults).toHaveLength(id === 'herd' ? 0 : 1);
    expect(failure?.account.some(({ source }) => source !== null)).toBe(true);
  });

  if (solution === null) return;

  test('the solution passes', async () => {
    const failure = await findFailure(exercise, solution, SOLUTION_RUNS);
    expect(failure?.account.map(({ text }) => text)).toBeUndefined();
  });

  test.each([
    ['doing nothing', 'export default async () => {};'],
    ['waiting for ever', 'export default () => new Promise(() => {});'],
    [
      "swallowing the starter's errors",
      `${starter.replace('export default', 'const starter =')}
      export default (client) => starter(client).catch(() => {});`,
    ],
  ])('%s fails', async (_, source) => {
    expect(await findFailure(exercise, source, RUNS_TO_FIND_BUG)).not.toBeNull();
  });

  test.each(CHEATS.filter((cheat) => cheat.id === id))('$name fails', async ({ edit, message }) => {
    const failure = await findFailure(exercise, edit(solution), RUNS_TO_FIND_BUG);
    expect(failure?.message).toMatch(message);
  });
});
