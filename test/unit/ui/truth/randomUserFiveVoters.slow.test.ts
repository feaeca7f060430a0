import { test } from 'vitest';
import { checkRandomUser, listSeeds } from './randomUser.ts';
import { StatePage } from './statePage.ts';

test.each(listSeeds(5))(
  'with five voters, every screen of every tab is true, and its advice restores the quorum (seed %i)',
  (seed) => checkRandomUser(seed, StatePage),
);
