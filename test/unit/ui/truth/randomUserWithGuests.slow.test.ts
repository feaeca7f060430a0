import { test } from 'vitest';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { checkUserWithGuests } from './randomUser.ts';

/** 11: an observer sees the promotion of another, to which it has no link yet. */
const KEPT_SEEDS = [11];
const FRESH_SEEDS = Array.from({ length: sampleSize(4, 100) }, (_, index) => TEST_SEED + index);

test.each([...new Set([...KEPT_SEEDS, ...FRESH_SEEDS])])(
  'following the page’s advice never costs this browser its majority, and gets the guests’ votes back (seed %i)',
  checkUserWithGuests,
);
