import { test } from 'vitest';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { checkUserWithGuests } from './randomUser.ts';

test.each(Array.from({ length: sampleSize(4, 100) }, (_, index) => TEST_SEED + index))(
  'following the page’s advice never costs this browser its majority, and gets the guests’ votes back (seed %i)',
  checkUserWithGuests,
);
