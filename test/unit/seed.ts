/**
 * The seed and the size of seeded tests. Both are fixed, so that a commit gets the same verdict every day.
 * `npm run test:release` sets a fresh `TEST_SEED`, and `TEST_FULL=1`.
 */

import * as fc from 'fast-check';

export const TEST_SEED = Number(process.env['TEST_SEED'] ?? 1);

export const sampleSize = (quick: number, full: number): number =>
  process.env['TEST_FULL'] === '1' ? full : quick;

fc.configureGlobal({ seed: TEST_SEED });
