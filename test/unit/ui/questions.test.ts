/** The answers for newcomers quote server counts, which must match the definition of a majority. */

import { expect, test } from 'vitest';
import { questions, spareCount } from '../../../src/ui/explain/questions.ts';

/** From the definition: more than half must remain. */
function mayBeMissing(voterCount: number): number {
  let missing = 0;
  while (voterCount - (missing + 1) > voterCount / 2) missing++;
  return missing;
}

test.each([1, 3, 5, 7])(
  'a room of %i gains nothing from one more server, and more fault tolerance from two',
  (voterCount) => {
    expect(spareCount(voterCount)).toBe(mayBeMissing(voterCount));
    expect(spareCount(voterCount + 1)).toBe(spareCount(voterCount));
    expect(spareCount(voterCount + 2)).toBe(spareCount(voterCount) + 1);
    const asked = questions(voterCount).find(({ question }) => question.includes('better than'));
    expect(asked?.answer).toContain(
      `${voterCount + 2} servers can miss ${spareCount(voterCount + 2)}`,
    );
  },
);

test('every newcomer question has an answer and something to try', () => {
  const all = questions(3);
  for (const about of ['half sent', 'two leaders', 'old data', 'better than 3', 'frozen']) {
    const found = all.filter(({ question }) => question.includes(about));
    expect(found, about).toHaveLength(1);
    expect(found[0]?.tryIt).not.toBe('');
  }
});
