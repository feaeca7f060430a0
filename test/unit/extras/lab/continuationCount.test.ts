import { expect, it } from 'vitest';
import { chooseContinuationCount } from '../../../../src/extras/lab/continuationCount.ts';

it('the lab plays fewer continuations of a long run, except for a power cut, which needs its past only once', () => {
  expect(chooseContinuationCount('leaderCrashes', 300)).toBe(100);
  expect(chooseContinuationCount('leaderCrashes', 50_000)).toBe(20);
  expect(chooseContinuationCount('nothing', 10_000_000)).toBe(10);
  expect(chooseContinuationCount('powerCut', 10_000_000)).toBe(100);
});
