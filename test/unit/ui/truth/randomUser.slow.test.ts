import { test } from 'vitest';
import { checkRandomUser, listSeeds } from './randomUser.ts';

test.each(listSeeds(3))(
  'with three voters, every screen of every tab is true, and its advice restores the quorum (seed %i)',
  checkRandomUser,
);
