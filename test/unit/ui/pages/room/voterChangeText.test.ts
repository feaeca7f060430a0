/** What a room's page says before it changes the voters. */

import { expect, it } from 'vitest';
import { previewVoterChange } from '../../../../../src/room/membership/seats/voterChange.ts';
import { describeRisk } from '../../../../../src/ui/pages/room/voterChangeText.ts';

function riskOf(before: number[], after: number[], down: number[]): string | null {
  const seats = [1, 2, 3, 4, 5]
    .filter((sid) => !down.includes(sid))
    .map((sid) => ({ sid, isServing: true, mayVote: true, canReconfigure: true }));
  return describeRisk(previewVoterChange(before, after, seats));
}

it.each([
  [[1, 2, 3, 4, 5], [1, 2, 3, 4], [], 'will survive 1 failure instead of 2'],
  [[1, 2, 3], [1, 2], [], 'If any running voter then fails'],
  [[1, 2, 3], [1, 2], [3], 'With all voters running'],
  [[1], [1, 2], [], 'stops serving if either one fails'],
  [[1, 2, 3], [1, 2, 3, 4], [], '4 voters survive no more failures than 3'],
])('going from %j to %j with %j down warns: %s', (before, after, down, warning) => {
  expect(riskOf(before, after, down)).toContain(warning);
});

it.each([
  [[1, 2, 3, 4], [1, 2, 3, 4, 5], []],
  [[1, 2, 3, 4], [1, 2, 3], []],
  [[1, 2, 3], [1, 2, 4], [3]],
])('going from %j to %j with %j down needs no warning', (before, after, down) => {
  expect(riskOf(before, after, down)).toBeNull();
});
