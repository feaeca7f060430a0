import { test } from 'vitest';
import { checkUserWithGuests, SEEDS } from './randomUser.ts';

test.each(SEEDS)(
  'following the page’s advice never costs this browser its majority, and gets the guests’ votes back (seed %i)',
  checkUserWithGuests,
);
