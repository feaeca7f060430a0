/** The answers for newcomers quote server counts, which must match the definition of a majority. */

import { expect, test } from 'vitest';
import {
  commonQuestions,
  toleratedFailures,
} from '../../../../../src/ui/views/explain/commonQuestions.ts';

/** From the definition: more than half must remain. */
function countTolerated(voterCount: number): number {
  let failed = 0;
  while (voterCount - (failed + 1) > voterCount / 2) failed++;
  return failed;
}

test.each([1, 3, 5, 7])('a cluster of %i needs two more servers to be safer', (voterCount) => {
  expect(toleratedFailures(voterCount)).toBe(countTolerated(voterCount));
  expect(toleratedFailures(voterCount + 1)).toBe(toleratedFailures(voterCount));
  for (const size of [voterCount, voterCount + 1]) {
    const asked = commonQuestions(size).find(({ question }) => question.includes('safer than'));
    expect(asked?.answer).toContain(
      `It takes ${voterCount + 2} servers to survive the loss of ${countTolerated(voterCount + 2)}.`,
    );
  }
});

test('every common question has an answer and something to try', () => {
  const all = commonQuestions(3);
  for (const topic of ['middle of a write', 'two leaders', 'stale data', 'safer than', 'frozen']) {
    const found = all.filter(({ question }) => question.includes(topic));
    expect(found, topic).toHaveLength(1);
    expect(found[0]?.tryIt).not.toBe('');
  }
});
