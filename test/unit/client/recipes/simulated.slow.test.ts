/** A sample of what `npm run sim:recipes` runs. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import * as recipes from '../../../../src/client/recipes/recipes.ts';
import { search } from '../../../../src/extras/simulate/search.ts';
import { nodeHost } from '../../../../src/extras/simulate/node/simulateHost.ts';
import { RECIPE_MUTANTS } from '../../../sim/mutants/recipeMutants.ts';
import { RECIPE_PROGRAMS } from '../../../sim/recipes/programs.ts';

test.each(Object.entries(RECIPE_PROGRAMS))(
  '%s keeps its promises under faults',
  async (_, program) => {
    const { failure } = await search(
      (context) => program(context, recipes),
      { runs: 25 },
      nodeHost,
    );
    expect(failure?.account.map(({ text }) => text)).toBeUndefined();
  },
);

test('a holder whose session expires while there is no quorum counts as expired', async () => {
  const replay =
    'v1 seed 2034323411; partition Carol getData#3 for 15000ms; pause Alice 267ms for 20000ms; crashLeader Alice 2448ms for 13491ms';
  const { failure } = await search(
    (context) => RECIPE_PROGRAMS.lock(context, recipes),
    { replay },
    nodeHost,
  );
  expect(failure?.message).toBeUndefined();
});

test('the text of each mutant occurs exactly once in its file', () => {
  const outdated = RECIPE_MUTANTS.filter(
    ({ file, from }) => readFileSync(`src/${file}`, 'utf8').split(from).length !== 2,
  );
  expect(outdated).toEqual([]);
});
